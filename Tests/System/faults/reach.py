"""Which lines of the Swift client and the commands 200 whole simulations never reach. No check can find a bug there.

Prints a table, and writes the lines to .build/system/unreached.txt. Fails for a public call of the library, and for
a command or flag that the simulation declares, that no run makes.
"""

import itertools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from harness import ROOT

SEEDS = range(200)
SIMULATE = ROOT / ".build/reach/release/simulate"
REPORT = ROOT / ".build/system/unreached.txt"
# The tools of Debian's LLVM cannot read the counts of Swift's.
TOOLCHAIN = Path(shutil.which("swift") or "swift").resolve().parent
# A loop calls only one of the two forms of an iterator's `next`.
PUBLIC_CALL = re.compile(r"^\s*public (?:static |mutating )?func (?!next\b)(\w+)[^{]*?\basync\b[^{]*\{", re.MULTILINE)
DEFAULT_CLOSURE = re.compile(r"= \{[^{}\n]*\}")
USES = re.compile(r"^\S+ \S+: (declares )?uses: (.*)$", re.MULTILINE)

# For each file, how often each of its lines has run.
Counts = dict[str, dict[int, int]]


class Run(NamedTuple):
    passed: bool
    # The commands and flags that the simulation says it runs, and those that this seed has run.
    declared: set[str]
    made: set[str]


def parse(lcov: str) -> Counts:
    counts: Counts = {}
    lines: dict[int, int] = {}
    for record in lcov.splitlines():
        if record.startswith("SF:"):
            lines = counts.setdefault("Sources/" + record.rpartition("/Sources/")[2], {})
        elif record.startswith("DA:"):
            line, count = record[3:].split(",")
            lines[int(line)] = int(count)
    return counts


def run_seed(seed: int, folder: Path) -> Run:
    # Processes that add their counts to one file multiply them.
    environment = {**os.environ, "LLVM_PROFILE_FILE": str(folder / f"{seed}.profraw")}
    command = [str(SIMULATE), "--profile", "whole", "--seed", str(seed), "--trace"]
    result = subprocess.run(command, env=environment, capture_output=True, text=True, errors="replace", check=False)
    ending = "\n".join((result.stdout + result.stderr).splitlines()[-3:])
    print(f"seed {seed} " + (f"fails: {ending}" if result.returncode else "passes"), flush=True)
    run = Run(result.returncode == 0, set(), set())
    for declares, uses in USES.findall(result.stdout):
        (run.declared if declares else run.made).update(uses.split("; "))
    return run


def simulate(folder: Path) -> tuple[list[Run], Counts]:
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        runs = list(pool.map(run_seed, SEEDS, itertools.repeat(folder)))
    merged = folder / "merged"
    subprocess.run([TOOLCHAIN / "llvm-profdata", "merge", "-o", merged, *folder.glob("*.profraw")], check=True)
    export = [str(TOOLCHAIN / "llvm-cov"), "export", "-format=lcov", f"-instr-profile={merged}", str(SIMULATE)]
    return runs, parse(subprocess.run(export, capture_output=True, text=True, check=True).stdout)


def unreached(counts: Counts) -> list[str]:
    """A line for each run of lines, such as `File.swift:10-14`."""
    found = []
    for file, lines in sorted(counts.items()):
        for is_reached, group in itertools.groupby(sorted(lines.items()), key=lambda line: line[1] > 0):
            numbers = [number for number, _ in group]
            if not is_reached:
                found.append(f"{file}:{numbers[0]}-{numbers[-1]}")
    return found


def table(counts: Counts) -> list[str]:
    total: Counter[str] = Counter()
    missed: Counter[str] = Counter()
    for file, lines in counts.items():
        folders = Path(file).parts[1:-1]
        for depth in range(1, len(folders[:3]) + 1):
            total["/".join(folders[:depth])] += len(lines)
            missed["/".join(folders[:depth])] += list(lines.values()).count(0)
    return [f"{missed[name]:6} of {count:6} lines never run  {name}" for name, count in sorted(total.items())]


def calls_never_made(counts: Counts) -> list[str]:
    found = []
    for file, lines in sorted(counts.items()):
        text = DEFAULT_CLOSURE.sub("", (ROOT / file).read_text()) if file.startswith("Sources/Client/") else ""
        for call in PUBLIC_CALL.finditer(text):
            if lines.get(text.count("\n", 0, call.end()) + 1) == 0:
                found.append(f"{Path(file).name} {call[1]}")
    return found


def main() -> int:
    with tempfile.TemporaryDirectory() as folder:
        runs, counts = simulate(Path(folder))
    REPORT.parent.mkdir(exist_ok=True)
    REPORT.write_text("\n".join(unreached(counts)) + "\n")
    print(*table(counts), sep="\n")
    declared, made = {use for run in runs for use in run.declared}, {use for run in runs for use in run.made}
    missing = calls_never_made(counts) + [f"`{use}`" for use in sorted(declared - made)]
    for use in missing:
        print(f"no run makes {use}")
    return 0 if declared and not missing and all(run.passed for run in runs) else 1


if __name__ == "__main__":
    sys.exit(main())
