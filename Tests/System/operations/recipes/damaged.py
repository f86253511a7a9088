"""Damaged files, directories that are set back, and disks that fail, are slow or are full."""

import functools
import hashlib
import os
import shutil
from pathlib import Path

from page import Message, follows
from starting import check_replacement
from steps import (
    BRIEFLY,
    KEY,
    VALUE,
    add,
    announce,
    can_trace,
    copy,
    error_of,
    expect_works,
    fill,
    flip,
    flip_in_value,
    flushes,
    holdfast,
    last_segment,
    others,
    probe,
    replace,
    restore_in_place,
    start,
    started,
    stop,
    value_at,
    write,
)

from harness import Lab, Member, expect, skip, wait_until

# A member takes a snapshot only after this much log.
SNAPSHOT_LOG_BYTES = 64 << 20
LARGE_VALUE = "x" * 1_400_000


def damaged_identity(member: Member) -> None:
    flip(member.files / "identity", 20)


def deleted_identity(member: Member) -> None:
    (member.files / "identity").unlink()


def truncated_segment(member: Member) -> None:
    os.truncate(last_segment(member), 1024)


def emptied_segment(member: Member) -> None:
    os.truncate(last_segment(member), 0)


def deleted_segments(member: Member) -> None:
    for segment in member.files.glob("wal-*"):
        segment.unlink()


DAMAGE = {
    "the identity file is damaged": damaged_identity,
    "the identity file is missing": deleted_identity,
    "the end of the log is damaged": truncated_segment,
    "the last log segment is damaged": emptied_segment,
    "all log segments are missing": deleted_segments,
}

for key, cause in DAMAGE.items():
    follows(key, name=f"test_replace_{cause.__name__}")(functools.partial(check_replacement, cause))


def contents(member: Member) -> dict[str, str]:
    return {file.name: hashlib.sha256(file.read_bytes()).hexdigest()
            for file in member.files.iterdir() if file.name.startswith(("wal-", "snapshot-", "identity", "origin"))}


@follows("the identity file is damaged", "no new cluster was created")
def test_only_member_damaged(lab: Lab, damage: Message, not_created: Message) -> None:
    cluster = started(lab, 1)
    member, backup = cluster[0], cluster.save_backup()
    stop(member)
    damaged_identity(member)
    before = contents(member)
    damage.expect_exit(member.launch())
    not_created.expect_exit(member.launch("--force-new-cluster"))
    expect("the data was not changed", contents(member), before)
    restore_in_place(cluster, backup)
    expect_works(cluster)


@follows("all log segments are missing", "no new cluster was created")
def test_majority_damaged(lab: Lab, damage: Message, not_created: Message) -> None:
    cluster = started(lab)
    survivor, *lost = cluster
    stop(*cluster)
    for member in lost:
        deleted_segments(member)
        damage.expect_exit(member.launch())
    not_created.expect_exit(lost[0].launch("--force-new-cluster"))
    # lost-quorum.md, "Start a new cluster from one member".
    stop(survivor.start("--force-new-cluster"))
    survivor.start()
    cluster.members = [survivor]
    for member in lost:
        shutil.rmtree(member.files)
        cluster.members.append(member)
        add(member)
    expect_works(cluster)


@follows("/origin is damaged")
def test_damaged_origin(lab: Lab, message: Message) -> None:
    cluster = started(lab, 2)
    initial, added = cluster[0], cluster.add()
    add(added)
    expect_works(cluster)
    for member in [initial, added]:
        stop(member)
        flip(member.files / "origin", 20)
        message.expect_exit(member.launch("--initial-cluster-state", "existing"))
        if member is initial:
            member.launch(among=cluster.members[:2])
        else:
            replace(member)
        expect_works(cluster)


@follows("failed: recovering lost log entries", "log damaged: this member", "log: recovering lost log entries",
         "cannot recover a lost log entry")
def test_lost_entries(lab: Lab, readyz: Message, *logged: Message) -> None:
    cluster = lab.cluster().start()
    intact, member, behind = cluster
    write(cluster, "first", "value")
    stop(behind)
    holdfast([intact, member], f"put {KEY}", stdin=VALUE)
    holdfast([intact, member], "put following value")
    stop(member, intact)
    flip_in_value(last_segment(member))
    behind.launch()
    member.launch()
    readyz.wait_for(lambda: probe(member))
    for message in logged:
        message.wait_for(member.process.output)
    start(intact)
    member.process.wait_for_output(logged[0].advised("log repaired"))
    expect_works(cluster)


def lose_entry(member: Member, message: Message) -> None:
    """Damages an entry in the middle of the log of a cluster's only member."""
    for key in ["lost", "following"]:
        write(member.cluster, key, f"the {key} value")
    stop(member)
    flip(last_segment(member), last_segment(member).read_bytes().index(b"the lost value"))
    message.wait_for(member.launch().process.output)
    stop(member)


@follows("this member has no peer to recover from")
def test_no_peer_restore(lab: Lab, message: Message) -> None:
    cluster = started(lab, 1)
    backup = cluster.save_backup()
    lose_entry(cluster[0], message)
    restore_in_place(cluster, backup)
    expect_works(cluster)


@follows("log damaged: this member")
def test_snapshot_without_log(lab: Lab, message: Message) -> None:
    cluster = write(lab.cluster().restore(started(lab, 1).save_backup()).start(), "following", "value")
    member = cluster[1]
    stop(member)
    flip_in_value(max(member.files.glob("snapshot-*")))
    message.wait_for(member.launch().process.output)
    member.process.wait_for_output(message.advised("log repaired"))
    expect_works(cluster)


@follows("failed: the data directory was set back", "log: the data directory was set back", "may lack votes and log")
def test_set_back(lab: Lab, readyz: Message, *logged: Message) -> None:
    # A long timeout prevents elections on a busy machine. Only a leader knows what the member has acknowledged.
    cluster = started(lab, 3, "--election-timeout", "10000")
    earlier = {member: copy(member.directory, Path(f"earlier-{member.name}")) for member in cluster}
    write(cluster, "missed", "value")
    member, down = others(cluster.leader())
    down.kill()
    # Without the third member, the leader needs this one's acknowledgment.
    holdfast(others(down), "put acknowledged value")
    member.kill()
    copy(earlier[member], member.directory)
    member.launch()
    readyz.wait_for(lambda: probe(member))
    for message in logged:
        message.wait_for(member.process.output)
    start(down)
    expect_works(cluster)
    expect("the member has what it lost", value_at(member, "acknowledged"), "value")


@follows("ignored a damaged snapshot")
def test_damaged_snapshot(lab: Lab, message: Message) -> None:
    # The restore writes the first snapshot.
    member = lab.cluster(1, flags=["--snapshot-count", 1]).restore(started(lab, 1).save_backup()).start()[0]
    for _ in range(SNAPSHOT_LOG_BYTES // len(LARGE_VALUE) + 2):
        holdfast([member], "put large", stdin=LARGE_VALUE)
    wait_until("there is a second snapshot", lambda: len(list(member.files.glob("snapshot-*"))) == 2)
    stop(member)
    flip(max(member.files.glob("snapshot-*")), 1_000)
    message.wait_for(member.launch().process.output)
    expect_works(member.cluster)


@follows("found a damaged file")
def test_damage_while_running(lab: Lab, message: Message) -> None:
    member = started(lab, 1, "--log-verify-interval", "2s")[0]
    damaged_identity(member)
    message.wait_for(member.process.output)
    member.process.wait_for_output(message.advised("replaced the damaged file"))
    stop(member)
    expect_works(member.launch().cluster)


@follows("no write was acknowledged after that", "Exit codes: 74")
def test_failed_flush(lab: Lab, message: Message, code: Message) -> None:
    if not can_trace():
        return skip("recipes: strace cannot trace a member")
    cluster = started(lab)
    member = cluster[1]
    with flushes(member, "error=EIO"):
        holdfast(others(member), "put during value")
        message.expect_exit(member, int(code.text))
    expect_works(member.launch().cluster)
    expect("the member has the write", value_at(member, "during"), "value")


@follows("slow disk: fsync takes too long")
def test_slow_disk(lab: Lab, message: Message) -> None:
    if not can_trace():
        return skip("recipes: strace cannot trace a member")
    cluster = started(lab)
    leader = cluster.leader()

    def log_after_write() -> str:
        error_of(cluster, f"move-leader {leader.name} {BRIEFLY}")
        error_of(cluster, f"put during value {BRIEFLY}")
        return leader.process.output()

    with flushes(leader, "delay_exit=5s"):
        message.wait_for(log_after_write)
    expect_works(cluster)


@follows("this member starts when there is free space")
def test_full_disk_at_start(lab: Lab, message: Message) -> None:
    with lab.small_disk("disk", "200m") as is_mounted:
        if not is_mounted:
            return skip("recipes: no file system can be mounted")
        cluster = started(lab, 2)
        member = cluster.add()
        member.directory = lab.folder / "disk/data"
        filler = fill(lab.folder / "disk")
        # Room for the small files, but not for the log.
        os.truncate(filler, filler.stat().st_size - (64 << 10))
        message.wait_for(member.launch(*announce(member)).process.output)
        filler.unlink()
        expect_works(cluster)


@follows("disk_space failed", "disk full: rejecting writes", "no space left on this member's disk", "DISK FULL:")
def test_full_disk(lab: Lab, readyz: Message, logged: Message, rejected: Message, health: Message) -> None:
    with lab.small_disk("disk", "200m") as is_mounted:
        if not is_mounted:
            return skip("recipes: no file system can be mounted")
        member = lab.member()
        member.directory = lab.folder / "disk/data"
        cluster = write(member.start().cluster)
        filler = fill(lab.folder / "disk")
        # The log has allocated its segments before, so the writes must fill them.
        rejected.wait_for(lambda: error_of(cluster, f"put large {BRIEFLY}", stdin=LARGE_VALUE))
        logged.wait_for(member.process.output)
        readyz.wait_for(lambda: probe(member))
        health.wait_for(lambda: probe(member, "/health"))
        filler.unlink()
        expect_works(cluster)
