"""Three members under full load must keep their leader, also if their processor time is throttled.

Each test lasts `ELECTION_MINUTES` (10). A throttled member gets `ELECTION_CPU_PERCENT` (25) of a core, in the periods
of 100 ms that Docker and Kubernetes use.
"""

import contextlib
import dataclasses
import json
import os
from collections.abc import Iterator
from pathlib import Path

from harness import Cluster, Lab, expect, run, skip

SECONDS = round(60 * float(os.environ.get("ELECTION_MINUTES", "10")))
PERCENT = int(os.environ.get("ELECTION_CPU_PERCENT", "25"))
PERIOD_MICROSECONDS = 100_000


@contextlib.contextmanager
def throttled_groups(count: int) -> Iterator[list[Path]]:
    """Processor cgroups (version 1) below that of this process; fewer if they cannot be made."""
    lines = [line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines()]
    own = [path for _, controllers, path in lines if "cpu" in controllers.split(",")]
    groups: list[Path] = []
    with contextlib.ExitStack() as made:
        with contextlib.suppress(OSError, IndexError):
            for number in range(count):
                group = Path(f"/sys/fs/cgroup/cpu{own[0]}/holdfast-{os.getpid()}-{number}")
                group.mkdir()
                made.callback(group.rmdir)
                (group / "cpu.cfs_period_us").write_text(str(PERIOD_MICROSECONDS))
                (group / "cpu.cfs_quota_us").write_text(str(PERIOD_MICROSECONDS * PERCENT // 100))
                groups.append(group)
        yield groups


def throttled_share(group: Path) -> float:
    """The share of the periods in which the group used up its time."""
    counts = dict(line.split() for line in (group / "cpu.stat").read_text().splitlines())
    return int(counts["nr_throttled"]) / max(int(counts["nr_periods"]), 1)


def term(cluster: Cluster) -> int:
    return max(int(member.call("maintenance/status")["raftTerm"]) for member in cluster)


def expect_no_election(lab: Lab, cluster: Cluster, name: str, groups: list[Path]) -> None:
    first = term(cluster.start())
    output = run(lab.holdfast, "bench", "put", "--clients", 256, "--time", f"{SECONDS}s", "--json", "--timeout", "60s",
                 "--endpoints", cluster.endpoints, seconds=SECONDS + 600)
    # Each election raises the term, also a transfer of leadership and one that has no winner.
    load, elections = json.loads(output.splitlines()[-1]), term(cluster) - first
    share = max(map(throttled_share, groups), default=0)
    print("| Members | Minutes | Puts/s | Longest put, ms | Throttled periods | Elections |\n" + "|---" * 6 + "|")
    print(f"| {name} | {SECONDS / 60:.3g} | {load['per_second']:,.0f} | {load['latency_ms']['max']:,.0f} "
          f"| {share:.0%} | {elections} |")
    for member in cluster if elections else []:
        print(*(f"    {member.name}: {line}" for line in member.process.output().splitlines() if "leader" in line),
              sep="\n")
    expect("the load has lasted, and no put has failed", (load["seconds"] >= SECONDS, load["failed"]), (True, 0))
    if groups:
        expect("the limit has throttled a member", share > 0)
    expect("there was no election", elections, 0)


def test_plain(lab: Lab) -> None:
    expect_no_election(lab, lab.cluster(), "without a limit", [])


def test_throttled(lab: Lab) -> None:
    cluster = lab.cluster()
    with throttled_groups(len(cluster.members)) as groups:
        if len(groups) < len(cluster.members):
            return skip("elections: no cgroup can be made")
        for member, group in zip(cluster, groups, strict=True):
            enter = ("sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(group))
            member.server = dataclasses.replace(member.server, wrapper=enter)
        try:
            return expect_no_election(lab, cluster, f"{PERCENT} % of a core each", groups)
        finally:
            cluster.kill()
