"""The processor time of the README's first build, by module: `run.py first-build -- [COMMIT…]`.

Each commit (HEAD by default) is built once in an empty directory, in the order given. Repeat them to measure in turns.
"""

import collections
import os
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from harness import ROOT, expect, run

TICKS = os.sysconf("SC_CLK_TCK")


def descendants(pid: int) -> list[int]:
    try:
        children = [int(child) for task in Path(f"/proc/{pid}/task").iterdir()
                    for child in (task / "children").read_text().split()]
    except OSError:
        return []
    return children + [found for child in children for found in descendants(child)]


def sample(pid: int) -> tuple[str, float] | None:
    """The module that a process compiles, and its processor time so far."""
    try:
        words = Path(f"/proc/{pid}/cmdline").read_text(errors="replace").split("\0")
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return None
    if "-module-name" not in words:
        return None
    return words[words.index("-module-name") + 1], (int(fields[11]) + int(fields[12])) / TICKS


def children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def measure(commit: str) -> dict[str, float]:
    with tempfile.TemporaryDirectory() as folder:
        run("git", "-C", ROOT, "archive", "--output", f"{folder}/sources.tar", commit)
        run("tar", "-xf", f"{folder}/sources.tar", "-C", folder)
        began, before = time.monotonic(), children_seconds()
        build = subprocess.Popen(["swift", "build", "-c", "release", "--product", "cluster"], cwd=folder)
        processes: dict[int, tuple[str, float]] = {}
        while build.poll() is None:
            processes.update((pid, found) for pid in descendants(build.pid) if (found := sample(pid)))
            time.sleep(0.1)
        expect(f"{commit} builds", build.returncode, 0)
        rows = collections.defaultdict(float, {"elapsed": time.monotonic() - began, "all": children_seconds() - before})
    for module, seconds in processes.values():
        rows[module] += seconds
    return rows


commits = sys.argv[1:] or ["HEAD"]
columns = [measure(commit) for commit in commits]
print(f"\n{'seconds':22}", *(f"{commit[:10]:>10}" for commit in commits))
for row in sorted({row for column in columns for row in column}, key=lambda row: -max(one[row] for one in columns)):
    print(f"{row:22}", *(f"{column[row]:10.1f}" for column in columns))
