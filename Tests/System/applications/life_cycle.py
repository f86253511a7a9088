"""The life cycle of the commands that run a program: each event in each state, with and without a terminal."""

import collections
import contextlib
import itertools
import os
import signal
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from copies import COMMANDS, ONCE, Copy, Resource
from programs import command

from harness import Failure, Lab, expect, run, wait_until
from harness.cluster import Member

STATES = ["waiting", "starting", "running", "stopping"]
STOPS = ["TERM", "INT", "QUIT", "HUP"]
SIGNALS = [*STOPS, "USR1", "USR2", "ALRM", "WINCH"]
KEYS = {"Ctrl-C": (b"\x03", "INT"), "Ctrl-\\": (b"\x1c", "QUIT")}
ENDS = {"exit 0": 0, "exit 3": 3, "crash": 137, "exit with a child": 0}
DONE = {"queue": (["queue", "status"], "0 waiting, 0 taken"), "consume": (["topic", "info"], " 0 behind")}
# How long a stop signal waits for the removal of a service's address.
WITHDRAWAL_SECONDS = 1


def check(what: str, found: object, expected: object = True) -> None:
    """Like `expect`, without a line for each success."""
    if found != expected:
        raise Failure(f"{what}: {found!r}, not {expected!r}")


@dataclass(frozen=True)
class Row:
    command: str
    state: str
    event: str
    at_terminal: bool

    def is_possible(self) -> bool:
        has_program = self.state in ("running", "stopping")
        # A second copy of a service does not wait.
        return (has_program or (self.command != "service" and self.event not in ENDS)) and (
            self.at_terminal or self.event not in KEYS
        )


class Play:
    """Brings a copy into the state of a row."""

    def __init__(self, row: Row, resource: Resource, time_to_live: str) -> None:
        self.row, self.resource, self.once = row, resource, row.command in ONCE
        self.holder = Copy(resource, "--ttl", "1h") if row.state in ("waiting", "starting") else None
        if self.holder:
            self.holder.wait_for_start()
        self.others = resource.leases()
        grace = "5s" if row.event == "exit with a child" else "1h"
        self.copy = Copy(resource, "--ttl", time_to_live, "--grace", grace, at_terminal=row.at_terminal)
        if not self.holder:
            self.copy.wait_for_start()
        self.lease = min(wait_until("it has an entry", lambda: resource.leases() - self.others))
        if row.event in ("exit with a child", "KILL") and not self.holder:
            self.copy.add_stray()
        self.before_signals = time.monotonic()
        if row.state == "stopping":
            self.copy.send("TERM")
            self.copy.wait_for_signal("TERM")
        if row.state == "starting":
            self.release()

    def release(self) -> None:
        """The holder's program fails, so that an item comes back."""
        if self.holder and self.holder.is_running():
            self.holder.send("TERM")
            self.holder.wait_for_signal("TERM")
            self.holder.end_program(1)
            self.holder.exit_code()

    def finish(self, *codes: int) -> None:
        """The copy has ended, or is about to."""
        code = self.copy.exit_code()
        check(f"exit code {code} is one of {codes}", code in codes)
        check("a process of the program is left", self.copy.has_processes(), False)
        check("its entry is left", self.lease in self.resource.leases(), False)

    def goes_on(self) -> None:
        """The event has changed nothing."""
        self.release()
        self.copy.wait_for_start()
        if self.row.state != "stopping":
            self.copy.send("TERM")
            self.copy.wait_for_signal("TERM")
        self.copy.end_program()
        self.finish(0 if self.once else 143)

    def take_signal(self) -> None:
        row, copy = self.row, self.copy
        keys, name = KEYS.get(row.event, (b"", row.event))
        if keys:
            os.write(copy.keyboard, keys)
            # The terminal sends its signal a moment later, and then echoes the key.
            # After a SIGTERM, that signal would count as a second stop.
            with contextlib.suppress(OSError):
                os.read(copy.keyboard, 16)
        else:
            copy.send(name)
        stopped = 128 + signal.Signals[f"SIG{name}"]
        is_reload = name == "HUP" and self.once and not (row.at_terminal and self.holder)
        is_stop = name in STOPS and not is_reload
        if row.state == "starting":
            # The program may get the signal before it handles it.
            copy.stop()
            self.finish(0, 143, stopped)
        elif row.state == "waiting":
            self.finish(stopped) if is_stop else self.goes_on()
        elif row.state == "stopping" and is_stop and not self.once:
            # The program is killed, unless this counts as an echo of the first signal.
            copy.end_program()
            self.finish(143)
        else:
            copy.wait_for_signal("TERM" if is_stop and not self.once and name != "QUIT" else name)
            if not is_stop:
                return self.goes_on()
            if row.command == "service" and not keys and time.monotonic() - self.before_signals >= WITHDRAWAL_SECONDS:
                wait_until("a slow member removes the address", lambda: not self.resource.leases())
            check(
                "it is listed while it stops",
                row.command == "service" and not keys and bool(self.resource.leases()),
                False,
            )
            copy.end_program()
            self.finish(0 if self.once else stopped)
        return None

    def take_end(self) -> None:
        row, copy, code = self.row, self.copy, ENDS[self.row.event]
        if row.event == "crash":
            os.kill(int(copy.lines("starts")[0]), signal.SIGKILL)
        else:
            copy.end_program(code)
        # The child may have been doing the work.
        if row.event == "exit with a child" and row.command in ("feed", *DONE):
            code = 1
        if self.once or (row.command == "feed" and code != 0 and row.state == "running"):
            return self.finish(code)
        if row.state == "running":
            copy.wait_for_start(2) if code else wait_until("its processes end", lambda: not copy.has_processes())
            if code == 0 and row.command in DONE:
                words, text = DONE[row.command]
                wait_until("the work counts", lambda: text in self.resource.holdfast(*words, self.resource.name))
            copy.stop()
        self.finish(143)
        is_done = code == 0 and row.state == "running"
        if row.command == "queue" and (code == 0 or row.state == "stopping"):
            status = self.resource.holdfast("queue", "status", self.resource.name)
            check("the item", status, f"{int(not is_done)} waiting, 0 taken, 0 failed\n")
        if row.command == "consume" and (code == 0 or row.state == "stopping"):
            status = self.resource.holdfast("topic", "info", self.resource.name)
            check("the message is committed", status.endswith(" 0 behind\n"), is_done)
        return None

    def is_killed(self) -> None:
        self.copy.send("KILL")
        self.copy.exit_code()
        wait_until("the processes of the program end", lambda: not self.copy.has_processes())

    def meets_second_copy(self) -> None:
        second = Copy(self.resource)
        if self.row.command == "service":
            second.wait_for_start()
        else:
            wait_until("the second copy waits", lambda: self.resource.leases() - self.others - {self.lease})
        second.send("TERM")
        second.end_program(1)
        second.exit_code()
        is_withdrawn = self.row.command == "service" and self.row.state == "stopping"
        check("the first has its entry", is_withdrawn or self.lease in self.resource.leases())
        self.goes_on()

    def has_lost(self) -> None:
        """Its session is gone."""
        if self.row.state == "waiting":
            return self.goes_on()
        if self.row.state == "starting":
            self.copy.stop()
            return self.finish(0, 1, 143)
        if self.once or self.row.state == "stopping":
            return self.finish(1 if self.once else 143)
        self.copy.wait_for_start(2)
        check("the first program runs on", is_alive(int(self.copy.lines("starts")[0])), False)
        self.copy.stop()
        return self.finish(143)


def is_alive(pid: int) -> bool:
    return os.path.exists(f"/proc/{pid}")


def rows_of(events: Sequence[str], commands: Sequence[str] = tuple(COMMANDS)) -> list[Row]:
    rows = itertools.starmap(Row, itertools.product(commands, STATES, events, [False, True]))
    return [row for row in rows if row.is_possible()]


def play_all(
    lab: Lab,
    member: Member,
    rows: list[Row],
    act: Callable[[Play], None],
    *,
    time_to_live: str = "1h",
    flags: Sequence[str] = (),
    at_once: int = 8,
) -> None:
    def play(number: int, row: Row) -> str | None:
        resource = Resource(lab, member, row.command, f"row{number}", list(flags))
        try:
            act(Play(row, resource, time_to_live))
        except Failure as failure:
            return f"{row}: {failure}; {[copy.lines('log')[-3:] for copy in resource.copies]}"
        finally:
            resource.close()
        return None

    with ThreadPoolExecutor(at_once) as pool:
        failures = [failure for failure in pool.map(play, itertools.count(), rows) if failure]
    print(*failures, sep="\n")
    counts = collections.Counter(row.state for row in rows)
    expect(f"{len(rows)} rows pass: {dict(counts)}", len(failures), 0)


def test_signals(lab: Lab) -> None:
    play_all(lab, lab.cluster().start()[0], rows_of([*SIGNALS, *KEYS]), Play.take_signal)


def test_deployment(lab: Lab) -> None:
    """A short part of the table."""
    play_all(lab, lab.member().start(), rows_of(["TERM"]), Play.take_signal)


def test_ends(lab: Lab) -> None:
    play_all(lab, lab.cluster().start()[0], rows_of(list(ENDS)), Play.take_end)


def test_killed_command(lab: Lab) -> None:
    play_all(lab, lab.member().start(), rows_of(["KILL"]), Play.is_killed)


def test_second_copy(lab: Lab) -> None:
    play_all(lab, lab.cluster().start()[0], rows_of(["second copy"]), Play.meets_second_copy)


def test_name_is_taken_for_longer_than_the_ttl(lab: Lab) -> None:
    group = Resource(lab, lab.member().start(), "partition", "group", [])
    try:
        first = Copy(group)
        first.wait_for_start()
        second = Copy(group, "--ttl", "2s")
        time.sleep(3)
        first.stop()
        second.wait_for_start()
        expect("the member that waited works, and stops in order", second.stop(), 143)
        # This succeeds only if the member has left.
        group.holdfast("partition", "remove", "group")
    finally:
        group.close()


def test_many_partitions(lab: Lab) -> None:
    """Half of the programs end while the others go on."""
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 4096"))

    def join(name: str) -> list[str]:
        return command(member, f"partition join work {name} --ttl 60s", "sh", "-c", f"echo >>{name}; exec sleep 600")

    def count(name: str) -> int:
        return Path(name).stat().st_size if Path(name).exists() else 0

    first = lab.start("first", *join("one"))
    wait_until("each partition has a program", lambda: count("one") == 4096)
    second = lab.start("second", *join("two"))
    wait_until("half of them have moved", lambda: count("two") == 2048)
    expect("no program was started again", (count("one"), first.output(), second.output()), (4096, "", ""))
    expect("both members stop in order", (first.stop(), second.stop()), (143, 143))


def test_loss(lab: Lab) -> None:
    member = lab.cluster().start()[0]

    def lose(play: Play) -> None:
        member.call("lease/revoke", ID=play.lease)
        play.has_lost()

    # A service that has no key any more learns it from its next renewal.
    play_all(lab, member, rows_of(["loss"]), lose, time_to_live="15s", at_once=24)


def test_outage(lab: Lab) -> None:
    member, rows = lab.member().start(), rows_of(["outage"])

    def hang() -> None:
        member.process.send_signal(signal.SIGSTOP)
        time.sleep(12)
        member.process.send_signal(signal.SIGCONT)

    ready = threading.Barrier(len(rows), hang, timeout=120)

    def suffer(play: Play) -> None:
        ready.wait()
        row = play.row
        is_member = row.command == "partition" and row.state != "stopping"
        if is_member or (row.state == "waiting" and row.command != "queue"):
            check("it keeps its place", play.lease in play.resource.leases())
        else:
            wait_until("the old session ends", lambda: play.lease not in play.resource.leases())
        play.has_lost()

    play_all(lab, member, rows, suffer, time_to_live="10s", at_once=len(rows))


def test_quota(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    member.enable_authentication("admin", "secret")
    root = ["--endpoints", member.endpoint, "--timeout", "60s", "--user", "root:secret"]
    for words in ["user add app:secret", "user grant-role app root", "quota set user app --writes 10 --watchers 1"]:
        run(lab.holdfast, *words.split(), *root)
    member.log_in("root", "secret")
    play_all(lab, member, rows_of(["quota"]), Play.goes_on, flags=["--user", "app:secret"])


def test_suspended_command(lab: Lab) -> None:
    """Ctrl-Z stops the programs too, and one whose session has expired meanwhile does not continue."""
    member = lab.member().start()
    resource = Resource(lab, member, "partition", "paused", [])
    # In a group that is not orphaned, where SIGTSTP has its effect.
    worker = lab.start(
        "worker",
        "python3",
        "-c",
        "import os, sys; os.setpgid(0, 0); os.execv(sys.argv[1], sys.argv[1:])",
        lab.holdfast,
        *["partition", "join", "paused", "one", "--ttl", "3s"],
        *resource.flags,
        "--",
        "sh",
        "-c",
        "echo $$ >>pids; exec sleep 600",
    )
    pid = int(wait_until("the program runs", lambda: os.path.exists("pids") and run("head", "-n1", "pids")))
    worker.send_signal(signal.SIGTSTP)
    wait_until("the program is stopped", lambda: " T " in run("cat", f"/proc/{pid}/stat"))
    wait_until("the session expires", lambda: not resource.leases())
    worker.send_signal(signal.SIGCONT)
    wait_until("the program is killed", lambda: not is_alive(pid))
    worker.wait_for_output("this process was paused for at least")
