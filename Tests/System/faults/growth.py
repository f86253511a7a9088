"""What fills a store has a bound, is named when the store is full, and can be freed.

No call becomes expensive for other clients as the store grows.
"""

import itertools
import json
import shlex
import subprocess
from collections.abc import Callable

from growth_calls import NOT_MEASURED, SUBJECTS
from growth_table import PATHS, measure_all

from harness import ALL_KEYS, Lab, Member, attempt, encode, expect, http2, programs, rejection, run, wait_until
from harness.checks import DEADLINE_SECONDS

QUOTA = 16_000_000
LARGE = "x" * 500_000
ROOT_USER = "--user root:secret"
# The grants of leases that are sent at once.
BATCH = 100


def command(member: Member, words: str) -> list[str]:
    return [programs.built("holdfast"), *shlex.split(words), "--endpoints", member.url, "--timeout", "60s"]


def holdfast(member: Member, words: str) -> str:
    return run(*command(member, words))


def tried(member: Member, words: str) -> subprocess.CompletedProcess[str]:
    return attempt(*command(member, words))


def result_of(write: Callable[[], object]) -> str:
    """The error of a write, or `accepted`. It retries while the member frees space, as a client does."""
    return wait_until("the member has freed space",
                      lambda: None if "too many requests" in (result := rejection(write)) else result)


def fill(write: Callable[[], object]) -> None:
    results = (result_of(write) for _ in range(1000))
    expect("the store is full", "space exceeded" in next((one for one in results if one != "accepted"), ""))


def publish(member: Member) -> None:
    member.call("/holdfast/v1/topics/publish", topic="events", payloads=[encode(LARGE)])


def expect_recovery(member: Member) -> None:
    wait_until("the alarm clears itself", lambda: not holdfast(member, "alarm list"))
    wait_until("the store is nearly empty", lambda: member.metrics()["etcd_mvcc_db_total_size_in_bytes"] < QUOTA * 0.8)
    for number in range(4):
        expect("it accepts a large write", result_of(lambda key=f"later/{number}": member.put(key, LARGE)), "accepted")


def test_deleted_topic_ends_nospace(lab: Lab) -> None:
    member = lab.member("--quota-backend-bytes", QUOTA).start()
    holdfast(member, "topic configure events")
    fill(lambda: publish(member))
    advice = ["events", "`holdfast topic delete TOPIC`"]
    logged = member.process.wait_for_output("NOSPACE alarm.*")[0]
    expect(f"the log names the topic and the command: {logged}", all(word in logged for word in advice))
    wait_until("`check` names them", lambda: all(word in tried(member, "check").stdout for word in advice))
    holdfast(member, "topic delete events")
    expect_recovery(member)


def test_topic_with_a_limit_never_fills_the_quota(lab: Lab) -> None:
    member = lab.member("--quota-backend-bytes", QUOTA).start()
    holdfast(member, "topic configure events --bytes 2000000")
    results = {result_of(lambda: publish(member)) for _ in range(4 * QUOTA // len(LARGE))}
    expect("it accepts messages of four times the quota", results, {"accepted"})
    expect("it raised no alarm", "NOSPACE" in member.process.output(), False)


def test_one_deletion_of_long_keys_ends_nospace(lab: Lab) -> None:
    """The tombstones of these keys are as large as the keys, and a compaction keeps those of its own revision."""
    member, numbers = lab.member("--quota-backend-bytes", QUOTA).start(), itertools.count()
    fill(lambda: member.put_all((f"{next(numbers):04000}", "") for _ in range(100)))
    member.call("kv/deleterange", **ALL_KEYS)
    expect_recovery(member)


def with_users(lab: Lab, *flags: str) -> Member:
    """The user `ann` may read and write all keys. The member's own calls are those of root."""
    member = lab.member("--bcrypt-cost", "4", "--auth-token-ttl", "3600", *flags).start()
    member.enable_authentication("ann", "secret")
    member.log_in("root", "secret")
    return member


def clear(member: Member, words: str) -> None:
    expect(f"only root may clear {words}",
           "permission denied" in tried(member, f"quota clear {words} --user ann:secret").stderr)
    holdfast(member, f"quota clear {words} {ROOT_USER}")


def test_clear_fences(lab: Lab) -> None:
    member, names = with_users(lab), ["old/a", "old/b", "used"]

    def advance(token: int) -> list[bool]:
        """Whether each fence rejects the token."""
        return ["STALE_TOKEN" in rejection(
            lambda one=name: member.call("/holdfast/v1/fences/advance", resource=encode(one), token=token))
            for name in names]

    advance(5)
    expect("the fences reject an old token", advance(4), [True, True, True])
    clear(member, "fences old/")
    expect("only those with the prefix are deleted", advance(4), [False, False, True])
    clear(member, "fences")
    expect("all are deleted without a prefix", advance(3), [False, False, False])


def test_clear_sequences(lab: Lab) -> None:
    member = with_users(lab)

    def allocate() -> list[int]:
        return [int(holdfast(member, f"unique allocate {name} {ROOT_USER}")) for name in ["old-a", "old-b", "used"]]

    first = allocate()[0]
    clear(member, "sequences old-")
    expect("only those with the prefix begin again", allocate(), [first, first, first + 1])
    clear(member, "sequences")
    expect("all begin again without a prefix", allocate(), [first] * 3)


def test_clear_registry_history(lab: Lab) -> None:
    member = with_users(lab)
    revision = member.put("key", "earlier")
    holdfast(member, f"topic configure events --messages 1 {ROOT_USER}")
    for _ in range(12):
        publish(member)
    member.put("key", "later")

    def size() -> float:
        return member.metrics()["etcd_mvcc_db_total_size_in_bytes"]

    expect("deleted messages take space", size() > 10 * len(LARGE))
    clear(member, "registry-history")
    wait_until("their space is free", lambda: size() < 4 * len(LARGE))
    expect("ordinary keys keep their history",
           member.call("kv/range", key=encode("key"), revision=revision)["kvs"][0]["value"], encode("earlier"))


def test_audit_configure_keeps_other_settings(lab: Lab) -> None:
    member, day = lab.member().start(), 86_400_000

    def configure(flags: str) -> tuple[int, int, bool]:
        holdfast(member, f"audit configure config/ {flags}")
        (audited,) = json.loads(holdfast(member, "audit ranges -w json"))
        return audited["milliseconds"] // day, audited["bytes"], audited["values"]

    configure("--keep 90d --size 50000000 --values")
    # More than the default size.
    for number in range(40):
        member.put(f"config/{number}", LARGE)
    expect("--keep changes only the age", configure("--keep 180d"), (180, 50_000_000, True))
    oldest = json.loads(holdfast(member, "audit config/0 --exact -w json"))[0]
    expect("the oldest value is kept", oldest.get("value") == encode(LARGE))
    expect("--size changes only the size", configure("--size 60000000"), (180, 60_000_000, True))
    expect("--values=false changes only that", configure("--values=false"), (180, 60_000_000, False))


def grant_until_rejected(member: Member) -> int:
    """Returns the number of leases. One request at a time would take minutes."""
    wire, streams = http2.Wire(member.endpoint, timeout=DEADLINE_SECONDS), itertools.count(1, 2)
    wire.send(http2.frame(http2.WINDOW, payload=(1 << 30).to_bytes(4, "big")))
    block = http2.request_block("/etcdserverpb.Lease/LeaseGrant", [("token", member.token)])
    # A TTL of 3,600 s.
    request = http2.message(b"\x08\x90\x1c")
    granted = sent = ended = 0
    while granted == sent:
        wire.send(b"".join(http2.frame(http2.HEADERS, http2.END_HEADERS, stream, block)
                           + http2.frame(http2.DATA, http2.END_STREAM, stream, request)
                           for stream in itertools.islice(streams, BATCH)))
        sent += BATCH
        for kind, flags, _, _ in wire.frames(DEADLINE_SECONDS):
            granted += kind == http2.DATA
            ended += kind == http2.HEADERS and flags & http2.END_STREAM
            if ended == sent:
                break
    wire.close()
    return granted


def test_share_of_leases(lab: Lab) -> None:
    member = with_users(lab, "--memory-limit", "128MiB")
    member.log_in("ann", "secret")

    def grant() -> str:
        return rejection(lambda: member.call("lease/grant", TTL=3600))

    # Grants that arrive together can exceed the share, by fewer than these.
    own = [member.call("lease/grant", TTL=3600)["ID"] for _ in range(2 * BATCH)]
    granted = grant_until_rejected(member)
    expect(f"after {len(own) + granted} leases the user has its share", "this user has its share" in grant())
    expect("that raises no alarm", holdfast(member, f"alarm list {ROOT_USER}"), "")
    for lease in own:
        member.call("lease/revoke", ID=lease)
    wait_until("revoked leases make room", lambda: grant() == "accepted")
    member.log_in("root", "secret")
    member.put("key", lease=member.call("lease/grant", TTL=3600)["ID"])
    expect("another user gets a lease, and writes", member.get("key"), "value")


def test_costs_of_calls(lab: Lab) -> None:
    rows = measure_all(lab, SUBJECTS)
    measured = {name.split(" | ")[1].split()[0].strip(",") for name in rows}.union(*NOT_MEASURED.values())
    expect("each method of the API has a row", set(PATHS) ^ measured, set())
    expect("no call stalls others, or costs more than its job needs",
           {name: row.findings() for name, row in rows.items() if row.findings()}, {})
