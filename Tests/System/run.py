#!/usr/bin/env python3
"""Runs the system tests, which use real processes. Installs the tools and builds the programs first.

    run.py                       the gate
    run.py --group simulations   a group of parts, at full size
    run.py tls backup            these parts, at full size
    run.py tls -- revoked        one part with arguments; for most they select tests by name

Parts of the gate run on the debug build. With --release, --group or any other part, all run on the release build.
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
OF_GATE = [Runs.GATE, Runs.GATE_ONLY]
GROUPS = {"simulations": [Runs.SIMULATIONS], "system": [Runs.GATE, Runs.SYSTEM],
          "before-release": [Runs.BEFORE_RELEASE]}


def parse(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART")
    parser.add_argument("--group", choices=GROUPS, help="run the parts of this group")
    parser.add_argument("--release", action="store_true", help="test the release build")
    parser.add_argument("--allow-skips", action="store_true", help="pass although a tool or a permission is missing")
    parser.add_argument("--programs", type=Path, metavar="DIR", help="test the programs in DIR, and build nothing")
    parser.add_argument("--install", action="store_true", help="only install the tools")
    parser.add_argument("--list", action="store_true", help="print the parts")
    end = words.index("--") if "--" in words else len(words)
    options = parser.parse_intermixed_args(words[:end])
    options.arguments = words[end + 1:]
    if unknown := set(options.parts) - {part.name for part in PARTS}:
        parser.error(f"there is no part {', '.join(sorted(unknown))}; --list prints the parts")
    if options.parts and options.group:
        parser.error("name either parts or a group")
    if options.arguments and len(options.parts) != 1:
        parser.error("arguments after -- are for exactly one part")
    return options


def configuration(options: argparse.Namespace) -> str:
    named = [part for part in PARTS if part.name in options.parts]
    is_release = options.release or options.group or any(part.runs not in OF_GATE for part in named)
    return "release" if is_release else "debug"


def choose(options: argparse.Namespace) -> list[Part]:
    """The parts to run, each with its arguments."""
    if options.parts:
        arguments = {name: options.arguments for name in options.parts}
    elif options.group:
        arguments = {part.name: [] for part in PARTS if part.runs in GROUPS[options.group]}
    else:
        arguments = {part.name: part.short for part in PARTS if part.runs in OF_GATE}
    parts = [part for part in PARTS if part.name in arguments]
    if not options.programs:
        parts = with_prerequisites(parts, PARTS)
    if options.parts or options.group:
        parts = [dataclasses.replace(part, needs=[*part.needs, *part.full_size_needs]) for part in parts]
    arguments["build"] = [configuration(options)]
    return [dataclasses.replace(part, command=[*part.command, *arguments.get(part.name, [])]) for part in parts]


def environment(programs: Path) -> dict[str, str]:
    """Without the settings of this user's own clusters and proxies."""
    inherited = {name: value for name, value in os.environ.items()
                 if not name.startswith(("HOLDFAST_", "ETCD_", "ETCDCTL_")) and not name.lower().endswith("_proxy")}
    return inherited | {
        "PATH": f"{tools.VENV}/bin:{os.environ['PATH']}", "SYSTEM_PROGRAMS": str(programs),
        "PYTHONPATH": f"{ROOT}/Tests/System:{ROOT}/Sources/Client/Python", "PYTHONDONTWRITEBYTECODE": "1",
        "PYTHONUNBUFFERED": "1", "ETCDCTL_API": "3",
    }


def main() -> int:
    options = parse(sys.argv[1:])
    if options.list:
        for part in PARTS:
            print(f"{part.name:22} {part.runs.value:14} {' '.join(part.command).replace(f'{ROOT}/', '')}")
        return 0
    programs = options.programs.resolve() if options.programs else ROOT / ".build" / configuration(options)
    os.chdir(ROOT)
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("stopped by SIGTERM"))
    began, parts = time.monotonic(), choose(options)
    missing = tools.install(tool for part in parts for tool in part.needs)
    if options.install:
        for tool, reason in missing.items():
            print(f"{tool} cannot be installed: {reason}")
        return 1 if missing and not options.allow_skips else 0
    is_shown = len(options.parts) == 1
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
