"""Each upgrade step of the changelog, on a program that was written for 0.3.0.

The program works with 0.3.0. After an upgrade of the members, the commands and the Python client it fails as the
changelog says, and after the step it works again. The variable STEPS is a pattern that selects rows.
"""

import os
import re
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import developers
import operators
import swift_programs
from elsewhere import IN_OTHER_TESTS, NOT_RUN
from step import Step

from harness import ROOT, Lab, attempt, expect, programs, run, skip

RELEASE = "681333c0"
STEPS = [*operators.STEPS, *developers.STEPS, *swift_programs.STEPS]
FUNCTIONS = Path(__file__).with_name("functions.sh")
# The end of a script ends all that it has started.
ISOLATED = ["unshare", "--net", "--pid", "--fork", "--kill-child", "--mount-proc",
            *(["--map-root-user"] if os.geteuid() else [])]
BEGIN = "the program begins"
# The programs mostly wait.
AT_A_TIME = 6


def rows() -> list[str]:
    """The first column of the tables of steps."""
    page = (ROOT / "Sources/Manual/reference/changelog.md").read_text()
    tables = re.findall(r"^\| If \| What changes \| What to do \|\n.*\n((?:\|.*\n)+)", page, re.MULTILINE)
    return [line.split(" | ")[0].removeprefix("| ") for table in tables for line in table.splitlines()]


def test_each_row_is_known(_: Lab) -> None:
    all_rows, here = rows(), {step.row for step in STEPS}
    keys = [*here, *IN_OTHER_TESTS, *NOT_RUN]
    expect("each key is in one row", [key for key in keys if sum(key in row for row in all_rows) != 1], [])
    expect("each row has one key", [row for row in all_rows if sum(key in row for key in keys) != 1], [])
    expect("each program has a step", [step.row for step in STEPS if step.changed == step.unchanged], [])
    expect("the other tests exist",
           [text for file, text in IN_OTHER_TESTS.values() if text not in (ROOT / "Tests" / file).read_text()], [])
    print(f"      {len(all_rows)} rows: {len(here)} are run here, {len(IN_OTHER_TESTS)} in other tests, and "
          f"{len(NOT_RUN)} not at all")


def outcome(lab: Lab, step: Step, program: str, is_upgraded: bool) -> tuple[bool | None, str]:
    """Whether the program works, or None if it has not begun, and its output."""
    older = programs.released(RELEASE)
    lines = [f"cd {tempfile.mkdtemp(dir=lab.folder)}", f". {FUNCTIONS}", f"use {older} {lab.folder}/Sources",
             "member 2379", step.before, *([f"use {lab.holdfast} {ROOT}/Sources", "upgrade"] if is_upgraded else []),
             f"echo {BEGIN}", program]
    variables = {"OLD": older, "PYTHON_3_10": programs.from_conda("python-oldest", "python"),
                 "MODULE_CACHE": str(lab.folder / "modules")}
    done = attempt("timeout", "--signal=KILL", 240, *ISOLATED, "bash", "-ec",
                   "\n".join(["exec 2>&1", *lines, "exit"]), environment=variables)
    preparation, begin, output = done.stdout.partition(BEGIN)
    return (done.returncode == 0, output) if begin else (None, preparation)


def problems(lab: Lab, step: Step) -> list[str]:
    found = []
    for name, program, is_upgraded, error in [("with 0.3.0", step.unchanged, False, None),
                                              ("today", step.unchanged, True, step.error),
                                              ("after the step", step.changed, True, None)]:
        works, output = outcome(lab, step, program, is_upgraded)
        if works != (error is None) or not re.search(error or "", output):
            result = {True: "works", False: "fails", None: "has not begun"}[works]
            found.append(f"{name} it {result}, and prints: {output.strip()[-700:]}")
    print(f"  {'FAILED' if found else 'ok'}  {step.row}", *found, sep="\n      ", flush=True)
    return found


def test_steps(lab: Lab) -> None:
    if attempt(*ISOLATED, "true").returncode != 0:
        return skip("upgrade-steps: this user may not make namespaces")
    if not Path(programs.released(RELEASE)).exists():
        return skip(f"upgrade-steps: there is no build of {RELEASE}")
    run("git", "-C", ROOT, "archive", "--output", lab.folder / "sources.tar", RELEASE, "Sources")
    run("tar", "-xf", "sources.tar")
    steps = [step for step in STEPS if re.search(os.environ.get("STEPS", ""), step.row)]
    with ThreadPoolExecutor(AT_A_TIME) as pool:
        found = list(pool.map(lambda step: problems(lab, step), steps))
    return expect("each step is right", [step.row for step, its in zip(steps, found, strict=True) if its], [])
