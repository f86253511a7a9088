"""Unmodified clients cannot tell a cluster of Holdfast from etcd 3.4 and 3.5."""

import json
import os
import re
import shlex
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import etcd3gw
import go_clients
import membership
import serving

import cluster as member_changes
from harness import Cluster, Endpoint, Lab, attempt, expect, free_port
from harness.checks import Word
from harness.differences import reporting
from harness.programs import etcd_3_4, etcd_3_5

ETCDS = [etcd_3_5(), etcd_3_4()]
HEALTHY = '{"health":"true","reason":""}'
GRPC_FIELDS = ["-H", "content-type: application/grpc", "-H", "te: trailers"]


def run_scripts(*commands: list[Word]) -> None:
    """Runs scripts of this folder in turn. A failure does not stop the others."""
    failed = []
    for script, *arguments in commands:
        began = time.monotonic()
        command = [sys.executable, Path(__file__).with_name(str(script)), *map(str, arguments)]
        if subprocess.call(command) != 0:
            failed.append(script)
        print(f"    {time.monotonic() - began:.0f} s: {script}", flush=True)
    expect("no script has failed", failed, [])


def start_ours(lab: Lab) -> tuple[Cluster, Endpoint]:
    """Three members, and the metrics port of the first."""
    ours, probes = lab.cluster(3, flags=["--bcrypt-cost", 4]), Endpoint(free_port())
    ours[0].launch("--listen-metrics-urls", probes.url)
    ours[1].launch()
    ours[2].launch()
    for member in ours:
        member.wait_until_ready()
    return ours, probes


def start_theirs(lab: Lab, ours: Cluster) -> list[Word]:
    """Starts one etcd of each release, and returns the flags with which a script compares our members with them."""
    flags = ["--bcrypt-cost", "4", "--logger", "zap", "--log-level", "error"]
    theirs = [lab.member(*flags, server=etcd).launch() for etcd in ETCDS]
    return ["--ours", ours.endpoints, "--theirs", ",".join(etcd.wait_until_ready().endpoint for etcd in theirs)]


def expect_running(ours: Cluster) -> None:
    expect("no member has ended", [member.name for member in ours if not member.is_running()], [])


def test_same_requests(lab: Lab) -> None:
    ours, probes = start_ours(lab)
    both = start_theirs(lab, ours)
    run_scripts(
        ["kv.py", *both], ["services.py", *both], ["watches.py", *both],
        ["auth.py", *both, "--pid", ours[0].process.pid], ["gateway.py", *both], ["sockets.py", *both],
        # Many metrics have samples, and with them labels, only after the requests above.
        ["metrics.py", *both, "--ours", f"{ours.endpoints},{probes.endpoint}"],
        ["reflection.py", "--ours", ours.endpoints],
        # Last: it writes to each of our members, and to etcd once or not, so that revisions differ afterwards.
        ["maintenance.py", *both])
    expect_running(ours)


def test_leases_and_locks(lab: Lab) -> None:
    ours, _ = start_ours(lab)
    both = start_theirs(lab, ours)
    run_scripts(["leases.py", *both], ["locks.py", *both], ["python_etcd3.py", *both])
    expect_running(ours)


def test_etcd3gw(lab: Lab) -> None:
    member = lab.member().start()
    client = etcd3gw.client(member.host, member.port)
    client.put("key", "value")
    expect("it reads what it has written", client.get("key"), [b"value"])
    with client.lock("job") as lock:
        expect("it holds a lock alone", (lock.is_acquired(), client.lock("job").acquire()), (True, False))


def test_etcdctl(lab: Lab) -> None:
    ours, _ = start_ours(lab)
    both = start_theirs(lab, ours)
    run_scripts(["ctl.py", *both], ["ctl_commands.py", *both])
    expect_running(ours)


def curl(*arguments: Word) -> str:
    return attempt("curl", "-sS", *arguments).stdout


def status(*arguments: Word) -> str:
    return curl("-o", "/dev/null", "-w", "%{http_code}", *arguments)


def test_http_tools(lab: Lab) -> None:
    ours, probes = start_ours(lab)
    Path("range").write_bytes(b"\0\0\0\0\3\x0a\1a")
    with reporting("HTTP/1.1 and HTTP/2 tools") as ledger:
        def check(what: str, found: object, expected: object) -> None:
            ledger.holds(what, found == expected, f"{found!r} instead of {expected!r}")

        check("health on a port of its own", curl(f"{probes.url}/health").strip(), HEALTHY)
        check("calls are not taken there", status("-d", "{}", f"{probes.url}/v3/kv/range"), "404")
        for url in (member.url for member in ours):
            for path, text in [("health", HEALTHY), ("health?serializable=true", HEALTHY),
                               ("livez", "ok"), ("readyz", "ok")]:
                check(f"{url}/{path}", curl(f"{url}/{path}").strip(), text)
            for path in ["livez/serializable_read", "readyz/linearizable_read", "readyz/data_corruption",
                         "readyz/non_learner", "readyz/disk_space"]:
                check(f"{url}/{path}", status(f"{url}/{path}"), "200")
            check("all of readyz", sum("ok" in line for line in curl(f"{url}/readyz?verbose").splitlines()), 6)
            check("version", sorted(json.loads(curl(f"{url}/version"))), ["etcdcluster", "etcdserver", "storage"])
            check("a POST to health", status("-d", "x", f"{url}/health"), "405")
            check("no such path", status(f"{url}/nope"), "404")
            check("two requests on one connection", curl(f"{url}/livez", f"{url}/livez").split(), ["ok", "ok"])

            call = [*GRPC_FIELDS, f"{url}/etcdserverpb.KV/Range"]
            fields = curl("--http2-prior-knowledge", "-D", "-", "-o", "/dev/null", "--data-binary", "@range", *call)
            check("curl over HTTP/2", re.findall(r"HTTP/\S+ \d+|grpc-status.*", fields),
                  ["HTTP/2 200", "grpc-status: 0"])
            frames = attempt("nghttp", "-nv", "-H:method: POST", "-d", "range", *call).stdout
            check("nghttp", re.findall("grpc-status: .*", frames), ["grpc-status: 0"])
            load = attempt("h2load", "-n", 19200, "-c", 64, "-m", 100, "-d", "range", *call).stdout
            check("h2load", re.findall(r"\d+ succeeded.*", load), ["19200 succeeded, 0 failed, 0 errored, 0 timeout"])
    expect_running(ours)


def test_serve(lab: Lab) -> None:
    serving.check(lab)


def test_member_changes(lab: Lab) -> None:
    # Both releases at once: most of the time is spent waiting for elections.
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda etcd: member_changes.check(lab, etcd), ETCDS))


def test_operator(lab: Lab) -> None:
    membership.check(lab)


def test_random_requests(lab: Lab) -> None:
    by_hand = shlex.split(os.environ.get("COMPARISON_OPTIONS", ""))
    run_scripts(*(["comparison.py", "--etcd", etcd.path, "--requests", 2000, "--seed", seed, *by_hand]
                  for seed, etcd in enumerate(ETCDS, 1)))


def test_go_client(lab: Lab) -> None:
    go_clients.check(lab)
