"""`chaos run program` with Python copies, whose counter is in PostgreSQL."""

import shlex
import sys
from pathlib import Path

from harness import Lab, attempt, expect, programs, run
from harness.postgres import postgres

TABLES = """
DROP TABLE IF EXISTS fences, counted;
CREATE TABLE fences (name text PRIMARY KEY, token bigint NOT NULL);
INSERT INTO fences VALUES ('p0', 0), ('p1', 0), ('p2', 0);
CREATE TABLE counted (name text, value int);
"""
CHECK = """
SELECT CASE WHEN count(*) > count(DISTINCT (name, value)) THEN 'counted' || ' twice' WHEN count(*) > 9 THEN 'right' END
FROM counted
"""


def chaos(lab: Lab, port: int, nemeses: str, *words: str) -> str:
    psql = ["psql", "-XAtq", "-h", "127.0.0.1", "-p", str(port), "-U", "postgres", "-c"]
    run(*psql, TABLES)
    check = f"{shlex.join([*psql, CHECK])} | tee /dev/stderr | grep -q right"
    flags = ["--copies", "3", "--nemesis", nemeses, "--time", "60", "--check", check]
    copy = [sys.executable, str(Path(__file__).with_name("counter.py")), *words, str(port)]
    done = attempt(
        programs.built("chaos"), "run", "program", *flags, "--", *copy, environment={"TMPDIR": str(lab.folder)}
    )
    print(" ", *words, done.stdout + done.stderr, end="")
    return done.stdout + done.stderr


def check_fenced(lab: Lab, style: str) -> None:
    with postgres(lab) as port:
        for resource in ["lock", "election", "partition"]:
            output = chaos(lab, port, "kill,pause,partition", style, resource, "fenced")
            expect(f"{style} copies with a {resource} pass", output.splitlines()[-1].split(":")[0], "PASS")


def test_blocking(lab: Lab) -> None:
    check_fenced(lab, "blocking")


def test_asyncio(lab: Lab) -> None:
    check_fenced(lab, "asyncio")


def test_without_fencing(lab: Lab) -> None:
    """A pause may miss the moment, so there are three attempts."""
    with postgres(lab) as port:
        for style, resource in [("blocking", "lock"), ("asyncio", "election"), ("blocking", "partition")]:
            outputs = (chaos(lab, port, "pause", style, resource, "unfenced") for _ in range(3))
            expect(f"{style} copies with a {resource} fail", any("counted twice" in output for output in outputs))
