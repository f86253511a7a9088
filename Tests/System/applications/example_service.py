"""The account service of Sources/Examples: its clients, and the checker of its results.

As a program it is the `--check` of `chaos`: `python -m applications.example_service RESPONSES`.
"""

import collections
import contextlib
import csv
import http.client
import itertools
import json
import os
import random
import sys
import time
from pathlib import Path

from holdfast_client import Client, Settings

from harness import ROOT, Endpoint, Lab, expect, free_port, programs, run, wait_until

EXAMPLES = ROOT / "Sources/Examples"
COMMANDS = {"swift": [programs.built("AccountService")], "python": [sys.executable, f"{EXAMPLES}/account_service.py"]}


def sql(environment, statement):
    """The rows, each as a list of texts."""
    text = run("psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-c", statement, environment=environment)
    return [line.split("|") for line in text.splitlines()]


def prepare_database(port):
    """Creates the tables, and returns the variables that lead to them."""
    environment = {"PGHOST": "127.0.0.1", "PGPORT": str(port), "PGUSER": "postgres", "PGDATABASE": "postgres"}
    sql(environment, (EXAMPLES / "tables.sql").read_text())
    return environment


def start(lab, language, port, environment):
    settings = {"SERVICE_NAME": language, "SERVICE_ADDRESS": f"127.0.0.1:{port}"}
    return lab.start(language, *COMMANDS[language], environment=environment | settings)


def send(port, method, path, seconds=60):
    """The status and the text; None if the request has to be repeated."""
    with (
        contextlib.suppress(OSError, http.client.HTTPException),
        contextlib.closing(Endpoint(port).request(method, path, seconds=seconds)) as connection,
    ):
        response = connection.getresponse()
        if response.status != 503:
            return response.status, response.read().decode().strip()
    return None


def requests(client):
    """The paths of one client. Its sign-ups compete with those of all others, and its events have 8 accounts."""
    draw = random.Random(client)
    for number in itertools.count(1):
        name, email = (draw.randrange(4 * number) for _ in range(2))
        yield f"/accounts/c{client}-{number}/{draw.choice(['user', 'USER'])}{name}/u{email}@example.com"
        for event in range(3):
            yield f"/events/k{client}-{draw.randrange(8)}/e{number}-{event}"


def drive(paths, ports, responses, is_stopped=lambda: False, seconds=60, pause=0):
    """Sends each request to one copy after the other until it has two responses. Records the request, and both."""
    copies = itertools.cycle(ports)

    def record(path, status):
        with open(responses, "a") as file:
            file.write(json.dumps([path, status]) + "\n")

    for path in paths:
        record(path, None)
        for _ in range(2):
            response = wait_until(path, lambda path=path: is_stopped() or send(next(copies), "PUT", path, seconds))
            if response is True:
                return
            record(path, response[0])
        time.sleep(pause)


class Results:
    """What the cluster and the database have, and the responses that the clients got."""

    def __init__(self, environment, responses):
        self.environment = environment
        self.holdfast = Client(Settings(environment["HOLDFAST_ENDPOINTS"], timeout=120))
        #: In the order of the requests.
        self.statuses = collections.defaultdict(set)
        for line in Path(responses).read_text().split("\n")[:-1]:
            path, status = json.loads(line)
            self.statuses[tuple(path.split("/")[1:])] |= {status} - {None}
        self.events = self.command("topic", "subscribe", "events", "--from", "oldest", "--no-follow").splitlines()

    def command(self, *words):
        return run(programs.built("holdfast"), *words, "--timeout", "120s", environment=self.environment)

    def keys(self, prefix):
        return {found.key.decode().removeprefix(prefix): found.text for found in self.holdfast.get_prefix(prefix)}

    def counted(self):
        return sum(map(int, self.keys("counts/").values()))

    def sent(self, kind):
        return [(words[1:], statuses) for words, statuses in self.statuses.items() if words[0] == kind]

    def anomalies(self):
        """Call it when all events are counted."""
        found = [*self.of_sign_ups(), *self.of_events(), *self.of_runs()]
        allowed = [set(), {201}, {409}, {202}]
        return found + [f"wrong responses: {words} {got}" for words, got in self.statuses.items() if got not in allowed]

    def of_sign_ups(self):
        accounts = {account: tuple(text.split()) for account, text in self.keys("accounts/").items()}
        for column, namespace in enumerate(["names", "emails"]):
            rows = csv.reader(self.command("unique", "export", namespace).splitlines())
            claims = {(row[0], row[1]) for row in rows if row[2] == "claim"}
            used = {(names[column], account) for account, names in accounts.items()}
            yield from (f"leaked: {claim}" for claim in sorted(claims - used))
            yield from (f"used without a claim: {claim}" for claim in sorted(used - claims))
            uses = collections.Counter(name.lower() for name, _ in used)
            yield from (f"given twice: {name}" for name, count in uses.items() if count > 1)
        taken = {name.lower() for names in accounts.values() for name in names}
        for (account, *names), statuses in self.sent("accounts"):
            if 201 in statuses and accounts.get(account) != tuple(names):
                yield f"lost account: {account}"
            if 409 in statuses and (account in accounts or taken.isdisjoint(map(str.lower, names))):
                yield f"wrongly rejected: {account}"
        print(f"{len(self.sent('accounts'))} sign-ups, {len(accounts)} accounts")

    def of_events(self):
        sent, published, unknown = collections.defaultdict(list), collections.defaultdict(list), set()
        for (account, text), statuses in self.sent("events"):
            sent[account].append(f"{account} {text}")
            if not statuses:
                unknown.add(f"{account} {text}")
        for event in self.events:
            published[event.split()[0]].append(event)
        counts, history = self.keys("counts/"), self.keys("history/")
        for account in sorted({*sent, *published, *counts}):
            events = published[account]
            if events != [event for event in sent[account] if event not in unknown or event in events]:
                yield f"not published once and in order: {account}"
            numbers = range(1, int(counts.get(account, 0)) + 1)
            if [history.get(f"{account}/{number}", "").rpartition(" ")[0] for number in numbers] != events:
                yield f"not counted once and in order: {account} has {len(events)} events, counted {len(numbers)}"
        workers = collections.Counter(text.split()[-1] for text in history.values())
        print(f"{len(self.events)} events of {len(published)} accounts, counted by {dict(sorted(workers.items()))}")

    def of_runs(self):
        """A run gets its ID while its transaction has locked the fence."""
        rows = sql(self.environment, "SELECT token, leader FROM runs ORDER BY id")
        terms = [(int(token), leader) for (token, leader), _ in itertools.groupby(rows)]
        for earlier, later in itertools.pairwise(terms):
            if later[0] <= earlier[0]:
                yield f"write of an older scheduler: {later} after {earlier}"
        print(f"{len(rows)} runs in {len(terms)} terms: {' '.join(leader for _, leader in terms)}")


def main(responses):
    """The copies have ended, so two new ones count the events that are left."""
    results = Results(dict(os.environ), responses)
    expect("the copies have counted most events", results.counted() > len(results.events) / 2 > 50)
    expect("several schedulers have written", len(sql({}, "SELECT DISTINCT token FROM runs")) > 1)
    print(f"{len(results.events) - results.counted()} events are left")
    with Lab() as lab:
        copies = [start(lab, language, free_port(), {}) for language in COMMANDS]
        wait_until("all events are counted", lambda: results.counted() >= len(results.events))
        for copy in copies:
            copy.stop()
    anomalies = results.anomalies()
    # One example of each kind.
    kinds = {anomaly.split(":")[0]: anomaly for anomaly in anomalies}
    print(*kinds.values(), f"{len(anomalies)} anomalies", sep="\n")
    return 1 if anomalies else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
