# Removes the members whose ordinal is CHART_REPLICAS or higher, one at a time.
#
# Helm runs it before an upgrade or rollback, so that a failure keeps the pods. It runs again afterwards,
# because a pod that was created in between has added its member again.

. "${0%/*}/common.sh"

# An upgrade that deletes no pod must also work without a quorum: it may be the repair.
must_shrink=false
if [ "${CHART_INSTALLED_REPLICAS:-0}" -gt "$CHART_REPLICAS" ]; then must_shrink=true; fi

# Sets $surplus to the highest ordinal of a member to remove; fails if there is none.
find_surplus() {
    surplus=$((pods_max - 1))
    while [ "$surplus" -ge "$CHART_REPLICAS" ]; do
        if [ -n "$(id_of "$surplus")" ]; then return 0; fi
        surplus=$((surplus - 1))
    done
    return 1
}

# Stricter than the leader's check of the quorum: the smaller cluster must not begin with a failed member.
remaining_are_ready() {
    for remaining in $(seq 0 $((CHART_REPLICAS - 1))); do
        is_ready "$remaining" || return 1
    done
}

while :; do
    if ! find_endpoint || ! list_members; then
        if ! "$must_shrink"; then
            log "cannot list the members; continuing, because no pod is deleted"
            exit 0
        fi
        pause "cannot list the members"
    elif ! find_surplus; then
        log "the cluster has no member above $CHART_NAME-$((CHART_REPLICAS - 1))"
        exit 0
    else
        must_shrink=true
        if ! remaining_are_ready; then
            pause "$CHART_NAME-$surplus is not removed while $CHART_NAME-$remaining is not ready"
        elif client member remove "$(id_of "$surplus")"; then
            log "removed $CHART_NAME-$surplus"
        else
            pause "cannot remove $CHART_NAME-$surplus"
        fi
    fi
done
