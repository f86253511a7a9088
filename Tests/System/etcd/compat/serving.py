"""What `serve` rejects, with which exit code, and how it stops and starts again."""

import hashlib
import os
import shutil
import subprocess
import time

from harness import attempt, wait_until
from harness.calls import agreed_leader, status_of
from harness.checks import DEADLINE_SECONDS
from harness.differences import reporting


def flags_of(member, **changed):
    """Without the advertised URLs, which then follow the listening ones."""
    words = member.identity() + member.listeners()
    flags = {name: value for name, value in zip(words[::2], words[1::2]) if "advertise" not in name}
    flags.update({"--" + name.replace("_", "-"): value for name, value in changed.items()})
    return [part for flag in flags.items() for part in flag]


def ctl(member, *arguments):
    done = attempt("etcdctl", f"--endpoints={member.endpoint}", "--dial-timeout=30s", "--command-timeout=30s", *arguments)
    return done.stdout if done.returncode == 0 else None


def fingerprint(directory):
    """Names, sizes and content of all files; the lock names the process that tried last."""
    out = []
    for root, _, names in os.walk(directory):
        for name in set(names) - {"lock"}:
            path = os.path.join(root, name)
            with open(path, "rb") as file:
                out.append((path, os.path.getsize(path), hashlib.sha256(file.read()).hexdigest()))
    return sorted(out)


def refused(cluster, ledger, what, arguments, code, words, unchanged=None):
    before = fingerprint(unchanged) if unchanged else None
    try:
        done = subprocess.run([*cluster.server.command, *arguments], capture_output=True, timeout=DEADLINE_SECONDS)
    except subprocess.TimeoutExpired:
        ledger.holds(f"{what} is refused", False, "it went on")
        return
    lines = [line for line in done.stderr.decode().splitlines() if line.startswith("holdfast: ")]
    ledger.holds(f"{what}: exit code {code}", done.returncode == code, f"{done.returncode} {done.stderr[-300:]}")
    ledger.holds(f"{what}: one line that says {words}", len(lines) == 1 and all(word in lines[0] for word in words), lines)
    if code == 2:
        ledger.holds(f"{what}: nothing else is said", done.stderr.decode().count("\n") == 1 and not done.stdout)
    if unchanged:
        ledger.holds(f"{what}: nothing is changed", fingerprint(unchanged) == before)


def flags(cluster, ledger):
    new = f"{cluster.lab.folder}/new"  # A directory with data says itself who the member is.
    for what, arguments, words in [
        ("an unknown flag", ["--nope"], ["--nope"]), ("a flag without a value", ["--name"], ["--name"]),
        ("an argument that is no flag", ["extra"], ["extra"]),
        ("TLS", ["--cert-file=x"], ["--cert-file"]), ("an https URL", ["--listen-client-urls=https://127.0.0.1:1"], ["https"]),
        ("a wildcard without an advertised URL", ["--listen-client-urls=http://0.0.0.0:1"], ["--advertise-client-urls"]),
        ("a time-out that is no number", ["--election-timeout=soon"], ["--election-timeout"]),
        ("a time-out below five heartbeats", ["--heartbeat-interval=100", "--election-timeout=100"], ["--election-timeout"]),
        ("a cluster without this member", flags_of(cluster[0], name="other", data_dir=new), ["--initial-cluster"]),
        ("another peer URL than in the cluster", flags_of(cluster[0], listen_peer_urls="http://127.0.0.1:1", data_dir=new),
         ["--initial-"]),
        ("a number out of bounds", ["--bcrypt-cost=17"], ["--bcrypt-cost"]),
    ]:
        refused(cluster, ledger, what, arguments, 2, words)


def directories(cluster, ledger):
    """m0 runs, m1 is stopped."""
    used = str(cluster[0].directory)
    refused(cluster, ledger, "a directory in use", flags_of(cluster[1], data_dir=used), 1, ["--data-dir", "in use"])
    copy = f"{cluster.lab.folder}/copy"
    shutil.copytree(used, copy)
    refused(cluster, ledger, "the directory of another member", flags_of(cluster[1], data_dir=copy), 1,
            [copy, 'holds the data of member "m0"'], copy)
    with open(f"{copy}/member/identity", "r+b") as file:
        file.seek(20)
        file.write(b"\xff\xff\xff")
    refused(cluster, ledger, "a damaged identity", flags_of(cluster[0], data_dir=copy), 1, [copy, "identity"], copy)
    refused(cluster, ledger, "a file in place of a directory", flags_of(cluster[1], data_dir=f"{copy}/member/identity"), 1,
            ["--data-dir"], copy)
    if os.geteuid() != 0:
        os.chmod(copy, 0)
        refused(cluster, ledger, "an unreadable directory", flags_of(cluster[1], data_dir=copy), 1, ["--data-dir"])
        os.chmod(copy, 0o700)
    refused(cluster, ledger, "a client port in use",
            flags_of(cluster[1], listen_client_urls=cluster[0].url), 1,
            ["--listen-client-urls", "in use", str(cluster[0].port)])


def stopping(cluster, ledger):
    leader = agreed_leader(cluster, range(3))
    ledger.holds("a put is acknowledged", ctl(cluster[leader], "put", "kept", "value") == "OK\n")
    others = [number for number in range(3) if number != leader]
    term = status_of(cluster[others[0]]).get("raftTerm", 0)
    began = time.monotonic()
    code = cluster[leader].stop()
    stopped = time.monotonic() - began
    agreed_leader(cluster, others)
    handed_over = time.monotonic() - began
    ledger.holds("SIGTERM ends with 0", code == 0, code)
    ledger.holds("one election was enough", status_of(cluster[others[0]]).get("raftTerm") == term + 1,
                 f"{term} {status_of(cluster[others[0]])}")
    print(f"the leader stopped in {stopped * 1000:.0f} ms; another one was found after {handed_over * 1000:.0f} ms")
    ledger.holds("the others go on", ctl(cluster[others[0]], "put", "later", "value2") == "OK\n")
    cluster[leader].start()
    wait_until("it starts again and hears what it missed", lambda: ctl(cluster[leader], "get", "later", "--print-value-only") == "value2\n")
    ledger.holds("it has what it had", ctl(cluster[leader], "get", "kept", "--print-value-only", "--consistency=s") == "value\n")
    everybody = [member.stop() for member in cluster]
    ledger.holds("all of them end with 0", everybody == [0, 0, 0], everybody)
    cluster.start()
    for number in range(3):
        ledger.holds("after all were stopped the data is there",
                     ctl(cluster[number], "get", "kept", "--print-value-only") == "value\n")


def without_leader(cluster, ledger):
    """Only m0 is left of three."""
    with open(f"{cluster.lab.folder}/range", "wb") as file:
        file.write(b"\0\0\0\0\3\x0a\1a")
    url = cluster[0].url
    command = ["curl", "-sS", "-m", "20", "--http2-prior-knowledge", "-D", "-", "-o", "/dev/null", "-H", "hasleader: true",
               "-H", "content-type: application/grpc", "-H", "te: trailers", "--data-binary",
               f"@{cluster.lab.folder}/range", url + "/etcdserverpb.KV/Range"]
    said = wait_until("hasleader is rejected", lambda: "grpc-status: 14" in (fields := attempt(*command).stdout) and fields)
    ledger.holds("hasleader without a leader", "grpc-status: 14" in said and "etcdserver: no leader" in said, said)
    ledger.holds("a serializable read needs no leader",
                 ctl(cluster[0], "get", "kept", "--print-value-only", "--consistency=s") == "value\n")
    health = subprocess.run(["curl", "-sS", "-m", "20", "-w", "%{http_code}", url + "/health"], capture_output=True, timeout=30)
    ledger.holds("health says so", health.stdout == b'{"health":"false","reason":"RAFT NO LEADER"}\n503', health.stdout)


def check(lab):
    cluster = lab.cluster(3).start()
    with reporting("serve") as ledger:
        flags(cluster, ledger)
        stopping(cluster, ledger)
        cluster[1].stop()
        directories(cluster, ledger)
        cluster[2].stop()
        without_leader(cluster, ledger)
