"""Partitions follow the load that programs under `partition join` report."""

import json
import re

from harness import Lab, encode, expect, rejection, wait_until
from harness.load import Workers

REPORT, LOADS = "/holdfast/v1/partitions/report", "/holdfast/v1/partitions/loads"


def test_hot_key(lab: Lab) -> None:
    cluster = lab.cluster().start()
    workers = Workers(lab, cluster, "orders", 24, [1.0] * 400)
    workers.command("configure", "--balance", "load", "--split", "--round", "2s")
    for name in "abcd":
        workers.start(name)
    wait_until("even load is balanced", workers.are_balanced)
    workers.loads[7] = 300
    cluster.leader().kill()
    wait_until("a new leader puts the hot key alone", workers.are_balanced)
    wait_until("it is reported", lambda: workers.report() and "hot key in partition" in workers.command("table"))
    print(workers.command("table"))
    explanation = workers.command("explain", "--key", "customer/7")
    expect(explanation, "% of its share of the load" in explanation and "customer/7 alone" in explanation)

    def count() -> int:
        workers.report()
        return sum("unused" not in row for row in json.loads(workers.command("table", "-w", "json"))["partitions"])

    expect("partitions were split", count() > 24)
    workers.loads[7] = 1
    wait_until("the load is balanced without the hot key", workers.are_balanced)
    # Neighbours with different owners are merged only if one of these has room, which depends on the noise.
    for name in "bcd":
        workers.processes.pop(name).stop()
    wait_until("all cold neighbours are merged", lambda: count() == 24 and workers.are_balanced())
    workers.stop()


def test_approval(lab: Lab) -> None:
    workers = Workers(lab, lab.cluster(1).start(), "orders", 32, [1.0] * 400)
    for name in "ab":
        workers.start(name)
    wait_until("both have partitions", lambda: ", even\n" in workers.command("table") and workers.are_balanced())
    workers.command("configure", "--balance", "load", "--round", "1s", "--approval", "rebalancing")
    for key in workers.report()["a"]:
        workers.loads[key] = 2
    plan = wait_until(
        "a plan", lambda: workers.report() and re.search(r"approve orders (\w+)", workers.command("plan"))
    )
    before = workers.percentages()["a"]
    expect("it moves load, and waits", ("a → b (load)" in workers.command("plan"), before > 125), (True, True))
    workers.command("approve", plan[1])
    wait_until("the load moves", lambda: workers.percentages()["a"] < before)
    workers.stop()


def test_reports(lab: Lab) -> None:
    cluster = lab.cluster().start()
    first = cluster[0]
    Workers(lab, cluster, "orders", 2, [])
    number = first.call(
        "/holdfast/v1/partitions/join",
        group="orders",
        member={"name": "a"},
        lease=first.call("lease/grant", TTL=600)["ID"],
    )["member"]
    loads = [{"partition": 0, "epoch": number, "load_milli": 1500}, {"partition": 1, "epoch": 1, "load_milli": 7}]
    revision = first.revision()

    def is_known() -> bool:
        first.call(REPORT, group="orders", member=number, loads=loads)
        return all(member.call(LOADS, group="orders").get("loads_milli") == ["1500"] for member in cluster)

    wait_until("all members know the report, except that for an old epoch", is_known)
    expect("nothing was written", first.revision(), revision)
    unequal = [{"keys": [encode("key")]}]
    expect(
        "a key needs its load", "needs its load" in rejection(lambda: first.call(REPORT, group="orders", loads=unequal))
    )
    first.enable_authentication("app", "secret")
    for path in [REPORT, LOADS]:
        expect(
            f"{path} needs permission",
            "permission denied" in rejection(lambda path=path: first.call(path, group="orders")),
        )
