"""Ordinary gRPC clients with many streams on one connection, against three members. main.go has the checks.

For the figures of the manual, on a quiet machine:

    STREAMS_COUNT=100000 STREAMS_SECONDS=300 STREAMS_REST=130 Tests/System/run.py streams
"""

import os
import subprocess
from pathlib import Path

from harness import Lab
from harness.programs import go_program


def load(lab: Lab, *words: str) -> None:
    program, member = go_program(Path(__file__).parent), lab.cluster().start()[0]
    subprocess.run([program, *words, "--address", member.endpoint, "--pid", str(member.process.pid)], check=True)


def test_idle_watch_streams(lab: Lab) -> None:
    load(lab, "idle", "--count", os.environ.get("STREAMS_COUNT", "5000"))


def test_mutex_beside_puts(lab: Lab) -> None:
    load(lab, "mutex", "--seconds", os.environ.get("STREAMS_SECONDS", "5"))


def test_stalled_watch(lab: Lab) -> None:
    load(lab, "stall", "--seconds", os.environ.get("STREAMS_REST", "3"))


def test_gzip_requests(lab: Lab) -> None:
    load(lab, "gzip")
