#!/usr/bin/env python3
"""Runs the system tests: real processes, from a release build. Installs the tools and builds the programs first.

    run.py                  the parts of the gate
    run.py --long           all parts at full size
    run.py tls backup       these parts
    run.py tls -- revoked   one part with arguments; for most they select tests by name
"""

import argparse
import dataclasses
import os
import signal
import sys
import time
from pathlib import Path

from harness import ROOT, tools
from harness.parts import Part, Runs, with_prerequisites
from harness.runner import minutes, run_parts
from table import PARTS

LOGS = ROOT / ".build/system"


def parse(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--long", action="store_true", help="run all parts at full size")
    parser.add_argument("--also", action="append", default=[], metavar="PART", help="run this part beside the others")
    parser.add_argument("--allow-skips", action="store_true", help="pass although a tool or a permission is missing")
    parser.add_argument("--programs", type=Path, metavar="DIR", help="test the programs in DIR, and build nothing")
    parser.add_argument("--install", action="store_true", help="only install the tools, and the linters")
    parser.add_argument("--list", action="store_true", help="print the parts")
    end = words.index("--") if "--" in words else len(words)
    options = parser.parse_intermixed_args(words[:end])
    options.arguments = words[end + 1:]
    if unknown := {*options.parts, *options.also} - {part.name for part in PARTS}:
        parser.error(f"there is no part {', '.join(sorted(unknown))}; --list prints the parts")
    if options.arguments and len(options.parts) != 1:
        parser.error("arguments after -- are for exactly one part")
    return options


def choose(options: argparse.Namespace) -> list[Part]:
    """The parts to run, each with its arguments."""
    if options.parts:
        arguments = {name: options.arguments for name in options.parts}
    elif options.long:
        arguments = {part.name: [] for part in PARTS if part.runs is not Runs.ON_DEMAND}
    else:
        gate = [part for part in PARTS if part.runs is Runs.GATE]
        arguments = {part.name: part.short for part in (gate if options.programs else with_prerequisites(gate, PARTS))}
    parts = [part for part in PARTS if part.name in [*arguments, *options.also]]
    if not options.programs:
        parts = with_prerequisites(parts, PARTS)
    if options.parts or options.long:
        parts = [dataclasses.replace(part, needs=[*part.needs, *part.full_size_needs]) for part in parts]
    return [dataclasses.replace(part, command=[*part.command, *arguments.get(part.name, [])]) for part in parts]


def environment(programs: Path | None) -> dict[str, str]:
    """Without the settings of this user's own clusters and proxies."""
    inherited = {name: value for name, value in os.environ.items()
                 if not name.startswith(("HOLDFAST_", "ETCD_", "ETCDCTL_")) and not name.lower().endswith("_proxy")}
    return inherited | {
        "PATH": f"{tools.VENV}/bin:{os.environ['PATH']}", "SYSTEM_PROGRAMS": str(programs or ROOT / ".build/release"),
        "PYTHONPATH": f"{ROOT}/Tests/System:{ROOT}/Sources/Client/Python", "PYTHONDONTWRITEBYTECODE": "1",
        "PYTHONUNBUFFERED": "1", "ETCDCTL_API": "3",
    }


def main() -> int:
    options = parse(sys.argv[1:])
    if options.list:
        for part in PARTS:
            print(f"{part.name:22} {part.runs.value:10} {' '.join(part.command).replace(f'{ROOT}/', '')}")
        return 0
    programs = options.programs and options.programs.resolve()
    os.chdir(ROOT)
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped by SIGTERM"))
    began, parts = time.monotonic(), choose(options)
    linters = ["python"] if options.install else []
    missing = tools.install([*linters, *(tool for part in parts for tool in part.needs)])
    if options.install:
        for tool, reason in missing.items():
            print(f"{tool} cannot be installed: {reason}")
        return 1 if missing and not options.allow_skips else 0
    is_shown = len(options.parts) == 1 and not options.also
    results = run_parts(parts, missing, LOGS, environment(programs), is_shown)
    print("\nminutes  part", *results, f"{minutes(time.monotonic() - began):>7}  all", sep="\n")
    failed = [result for result in results if result.fails(options.allow_skips)]
    skipped = [result for result in results if result.skips and result not in failed]
    if any(not result.failure for result in failed):
        print("A skip fails the run unless it has --allow-skips.")
    if failed and not is_shown:
        print(f"The logs are in {LOGS.relative_to(ROOT)}.")
    print(f"system: {len(results) - len(failed) - len(skipped)} passed, {len(failed)} failed, {len(skipped)} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
