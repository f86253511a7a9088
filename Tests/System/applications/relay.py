"""Relays between two clusters, under kills and restores.

RELAY_SECONDS  how long processes are killed before and after the restore (20)
"""

import json
import os
import random
import shutil
import signal
import time
from functools import partial
from pathlib import Path

from harness import Lab, attempt, expect, run, wait_until
from harness.cluster import Cluster
from harness.processes import Process
from harness.programs import built

OPENING = 100_000


def holdfast(cluster: Cluster, words: str, stdin: str = "") -> str:
    return run(cluster.lab.holdfast, *words.split(), "--endpoints", cluster.endpoints, "--timeout", "60s", stdin=stdin)


def messages(cluster: Cluster, topic: str = "orders") -> list[str]:
    if topic not in holdfast(cluster, "topic list").split():
        return []
    return holdfast(cluster, f"topic subscribe {topic} --from oldest --no-follow").splitlines()


def go_back(cluster: Cluster, backup: Path) -> None:
    cluster.kill()
    for member in cluster:
        shutil.rmtree(member.directory)
    cluster.restore(backup).start()


class Pair:
    """Two clusters of one member, with the topic `orders` in the first."""

    def __init__(self, lab: Lab, limits: str = "") -> None:
        self.lab, self.a, self.b = lab, lab.cluster(1, name="a").start(), lab.cluster(1, name="b").start()
        self.words = [str(lab.holdfast), "relay", "orders", "--from", self.a.endpoints, "--to", self.b.endpoints]
        self.words += ["--timeout", "60s"]
        self.sent: list[str] = []
        self.started = 0
        holdfast(self.a, f"topic configure orders {limits}")

    def publish(self, count: int) -> int:
        """Returns the last offset."""
        new = [str(len(self.sent) + number) for number in range(count)]
        self.sent += new
        return int(holdfast(self.a, "topic publish orders --lines", "\n".join(new))) + count - 1

    def start(self, *flags: str) -> Process:
        self.started += 1
        return self.lab.start(f"relay{self.started}", *self.words, *flags)

    def wait(self, offset: int) -> None:
        run(*self.words, "--wait-for", str(offset))


def test_copy(lab: Lab) -> None:
    pair = Pair(lab)
    relays = [pair.start(), pair.start()]
    pair.wait(pair.publish(3_000))
    expect("two relays copy each message once", messages(pair.b) == pair.sent)
    backup = pair.b.save_backup()
    pair.wait(pair.publish(10))
    go_back(pair.b, backup)
    wait_until("idle relays repeat what a restore has lost", lambda: messages(pair.b) == pair.sent)
    wait_until(
        "the source shows the relay", lambda: "next offset 3011" in holdfast(pair.a, "topic info orders")
    )
    expect(
        "a relay into another topic cannot share the position", pair.start("--into=x", "--name=orders").exit_code(), 1
    )
    words = ["relay", "orders", "--name=back"]
    for source, reason in [(pair.b, "has no position"), (pair.a, "without end")]:
        loop = attempt(lab.holdfast, *words, "--from", source.endpoints, "--to", pair.a.endpoints)
        expect("a loop is rejected", reason in loop.stderr)
    expect("they stop in order", [relay.stop() for relay in relays], [143, 143])


def test_opposite_relays(lab: Lab) -> None:
    pair = Pair(lab)
    pair.publish(1)
    holdfast(pair.b, "topic configure orders")
    back = [lab.holdfast, "relay", "orders", "--from", pair.b.endpoints, "--to", pair.a.endpoints]
    relays = [pair.start(), lab.start("back", *back)]
    wait_until("one of them stops", lambda: not all(relay.is_running() for relay in relays))
    expect("no copy has come back", messages(pair.a), pair.sent)


def test_stops_after_restore(lab: Lab) -> None:
    pair = Pair(lab)
    relay = pair.start()
    pair.publish(3)
    position = ": next offset 4, 0 behind"
    wait_until("the source shows the relay", lambda: position in holdfast(pair.a, "topic info orders"))
    backup = pair.a.save_backup()
    pair.wait(pair.publish(2))
    go_back(pair.a, backup)
    expect("it stops, and says why", (relay.exit_code(), "was restored" in relay.output()), (1, True))
    expect("the jump of the offsets is no lag", holdfast(pair.a, "topic info orders").split(", ")[-1], "0 behind\n")
    last = pair.publish(2)
    expect("it does so at each start", (pair.start().exit_code(), len(messages(pair.b))), (1, 5))
    run(*pair.words, "--reset", "continue")
    pair.start()
    pair.wait(last)
    expect("after a reset it copies the new messages", messages(pair.b), pair.sent)


def test_stops_at_deleted_messages(lab: Lab) -> None:
    pair = Pair(lab, "--messages 10")
    relay = pair.start()
    pair.wait(pair.publish(3))
    wait_until("the source shows the relay", lambda: "relay/orders" in holdfast(pair.a, "topic info orders"))
    relay.stop()
    last = [pair.publish(20) for _ in range(3)][-1]
    relay = pair.start()
    expect("it stops, and says why", (relay.exit_code(), "were deleted" in relay.output()), (1, True))
    run(*pair.words, "--reset", "continue")
    expect("a wait for a skipped message fails", attempt(*pair.words, "--wait-for", "4").returncode, 1)
    pair.start()
    pair.wait(last)


def test_gap_is_no_loss(lab: Lab) -> None:
    pair = Pair(lab)
    pair.publish(3)
    go_back(pair.a, pair.a.save_backup())
    run(*pair.words, "--reset", "4")
    holdfast(pair.a, "topic configure orders --messages 1")
    last = pair.publish(1)
    expect("the messages before the restore are deleted", messages(pair.a), ["3"])
    pair.start()
    pair.wait(last)
    expect("it continues after the gap of the restore", messages(pair.b), ["3"])


def test_transfers(lab: Lab) -> None:
    """The manual's example keeps the total of the accounts."""
    a, b = lab.cluster(name="a").start(), lab.cluster(name="b").start()
    for cluster, topic in [(a, "transfers"), (b, "refusals")]:
        holdfast(cluster, f"topic configure {topic}")
        cluster[0].put_all((f"accounts/{number}", str(OPENING)) for number in range(3))
    commands = {
        name: [built("TransfersCLI"), name[:-1], a.endpoints, b.endpoints]
        for name in ["send1", "send2", "relay1", "relay2"]
    }
    commands["copy"] = [
        str(lab.holdfast),
        "relay",
        "transfers",
        "--name=copy",
        "--from",
        a.endpoints,
        "--to",
        b.endpoints,
    ]
    programs = {name: lab.start(name, *command) for name, command in commands.items()}
    chance, kills = random.Random(1), []

    def kill_for(seconds: float) -> None:
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            time.sleep(chance.uniform(0.1, 0.7))
            kills.append(name := chance.choice([*programs, "a", "b"]))
            if name in programs:
                expect(f"{name} has not ended by itself", programs[name].is_running())
                programs[name].stop(signal.SIGKILL)
                programs[name] = lab.start(name, *commands[name])
            else:
                member = (a if name == "a" else b)[chance.randrange(3)]
                member.kill()
                member.start()

    seconds = float(os.environ.get("RELAY_SECONDS", "20"))
    kill_for(seconds / 2)
    backup = b.save_backup()
    kill_for(seconds / 2)
    go_back(b, backup)
    kill_for(seconds)
    for name in ["send1", "send2"]:
        programs[name].stop()

    def has_passed(source: Cluster, topic: str, destination: Cluster, name: str) -> bool:
        last = json.loads(
            holdfast(source, f"topic subscribe {topic} --from oldest --no-follow -w json").splitlines()[-1]
        )
        return f"next={last['offset'] + 1} " in (destination[0].get(f"holdfast/relays/{name}") or "")

    for relay in [(a, "transfers", b, "transfers"), (a, "transfers", b, "copy"), (b, "refusals", a, "refusals")]:
        wait_until(f"relay {relay[3]} catches up", partial(has_passed, *relay))
    sent = messages(a, "transfers")
    print(f"  {len(sent)} transfers, {len(messages(b, 'refusals'))} refusals, {len(kills)} kills")
    total = sum(int(cluster[0].get(f"accounts/{number}") or 0) for cluster in [a, b] for number in range(3))
    expect("the accounts have their total", total, 6 * OPENING)
    expect("the copy equals the topic", messages(b, "transfers") == sent)
