"""An account service, as in AccountService/main.swift. Sources/Manual/explanations/account-service.md explains it."""

import contextlib
import logging
import os
import re
import signal
import threading
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from holdfast_client import (
    Cache,
    Client,
    Follower,
    HeldLock,
    HoldfastError,
    InvalidRequest,
    Message,
    PartitionMessages,
    PartitionTable,
    Put,
    Stopped,
    Taken,
    fence_transaction,
)

ADDRESS = os.environ.get("SERVICE_ADDRESS", "127.0.0.1:8080")
NAME = os.environ.get("SERVICE_NAME", ADDRESS)
PARTITIONS = 8

Response = tuple[int, str]


def account_of(event: Message) -> str:
    """An event is `ACCOUNT TEXT`."""
    return event.value.split(b" ")[0].decode(errors="replace")


@dataclass
class Service:
    holdfast: Client
    config: Cache
    workers: Follower[PartitionTable]

    def sign_up(self, account: str, name: str, email: str) -> Response:
        """Claims both names and writes the account, or changes nothing. A repetition gets the first result."""
        if (setting := self.config.get("config/sign-up")) and setting.value == b"closed":
            return 403, "sign-up is closed"
        try:
            self.holdfast.claim_all(
                [("names", name), ("emails", email)],
                owner=account,
                writes=[Put(f"accounts/{account}", f"{name} {email}")],
                request_id=f"sign-up/{account}",
            )
        except Taken as taken:
            return 409, "taken: " + " ".join(value for _, value in taken.names)
        return 201, "created"

    def publish(self, account: str, text: str) -> Response:
        self.holdfast.publish("events", f"{account} {text}", request_id=f"event/{account}/{text}")
        return 202, "accepted"

    def find_worker(self, account: str) -> Response:
        """The router. It needs no request to the cluster."""
        worker = self.workers.current.owner_of(account)
        return (200, worker.metadata.decode()) if worker else (503, "no worker")

    def respond(self, method: str, path: str) -> Response:
        words = path.split("/")[1:]
        if not all(re.fullmatch(r"[A-Za-z0-9@.+_-]{1,60}", word) for word in words):
            return 400, "each part of the path must have 1 to 60 letters, digits or @.+_-"
        try:
            # The client takes locks, so each other thread must say what its writes depend on.
            with self.holdfast.independent():
                match [method, *words]:
                    case ["PUT", "accounts", account, name, email]:
                        return self.sign_up(account, name, email)
                    case ["PUT", "events", account, text]:
                        return self.publish(account, text)
                    case ["GET", "workers", account]:
                        return self.find_worker(account)
                    case _:
                        return 404, "not found"
        except HoldfastError as error:
            return 400 if isinstance(error, InvalidRequest) else 503, str(error)

    def count(self, events: PartitionMessages) -> None:
        """Runs for each partition of this process. The writes and the commit are one step."""
        # An event needs up to two writes, and a transaction can have 128.
        while batch := events.next_batch(50):
            counts: dict[str, int] = {}
            history = []
            for event in batch:
                account = account_of(event)
                if account not in counts:
                    # Only the owner of the partition writes this key, so the commit needs no condition.
                    stored = self.holdfast.get(f"counts/{account}")
                    counts[account] = int(stored.text) if stored else 0
                counts[account] += 1
                history.append(Put(f"history/{account}/{counts[account]}", event.value + f" {NAME}".encode()))
            events.commit(*history, *(Put(f"counts/{account}", str(count)) for account, count in counts.items()))

    def schedule(self, leader: HeldLock) -> None:
        """Runs while this process leads, and records a run each second."""
        print("enter scheduler", leader.token, flush=True)
        try:
            while not leader.stopped.wait(1):
                record_run(leader)
        finally:
            print("exit scheduler", flush=True)


def record_run(leader: HeldLock) -> None:
    """The database rejects it once a newer leader has written. While the database is down, runs are left out."""
    try:
        with psycopg.connect() as database:
            fence_transaction(database, "scheduler", leader)
            database.execute("INSERT INTO runs (token, leader) VALUES (%s, %s)", [leader.token, NAME])
    except psycopg.Error as error:
        logging.warning("cannot record the run: %s", error)


def http_server(service: Service) -> ThreadingHTTPServer:
    """It stands in for your web framework."""

    class Handler(BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            status, text = service.respond(self.command, self.path)
            with contextlib.suppress(ConnectionError):
                self.send_response_only(status)
                self.end_headers()
                self.wfile.write(f"{text}\n".encode())

        do_PUT = do_GET

    host, _, port = ADDRESS.rpartition(":")
    return ThreadingHTTPServer((host, int(port)), Handler)


def run(service: Service, stop: threading.Event) -> None:
    """Runs all parts until `stop` is set or one of them fails, and then waits until each has ended."""
    holdfast = service.holdfast
    with http_server(service) as server, ThreadPoolExecutor(3) as pool:
        parts = [
            pool.submit(server.serve_forever),
            pool.submit(holdfast.campaign, "scheduler", ADDRESS, service.schedule, stop=stop),
            pool.submit(
                holdfast.consume_group, "events", "counters", NAME, service.count,
                key=account_of, partitions=PARTITIONS, metadata=ADDRESS, stop=stop,
            ),
        ]
        wait(parts, return_when=FIRST_COMPLETED)
        stop.set()
        server.shutdown()
    for part in parts:
        part.result()


def main() -> None:
    logging.basicConfig()
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    with Client() as holdfast, contextlib.suppress(Stopped):
        holdfast.create_namespace("names", ["unicode"])
        holdfast.create_namespace("emails", ["email"])
        holdfast.create_topic("events")
        # The first consumer would create the group too, but the router needs it now.
        holdfast.create_group("counters", PARTITIONS)
        with (
            holdfast.cache("config/", stop=stop) as config,
            holdfast.follow_partition_table("counters", stop=stop) as workers,
        ):
            run(Service(holdfast, config, workers), stop)


if __name__ == "__main__":
    main()
