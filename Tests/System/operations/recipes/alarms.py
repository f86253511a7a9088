"""The alarms NOSPACE and CORRUPT."""

import itertools
import json

from page import Message, find, follows
from steps import (
    BRIEFLY,
    KEY,
    VALUE,
    error_of,
    expect_works,
    flip_in_value,
    holdfast,
    last_segment,
    others,
    probe,
    replace,
    restore_in_place,
    started,
    stop,
    value_at,
)

from harness import Cluster, Lab, Member, expect, wait_until

QUOTA = 1 << 20
NOSPACE = ["database space exceeded", "ALARM NOSPACE", "the store is near its quota"]
# The polynomial of CRC-32C. Flipping these bits changes no checksum, as if memory had failed before it was computed.
UNDETECTED_BITS = bytes.fromhex("f176ec0501")


def filled(lab: Lab, flags: list[str], rejected: Message, health: Message, warning: Message) -> Cluster:
    cluster, numbers = started(lab, 3, "--quota-backend-bytes", str(QUOTA), *flags), itertools.count()

    def put() -> str:
        return error_of(cluster, f"put bulk/{next(numbers)}", stdin="x" * (QUOTA // 20))

    # The warning comes from a periodic check, so the store stays near its quota until then.
    for _ in range(17):
        expect("a write below the quota", put(), "")
    warning.wait_for(lambda: "".join(member.process.output() for member in cluster))
    rejected.wait_for(put)
    health.wait_for(lambda: probe(cluster[0], "/health"))
    expect("the alarm is listed", "NOSPACE" in alarms(cluster))
    expect("reads work", value_at(cluster[0], KEY), VALUE)
    return cluster


def advised(key: str) -> str:
    """A command in the text of the page."""
    return find(key).text.removeprefix("holdfast ")


def alarms(members: Cluster | list[Member]) -> str:
    return holdfast(members, advised("Alarms: holdfast alarm list"))


def expect_alarm_ends(cluster: Cluster) -> None:
    wait_until("the alarm clears itself", lambda: not alarms(cluster))
    holdfast(cluster, "put bulk/again", stdin="x" * (QUOTA // 20))
    expect_works(cluster)


@follows(*NOSPACE)
def test_nospace_delete(lab: Lab, *messages: Message) -> None:
    cluster = filled(lab, [], *messages)
    holdfast(cluster, advised("holdfast del PREFIX --prefix").replace("PREFIX", "bulk/"))
    expect_alarm_ends(cluster)


@follows(*NOSPACE)
def test_nospace_delete_and_compact(lab: Lab, *messages: Message) -> None:
    cluster = filled(lab, ["--quota-compaction=false"], *messages)
    holdfast(cluster, advised("holdfast del PREFIX --prefix").replace("PREFIX", "bulk/"))
    revision = json.loads(holdfast(cluster, "get nothing --write-out json"))["header"]["revision"]
    holdfast(cluster, advised("holdfast compaction REVISION").replace("REVISION", str(revision)))
    expect_alarm_ends(cluster)


@follows(*NOSPACE)
def test_nospace_higher_quota(lab: Lab, *messages: Message) -> None:
    cluster = filled(lab, [], *messages)
    keys = holdfast(cluster, "get bulk/ --prefix --keys-only")
    for member in cluster:
        stop(member)
        member.launch("--quota-backend-bytes", 4 * QUOTA)
        wait_until(f"{member.name} is ready", lambda one=member: probe(one) == "ok")  # type: ignore[misc]
    expect("the keys are kept", holdfast(cluster, "get bulk/ --prefix --keys-only"), keys)
    expect_alarm_ends(cluster)


def corrupt(*members: Member) -> None:
    """Gives each member another value of the earlier key."""
    stop(*members)
    for number, member in enumerate(members):
        flip_in_value(last_segment(member), bytes(number) + UNDETECTED_BITS)
    for member in members:
        member.launch()


@follows("this member's data differs from the majority", "alarm activated: CORRUPT", "ALARM CORRUPT",
         "this member has a CORRUPT alarm")
def test_corrupt_member(lab: Lab, logged: Message, readyz: Message, health: Message, rejected: Message) -> None:
    cluster = started(lab)
    member = cluster[1]
    corrupt(member)
    logged.wait_for(member.process.output)
    readyz.wait_for(lambda: probe(member))
    health.wait_for(lambda: probe(member, "/health"))
    rejected.wait_for(lambda: member.fetch("/v3/maintenance/snapshot", "{}")[1])
    expect("the others have the right data", {value_at(other, KEY) for other in others(member)}, {VALUE})
    expect("its alarm stays", "remove it" in error_of(others(member), "alarm disarm --force"))
    replace(member)
    expect("it ends with the member", holdfast(others(member), advised("Alarms: holdfast alarm disarm")), "")
    expect_works(cluster)


@follows("no version has a majority", "etcdserver: corrupt cluster")
def test_corrupt_without_majority(lab: Lab, logged: Message, rejected: Message) -> None:
    cluster = started(lab)
    backup = cluster.save_backup()
    corrupt(cluster[1], cluster[2])
    for member in cluster:
        logged.wait_for(member.process.output)
        rejected.wait_for(lambda one=member: error_of([one], f"get {KEY} {BRIEFLY}"))  # type: ignore[misc]
    restore_in_place(cluster, backup)
    expect_works(cluster)
