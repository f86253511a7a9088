"""The steps that several recipes share, and the check with which each ends."""

import contextlib
import http.client
import os
import shlex
import shutil
from collections.abc import Iterable, Iterator
from pathlib import Path

from harness import Cluster, Failure, Lab, Member, attempt, expect, programs, run, wait_until

KEY, VALUE = "earlier", "a value from before the failure"
# For a command that is expected to wait in vain. The caller repeats it until it has the message.
BRIEFLY = "--timeout 3s"


def command(members: Iterable[Member], words: str) -> list[str]:
    timeout = [] if "--timeout" in words else ["--timeout", "60s"]
    return [programs.built("holdfast"), *shlex.split(words), *timeout,
            "--endpoints", ",".join(member.url for member in members)]


def holdfast(members: Iterable[Member], words: str, stdin: str = "") -> str:
    """The output of a command that must succeed."""
    return run(*command(members, words), stdin=stdin)


def error_of(members: Iterable[Member], words: str, stdin: str = "") -> str:
    """What a command prints if it fails, and otherwise nothing."""
    done = attempt(*command(members, words), stdin=stdin)
    return done.stdout + done.stderr if done.returncode else ""


def retry(members: Iterable[Member], words: str, *while_errors: str) -> str:
    """Retries a command while it fails with one of these errors, and returns its output."""
    def output() -> list[str]:
        done = attempt(*command(members, words))
        if done.returncode and not any(error in done.stderr for error in while_errors):
            raise Failure(f"{words} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
        return [] if done.returncode else [done.stdout]

    return wait_until(f"{words} succeeds", output)[0]


def probe(member: Member, path: str = "/readyz") -> str:
    """The response of a probe that fails, `ok` if it succeeds, and nothing if the member does not respond."""
    with contextlib.suppress(OSError, http.client.HTTPException):
        status, text = member.fetch(path)
        return "ok" if status == 200 else text
    return ""


def others(member: Member) -> list[Member]:
    return [other for other in member.cluster if other is not member]


def value_at(member: Member, key: str, flags: str = "") -> str:
    return holdfast([member], f"get {key} --print-value-only {flags}").strip()


def write(cluster: Cluster, key: str = KEY, value: str = VALUE) -> Cluster:
    """Puts a key, and waits until each member has it."""
    holdfast(cluster, f"put {key}", stdin=value)
    for member in cluster:
        expect(f"{member.name} has {key}", value_at(member, key), value)
    return cluster


def started(lab: Lab, size: int = 3, *flags: str) -> Cluster:
    """A running cluster that has the key for `expect_works`."""
    return write(lab.cluster(size, flags=flags).start())


def start(*members: Member) -> None:
    for member in members:
        member.launch()
    for member in members:
        member.wait_until_ready()


def stop(*members: Member) -> None:
    for member in members:
        if member.is_running():
            expect(f"{member.name} stops with code 0", member.stop(), 0)


def expect_works(cluster: Cluster, flags: str = "") -> None:
    """Each member is ready, has the earlier key and accepts a write, and `check` finds no problem."""
    for member in cluster:
        member.wait_until_ready()
        wait_until(f"{member.name} is ready", lambda one=member: probe(one) == "ok")  # type: ignore[misc]
        expect(f"{member.name} has the earlier key", value_at(member, KEY, flags), VALUE)
        holdfast([member], f"put later/{member.name} value {flags}")
    for member in cluster:
        expect(f"{member.name} has the write of each member",
               len(holdfast([member], f"get later/ --prefix --keys-only {flags}").split()), len(cluster.members))
    try:
        wait_until("holdfast check finds nothing", lambda: not error_of(cluster, f"check {flags}"))
    except Failure as failure:
        raise Failure(f"{failure}\n{error_of(cluster, f'check {flags}')}") from None


def change_members(members: Iterable[Member], words: str) -> str:
    """The leader of a busy machine can miss a running member for a moment."""
    return retry(members, words, "unhealthy cluster")


def announce(member: Member, flags: str = "") -> list[str]:
    """Runs `member add`. Returns the flags that it prints, with the test's directory and ports."""
    printed = change_members(others(member), f"member add {member.name} --peer-urls {member.peer_url} {flags}")
    line = next(line for line in printed.splitlines() if "holdfast serve " in line)
    return [*shlex.split(line.split("holdfast serve ")[1]), "--data-dir", str(member.directory), *member.listeners()]


def add(member: Member) -> None:
    """operate.md, "Add a member"."""
    member.launch(*announce(member))
    wait_until(f"{member.name} is ready", lambda: not member.is_running() or probe(member) == "ok")


def replace(member: Member) -> None:
    """operate.md, "Replace a member". The old directory is kept."""
    change_members(others(member), f"member remove {member.name}")
    member.process.exit_code()
    if member.directory.exists():
        member.directory.rename(f"{member.directory}.old")
    add(member)


def restore_in_place(cluster: Cluster, backup: Path) -> None:
    """restore.md, "Restore into a new cluster"."""
    stop(*cluster)
    for member in cluster:
        member.files.rename(member.directory / "member.old")
    cluster.restore(backup).start()


def copy(source: Path, target: Path) -> Path:
    """Replaces the target."""
    shutil.rmtree(target, ignore_errors=True)
    # A running member can rename a file meanwhile.
    wait_until(f"{source.name} is copied",
               lambda: attempt("cp", "-aT", "--sparse=always", source, target).returncode == 0)
    return target


def last_segment(member: Member) -> Path:
    return max(member.files.glob("wal-*"))


def flip(file: Path, offset: int, bits: bytes = b"\x10") -> None:
    with open(file, "r+b") as opened:
        old = os.pread(opened.fileno(), len(bits), offset)
        os.pwrite(opened.fileno(), bytes(one ^ other for one, other in zip(old, bits, strict=True)), offset)


def flip_in_value(file: Path, bits: bytes = b"\x10") -> None:
    """Changes the stored value of the earlier key."""
    flip(file, file.read_bytes().index(VALUE.encode()), bits)


def fill(folder: Path) -> Path:
    """Takes all free space of a small disk, and returns the file that has it."""
    filler = folder / "filler"
    with contextlib.suppress(OSError), open(filler, "wb", buffering=0) as file:
        while True:
            file.write(bytes(1 << 20))
    return filler


@contextlib.contextmanager
def flushes(member: Member, fault: str) -> Iterator[None]:
    """strace injects the fault into each flush of the running member."""
    tracer = member.cluster.lab.start("strace", "strace", "-f", "-o", os.devnull, "-p", member.process.pid,
                                      "-e", "trace=fsync,fdatasync", "-e", f"inject=fsync,fdatasync:{fault}")
    tracer.wait_for_output("attached")
    yield
    tracer.stop()


def can_trace() -> bool:
    """Only root may trace a process that is not its child on every machine."""
    return os.geteuid() == 0 and attempt("strace", "-o", os.devnull, "true").returncode == 0
