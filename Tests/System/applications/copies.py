"""Copies of the commands that run a program, each with a program that reports its signals and ends when it is told."""

import base64
import contextlib
import fcntl
import os
import pty
import signal
import subprocess
from pathlib import Path

from harness import Lab, encode, run, wait_until
from harness.cluster import Member

ONCE = ["lock", "elect", "service"]
COMMANDS = {
    "lock": "lock NAME",
    "elect": "elect NAME one",
    "service": "service register NAME one",
    "partition": "partition join NAME one --rejoin 0s",
    "feed": "feed follow NAME none --finish 0s",
    "queue": "queue work NAME --finish 0s",
    "consume": "topic consume NAME one --finish 0s",
}
# Where the keys of a copy are, which all have its lease.
PREFIXES = {
    "lock": ["\0holdfast/lock/NAME\0"],
    "elect": ["NAME/"],
    "service": ["services/NAME/"],
    "partition": ["\0holdfast/partition/NAME/"],
    "feed": ["\0holdfast/lock/holdfast/feeds/NAME\0"],
    "queue": ["\0holdfast/lock/holdfast/queues/NAME\0", "NAME.taken/"],
    "consume": ["\0holdfast/lock/holdfast/consumers/NAME/"],
}
# All its processes share the lock of the file `alive`. The child of `stray` has neither its parent nor its group.
PROGRAM = """
cd "$1"; exec 8>>alive 9<>pause; flock -s 8
for name in HUP INT QUIT TERM USR1 USR2 ALRM WINCH; do trap "echo $name >>signals" $name; done
echo $$ >>starts
until [ -s exit ]; do
    if [ -e stray ]; then (set -m; trap '' TERM HUP; sleep 600 &); rm stray; fi
    read -t 0.05 -u 9
done
exit $(<exit)
"""


class Resource:
    """What the copies of one command compete for."""

    def __init__(self, lab: Lab, member: Member, kind: str, name: str, flags: list[str]) -> None:
        self.lab, self.member, self.kind, self.name = lab, member, kind, name
        self.flags = ["--endpoints", member.endpoint, "--timeout", "60s"]
        # For a member with authentication. The copies have a user of their own.
        self.root, self.user = ["--user", "root:secret"] if flags else [], flags
        self.copies: list[Copy] = []
        if kind == "partition":
            self.holdfast("partition", "configure", name, "--partitions", "1")
        if kind == "queue":
            self.holdfast("queue", "put", name, "item")
        if kind == "consume":
            self.holdfast("topic", "configure", name)
            self.holdfast("topic", "publish", name, "message")

    def holdfast(self, *words: str) -> str:
        return run(self.lab.holdfast, *words, *self.flags, *self.root)

    def leases(self) -> set[str]:
        found = set()
        for prefix in (prefix.replace("NAME", self.name) for prefix in PREFIXES[self.kind]):
            end = base64.b64encode(prefix[:-1].encode() + bytes([ord(prefix[-1]) + 1])).decode()
            keys = self.member.call("kv/range", key=encode(prefix), range_end=end).get("kvs", [])
            found |= {key["lease"] for key in keys if "lease" in key}
        return found

    def close(self) -> None:
        for copy in self.copies:
            copy.close()


class Copy:
    def __init__(self, resource: Resource, *flags: str, at_terminal: bool = False) -> None:
        self.folder = resource.lab.folder / f"{resource.name}-{len(resource.copies)}"
        self.folder.mkdir()
        os.mkfifo(self.folder / "pause")
        words = COMMANDS[resource.kind].replace("NAME", resource.name).split()
        program = ["bash", "-c", PROGRAM, "program", str(self.folder)]
        command = [str(resource.lab.holdfast), *words, *resource.flags, *resource.user, *flags, "--", *program]
        self.keyboard, terminal = pty.openpty()
        with open(self.folder / "log", "wb") as log:
            self.process = subprocess.Popen(
                ["env", "--default-signal", "setsid", *(["--ctty"] if at_terminal else []), *command],
                stdin=terminal if at_terminal else subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                # A command that is killed cannot remove its files.
                env={**os.environ, "TMPDIR": str(self.folder)},
            )
        os.close(terminal)
        resource.copies.append(self)

    def lines(self, name: str) -> list[str]:
        with contextlib.suppress(FileNotFoundError):
            return Path(self.folder, name).read_text(encoding="utf-8").splitlines()
        return []

    def wait_for_start(self, count: int = 1) -> None:
        wait_until("the program has started", lambda: len(self.lines("starts")) >= count)

    def wait_for_signal(self, name: str) -> None:
        wait_until(f"the program gets SIG{name}", lambda: name in self.lines("signals"))

    def send(self, name: str) -> None:
        self.process.send_signal(signal.Signals[f"SIG{name}"])

    def end_program(self, code: int = 0) -> None:
        (self.folder / "exit").write_text(f"{code}", encoding="utf-8")

    def add_stray(self) -> None:
        (self.folder / "stray").touch()
        wait_until("the program has started a child", lambda: not (self.folder / "stray").exists())

    def has_processes(self) -> bool:
        with open(self.folder / "alive", "a", encoding="utf-8") as file:
            try:
                fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
        return False

    def is_running(self) -> bool:
        return self.process.poll() is None

    def exit_code(self) -> int:
        wait_until("the command has ended", lambda: not self.is_running())
        return self.process.returncode

    def stop(self) -> int:
        """Ends it in order, with a program that succeeds."""
        self.send("TERM")
        self.end_program()
        return self.exit_code()

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
        os.close(self.keyboard)
