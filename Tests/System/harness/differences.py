"""What Holdfast returns differently from etcd on purpose, as the page of differences lists it. The list is closed: any other
difference fails the check, and so does a comparison that names an entry and finds no difference."""

import contextlib
import os
import pathlib
import re

from harness.checks import Failure

PAGE = pathlib.Path(__file__).parents[3] / "Tests/System/etcd/differences.md"
ROWS = re.findall(r"^\| `([a-z0-9-]+)` \| ([0-9., ]*) \| (.+) \|$", PAGE.read_text(), re.MULTILINE)
REASONS = {name: reason for name, _, reason in ROWS}
# The releases of etcd that differ from us there; with all others the responses must be the same. `3.5` are all of its patch releases,
# `3.5.30` is the last that does.
RELEASES = {name: [[int(part) for part in release.split(".")] for release in releases.split(", ")] for name, releases, _ in ROWS}


def differs(name, version):
    """Whether the list says that an etcd of this version differs there."""
    seen = [int(part) for part in version.split(".")]
    return any(seen[:2] == release[:2] and seen[2:] <= (release[2:] or seen[2:]) for release in RELEASES[name])


# Rejections of which etcd 3.4 may name another one than we do when a transaction has several.
VALIDITY = {"etcdserver: requested lease not found", "etcdserver: key not found",
            "etcdserver: mvcc: required revision has been compacted",
            "etcdserver: mvcc: required revision is a future revision"}


def is_other_first_error(ours, theirs):
    return "ok" not in (ours[0], theirs[0]) and ours != theirs and {ours[1], theirs[1]} <= VALIDITY


class Ledger:
    """Counts comparisons, and keeps what differed."""

    def __init__(self, version=None):
        # Of the etcd that is compared with now.
        self.version = version
        self.compared = 0
        self.asserted = 0
        self.failures = []
        self.met = {}

    def same(self, what, ours, theirs, allowed=None):
        """`allowed` names the entry of the list that says why the two differ here."""
        self.compared += 1
        assert allowed is None or allowed in REASONS, allowed
        if allowed and not differs(allowed, self.version):
            allowed = None
        if ours == theirs:
            if allowed:
                self.failures.append(f"{what}\n    does not differ from etcd {self.version}, though the list says {allowed}: {ours}")
            return
        if allowed:
            self.met[allowed] = self.met.get(allowed, 0) + 1
            return
        self.failures.append(f"{what}\n    ours   {ours}\n    etcd {self.version or ''} {theirs}")

    def alone(self, what, ours, expected, reason):
        """A request that only we are sent, as the list says why."""
        self.met[reason] = self.met.get(reason, 0) + 1
        assert reason in REASONS, reason
        self.holds(what, ours == expected, ours)

    def holds(self, what, condition, detail=""):
        self.asserted += 1
        if not condition:
            self.failures.append(f"{what} {detail}")

    def report(self, title, shown=int(os.environ.get("COMPAT_SHOWN", 12))):
        print(f"{title}: {self.compared} answers compared, {self.asserted} facts asserted, "
              f"{len(self.failures)} differ", flush=True)
        for name, count in sorted(self.met.items()):
            print(f"    on purpose, {count} times: {name}: {REASONS[name]}")
        for failure in self.failures[:shown]:
            print(f"  {failure}")
        return not self.failures


@contextlib.contextmanager
def reporting(title, version=None):
    """A ledger that is printed at the end, also after an exception. A difference in it fails the test."""
    ledger = Ledger(version)
    try:
        yield ledger
    finally:
        has_passed = ledger.report(title)
    if not has_passed:
        raise Failure(title)
