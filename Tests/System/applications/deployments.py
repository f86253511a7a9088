"""The set-ups of the manual's page programs.md and its SQL, with the lines that stand there."""

import functools
import itertools
import os
import re
import shlex
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from harness import Lab, Process, attempt, expect, run, wait_until
from harness.examples import task_page
from harness.postgres import postgres


def blocks(page: str, language: str) -> list[str]:
    text = task_page(page).read_text(encoding="utf-8")
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.MULTILINE | re.DOTALL)


def line_with(word: str) -> str:
    lines = "".join(blocks("programs.md", "(?:text|ini)")).splitlines()
    return next(line for line in lines if word in line).replace("/opt/app", os.getcwd())


def install(name: str, script: str) -> None:
    Path(name).write_text(f"#!/bin/bash\n{script}\n", encoding="utf-8")
    Path(name).chmod(0o755)


def lines(name: str) -> list[str]:
    return Path(name).read_text(encoding="utf-8").splitlines() if Path(name).exists() else []


def cluster_variables(lab: Lab) -> dict[str, str]:
    return {
        "HOLDFAST_ENDPOINTS": lab.cluster().start().endpoints,
        "HOLDFAST_TIMEOUT": "60s",
        "PATH": f"{Path(lab.holdfast).parent}:{os.environ['PATH']}",
    }


def test_cron(lab: Lab) -> None:
    variables, job = cluster_variables(lab), line_with("--min-hold").split(maxsplit=6)[6]
    install("report", "echo >>runs")
    for period in [1, 2]:
        together = [lab.start(f"machine{number}", "sh", "-c", job, environment=variables) for number in range(3)]
        codes = [machine.exit_code() for machine in together]
        codes.append(attempt("sh", "-c", job, environment=variables).returncode)
        expect("one machine runs the job, also if another is late", (codes, len(lines("runs"))), ([0] * 4, period))
        shown = run(
            "sh", "-c", "holdfast lock --who jobs/report; holdfast lock --clear jobs/report", environment=variables
        )
        expect("the remaining time is shown", "keeps jobs/report taken for 1" in shown)
    install("report", "exit 75")
    expect("a job's own 75 is a failure", attempt("sh", "-c", job, environment=variables).returncode, 1)


def test_standby(lab: Lab) -> None:
    """Does to the unit's commands what systemd would."""
    variables = cluster_variables(lab)
    install("scheduler", 'trap "echo $NAME >>reloads" HUP; echo $NAME >>leaders; while :; do sleep 0.05; done')
    install("is-healthy", "test ! -e sick-$NAME")
    unit = blocks("programs.md", "ini")[0].replace("/usr/bin/holdfast", str(lab.holdfast))
    Path("scheduler.service").write_text(unit, encoding="utf-8")
    checked = attempt("systemd-analyze", "verify", "./scheduler.service")
    expect("systemd accepts the unit", (checked.returncode, "scheduler.service" in checked.stderr), (0, False))

    def start(name: str) -> Process:
        words = shlex.split(line_with("ExecStart=").partition("=")[2].replace("%H", name))
        copy = lab.start(name, lab.holdfast, *words[1:], environment={**variables, "NAME": name})
        wait_until(
            "it is a candidate", lambda: name in run(lab.holdfast, "lock", "--who", "scheduler", environment=variables)
        )
        return copy

    one, two = start("one"), start("two")
    wait_until("the first leads", lambda: lines("leaders") == ["one"])
    for copy in [one, two]:
        run("sh", "-c", line_with("ExecReload=").partition("=")[2], environment={"MAINPID": str(copy.pid)})
    wait_until("a reload reaches the leader", lambda: lines("reloads") == ["one"])
    Path("sick-one").touch()
    expect("an unhealthy leader gives up", (one.exit_code(), "the health check has failed" in one.output()), (1, True))
    wait_until("the standby has survived the reload, and leads", lambda: lines("leaders") == ["one", "two"])
    expect("a stop is a success", f"SuccessExitStatus={two.stop()}", line_with("SuccessExitStatus"))


def roll(lab: Lab, command: str, variables: dict[str, str], is_ready: Callable[[str], object]) -> list[Process]:
    """Starts three workers, and then replaces one after the other. The file `log` is emptied in between."""
    workers: dict[str, Process] = {}
    for number, name in enumerate(["one", "two", "three"] * 2):
        if number == 3:
            time.sleep(1)
            Path("log").write_text("", encoding="utf-8")
        if name in workers:
            workers[name].stop()
        workers[name] = lab.start(name, "sh", "-c", f"exec {command}", environment={**variables, "NAME": name})
        wait_until(f"{name} works", functools.partial(is_ready, name))
    return list(workers.values())


def test_rolling_partitions(lab: Lab) -> None:
    variables = cluster_variables(lab)
    run(lab.holdfast, "partition", "configure", "orders", "--partitions", "12", environment=variables)
    install("process-partition", "echo $NAME $HOLDFAST_PARTITION >>log; exec sleep 600")
    workers = roll(
        lab, line_with("partition join"), variables, lambda name: sum(name in line for line in lines("log")) >= 4
    )
    expect("each partition is started once", sorted(int(line.split()[1]) for line in lines("log")), list(range(12)))
    before = [line for line in lines("log") if "one" in line]
    Path("log").write_text("", encoding="utf-8")
    workers[0].stop(signal.SIGKILL)
    lab.start("one", "sh", "-c", f"exec {line_with('partition join')}", environment={**variables, "NAME": "one"})
    wait_until("after a crash it gets its partitions back", lambda: len(lines("log")) >= 4)
    expect("and nothing else moves", sorted(lines("log")), sorted(before))


def test_rolling_queue(lab: Lab) -> None:
    variables = cluster_variables(lab)
    for number in range(100):
        run(lab.holdfast, "queue", "put", "mail", f"{number}", "--request-id", f"mail-{number}", environment=variables)
    run(lab.holdfast, "queue", "put", "mail", "7", "--request-id", "mail-7", environment=variables)
    other = attempt(lab.holdfast, "queue", "put", "mail", "8", "--request-id", "mail-7", environment=variables)
    expect("an ID is for one item", (other.returncode, "other contents" in other.stderr), (1, True))
    install("send-mail", "echo $NAME >>log; echo $(cat) $HOLDFAST_ATTEMPT >>sent; sleep 0.2")

    def is_empty() -> bool:
        return run(lab.holdfast, "queue", "status", "mail", environment=variables) == "0 waiting, 0 taken, 0 failed\n"

    roll(lab, line_with("queue work"), variables, lambda name: name in lines("log") or is_empty())
    wait_until("all items are done", is_empty)
    expect("each item has run once", sorted(lines("sent")), sorted(f"{number} 1" for number in range(100)))


def test_service_health(lab: Lab) -> None:
    variables = cluster_variables(lab)
    words = ["service", "register", "web", "one", "--health", "test -e healthy", "--health-interval", "1s"]
    service = lab.start(
        "web", lab.holdfast, *words, "--", "sh", "-c", "echo >>starts; exec sleep 600", environment=variables
    )

    def is_listed() -> bool:
        return run(lab.holdfast, "service", "list", "web", environment=variables) == "one\n"

    wait_until("the program runs", lambda: lines("starts"))
    expect("it is listed before its first success", is_listed(), False)
    for _ in range(2):
        Path("healthy").touch()
        wait_until("a healthy service is listed", is_listed)
        Path("healthy").unlink()
        wait_until("an unhealthy one is not", lambda: not is_listed())
    expect("its program ran all the time", (service.is_running(), len(lines("starts"))), (True, 1))


def test_lock_delay(lab: Lab) -> None:
    variables = cluster_variables(lab)
    for name, words in [("job", "lock job"), ("boss", "elect boss one")]:
        command = [lab.holdfast, *words.split()]
        run(*command, "--lock-delay", "10m", "--", "true", environment=variables)
        program = ["sh", "-c", f"touch {name}; exec sleep 600"]
        holder = lab.start(name, *command, "--ttl", "2s", "--lock-delay", "6s", "--", *program, environment=variables)
        wait_until("a release leaves no delay", Path(name).exists)
        began = time.monotonic()
        holder.stop(signal.SIGKILL)
        run(*command, "--", "true", environment=variables)
        expect(f"after a crash `{words}` waits for the delay", time.monotonic() - began > 6)


# What psql prints when the token is accepted.
FENCED = "INSERT 0 1"


class Database:
    """A connection, through `psql`."""

    def __init__(self, port: int) -> None:
        words = ["psql", "-XAt", "-h", "127.0.0.1", "-p", f"{port}", "-U", "postgres"]
        self.psql = subprocess.Popen(
            words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )

    def send(self, statements: str) -> None:
        print(f"{statements}\n\\echo end", file=self.psql.stdin, flush=True)

    def result(self) -> str:
        """The last line."""
        return ["", *itertools.takewhile(lambda line: line != "end\n", self.psql.stdout or [])][-1].strip()

    def run(self, statements: str) -> str:
        self.send(statements)
        return self.result()


def test_fenced_database(lab: Lab) -> None:
    """Two holders each add one to a counter. The old one is paused at each of its steps in turn."""
    create, begin = blocks("fence-database.md", "sql")
    with postgres(lab) as port:
        old, new, other = Database(port), Database(port), Database(port)
        other.run(f"{create} CREATE TABLE counter (value int, token bigint); INSERT INTO counter VALUES (5, 0);")
        read, tokens = "SELECT value FROM counter;", itertools.count(10**15)

        def start(holder: Database, token: int) -> None:
            holder.send(f"\\set token {token}\n{begin}")

        def add(holder: Database) -> str:
            return holder.run(f"UPDATE counter SET value = {int(holder.run(read)) + 1}; COMMIT;")

        values = [int(holder.run(read)) + 1 for holder in (old, new)]
        for holder, value, token in zip((old, new), values, tokens, strict=False):
            holder.run(f"UPDATE counter SET value = {value}, token = {token} WHERE token <= {token};")
        expect("a token that only the write checks loses an update", other.run(read), "6")

        first, second = next(tokens), next(tokens)
        start(new, second)
        expect("the new holder adds", (new.result(), add(new)), (FENCED, "COMMIT"))
        start(old, first)
        old.result()
        late = old.run("UPDATE counter SET value = 0; COMMIT;")
        expect("a holder that begins late cannot commit, even if it ignores the result", late, "ROLLBACK")

        start(old, next(tokens))
        old.result()
        start(new, next(tokens))
        wait_until("the new holder waits", lambda: other.run("SELECT count(*) FROM pg_locks WHERE NOT granted;") == "1")
        expect("both add, one after the other", (add(old), new.result(), add(new)), ("COMMIT", FENCED, "COMMIT"))

        start(old, next(tokens))
        old.result()
        value = int(old.run(read))
        start(new, next(tokens))
        expect("a paused holder does not block the next", (new.result(), add(new)), (FENCED, "COMMIT"))
        expect("and cannot commit", old.run(f"UPDATE counter SET value = {value + 1}; COMMIT;") != "COMMIT")
        expect("no update is lost", other.run(read), "10")
