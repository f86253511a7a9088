"""Times each feature through each interface, beside etcd, ZooKeeper or a floor. It needs an idle machine.

    prepare             builds the clients
    measure [TEXT…]     measures all rows into a new file of results, or again those whose titles contain a text
    list [TEXT…]        prints the titles
    show                prints the tables of the saved results
    write               writes them into the manual

Without a step it prepares, measures and writes.
"""

import argparse
import resource
import sys
from collections.abc import Iterator
from pathlib import Path
from time import monotonic as now

import programs
import tables
from rows import GROUPS
from systems import in_lab, settings
from turns import Comparison, Row

from harness import Failure, skip
from harness.namespaces import private_network
from harness.pages import origin


def comparisons() -> Iterator[Comparison]:
    """Starts nothing: only the turns of a comparison do."""
    for group in GROUPS:
        yield from group()


def measure(saved: tables.Results, chosen: list[Row], minutes: float) -> bool:
    """Returns whether all rows have all their figures."""
    programs.require_prepared()
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    method = (f"{origin()}. The maximum number of turns was {settings.turns}. Most turns of repeated calls lasted "
              f"{settings.span:g} s, and most sides got no further turn after {settings.side_seconds:g} s")
    left, failed, began = {row.title for row in chosen}, 0, now()
    with in_lab():
        for comparison in comparisons():
            rows = [row for row in comparison.rows if row.title in left]
            if not rows or now() - began > 60 * minutes:
                continue
            for row, sides in comparison.measure(rows):
                saved.add(result := tables.Result(row, sides), method)
                left.remove(row.title)
                failed += not result.is_complete
                print(f"{now() - began:4.0f} s {result}")
                for side in sides:
                    for error in result.errors(side)[:1]:
                        print(f"FAILED {side}: {error}")
    print(f"{len(chosen) - len(left)} rows measured, {failed} of them with a failure; {len(left)} left for --missing")
    return not failed and not left


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("step", nargs="?", choices=["prepare", "measure", "list", "show", "write"])
    parser.add_argument("texts", nargs="*", metavar="TEXT")
    parser.add_argument("--missing", action="store_true", help="only the rows that have failed or were not measured")
    parser.add_argument("--minutes", type=float, default=float("inf"), help="begin no row after this time")
    parser.add_argument("--turns", type=int, help="maximum number of turns of a side (default: 3)")
    parser.add_argument("--span", type=float, help="seconds of a turn of repeated calls (default: 0.25)")
    parser.add_argument("--side-seconds", type=float, help="a side gets no further turn after this time (default: 2)")
    parser.add_argument("--tiny", action="store_true", help="small sizes and one turn, to test the rows")
    parser.add_argument("--results", type=Path, help="the file of results (default: .build/breadth/results.jsonl)")
    options = parser.parse_intermixed_args()
    if options.tiny and options.step == "write":
        parser.error("the figures of --tiny are not for the manual; use show")
    vars(settings).update({"turns": 1, "span": 0.05} if options.tiny else {})
    vars(settings).update({name: given for name in vars(settings) if (given := getattr(options, name)) is not None})
    return options


def main() -> bool:
    options = parse()
    rows = [row for comparison in comparisons() for row in comparison.rows]
    assert len({row.title for row in rows}) == len(rows), "two rows have the same title"
    if unknown := [text for text in options.texts if not any(text in row.title for row in rows)]:
        raise Failure(f"no row has {unknown[0]!r} in its title; the step `list` prints them")
    file = (options.results or programs.FOLDER / ("tiny.jsonl" if options.tiny else "results.jsonl")).resolve()
    if options.step in (None, "measure") and not options.texts and not options.missing and file.exists():
        file.rename(file.with_suffix(".old"))
    saved, passes = tables.Results(file), True
    chosen = [one.row for one in saved.of(rows) if not (options.missing and one.is_complete)
              and any(text in one.row.title for text in options.texts or [""])]
    if options.step == "list":
        print(*(row.title for row in chosen), sep="\n")
    if options.step in (None, "prepare"):
        programs.prepare()
    if options.step in (None, "measure"):
        # `cluster` needs fixed ports.
        if not private_network():
            skip("this machine allows no network namespaces")
            return True
        passes = measure(saved, chosen, options.minutes)
    if options.step == "show" or (options.step is None and options.tiny):
        print(*(text for texts in tables.sections(saved, rows).values() for text in texts.values()), sep="\n")
    elif options.step in (None, "write"):
        tables.write(saved, rows)
    return passes


try:
    sys.exit(0 if main() else 1)
except Failure as failure:
    sys.exit(str(failure))
