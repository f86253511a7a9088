"""Deleted keys are put back beside other writers: from the history, from backups, and from an export."""

import json
import stat
from pathlib import Path

from harness import Lab, Member, attempt, encode, expect, run, wait_until
from harness.checks import Word
from harness.writer import Writer


def key(number: int) -> str:
    return f"orders/{number:07}"


def fill(member: Member, count: int) -> int:
    for start in range(0, count, 128):
        member.put_all((key(number), f"order {number}") for number in range(start, min(start + 128, count)))
    return member.revision()


def delete(member: Member) -> int:
    """With the command, which retries: on a slow machine a large deletion can lead to a Raft election."""
    flags = ["--endpoints", member.cluster.endpoints, "--timeout", "60s", "-w", "json"]
    return int(json.loads(run(member.cluster.lab.holdfast, "del", "orders/", "--prefix", *flags))["header"]["revision"])


def summary(*command: Word) -> dict[str, int]:
    return {name: count for name, count in json.loads(run(*command, "-w", "json").splitlines()[-1]).items() if count}


def put_back(lab: Lab, count: int, is_from_backup: bool) -> None:
    cluster = lab.cluster(size=3).start()
    member, holdfast = cluster.leader(), [lab.holdfast, "--endpoints", cluster.endpoints, "--timeout", "60s"]
    former = fill(member, count)
    undo: list[Word] = [*holdfast, "undo", "orders/", "--to-revision", former]
    if is_from_backup:
        run("age-keygen", "-o", "key")
        run(*holdfast, "snapshot", "save", "backup.age", "--recipient", run("age-keygen", "-y", "key").strip())
    with Writer(lab.holdfast, cluster.endpoints) as writer:
        mistake = delete(member)
        found = json.loads(run(*holdfast, "history", "orders/", "--prefix", "--limit", 1, "-w", "json"))
        expect("the history has the mistake", (found["revision"], found["deletions"]), (mistake, count))
        if is_from_backup:
            run(*holdfast, "compaction", mistake)
            expect("the error names the way out", "Add --from" in attempt(*undo).stderr)
            undo += ["--from", "backup.age", "--identity", "key"]
        preview = summary(*undo)
        expect("the preview has all keys", preview["missing"], count)
        undo += ["--seen-revision", preview["seen_revision"], "--yes"]
        newer = [0, count // 2, count - 1]
        for number in newer:
            member.put(key(number), "newer")
        first = lab.start("undo", *undo)
        wait_until("the first keys are back", lambda: member.get(key(1)))
        first.kill()
        first.wait()
        second = summary(*undo)
        expect(f"the second run continues: {second}",
               (second["already"] + second.get("put", 0), second["newer"]), (count - len(newer), len(newer)))
        writer.wait_for_writes(1)
    expect("the other writer has lost nothing", (writer.errors, writer.missing_at(member.endpoint)), ([], set()))
    run(*holdfast, "export", "orders/", "orders.jsonl")
    rows = map(json.loads, Path("orders.jsonl").read_text().splitlines()[1:-1])
    expect("all keys are back, and the newer ones stay", [(row["key"], row["value"]) for row in rows]
           == [(key(number), "newer" if number in newer else f"order {number}") for number in range(count)])


def test_few_keys_from_history(lab: Lab) -> None:
    put_back(lab, 1_000, is_from_backup=False)


def test_few_keys_from_encrypted_backup(lab: Lab) -> None:
    put_back(lab, 1_000, is_from_backup=True)


def test_many_keys_from_history(lab: Lab) -> None:
    put_back(lab, 300_000, is_from_backup=False)


def test_many_keys_from_encrypted_backup(lab: Lab) -> None:
    put_back(lab, 300_000, is_from_backup=True)


def test_history_is_compacted_during_the_run(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = [lab.holdfast, "--endpoints", member.endpoint]
    former = fill(member, 10_000)
    delete(member)
    run(*holdfast, "quota", "set", "prefix", "orders/", "--writes", 1)
    undo: list[Word] = [*holdfast, "undo", "orders/", "--to-revision", former, "--yes"]
    first = lab.start("undo", "env", "TMPDIR=.", *undo)
    wait_until("the first keys are back", lambda: member.get(key(1)))
    first.kill()
    first.wait()
    run(*holdfast, "compaction", member.put("other"))
    run(*holdfast, "quota", "set", "prefix", "orders/", "--writes", 1_000_000)
    [plan] = Path().glob("holdfast-plan-*")
    expect("the run has named its plan", plan.name in first.output())
    other = lab.member().start()
    done = attempt(lab.holdfast, "--endpoints", other.endpoint, "import", plan, "--yes")
    expect("another cluster rejects it",
           (done.returncode, "another cluster" in done.stderr, other.keys()), (1, True, []))
    second = summary(*holdfast, "import", plan, "--yes")
    expect("the plan has all keys", second["already"] + second.get("put", 0), 10_000)
    expect("the last key is back, and the plan is gone",
           (member.get(key(9999)), plan.exists()), ("order 9999", False))


def test_time_after_a_restart(lab: Lab) -> None:
    member = lab.member().start()
    holdfast = [lab.holdfast, "--endpoints", member.endpoint]
    fill(member, 3)

    def newest() -> str:
        return str(json.loads(run(*holdfast, "history", "", "--prefix", "--limit", 1, "-w", "json"))["time"])

    filled = newest()
    wait_until("a later second begins", lambda: member.put("other") and newest() > filled)
    moment = newest()
    delete(member)
    member.kill()
    member.start()
    expect("all keys are back", summary(*holdfast, "undo", "orders/", "--to-time", moment, "--yes")["put"], 3)
    for time, text in [("2020-01-01T00:00:00Z", "no record"), ("2999-01-01T00:00:00Z", "future")]:
        done = attempt(*holdfast, "undo", "orders/", "--to-time", time, "--yes")
        expect(f"{time} is rejected: {done.stderr.strip()}", (done.returncode, text in done.stderr), (1, True))


def test_import_within_limits(lab: Lab) -> None:
    source = lab.member().start()
    for number, size in enumerate([30_000, 30_000, 100_000, 30_000, 0]):
        source.put(key(number), b"\xff" * size)
    run(lab.holdfast, "--endpoints", source.endpoint, "export", "orders/", "orders.jsonl")
    expect("only the owner can read the file", stat.S_IMODE(Path("orders.jsonl").stat().st_mode), 0o600)
    target = lab.member("--max-request-bytes", 50_000).start()
    holdfast = [lab.holdfast, "--endpoints", target.endpoint]
    run(*holdfast, "quota", "set", "prefix", "orders/", "--writes", 3)
    done = attempt("env", "TMPDIR=.", *holdfast, "import", "orders.jsonl", "--yes")
    expect(f"the large key is named: {done.stdout}{done.stderr}",
           (done.returncode, f"too-large {key(2)}" in done.stdout), (1, True))
    stored = target.keys()
    expect("the others are written", [one["key"] for one in stored], [encode(key(n)) for n in [0, 1, 3, 4]])
