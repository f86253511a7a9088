"""What etcd 3.5 and Holdfast do in everyday situations, as a table: each row is tried with both, now. Exit code 1 when Holdfast does
worse than is wanted.

    Tests/System/run.py facts                  all rows
    Tests/System/run.py facts -- --only tls    those whose name contains the word
    Tests/System/run.py facts -- --slow        also those that take minutes

Host names are in an /etc/hosts of its own. Without root and user namespaces the rows that need them are skipped."""

import argparse
import concurrent.futures
import sys

import facts_starting  # noqa: F401: adds its facts.
import facts_clients  # noqa: F401
import facts_commands  # noqa: F401
import trials
from facts_list import FACTS
from harness import skip
from harness.namespaces import private_hosts
from harness.programs import etcd_3_5, holdfast
from trials import NotTried, Trial

AT_ONCE = 4
NOT_TRIED = "not tried: "


def tried(fact, program):
    try:
        with Trial(program) as trial:
            return fact.attempt(trial)
    except NotTried as reason:
        skip(f"{fact.what}: {reason}")
        return f"{NOT_TRIED}{reason}"
    except Exception as error:  # noqa: BLE001: a row reports what happened, and the next one is tried.
        return f"{type(error).__name__}: {error}".split("\n")[0][:100]


def is_good(fact, found):
    return found == fact.wanted or found.startswith(NOT_TRIED)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--only", default="")
    parser.add_argument("--slow", action="store_true")
    options = parser.parse_args()
    ours, theirs = holdfast(), etcd_3_5()
    trials.HOSTS = private_hosts()
    facts = [fact for fact in FACTS if options.only.lower() in fact.what.lower() and (options.slow or not fact.is_slow)]
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        found = [(fact, not fact.alone and pool.submit(tried, fact, theirs), pool.submit(tried, fact, ours)) for fact in facts]
        rows = [[fact, other.result() if other else "", mine.result()] for fact, other, mine in found]
    # What failed beside others is tried once more by itself: only a real loss fails twice.
    for row in rows:
        if not is_good(row[0], row[2]):
            row[2] = tried(row[0], ours)
    worse = [fact for fact, _, mine in rows if not is_good(fact, mine)]
    table = [("", f"etcd {theirs.version}", "Holdfast")]
    table += [(fact.what, other, mine if is_good(fact, mine) else f"{mine}  ← wanted: {fact.wanted}") for fact, other, mine in rows]
    widths = [max(len(row[place]) for row in table) for place in range(2)]
    for what, other, mine in table:
        print(f"{what:{widths[0]}}  {other:{widths[1]}}  {mine}")
    print(f"{len(rows) - len(worse)} of {len(rows)} as wanted")
    return 1 if worse else 0


if __name__ == "__main__":
    sys.exit(main())
