"""Data directories that are copied, or set back to an earlier copy, while a client writes."""

import contextlib
import re
import shutil
import time
from collections.abc import Iterator
from pathlib import Path

from harness import Cluster, Lab, Member, attempt, expect, run, wait_until
from harness.writer import FAILOVER_SECONDS, Baseline, Writer

COPY_ERROR = re.compile(r"^holdfast: member .* is already running: .* is a copy of its data directory", re.MULTILINE)
# Twice the "about ten seconds" of the manual, for the start and the end of the process.
COPY_SECONDS = 20
SET_BACK = "set back to an earlier copy"


@contextlib.contextmanager
def written_cluster(lab: Lab) -> Iterator[tuple[Cluster, Writer]]:
    cluster = lab.cluster().start()
    with Writer(lab.holdfast, cluster.endpoints) as writer:
        writer.wait_for_writes(20)
        yield cluster, writer


def succeeds(cluster: Cluster, *words: str) -> bool:
    return attempt(cluster.lab.holdfast, *words, "--endpoints", cluster.endpoints, "--timeout", "60s").returncode == 0


def expect_all_writes(member: Member, writer: Writer) -> None:
    expect(f"{member.name} has every acknowledged write", writer.missing_at(member.endpoint), set())


def start_copy(member: Member) -> Member:
    """As a virtual machine that was cloned while it ran."""
    copy = Member(member.cluster, member.name)
    copy.directory, copy.peer_url = member.directory.with_name(f"copy-{member.name}"), member.peer_url
    run("cp", "-r", member.directory, copy.directory)
    return copy.launch()


def check_copies_end(lab: Lab, writer: Writer, *members: Member) -> None:
    with Baseline(lab, lab.holdfast) as baseline:
        copies = [start_copy(member) for member in members]
        began = time.monotonic()
        for copy in copies:
            expect(f"the copy of {copy.name} ends by itself with exit code 1", copy.process.exit_code(), 1)
            expect("it prints the reason", bool(COPY_ERROR.search(copy.process.output())))
        baseline.expect_within("the time until the copies end", time.monotonic() - began, COPY_SECONDS)
        expect("the copied members continue", all(member.is_running() for member in members))
        baseline.expect_within("the longest wait of a write", writer.longest_wait(), FAILOVER_SECONDS)


def test_one_copy(lab: Lab) -> None:
    with written_cluster(lab) as (cluster, writer):
        check_copies_end(lab, writer, cluster[1])
        for member in [cluster[1], cluster[0], cluster[2]]:
            expect(f"{member.name} stops cleanly", member.stop(), 0)
            expect_all_writes(member.start(), writer)
    wait_until("holdfast check finds nothing", lambda: succeeds(cluster, "check"))


def test_two_copies(lab: Lab) -> None:
    with written_cluster(lab) as (cluster, writer):
        check_copies_end(lab, writer, cluster[0], cluster[1])
    for member in cluster:
        expect_all_writes(member, writer)


@contextlib.contextmanager
def set_back(lab: Lab, number: int, leader: int, only_last_segment: bool = False) -> Iterator[Member]:
    """Yields the member after its restart on earlier files. Then checks that it catches up, and counts for a quorum."""
    with written_cluster(lab) as (cluster, writer):
        member = cluster[number]
        wait_until(f"m{leader} leads",
                   lambda: succeeds(cluster, "move-leader", f"m{leader}") and cluster[leader].is_leader())
        run("cp", "-r", member.directory, "earlier")
        writer.wait_for_writes()
        # The member must have acknowledged entries that the copy lacks.
        expect_all_writes(member, writer)
        member.kill()
        if only_last_segment:
            run("cp", max(Path("earlier/member").glob("wal-*")), member.files)
        else:
            shutil.rmtree(member.directory)
            Path("earlier").rename(member.directory)
        yield member.launch()
        expect_all_writes(member, writer)
        wait_until("holdfast check finds nothing", lambda: succeeds(cluster, "check"))
        cluster[(number + 1) % 3].kill()
        writer.wait_for_writes()
    expect_all_writes(member, writer)


def test_follower_set_back(lab: Lab) -> None:
    with set_back(lab, 1, leader=0) as member:
        member.process.wait_for_output(SET_BACK)
        expect("it counts that in /metrics", member.metrics()["holdfast_disk_set_back_total"], 1)


def test_last_segment_set_back(lab: Lab) -> None:
    with set_back(lab, 2, leader=1, only_last_segment=True) as member:
        member.process.wait_for_output(SET_BACK)


def test_leader_set_back(lab: Lab) -> None:
    with set_back(lab, 0, leader=0):
        pass
