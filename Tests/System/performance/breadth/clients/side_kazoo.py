"""kazoo and its recipes, on ZooKeeper."""

import os
import threading

from job import (
    COUNT,
    ENDPOINTS,
    NAME,
    OPERATION,
    SECONDS,
    SMALL,
    VALUE,
    accounts,
    fresh,
    now,
    repeat,
    report,
    say,
    steady,
)
from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError
from kazoo.retry import KazooRetry

PATH = "/" + NAME


def connect() -> KazooClient:
    # Recipes retry conflicts by this rule. Its default gives up, or pauses for 100 ms and more.
    retry = KazooRetry(max_tries=-1, delay=0.001, max_delay=0.1)
    timeout = SECONDS if OPERATION in ("candidate", "member") else 10
    client = KazooClient(ENDPOINTS, timeout=timeout, command_retry=retry)
    client.start(30)
    return client


def join(client: KazooClient) -> None:
    say("ready")
    input()
    stop, changed, owned = threading.Event(), threading.Event(), []
    threading.Thread(target=lambda: (input(), stop.set(), changed.set()), daemon=True).start()
    # By default it waits until the members have not changed for 30 seconds.
    group = client.SetPartitioner(PATH, range(COUNT), time_boundary=0.01, state_change_event=changed)
    while not stop.is_set():
        changed.clear()
        if group.release:
            for number in owned:
                say(f"- {number}")
            owned = []
            group.release_set()
        elif group.acquired and not owned:
            owned = list(group)
            for number in owned:
                say(f"+ {number}")
        changed.wait(1)
    client.stop()
    input()


def run() -> None:
    client = connect()
    client.ensure_path(PATH)
    began = now()

    def lock():
        with client.Lock(PATH):
            if OPERATION == "section":
                client.get(PATH)
                client.set(PATH, SMALL)

    def transfer():
        amounts = accounts()
        while True:
            writes = client.transaction()
            for key, amount in amounts:
                value, status = client.get("/" + key)
                writes.set_data("/" + key, b"%d" % (int(value or 0) + amount), status.version)
            if not any(isinstance(result, BadVersionError) for result in writes.commit()):
                return

    def create(nodes, also_set=False):
        writes = client.transaction()
        for node in nodes:
            writes.create(node, SMALL)
        if also_set:
            writes.set_data(PATH, SMALL)
        assert not any(isinstance(result, Exception) for result in writes.commit())

    def fill(prefix):
        for first in range(0, COUNT, 1000):
            create(f"{prefix}{number:010}" for number in range(first, min(first + 1000, COUNT)))
        report(began)

    def use_all_calls():
        node = f"/{fresh()}-{os.getpid()}"
        calls = [client.create_async(node, SMALL, ephemeral=True), client.get_async(node, lambda _: None),
                 client.set_async(node, SMALL), client.get_children_async(PATH), client.exists_async(node),
                 client.delete_async(node)]
        for call in calls:
            call.get()

    match OPERATION:
        case "warm-up":
            repeat(use_all_calls)
        case "put" | "put-large":
            repeat(lambda: client.set(PATH, VALUE))
        case "put-once":
            repeat(lambda: create(["/" + fresh()], also_set=True))
        case "get" | "get-large":
            client.set(PATH, VALUE)
            repeat(lambda: client.get(PATH))
        case "lock" | "lock-session" | "section":
            repeat(lock)
        case "counter":
            counter = client.Counter(PATH)
            repeat(lambda: counter + 1)
        case "transfer":
            for number in range(4):
                client.ensure_path(f"{PATH}/{number}")
            repeat(transfer)
        case "claim":
            repeat(lambda: client.create("/" + fresh(), b"owner"))
        case "claim-all":
            repeat(lambda: create("/" + fresh() for _ in range(3)))
        case "watch-latency":
            changed = threading.Semaphore(0)
            client.DataWatch(PATH, lambda *_: changed.release())
            changed.acquire()
            repeat(lambda: (client.set(PATH, SMALL), changed.acquire()))
        case "fill":
            fill(PATH + "/name")
        case "fill-queue":
            client.ensure_path(PATH + "/entries")
            fill(PATH + "/entries/entry-100-")
        case "queue-put":
            queue = client.LockingQueue(PATH)
            repeat(lambda: queue.put(SMALL))
        case "queue-work":
            queue = client.LockingQueue(PATH)
            repeat(lambda: (queue.get(20), queue.consume()))
        case "candidate":
            say("ready")
            client.Election(PATH).run(lambda: (say("lead"), input()))
            input()
        case "member":
            join(client)
        case "steady":

            def writer():
                own = connect()
                return lambda: own.set_async(PATH, SMALL).get(timeout=1)

            steady(writer)
