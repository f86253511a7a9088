"""Members repair damaged files, while they run and when they start, and reject what they cannot verify."""

import os
from pathlib import Path

from harness import Lab, Member, expect, programs, run


def damage(member: Member, file: Path) -> None:
    """Flips a bit in the middle of a value, and waits for the repair."""
    with open(file, "r+b") as opened:
        byte = os.pread(opened.fileno(), 1, 1_000_000)[0]
        os.pwrite(opened.fileno(), bytes([byte ^ 16]), 1_000_000)
    print(member.process.wait_for_output(f"replaced the damaged file.*file={file.name}")[0])


def test_chaos_damages_files(lab: Lab) -> None:
    print(run(programs.built("chaos"), "run", "register", "--nemesis", "damage", "--time", 25, "--value-bytes", 32768,
              "--seed", 1))


def test_scrub_repairs_running_member(lab: Lab) -> None:
    member = lab.member("--log-verify-interval", "2s", "--snapshot-count", 1_000_000).start()
    value = os.urandom(1 << 20)
    for _ in range(70):
        member.put("key", value)
    segments = sorted(member.files.glob("wal-*"))
    expect("a segment is closed", len(segments) > 1)
    damage(member, segments[0])
    damage(member, min(member.files.glob("snapshot-*")))
    expect("the member stops cleanly", member.stop(), 0)
    expect("its next start finds no damage", "damage" in member.start().process.output().lower(), False)
