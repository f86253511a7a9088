"""Whether what etcd's dashboards read is there with etcd's kinds and labels: `metrics.py --ours ADDRESS,… --theirs ADDRESS`."""

import argparse
import re
import sys
import urllib.request

from harness.differences import Ledger
from peers import version_at

SAMPLE = re.compile(r'^([a-z_]+)(?:\{(.*)\})? \S+$')
BOUND = re.compile(r'(?:^|,)le="([^"]*)"')
LABEL = re.compile(r'([A-Za-z_]+)="(?:[^"\\]|\\.)*"')

# What etcd has and we do not, by the reason. Every other name of etcd must be there.
ABSENT = {
    "there is no bbolt database": [
        "etcd_debugging_disk_backend_commit_rebalance_duration_seconds", "etcd_debugging_disk_backend_commit_spill_duration_seconds",
        "etcd_debugging_disk_backend_commit_write_duration_seconds", "etcd_disk_backend_defrag_duration_seconds",
        "etcd_disk_backend_snapshot_duration_seconds", "etcd_mvcc_db_open_read_transactions",
        "etcd_debugging_mvcc_db_compaction_keys_total", "etcd_debugging_mvcc_db_compaction_last",
        "etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
        "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
        "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds", "etcd_mvcc_hash_duration_seconds",
        "etcd_mvcc_hash_rev_duration_seconds", "etcd_debugging_snap_save_marshalling_duration_seconds",
        "etcd_snap_db_fsync_duration_seconds",
        "etcd_snap_db_save_total_duration_seconds", "etcd_snap_fsync_duration_seconds"],
    "there is no store of etcd 2": [
        f"etcd_debugging_store_{name}" for name in ("expires_total", "reads_total", "watch_requests_total", "watchers", "writes_total")],
    "there is no gRPC proxy": [
        f"etcd_grpc_proxy_{name}" for name in ("cache_hits_total", "cache_keys_total", "cache_misses_total",
                                               "events_coalescing_total", "watchers_coalescing_total")],
    "names of etcd 3.4 that 3.5 took away": [
        f"etcd_debugging_mvcc_{name}_total" for name in ("put", "delete", "txn")],
    "no board of etcd's reads it": [
        "etcd_debugging_lease_ttl_total", "etcd_debugging_mvcc_pending_events_total", "etcd_debugging_mvcc_range_total",
        "etcd_debugging_mvcc_total_put_size_in_bytes", "etcd_server_apply_duration_seconds", "etcd_server_client_requests_total",
        "etcd_server_learner_promote_successes", "etcd_server_learner_promote_failures", "etcd_server_snapshot_apply_in_progress_total",
        "process_network_receive_bytes_total", "process_network_transmit_bytes_total", "process_virtual_memory_bytes",
        "process_virtual_memory_max_bytes"],
}
# Of Go and of Prometheus's library for it.
FOREIGN = re.compile("go_|promhttp_|etcd_server_go_version")
# Samples of these come with other members, which the etcd here has not; and of these with etcd's extensive metrics.
WANTED = {
    "etcd_network_active_peers", "etcd_network_disconnected_peers_total", "etcd_network_peer_round_trip_time_seconds",
    "etcd_network_peer_sent_bytes_total", "etcd_network_peer_received_bytes_total", "etcd_network_peer_sent_failures_total",
    "grpc_server_handling_seconds",
}


def read(address):
    """Kind, names of labels and bounds of buckets of each family."""
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=10) as response:
        text = response.read().decode()
    kinds, labels, bounds = {}, {}, {}
    for line in text.splitlines():
        if line.startswith("# TYPE "):
            _, _, name, kind = line.split(" ")
            kinds[name] = kind
        elif not line.startswith("#"):
            name, inner = SAMPLE.match(line).groups() if SAMPLE.match(line) else (None, "")
            family = name and next((one for one in (name, re.sub("_(bucket|sum|count)$", "", name)) if one in kinds), None)
            labels.setdefault(family, set(LABEL.findall(inner or "")) - {"le"})
            bounds.setdefault(family, set()).update(map(float, BOUND.findall(inner or "")))
    return {name: (kind, labels.get(name), sorted(bounds.get(name, []))) for name, kind in kinds.items()}


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--ours", required=True)
    parser.add_argument("--theirs", required=True)
    options = parser.parse_args()
    ledger = Ledger()
    absent = {name for names in ABSENT.values() for name in names}
    peers = options.theirs.split(",")
    for number, address in enumerate(options.ours.split(",")):
        peer = peers[number % len(peers)]
        ledger.version, ours, theirs = version_at(peer), read(address), read(peer)
        for name in sorted(set(theirs) | WANTED):
            if not FOREIGN.match(name):
                ledger.holds(f"{address}: {name} is {'not ' if name in absent else ''}there", (name in ours) != (name in absent))
        for name in sorted(set(ours) & set(theirs)):
            # Without samples a family has no labels that could differ.
            if ours[name][1] is not None and theirs[name][1] is not None:
                ledger.same(f"{address}: {name}", ours[name], theirs[name])
            else:
                ledger.same(f"{address}: {name}", ours[name][0], theirs[name][0])
    return 0 if ledger.report("metrics against etcd") else 1


if __name__ == "__main__":
    sys.exit(main())
