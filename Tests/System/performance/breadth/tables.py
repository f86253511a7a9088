"""The file of results, and the tables that are made from it."""

import json
import statistics
from dataclasses import dataclass
from pathlib import Path

from turns import Row, client_of, system_of

from harness import ROOT, Failure
from harness.pages import replace_sections

SUMMARY_PAGE = ROOT / "Sources/Manual/reference/performance.md"
TABLE_PAGE = ROOT / "Sources/Manual/reference/performance-table.md"
PEERS = {"kazoo@zk": "kazoo", "aetcd@etcd": "aetcd", "cli@etcd": "etcdctl", "go@etcd": "Go on etcd",
         "json@etcd": "JSON on etcd", "raw@etcd": "etcd", "swift@etcd": "etcd", "raw@zk": "ZooKeeper"}


def duration(ms: float) -> str:
    return f"{ms / 1000:.3g} s" if ms >= 999.5 else f"{ms:.3g} ms" if ms >= 0.9995 else f"{ms * 1000:.3g} µs"


def label(side: str) -> str:
    if side.startswith("floor: "):
        return side
    known = PEERS.get(f"{client_of(side)}@{system_of(side).removesuffix('-tls')}")
    return ", ".join(filter(None, [known, side.partition(" ")[2]]))


@dataclass
class Result:
    row: Row
    # The turns of each side. It is empty if the row was not measured.
    sides: dict[str, list[dict]]

    def time(self, side: str) -> float | None:
        """None if any turn has failed."""
        turns = self.sides.get(side)
        return statistics.median(turn["ms"] for turn in turns) if turns and not self.errors(side) else None

    def errors(self, side: str) -> list[str]:
        return [turn["error"] for turn in self.sides.get(side, []) if "error" in turn]

    @property
    def is_complete(self) -> bool:
        return all(self.time(side) is not None for side in [self.row.own, *self.row.peers])

    @property
    def peer(self) -> str | None:
        return min((side for side in self.row.peers if self.time(side)), key=self.time, default=None)

    @property
    def ratio(self) -> float:
        """Infinite for a row without figures, which so counts as slow."""
        own = self.time(self.row.own)
        return own / self.time(self.peer) if own is not None and self.peer else float("inf")

    @property
    def has_floor(self) -> bool:
        return self.row.peers[0].startswith("floor: ")

    def __str__(self) -> str:
        own, lacks = self.time(self.row.own), "failed" if self.sides else "not measured"
        beside = [f"{duration(self.time(self.peer))} {label(self.peer)}"] if self.peer else []
        beside += [f"{label(side)} failed" for side in self.row.peers if self.errors(side)]
        ratio = lacks if self.ratio == float("inf") else f"{self.ratio:.{2 if self.ratio < 10 else 0}f}"
        return f"{self.row.title} {lacks if own is None else duration(own)} | {'; '.join(beside)} | {ratio} |"


class Results:
    """A line of JSON for each measurement of a row. The last one counts."""

    def __init__(self, file: Path) -> None:
        self.file = file
        self.records = [json.loads(line) for line in file.read_text().splitlines()] if file.exists() else []

    def add(self, result: Result, method: str) -> None:
        self.records.append({"row": result.row.title, "method": method, "sides": result.sides})
        with open(self.file, "a") as file:
            print(json.dumps(self.records[-1], ensure_ascii=False), file=file)

    def _last(self) -> dict[str, dict]:
        return {record["row"]: record for record in self.records}

    def of(self, rows: list[Row]) -> list[Result]:
        last = self._last()
        return [Result(row, last.get(row.title, {}).get("sides", {})) for row in rows]

    def method(self, rows: list[Row]) -> str:
        last = self._last()
        methods = [last[row.title]["method"] for row in rows if row.title in last]
        titles = [record["row"] for record in self.records]
        repeated = sum(titles.count(row.title) > 1 for row in rows)
        lines = [f"{methods.count(method)} of {len(rows)} rows: {method}." for method in dict.fromkeys(methods)]
        lines += [f"Rows that were measured again, and show the last result: {repeated}."] * bool(repeated)
        return "\n\n".join(lines) + "\n"


def table(lines: list[str], *more_titles: str) -> str:
    titles = ["Feature", "Interface", "Size", "Holdfast", "Beside", "Ratio", *more_titles]
    return "".join(f"{line}\n" for line in [f"| {' | '.join(titles)} |", "|---" * len(titles) + "|", *lines])


def summary(results: list[Result]) -> str:
    """`results` are sorted, worst first."""
    measured = [result for result in results if result.ratio < float("inf")]
    peers, floors = ([one for one in measured if one.has_floor == kind] for kind in [False, True])
    with_peer = sum(not result.has_floor for result in results)
    counts = [
        ("slower than their fastest peer by over a tenth", sum(one.ratio > 1.1 for one in peers), with_peer, 0),
        ("slower than twice their floor", sum(one.ratio > 2 for one in floors), len(results) - with_peer, 0),
        ("at least twice as fast as their fastest peer", sum(one.ratio <= 0.5 for one in peers), with_peer,
         (with_peer + 1) // 2),
        ("failed or not measured", len(results) - len(measured), len(results), 0)]
    lines = "".join(f"| {what} | {count} of {of} | {goal} |\n" for what, count, of, goal in counts)
    worst = table([str(result) for result in [*peers[:1], *floors[:1]]])
    return f"| Rows | Count | Goal |\n|---|---|---|\n{lines}\nThe worst row with a peer, and with a floor:\n\n{worst}"


def sections(saved: Results, rows: list[Row]) -> dict[Path, dict[str, str]]:
    if not saved.records:
        raise Failure(f"there are no results in {saved.file}")
    results = saved.of(rows)
    clients = sorted((one for one in results if one.row.goal is None), key=lambda one: one.ratio, reverse=True)
    members = [f"{one} {one.row.goal:.2f} |" if one.row.goal else f"{one} none |"
               for one in results if one.row.goal is not None]
    return {SUMMARY_PAGE: {"breadth-method": saved.method(rows), "breadth-summary": summary(clients),
                           "breadth-members": table(members, "Goal")},
            TABLE_PAGE: {"breadth-rows": table(list(map(str, clients)))}}


def write(saved: Results, rows: list[Row]) -> None:
    for page, texts in sections(saved, rows).items():
        replace_sections(page, texts)
