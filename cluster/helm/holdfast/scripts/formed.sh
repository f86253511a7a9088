# Succeeds when the pods have formed their cluster. Helm then creates the ConfigMap that records it.

# shellcheck shell=sh source=cluster/helm/holdfast/scripts/common.sh
. "${0%/*}/common.sh"

# This needs no quorum, so that an upgrade works without one. A restored log begins with one entry.
has_formed() {
    for ordinal in $(seq 0 $((pods_max - 1))); do
        case $(metric "$ordinal" etcd_server_proposals_committed_total) in
        '' | 0 | 1) ;;
        *) return 0 ;;
        esac
    done
    return 1
}

until [ -e "$formed" ] || has_formed; do
    pause "the pods have not formed a cluster; find out why with kubectl describe pod, and then run helm upgrade"
done
