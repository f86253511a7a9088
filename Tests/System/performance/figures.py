"""Measures the figures of the manual's performance.md that are not of `breadth`, and writes them into its tables.

It needs an idle machine.
"""

import re
import subprocess
import sys
from pathlib import Path

from harness import ROOT, Failure
from harness.pages import origin, replace_sections

PAGE = ROOT / "Sources/Manual/reference/performance.md"
HERE = Path(__file__).parent
SPEED = [str(HERE / "speed/report.py"), "--rounds", "3"]
# The tables that a command prints replace those between `<!-- NAME -->` and `<!-- end -->`.
COMMANDS = {
    "sick": ["-m", "harness", str(HERE.parent / "faults/sick_members.py"), "clients"],
    "requests": [*SPEED, "deployed"],
    "peers": [*SPEED, "peers"],
    "single": [*SPEED, "single"],
    "client": [*SPEED, "client"],
    "services": [*SPEED, "services"],
    "nodes": [*SPEED, "nodes", *(f"--nodes=holdfast:{count}000" for count in [10, 20, 30, 40, 50, 70, 100]),
              *(f"--nodes=etcd:{count}000" for count in [3, 5, 7, 10, 15, 20, 30])],
    "restart": [*SPEED, "restart"],
    "large": [*SPEED, "large", "--shrink", "6"],
    "features": [str(HERE / "cost.py")],
    "load": ["-m", "harness", str(HERE / "load.py"), "thousand"],
}


def output(arguments: list[str]) -> str:
    """Shows the output of a Python program while it runs, and returns it."""
    lines = []
    with subprocess.Popen([sys.executable, *arguments], stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            print(line, end="", flush=True)
            lines.append(line)
    if process.returncode != 0:
        raise Failure(f"{' '.join(arguments)} ended with {process.returncode}")
    return "".join(lines)


def tables(text: str) -> str:
    return "\n".join(re.findall(r"(?:^\|.*\n)+", text, re.MULTILINE))


def instructions() -> str:
    text = output([str(HERE / "budget/budget.py")])
    sums = re.findall(r"^(\S.*?), (leader|follower) +instructions.*\n(?:.*\n)*?  all +([\d,.]+)", text, re.MULTILINE)
    counts = {(name, role): f"{round(float(count.replace(',', '')), -2):,.0f}" for name, role, count in sums}
    rows = [f"| {name} | {count} | {counts.get((name, 'follower'), '')} |\n"
            for (name, role), count in counts.items() if role == "leader" and name != "2,000 fields"]
    return "| Request | Leader | Follower |\n|---|---|---|\n" + "".join(rows)


def main() -> None:
    parts = {"method": f"The figures are of {origin()}.\n"}
    parts |= {name: tables(output(command)) for name, command in COMMANDS.items()}
    replace_sections(PAGE, parts | {"instructions": instructions()})


main()
