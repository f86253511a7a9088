# Functions for the scripts beside this file, to be sourced. POSIX sh, with the applets of busybox.
# The chart's own variables begin with CHART_, because a member rejects HOLDFAST_ variables that resemble its settings.

set -eu

# Process 1 of a container ignores signals for which it has no handler.
trap 'exit 143' TERM INT

# The scripts choose their endpoint themselves.
unset ETCDCTL_ENDPOINTS

# The maximum of replicaCount.
pods_max=7
# Exists if the release has had a cluster. It is from a ConfigMap, and so outlasts the volumes.
formed=/etc/holdfast/formed/formed
deadline=$(($(date +%s) + CHART_WAIT_SECONDS))
last_reason=

log() { echo "chart: $*" >&2; }

fail() {
    log "$*"
    exit 1
}

# pause REASON: waits before a retry, or fails after the deadline.
pause() {
    if [ "$(date +%s)" -ge "$deadline" ]; then fail "timeout after $CHART_WAIT_SECONDS s: $1"; fi
    if [ "$1" != "$last_reason" ]; then log "waiting: $1"; fi
    last_reason=$1
    sleep 1
}

# These take the ordinal of a pod.
host_of() { echo "$CHART_NAME-$1.$CHART_DOMAIN"; }
peer_url_of() { echo "$CHART_PEER_SCHEME://$(host_of "$1"):2380"; }
client_url_of() { echo "$CHART_CLIENT_SCHEME://$(host_of "$1"):2379"; }

# fetch ORDINAL PATH: prints a page of the pod's probe port.
fetch() { timeout 6 wget -q -Y off -O - "http://$(host_of "$1"):2381$2" 2>/dev/null; }

# metric ORDINAL NAME
metric() { fetch "$1" /metrics | awk -v name="$2" '$1 == name { print $2 }'; }

# is_ready ORDINAL. Without a leader /readyz takes seconds to fail, so the metric comes first.
is_ready() { [ "$(metric "$1" etcd_server_has_leader)" = 1 ] && fetch "$1" '/readyz?exclude=migration' >/dev/null; }

# Sets $endpoint to a ready member. /readyz includes a linearizable read, so that member has a quorum and current data.
find_endpoint() {
    for candidate in $(seq 0 $((pods_max - 1))); do
        if is_ready "$candidate"; then
            endpoint=$(client_url_of "$candidate")
            return 0
        fi
    done
    return 1
}

client() { holdfast "$@" --endpoints "$endpoint" --timeout 15s; }

# Sets $members, with a line for each member: ID, status, name, peer URLs, client URLs, is learner.
list_members() { members=$(client member list); }

# member_field ORDINAL NUMBER: prints a field of the pod's line in $members; nothing if the pod is no member.
# A member that was never started has no name, so the first label of the host identifies it.
member_field() {
    echo "$members" | awk -F ', ' -v host="://$CHART_NAME-$1." -v field="$2" 'index($4, host) { print $field }'
}
id_of() { member_field "$1" 1; }
status_of() { member_field "$1" 2; }
