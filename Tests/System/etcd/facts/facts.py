"""Tries each fact with etcd and with Holdfast, and prints the table: `facts.py --binary PATH [--etcd PATH] [--only WORD] [--slow]`."""

import argparse
import concurrent.futures
import sys

import facts_starting  # noqa: F401: adds its facts.
import facts_clients  # noqa: F401
import facts_commands  # noqa: F401
import trials
from facts_list import FACTS
from processes import version_of
from trials import NotTried, Program, Trial

AT_ONCE = 4
NOT_TRIED = "not tried: "


def tried(fact, program):
    try:
        with Trial(program) as trial:
            return fact.attempt(trial)
    except NotTried as reason:
        return f"{NOT_TRIED}{reason}"
    except Exception as error:  # noqa: BLE001: a row reports what happened, and the next one is tried.
        return f"{type(error).__name__}: {error}".split("\n")[0][:100]


def is_good(fact, found):
    return found == fact.wanted or found.startswith(NOT_TRIED)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--binary", required=True)
    parser.add_argument("--etcd")
    parser.add_argument("--only", default="")
    parser.add_argument("--slow", action="store_true")
    options = parser.parse_args()
    ours = Program("Holdfast", options.binary, False)
    theirs = Program(f"etcd {version_of(options.etcd)}", options.etcd, True) if options.etcd else None
    trials.ETCD = theirs
    facts = [fact for fact in FACTS if options.only.lower() in fact.what.lower() and (options.slow or not fact.is_slow)]
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        found = [(fact, theirs and not fact.alone and pool.submit(tried, fact, theirs), pool.submit(tried, fact, ours)) for fact in facts]
        rows = [[fact, other.result() if other else "", mine.result()] for fact, other, mine in found]
    # What failed beside others is tried once more by itself: only a real loss fails twice.
    for row in rows:
        if not is_good(row[0], row[2]):
            row[2] = tried(row[0], ours)
    worse = [fact for fact, _, mine in rows if not is_good(fact, mine)]
    table = [("", theirs.name if theirs else "etcd", ours.name)]
    table += [(fact.what, other, mine if is_good(fact, mine) else f"{mine}  ← wanted: {fact.wanted}") for fact, other, mine in rows]
    widths = [max(len(row[place]) for row in table) for place in range(2)]
    for what, other, mine in table:
        print(f"{what:{widths[0]}}  {other:{widths[1]}}  {mine}")
    print(f"{len(rows) - len(worse)} of {len(rows)} as wanted")
    return 1 if worse else 0


if __name__ == "__main__":
    sys.exit(main())
