"""The account service of Sources/Examples: a copy in Swift and one in Python are one service."""

import itertools

from example_service import COMMANDS, EXAMPLES, Results, drive, prepare_database, requests, send, sql, start
from holdfast_client import Client, Settings

from harness import Lab, expect, free_port, wait_until
from harness.postgres import postgres

ACCOUNTS = [f"r{number}" for number in range(24)]
HIGHEST_TOKEN = 2**62


class Service:
    def __init__(self, lab, database):
        self.lab, self.member = lab, lab.member().start()
        self.environment = database | {"HOLDFAST_ENDPOINTS": self.member.endpoint, "HOLDFAST_TIMEOUT": "120s"}
        self.holdfast = Client(Settings(self.member.endpoint, timeout=120))
        self.ports = {language: free_port() for language in COMMANDS}
        self.copies, self.rounds = {}, itertools.count()

    def start(self, language):
        self.copies[language] = start(self.lab, language, self.ports[language], self.environment)

    def ask(self, language, path, method="PUT"):
        return wait_until(f"{language} responds to {path}", lambda: send(self.ports[language], method, path))

    def drive(self, paths):
        drive(paths, self.ports.values(), "responses")

    def results(self):
        results = Results(self.environment, "responses")
        wait_until("all events are counted", lambda: results.counted() >= len(results.events))
        return results

    def routes(self, language):
        names = {f"127.0.0.1:{port}": name for name, port in self.ports.items()}
        return [names[self.ask(language, f"/workers/{account}", "GET")[1]] for account in ACCOUNTS]

    def routers_find_workers(self):
        """False while partitions move."""
        text = f"round{next(self.rounds)}"
        self.drive(f"/events/{account}/{text}" for account in ACCOUNTS)
        workers = dict(event.rsplit(" ", 1) for event in self.results().keys("history/").values())
        found = [workers.get(f"{account} {text}") for account in ACCOUNTS]
        return set(found) == set(COMMANDS) and all(self.routes(language) == found for language in COMMANDS)

    def leader(self):
        """Waits for a new run, and returns who has recorded it."""
        [[last]] = sql(self.environment, "SELECT coalesce(max(id), 0) FROM runs")
        return wait_until("a run", lambda: sql(self.environment, f"SELECT leader FROM runs WHERE id > {last}"))[-1][0]


def check_requests(service, language, other):
    ask, name = service.ask, f"ann-{language}"
    first = f"/accounts/{language}+1/{name}/{name}@example.com"
    service.drive([first])
    expect(f"{other} repeats a sign-up", ask(other, first), (201, "created"))
    second = f"/accounts/{language}+2/{name.upper()}/free@example.com"
    expect(f"{language} names what is taken", ask(language, second), (409, f"taken: {name.upper()}"))
    paths = [f"/accounts/{language}+1/bob/bob@example.com", f"/accounts/{language}+3/bob/no-address", "/events/a%20b/c",
             "/events//c", "/events/a"]
    expect(f"{language} rejects invalid requests", [ask(language, path)[0] for path in paths], [400] * 4 + [404])
    for setting, status in [("closed", 403), ("open", 201)]:
        service.holdfast.put("config/sign-up", setting)
        for copy in COMMANDS:
            wait_until(f"sign-up is {setting}", lambda copy=copy, status=status: ask(copy, first)[0] == status)


def check_fence(service, language):
    """The database looks as if a newer leader had written."""
    copy, environment = service.copies[language], service.environment
    sql(environment, f"UPDATE fences SET token = {HIGHEST_TOKEN}")
    runs, rejected = sql(environment, "SELECT count(*) FROM runs"), copy.output().count("is stale")
    wait_until(f"{language} is rejected", lambda: copy.output().count("is stale") > rejected)
    expect(f"{language} writes nothing with a stale token", sql(environment, "SELECT count(*) FROM runs"), runs)
    sql(environment, "UPDATE fences SET token = (SELECT max(token) FROM runs)")


def test_size(_: Lab) -> None:
    for file in ["AccountService/main.swift", "account_service.py"]:
        expect(f"{file} has fewer than 300 lines", (EXAMPLES / file).read_text().count("\n") < 300)


def test_together(lab: Lab) -> None:
    with postgres(lab) as port:
        service = Service(lab, prepare_database(port))
        for language in COMMANDS:
            service.start(language)
        for client, (language, other) in enumerate(itertools.permutations(COMMANDS)):
            check_requests(service, language, other)
            wait_until("both routers find the copy that counts an account's events", service.routers_find_workers)
            service.drive(itertools.islice(requests(client), 60))
            expect(f"{language} stops in order", service.copies[language].stop(), 0)
            wait_until(f"{other} leads", lambda other=other: service.leader() == other)
            wait_until(f"{other} has all partitions", lambda other=other: set(service.routes(other)) == {other})
            check_fence(service, other)
            service.start(language)
        expect("no anomalies", service.results().anomalies(), [])
