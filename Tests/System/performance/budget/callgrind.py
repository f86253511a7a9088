"""Reads a profile of callgrind, and adds up its costs by the Swift module that caused them."""

import collections
import re


class Profile:
    """The format is described in chapter 3 of callgrind's manual, "Callgrind Format Specification"."""

    def __init__(self, path):
        self.own = collections.Counter()
        # By callee, then by caller.
        self.calls = collections.defaultdict(collections.Counter)
        self.inclusive = collections.defaultdict(collections.Counter)
        names, function, callee, is_call = {}, None, None, False
        with open(path, encoding="utf-8", errors="replace") as lines:
            for line in lines:
                if found := re.match(r"(c?)fn=\((\d+)\)(?: (.*))?", line):
                    # A recursive call has the suffix '2.
                    name = names.setdefault(found[2], (found[3] or "").split("'")[0])
                    function, callee = (function, name) if found[1] else (name, callee)
                elif line.startswith("calls="):
                    self.calls[callee][function] += int(line[6:].split()[0])
                    is_call = True
                elif line[0] in "0123456789+-*":
                    instructions = int((line.split() + ["0"])[1])
                    if is_call:
                        self.inclusive[callee][function] += instructions
                    else:
                        self.own[function] += instructions
                    is_call = False

    def shares(self, function, owner, path=()):
        """Which part of a function's work each owner has caused. A function without an owner works for its callers."""
        if name := owner(function):
            return {name: 1}
        callers = {caller: cost for caller, cost in self.inclusive[function].items() if caller not in path and caller != function}
        total = sum(callers.values())
        if not total or len(path) > 8:
            return {None: 1}
        shares = collections.Counter()
        for caller, cost in callers.items():
            for name, share in self.shares(caller, owner, path + (function,)).items():
                shares[name] += share * cost / total
        return shares

    def instructions(self, owner):
        sums = collections.Counter()
        for function, cost in self.own.items():
            for name, share in self.shares(function, owner).items():
                sums[name] += share * cost
        return sums

    def calls_of(self, pattern, owner):
        """How often the functions that match are called by others than themselves."""
        sums = collections.Counter()
        for callee in [name for name in self.calls if re.fullmatch(pattern, name)]:
            for caller, count in self.calls[callee].items():
                if not re.fullmatch(pattern, caller):
                    for name, share in self.shares(caller, owner).items():
                        sums[name] += share * count
        return sums


def module(symbol):
    """The module in a mangled Swift name; None for the standard library, the runtime and C."""
    found = re.match(r"\$s(\d+)", symbol)
    return symbol[found.end():found.end() + int(found[1])] if found else None
