# member.sh prepare: the init container. It makes the pod a member, unless it is one.
# member.sh serve: the main container. It runs the member.
#
# Without data both do the same, because Kubernetes restarts the main container without the init container.
# Only a new pod adds a removed member again: while the cluster shrinks, the main container of a removed member
# restarts until its pod is deleted.

. "${0%/*}/common.sh"

ordinal=${POD_NAME##*-}
volume=/var/lib/holdfast
data=$volume/data
# Three lines: --initial-cluster-state, --initial-cluster and --initial-cluster-token of the first start.
first_start=$volume/first-start
# This directory lasts as long as the pod.
run=/run/holdfast
httpd_pid=

# A first log segment beside identity.tmp is left from an interrupted first start, and has no data.
# Earlier releases kept the files in $data itself. Now its identity has only a version, in 20 bytes.
has_data() {
    for folder in "$data/member" "$data"; do
        for file in "$folder"/snapshot-* "$folder"/wal "$folder"/replacement.ready "$folder"/replacement.placing; do
            if [ -e "$file" ]; then return 0; fi
        done
        if [ -e "$folder/identity" ] && [ "$(wc -c <"$folder/identity")" -gt 20 ]; then return 0; fi
        for file in "$folder"/wal-*; do
            if [ -e "$file" ] && [ ! -e "$folder/identity.tmp" ]; then return 0; fi
        done
    done
    return 1
}

# record_first_start STATE MEMBERS TOKEN
record_first_start() {
    printf '%s\n' "$@" >"$first_start.tmp"
    sync "$first_start.tmp"
    mv "$first_start.tmp" "$first_start"
    sync "$volume"
}

# Renames the data directory if the cluster has removed its member. Without a quorum it stays: the quorum may need it.
set_aside_removed_data() {
    if ! find_endpoint || ! list_members; then return 0; fi
    status=$(status_of "$ordinal")
    # The directory is of an earlier member, or of a start that did not register. A new ID is right for both.
    if [ "$status" = unstarted ]; then client member remove "$(id_of "$ordinal")"; fi
    if [ "$status" != started ]; then
        old=$(mktemp -d "$volume/removed-$(date -u +%Y%m%dT%H%M%SZ)-XXXXXX")
        mv "$data" "$old/"
        log "the cluster has removed this member: moved its data to $old"
    fi
    rm -f "$run/unchecked"
}

# The init container finds no quorum if all pods start together. If the member then exits within the pod's first
# ten minutes, the main container repeats the check.
check_data() {
    if [ "$1" = prepare ]; then
        touch "$run/unchecked"
        set_aside_removed_data
    elif [ -e "$run/served" ] && [ -n "$(find "$run" -name unchecked -mmin -10)" ]; then
        set_aside_removed_data
    fi
}

# Makes one membership change towards a member that this pod can start as. Succeeds if that member exists.
join_step() {
    reason="cannot list the members"
    list_members || return 1
    case $(status_of "$ordinal") in
    unstarted) return 0 ;;
    started)
        # The leader rejects the removal unless a quorum of the remaining voters responds.
        log "this member has lost its data: removing it, to add it again"
        reason="cannot remove the member that lost its data"
        client member remove "$(id_of "$ordinal")" || return 1
        ;;
    esac
    reason="cannot add this member; all other members must be running"
    client member add "$POD_NAME" --peer-urls "$(peer_url_of "$ordinal")" >/dev/null || return 1
    log "added this member"
    reason="the added member is not listed yet"
    list_members && [ "$(status_of "$ordinal")" = unstarted ]
}

# Prints $members in the form of --initial-cluster.
current_cluster() {
    echo "$members" | awk -F ', ' -v own="$(id_of "$ordinal")" -v pod="$POD_NAME" '{
        name = $1 == own ? pod : $3 == "" ? $1 : $3
        count = split($4, urls, ",")
        for (i = 1; i <= count; i++) { printf "%s%s=%s", separator, name, urls[i]; separator = "," }
    }'
}

# Reports to the other pods, at /empty on the probe port, that this one has no data and which cluster it would form.
publish_plan() {
    echo "$plan" >"$run/empty.tmp"
    mv "$run/empty.tmp" "$run/empty"
    if [ -z "$httpd_pid" ]; then
        httpd -f -p 2381 -h "$run" &
        httpd_pid=$!
    fi
}

stop_httpd() {
    if [ -z "$httpd_pid" ]; then return 0; fi
    kill -KILL "$httpd_pid" 2>/dev/null || true
    wait "$httpd_pid" 2>/dev/null || true
}

# is_forming ORDINAL: the member has read its log, and no leader has committed anything in it. A restored log has one entry.
is_forming() {
    fetch "$1" '/readyz?exclude=linearizable_read' >/dev/null || return 1
    case $(metric "$1" etcd_server_proposals_committed_total) in
    0 | 1) return 0 ;;
    *) return 1 ;;
    esac
}

# Whether every other pod confirms that it has no data. A pod that does not respond may have the only copy.
others_are_empty() {
    for other in $(seq 0 $((replicas - 1))); do
        if [ "$other" = "$ordinal" ] || [ "$(fetch "$other" /empty)" = "$plan" ] || is_forming "$other"; then continue; fi
        reason="no member is ready, and $CHART_NAME-$other has data or does not respond"
        return 1
    done
}

form_cluster() {
    # A pod's address may have been one of another cluster, whose members dialed it. The member listens for them again.
    rm -f "$data/member/former-peers"
    cluster=
    for other in $(seq 0 $((replicas - 1))); do
        cluster=${cluster:+$cluster,}$CHART_NAME-$other=$(peer_url_of "$other")
    done
    if [ -z "$CHART_RESTORE_FILE" ]; then
        log "no pod has data: forming a new cluster of size $replicas"
        record_first_start new "$cluster" "$CHART_NAME"
        return 0
    fi
    log "no pod has data: restoring $CHART_RESTORE_FILE"
    # With this token the members have other IDs than those of the cluster in the backup.
    hash=$(sha256sum "$CHART_RESTORE_FILE")
    token=$CHART_NAME-${hash%% *}
    record_first_start new "$cluster" "$token"
    # Only the init container has the private key.
    if [ -e /etc/holdfast/restore/identity ]; then set -- --identity /etc/holdfast/restore/identity; fi
    holdfast snapshot restore "$CHART_RESTORE_FILE" --name "$POD_NAME" --data-dir "$data" --initial-cluster "$cluster" \
        --initial-cluster-token "$token" --initial-advertise-peer-urls "$(peer_url_of "$ordinal")" "$@"
}

# Joins the running cluster, or forms a new one.
prepare_first_start() {
    while :; do
        # The kubelet updates this file. A variable would change the pod template, and restart all pods at each resize.
        replicas=$(cat "${0%/*}/replicas")
        plan="$replicas $CHART_PEER_SCHEME $CHART_RESTORE_FILE"
        publish_plan
        if [ "$ordinal" -ge "$replicas" ]; then
            reason="replicaCount is $replicas and does not include this pod; change it with helm upgrade"
        elif find_endpoint; then
            if join_step; then
                record_first_start existing "$(current_cluster)" "$CHART_NAME"
                break
            fi
        elif others_are_empty; then
            if [ ! -e "$formed" ] || [ -n "$CHART_RESTORE_FILE" ]; then
                form_cluster
                break
            fi
            reason="this release has had a cluster, and no volume has its data. Bring back the volumes, or restore a backup into a new release."
            reason="$reason For an empty cluster, whose fencing tokens begin at 1, run: kubectl delete configmap $CHART_NAME-formed"
        fi
        pause "$reason"
    done
    stop_httpd
}

serve() {
    # Without the file the data directory defines the member, and `existing` cannot form a cluster.
    state=existing cluster=$POD_NAME=$(peer_url_of "$ordinal") token=$CHART_NAME
    if [ -e "$first_start" ]; then { read -r state && read -r cluster && read -r token; } <"$first_start"; fi
    touch "$run/served"
    exec holdfast serve --name "$POD_NAME" --data-dir "$data" \
        --initial-cluster-state "$state" --initial-cluster "$cluster" --initial-cluster-token "$token" \
        --listen-client-urls "$CHART_CLIENT_SCHEME://0.0.0.0:2379" --advertise-client-urls "$(client_url_of "$ordinal")" \
        --listen-peer-urls "$CHART_PEER_SCHEME://0.0.0.0:2380" --initial-advertise-peer-urls "$(peer_url_of "$ordinal")" \
        --listen-metrics-urls "http://0.0.0.0:2381"
}

# The member list has the peers' URLs, so a pod with another scheme could never join. Helm does not see the volumes.
check_scheme() {
    if [ ! -e "$first_start" ] || grep -Fq "=$CHART_PEER_SCHEME://" "$first_start"; then return 0; fi
    if [ "$CHART_PEER_SCHEME" = https ]; then way="insecure=true, and no tls.peer.secretName"; else way="insecure=false"; fi
    fail "this volume is of a cluster whose peers do not use $CHART_PEER_SCHEME, and that cannot be changed: set $way"
}

if has_data; then
    check_scheme
    check_data "$1"
fi
if ! has_data; then prepare_first_start; fi
if [ "$1" = serve ]; then serve; fi
