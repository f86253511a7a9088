"""Errors of clients."""

import contextlib
import functools
import json
import signal
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from page import Message, follows
from serving import with_certificate
from steps import (
    BRIEFLY,
    KEY,
    VALUE,
    announce,
    error_of,
    expect_works,
    holdfast,
    others,
    probe,
    retry,
    start,
    started,
    stop,
    value_at,
)

from harness import Lab, Member, attempt, expect, free_port, rejection, run, wait_until

ROOT = "--user root:secret"
USERS = ["user add root:secret", "user add ann:hers", "role add staff", "user grant-role ann staff", "auth enable"]


@dataclass(frozen=True)
class Case:
    key: str
    setup: list[str]
    failing: str
    # The advised commands. The last is the corrected request.
    steps: list[str]


CASES = {
    "compacted": Case("has been compacted", ["put key 1", "put key 2", "compaction 4"], "get key --rev 3", ["get key"]),
    "password": Case("authentication failed", USERS, "get key --user root:wrong", [f"get key {ROOT}"]),
    "no_user": Case("user name is empty", USERS, "get key", [f"get key {ROOT}"]),
    "permission": Case("permission denied", USERS, "put key 1 --user ann:hers", [
        f"user get ann {ROOT}", f"role grant-permission staff readwrite key {ROOT}", "put key 1 --user ann:hers"]),
    "quota_deleted": Case("the quota of", ["quota set prefix a/ --keys 1", "put a/1 1"], "put a/2 2",
                          ["del a/1", "put a/2 2"]),
    "quota_raised": Case("the quota of", ["quota set prefix a/ --keys 1", "put a/1 1"], "put a/2 2",
                         ["quota set prefix a/ --keys 2", "put a/2 2"]),
}


def check_case(case: Case, lab: Lab, message: Message) -> None:
    cluster = started(lab, 1)
    for words in case.setup:
        retry(cluster, words, "feature level")
    message.wait_for(lambda: error_of(cluster, case.failing))
    for words in case.steps:
        holdfast(cluster, words)
    expect_works(cluster, ROOT if case.setup is USERS else "")


for name, case in CASES.items():
    follows(case.key, name=f"test_client_{name}")(functools.partial(check_case, case))


@follows("no member can be reached")
def test_client_without_member(lab: Lab, message: Message) -> None:
    cluster = started(lab, 1)
    stop(*cluster)
    message.wait_for(lambda: error_of(cluster, f"get {KEY} {BRIEFLY}"))
    expect_works(cluster.start())


@follows("TLS connection to the member failed")
def test_client_without_ca(lab: Lab, message: Message) -> None:
    member, authority, _ = with_certificate(lab)
    message.wait_for(lambda: error_of([member], f"get {KEY} {BRIEFLY}"))
    expect_works(member.cluster, f"{message.advised('--cacert')} {authority.file}")


@follows("request is too large")
def test_client_large_request(lab: Lab, message: Message) -> None:
    member, value = started(lab, 1)[0], "x" * 1_600_000
    message.wait_for(lambda: error_of([member], "put large", stdin=value))
    stop(member)
    holdfast([member.start("--max-request-bytes", 2_000_000)], "put large", stdin=value)
    expect_works(member.cluster)


@follows("requested lease not found")
def test_client_ended_lease(lab: Lab, message: Message) -> None:
    member = started(lab, 1)[0]
    ended = holdfast([member], "lease grant 1").split()[1]
    message.wait_for(lambda: error_of([member], f"put key value --lease {ended}"))
    expect("its key is gone", value_at(member, "key"), "")
    holdfast([member], f"put key value --lease {holdfast([member], 'lease grant 3600').split()[1]}")
    expect_works(member.cluster)


@follows("invalid auth token")
def test_client_expired_token(lab: Lab, message: Message) -> None:
    member = started(lab, 1, "--auth-token-ttl", "1")[0]
    for words in USERS:
        holdfast([member], words)
    member.log_in("root", "secret")

    def error_after_pause() -> str:
        # Each use renews the token.
        time.sleep(3)
        return rejection(member.get, KEY)

    def value_after_login() -> bool:
        member.log_in("root", "secret")
        return rejection(member.get, KEY) == "accepted"

    message.wait_for(error_after_pause)
    wait_until("a new token is accepted", value_after_login)
    member.token = None
    expect_works(member.cluster, ROOT)


@contextlib.contextmanager
def paused(members: list[Member]) -> Iterator[None]:
    for member in members:
        member.process.send_signal(signal.SIGSTOP)
    yield
    for member in members:
        member.process.send_signal(signal.SIGCONT)


def check_unknown_outcome(is_leader_lost: bool, lab: Lab, message: Message) -> None:
    cluster = started(lab)

    def error() -> str:
        leader = cluster.leader()
        member = others(leader)[0] if is_leader_lost else leader
        with paused([leader] if is_leader_lost else others(leader)):
            return rejection(member.put, "key")

    message.wait_for(error)
    if not value_at(cluster[0], "key"):
        holdfast(cluster, "put key value")
    expect_works(cluster)


follows("clients: etcdserver: request timed out", name="test_client_timeout")(
    functools.partial(check_unknown_outcome, False))
follows("due to previous leader failure", name="test_client_lost_leader")(
    functools.partial(check_unknown_outcome, True))


@follows("too many requests")
def test_client_many_requests(lab: Lab, message: Message) -> None:
    # Waiting writes may use 1/32 of the limit.
    cluster = started(lab, 3, "--memory-limit", "256MiB")
    member, value = cluster[0], "x" * 1_000_000
    stop(*others(member))
    with ThreadPoolExecutor(24) as pool:
        message.wait_for(lambda: "\n".join(pool.map(lambda _: rejection(member.put, "large", value), range(24))))
    start(*others(member))
    holdfast([member], "put large", stdin=value)
    expect_works(cluster)


@follows("this member is still starting")
def test_client_at_starting_member(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    for words in USERS[:-1]:
        holdfast(cluster, words)

    def error_after_restart() -> str:
        leader = cluster.leader()
        # The leader stores the entry and cannot commit it, so after its restart it does not know who may read.
        with paused(others(leader)):
            rejection(leader.call, "auth/enable")
            leader.kill()
            leader.launch().process.wait_for_output("ready to serve clients")
            return rejection(leader.get, KEY)

    expect("it names the way out without a quorum", "--force-new-cluster" in message.wait_for(error_after_restart))
    # The next leader may or may not have the entry.
    holdfast(cluster, f"auth enable {ROOT}")
    expect_works(cluster, ROOT)


@follows("this member is joining the cluster")
def test_client_at_joining_member(lab: Lab, message: Message) -> None:
    cluster = started(lab, 2)
    member = cluster.add()
    printed = announce(member)
    # The leader dials a port at which the member does not listen.
    member.launch(*printed, "--listen-peer-urls", f"http://{member.host}:{free_port()}")
    member.process.wait_for_output("ready to serve clients")
    message.wait_for(lambda: rejection(member.get, KEY))
    expect("another member serves", value_at(cluster[0], KEY), VALUE)
    stop(member)
    expect_works(member.launch(*printed).cluster)


@follows("unhealthy cluster")
def test_client_adds_beside_stopped_member(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    down, running = cluster[2], cluster.members[:2]
    stop(down)
    member = Member(cluster, "m3")
    message.wait_for(lambda: error_of(running, f"member add m3 --peer-urls {member.peer_url} --timeout 10s"))
    start(down)
    cluster.members.append(member)
    expect_works(member.launch(*announce(member)).cluster)


@follows("not enough started members")
def test_client_adds_beside_unstarted_member(lab: Lab, message: Message) -> None:
    cluster = started(lab, 1)
    first = cluster.add()
    printed = announce(first)
    second = Member(cluster, "m2")
    message.wait_for(lambda: error_of([cluster[0]], f"member add m2 --peer-urls {second.peer_url}"))
    first.launch(*printed)
    wait_until("it is ready", lambda: probe(first) == "ok")
    cluster.members.append(second)
    expect_works(second.launch(*announce(second)).cluster)


@follows("this cluster serves no clients until")
def test_client_at_second_site(lab: Lab, message: Message) -> None:
    first, second = started(lab, 1)[0], lab.member().start()
    mirror = lab.start("mirror", lab.holdfast, "mirror", "start", "--from", first.url, "--to", second.url,
                       "--timeout", "60s")
    at_second = ["--to", second.url, "--timeout", "60s"]
    wait_until("the mirror has the key", lambda: json.loads(
        attempt(lab.holdfast, "mirror", "status", "-w", "json", *at_second).stdout or "{}").get("revision", 0) > 1)
    message.wait_for(lambda: error_of([second], f"get {KEY} {BRIEFLY}"))
    expect("the first site serves", value_at(first, KEY), VALUE)
    mirror.stop()
    stop(first)
    run(lab.holdfast, "mirror", "takeover", "--from", first.url, *at_second)
    expect_works(second.cluster)
