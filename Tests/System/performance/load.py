"""The figures of partitions that follow load: a picture of 20 workers, and the cost of 1,000."""

import contextlib
import http.client
import json
import random
import re
import threading
import time
from collections.abc import Iterator

from harness import ROOT, Cluster, Lab, expect, run, wait_until
from harness.http2 import ACK, DATA, END_HEADERS, HEADERS, SETTINGS, WINDOW, Wire, frame, message, request_block
from harness.load import Workers

PICTURE = ROOT / "Sources/Manual/pictures/load.svg"
API = "/holdfast/v1/partitions/"
SECONDS, HOT_AT, HOT_KEY = 100, 50, 700


def panel(title: str, samples: list[tuple[float, dict[str, float]]], left: int) -> Iterator[str]:
    def x(seconds: float) -> float:
        return left + 3.6 * seconds

    def y(percent: float) -> float:
        return 250 - 0.8 * min(percent, 275)

    yield f'<text x="{left}" y="18" font-weight="bold">{title}</text>'
    for percent in range(0, 251, 50):
        yield f'<path d="M{left} {y(percent)}h360" stroke="#ddd"/>'
        yield f'<text x="{left - 5}" y="{y(percent) + 4}" text-anchor="end">{percent} %</text>'
    for seconds in range(0, SECONDS + 1, 25):
        yield f'<text x="{x(seconds)}" y="268" text-anchor="middle">{seconds} s</text>'
    yield f'<path d="M{x(HOT_AT)} 28V250" stroke="#888" stroke-dasharray="3"/>'
    yield f'<text x="{x(HOT_AT) + 4}" y="38">a key gets hot</text>'
    for name in samples[0][1]:
        points = " ".join(f"{x(seconds):.0f},{y(loads[name]):.0f}" for seconds, loads in samples)
        yield f'<polyline points="{points}" fill="none" stroke="#2f6fb0" stroke-opacity=".55"/>'


def test_picture(lab: Lab) -> None:
    """Each line is a worker's load, compared with the mean. The hottest key has about half of that mean."""
    cluster, groups = lab.cluster().start(), []
    for name in ["count", "load"]:
        groups.append(Workers(lab, cluster, name, 64, [100 / (key + 1) ** 0.65 for key in range(2000)]))
        for number in range(20):
            groups[-1].start(f"worker-{number}")
        wait_until("the workers have joined", lambda: "20 workers, even\n" in groups[-1].command("table"))
    groups[1].command("configure", "--balance", "load", "--split", "--round", "5s")
    samples, began = [], time.monotonic()
    while (seconds := time.monotonic() - began) < SECONDS:
        for group in groups:
            group.loads[HOT_KEY] = 170 if seconds >= HOT_AT else group.loads[HOT_KEY]
        samples.append((seconds, [group.percentages() for group in groups]))
        print(
            f"{seconds:3.0f} s, the hottest worker:",
            *(f"{max(loads.values()):.0f} %" for loads in samples[-1][1]),
            flush=True,
        )
        time.sleep(1)
    print(groups[1].command("table"))
    parts = [
        '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 870 280" font-family="sans-serif" font-size="12">',
        '<rect width="870" height="280" fill="white"/>',
    ]
    for place, title in enumerate(["--balance count", "--balance load --split --round 5s"]):
        parts += panel(title, [(seconds, loads[place]) for seconds, loads in samples], 55 + 435 * place)
    PICTURE.write_text("\n".join([*parts, "</svg>\n"]), encoding="utf-8")
    for group in groups:
        group.stop()


class Thousand:
    """1,000 workers of 16,384 partitions. Each watches its changes, reports every 10 s, and releases singly."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.chance, self.hot = cluster, random.Random(36), set()
        self.connections = [http.client.HTTPConnection(member.endpoint) for member in cluster]
        self.call(0, "configure", settings={"partitions": 16384, "assignor": "LOAD", "round_seconds": 30})
        self.members = [
            self.call(
                0, "join", member={"name": f"worker-{number}"}, lease=cluster[0].call("lease/grant", TTL=3600)["ID"]
            )["member"]
            for number in range(1000)
        ]
        self.read()
        _, partitions, epochs = zip(*self.recalled, strict=True)
        self.call(0, "release", member=self.members[0], partitions=partitions, epochs=epochs)
        self.read()
        self.released = self.received = 0

    def call(self, number: int, method: str, **fields: object) -> dict:
        connection = self.connections[number % 3]
        connection.request("POST", API + method, json.dumps({"group": "large", **fields}))
        return json.loads(connection.getresponse().read())

    def read(self) -> None:
        self.owned, self.recalled = {}, []
        for block in self.call(1, "table")["blocks"]:
            for place, owner in enumerate(block["owners"]):
                number, epoch = block.get("first", 0) + place, block["epochs"][place]
                self.owned.setdefault(owner, []).append((number, epoch))
                if "recalled" in block and block["recalled"][place] != "0":
                    self.recalled.append((owner, number, epoch))

    def watch(self) -> None:
        prefix = b"\0holdfast/partition/large/"
        create = b"\x0a" + bytes([len(prefix)]) + prefix + b"\x12" + bytes([len(prefix)]) + prefix[:-1] + b"0"

        def drain(endpoint: str, members: list[str]) -> None:
            """It does not parse the events: real workers would do that on other machines."""
            wire, window, buffer = Wire(endpoint, timeout=3600), (1 << 31) - (1 << 20), bytearray(1 << 20)
            wire.send(frame(SETTINGS, ACK))
            wire.send(frame(WINDOW, 0, 0, window.to_bytes(4, "big")))
            for place, member in enumerate(members):
                stream, fields = 1 + 2 * place, [("holdfast-partition-member", member)]
                wire.send(frame(HEADERS, END_HEADERS, stream, request_block("/etcdserverpb.Watch/Watch", fields)))
                wire.send(frame(DATA, 0, stream, message(b"\x0a" + bytes([len(create)]) + create)))
                wire.send(frame(WINDOW, 0, stream, window.to_bytes(4, "big")))
            with contextlib.suppress(OSError):
                while count := wire.socket.recv_into(buffer):
                    self.received += count

        for number in range(10):
            threading.Thread(target=drain, args=[self.cluster[number % 3].endpoint, self.members[number::10]],
                             daemon=True).start()

    def work(self, seconds: int) -> None:
        began = time.monotonic()
        for turn in range(100 * seconds):
            member = self.members[turn % 1000]
            loads = [
                {
                    "partition": number,
                    "epoch": epoch,
                    "load_milli": int((3000 if number in self.hot else 1000) * self.chance.uniform(0.95, 1.05)),
                }
                for number, epoch in self.owned.get(member, [])
            ]
            self.call(turn, "report", member=member, loads=loads)
            if self.hot and turn % 500 == 0:
                self.read()
            if self.recalled:
                owner, number, epoch = self.recalled.pop()
                self.call(turn, "release", member=owner, partitions=[number], epochs=[epoch])
                self.released += 1
            time.sleep(max(0, began + turn / 100 - time.monotonic()))


def test_thousand_workers(lab: Lab) -> None:
    cluster = lab.cluster().start()
    workers = Thousand(cluster)
    workers.watch()

    def measure(what: str, seconds: int, reports: bool) -> None:
        thread = threading.Thread(target=workers.work, args=[seconds if reports else 0])
        thread.start()
        result = run(
            lab.holdfast,
            "bench",
            "put",
            "--clients",
            "16",
            "--rate",
            "1000",
            "--time",
            f"{seconds}s",
            "--endpoints",
            cluster.endpoints,
            "-w",
            "json",
        )
        thread.join()
        p99 = json.loads(result)["latency_ms"]["p99"]
        print(f"| {what} | {p99:.0f} | {workers.released} | {workers.received >> 20} |", flush=True)

    print("| Workers | p99 of other puts, ms | Partitions moved | MiB sent to workers |\n|---|---|---|---|")
    for _ in range(2):
        measure("no reports", 20, reports=False)
        measure("steady load", 30, reports=True)
    workers.hot = {number for member in workers.members[:50] for number, _ in workers.owned[member]}
    measure("50 workers have three times the load", 50, reports=True)
    plans = [re.findall(r"planned changes.* ms=(\d+)", member.process.output()) for member in cluster]
    print(f"\n| Plans | Slowest plan, ms |\n|---|---|\n| {sum(map(len, plans))} | {max(map(int, sum(plans, [])))} |\n")
    expect("the watchers have got the moves", workers.received > 300 * workers.released > 0)
