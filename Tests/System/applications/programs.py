"""How the commands that run a program end it, with real processes."""

import fcntl
import functools
import json
import os
import pty
import signal
import subprocess
import sys
import termios
import time
from pathlib import Path

from harness import Lab, attempt, expect, run, wait_until
from harness.cluster import Member

COMMANDS = [
    "lock job",
    "elect boss one",
    "service register web one",
    "queue work jobs",
    "feed follow search none",
    "partition join work one",
]
# Runs its arguments at a terminal, and writes their process ID to the file `pid`.
AT_TERMINAL = """
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0:
    os.execv(sys.argv[1], sys.argv[1:])
open("pid", "w").write(str(pid))
os.waitpid(pid, 0)
"""


def command(member: Member, words: str, *program: str) -> list[str]:
    return [
        member.cluster.lab.holdfast,
        *words.split(),
        "--endpoints",
        member.endpoint,
        "--timeout",
        "60s",
        *(["--", *program] if program else []),
    ]


def is_free(path: str) -> bool:
    with open(path, "a", encoding="utf-8") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True


def leaving_child(name: str, then: str) -> list[str]:
    """A wrapper whose child ignores SIGTERM. The child locks a file while it runs."""
    return [
        "sh",
        "-c",
        f"(trap '' TERM; exec flock {name} sh -c 'touch {name}.runs; exec sleep 600') & "
        f"until [ -e {name}.runs ]; do sleep 0.05; done; {then}",
    ]


def test_children_end_first(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 1"))
    run(*command(member, "queue put jobs item"))
    for words in COMMANDS:
        for ending, then in [("SIGTERM", "wait"), ("its own end", "exit 3")]:
            name = f"{words.split()[0]}-{then[0]}"
            limit = {"queue": " --limit 1 --finish 0s", "feed": " --finish 0s"}.get(words.split()[0], "")
            holder = lab.start(name, *command(member, f"{words}{limit} --grace 200ms", *leaving_child(name, then)))
            wait_until("the child runs", Path(f"{name}.runs").exists)
            is_retried = words.startswith("partition") and ending != "SIGTERM"
            if is_retried:
                holder.wait_for_output("starting it again")
            if ending == "SIGTERM" or is_retried:
                holder.send_signal(signal.SIGTERM)
            holder.exit_code()
            expect(f"after {ending}, `{words}` has left no child", is_free(name))


def test_children_at_terminal(lab: Lab) -> None:
    member = lab.member().start()
    # Without SIGHUP, with which the terminal would end the child.
    holder = lab.start(
        "terminal",
        sys.executable,
        "-c",
        AT_TERMINAL,
        *command(member, "lock job --grace 200ms", "nohup", *leaving_child("child", "wait")),
    )
    wait_until("the child runs", Path("child.runs").exists)
    run("kill", wait_until("the command has started", Path("pid").read_text))
    expect(
        "at a terminal the next holder runs after the child",
        attempt(*command(member, "lock job", "flock", "-n", "child", "true")).returncode,
        0,
    )
    holder.exit_code()


def test_registration(lab: Lab) -> None:
    member = lab.member().start()

    def addresses() -> list[str]:
        return attempt(*command(member, "service list web")).stdout.split()

    strict = lab.start("strict", *command(member, "service register web one", "sleep", "600"))
    kept = lab.start(
        "kept",
        *command(
            member, "service register web two --keep-running --ttl 2s", "sh", "-c", "echo >> starts; exec sleep 600"
        ),
    )
    wait_until("both are registered", lambda: addresses() == ["one", "two"])
    run(*command(member, "del services/web/ --prefix"))
    expect("a deleted registration stops its program", strict.exit_code(), 1)
    wait_until("--keep-running registers again", lambda: addresses() == ["two"])
    member.kill()
    kept.wait_for_output("starting again with a new session")
    member.start()
    run(*command(member, "del services/web/ --prefix"))
    wait_until("it registers again after an outage", lambda: addresses() == ["two"])
    expect(
        "its program ran all the time", (kept.is_running(), Path("starts").read_text(encoding="utf-8")), (True, "\n")
    )


def test_waiter_survives_outage(lab: Lab) -> None:
    member = lab.member().start()
    holder = lab.start("holder", *command(member, "lock job --ttl 1h", "sleep", "600"))

    def tokens() -> list[int]:
        return [entry["token"] for entry in json.loads(run(*command(member, "lock --who job -w json")))["entries"]]

    wait_until("the lock is held", lambda: len(tokens()) == 1)
    waiter = lab.start("waiter", *command(member, "lock job --ttl 2s", "true"))
    wait_until("the other process waits", lambda: len(tokens()) == 2)
    before = tokens()
    member.kill()
    # Longer than its TTL.
    time.sleep(2.5)
    member.start()
    expect("it keeps its place", tokens(), before)
    holder.stop()
    expect("a process that waited during an outage gets the lock", waiter.exit_code(), 0)


def test_open_files(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 600"))

    def join(limit: str) -> list[str]:
        return [
            "sh",
            "-c",
            f'ulimit {limit}; exec "$@"',
            "sh",
            *command(member, "partition join work one --ttl 60s", "sh", "-c", "echo >> started; exec sleep 600"),
        ]

    needed = f"ulimit -n {600 + 48 + 4 * len(os.sched_getaffinity(0))}`"
    ended = attempt(*join("-n 512"))
    expect(
        "a member without enough open files names the limit that it needs",
        (ended.returncode, needed in ended.stderr),
        (1, True),
    )
    Path("started").write_text("", encoding="utf-8")
    lab.start("member", *join("-S -n 512"))
    wait_until("with a higher hard limit all programs run", lambda: Path("started").stat().st_size >= 600)


def test_outage_kills(lab: Lab) -> None:
    """The program ignores SIGTERM, runs under `timeout`, which leaves the group, and has filled standard error."""
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 1"))
    run(*command(member, "queue put jobs item"))
    for words in COMMANDS:
        name = words.split()[0]
        script = (
            f"trap '' TERM; yes >&2 & timeout 600 sh -c 'trap \"\" TERM; "
            f'flock {name} sh -c "touch {name}.runs; sleep 600"\'; true'
        )
        with subprocess.Popen(
            command(member, f"{words} --grace 1h --ttl 3s", "sh", "-c", script), stderr=subprocess.PIPE
        ) as holder:
            try:
                wait_until("the program runs", Path(f"{name}.runs").exists)
                member.process.send_signal(signal.SIGSTOP)
                wait_until(f"`{words}` has killed its program", functools.partial(is_free, name))
            finally:
                holder.kill()
                member.process.send_signal(signal.SIGCONT)


def test_revoked_member(lab: Lab) -> None:
    member = lab.member().start()
    run(*command(member, "partition configure work --partitions 1"))
    lab.start("member", *command(member, "partition join work one --ttl 1h --grace 1h", *leaving_child("job", "wait")))
    wait_until("the program runs", Path("job.runs").exists)
    member.call("lease/revoke", ID=member.call("lease/leases")["leases"][0]["ID"])
    wait_until("a partition that is lost gets no grace period", lambda: is_free("job"))


def test_q_ends_top(lab: Lab) -> None:
    member = lab.member().start()
    keyboard, terminal = pty.openpty()
    before = termios.tcgetattr(terminal)
    words = ["setsid", "--ctty", "--wait", *command(member, "top")]
    with subprocess.Popen(words, stdin=terminal, stdout=terminal, stderr=terminal) as top:
        try:
            wait_until("top reads single keys", lambda: termios.tcgetattr(terminal) != before)
            os.write(keyboard, b"q")
            wait_until("top has ended", lambda: top.poll() is not None)
        finally:
            top.kill()
    expect("it succeeds, and restores the terminal", (top.returncode, termios.tcgetattr(terminal)), (0, before))
