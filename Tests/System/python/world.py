"""A runtime for the Python client's core with a test clock, and a model of three members that fail."""

import base64
import contextlib
import contextvars
import functools
import heapq
import itertools
import json
import random
import types
from collections.abc import Callable, Coroutine, Generator
from typing import Any

from holdfast_client._runtime import TaskCancelled

JSON = dict[str, Any]
Reply = Callable[[JSON], None]
#: Member N has the port N of each host, and the usual port of 10.0.0.N.
LIST, NAME, BALANCER = "m:1,m:2,m:3", "store", "10.0.0.100"


class World:
    """Runs tasks and timers one after the other, in the order that the seed decides."""

    def __init__(self, seed: int) -> None:
        self.chance, self.time = random.Random(seed), 0.0
        self.current: Task | None = None
        self._events: list[tuple[float, int, Callable[[], None]]] = []
        self._numbers = itertools.count()

    def after(self, seconds: float, action: Callable[[], None]) -> None:
        heapq.heappush(self._events, (self.time + max(seconds, 0), next(self._numbers), action))

    def run(self, until: float, check: Callable[[], None]) -> None:
        while self._events and self._events[0][0] <= until:
            self.time, _, action = heapq.heappop(self._events)
            action()
            check()
        self.time = until


@types.coroutine
def _suspend() -> Generator[None, None, None]:
    yield


class Task:
    def __init__(self, runtime: "Runtime", work: Coroutine[Any, Any, None]) -> None:
        self.runtime, self.work, self.context = runtime, work, contextvars.Context()
        self.is_cancelled = False
        #: Stands for the current wait. Only the first reason to end it counts.
        self.ticket: object = None
        self.wake(None)

    def wake(self, ticket: object) -> None:
        if ticket is self.ticket:
            self.ticket = object()
            self.runtime.world.after(0, self._step)

    def cancel(self) -> None:
        self.is_cancelled = True
        if isinstance(self.ticket, list):
            self.wake(self.ticket)

    def _step(self) -> None:
        world = self.runtime.world
        if world.time < self.runtime.paused_until:
            world.after(self.runtime.paused_until - world.time, self._step)
            return
        world.current = self
        with contextlib.suppress(StopIteration, TaskCancelled):
            self.context.run(self.work.send, None)


class LateTask:
    def __init__(self, world: World, seconds: float, spawn: Callable[[], Task]) -> None:
        self.task: Task | None = None
        self.is_cancelled = False
        world.after(seconds, lambda: setattr(self, "task", None if self.is_cancelled else spawn()))

    def cancel(self) -> None:
        self.is_cancelled = True
        if self.task:
            self.task.cancel()


class Signal:
    def __init__(self, world: World) -> None:
        self.world, self.is_set, self.waiting = world, False, list[Callable[[], None]]()

    def set(self) -> None:
        self.is_set = True
        while self.waiting:
            self.waiting.pop()()

    def clear(self) -> None:
        self.is_set = False

    async def wait(self, seconds: float) -> bool:
        task = self.world.current
        assert task
        if not self.is_set and not task.is_cancelled:
            task.ticket = []
            self.waiting.append(wake := functools.partial(task.wake, task.ticket))
            self.world.after(max(seconds, 1e-6), wake)
            await _suspend()
        if task.is_cancelled:
            task.is_cancelled = False
            raise TaskCancelled
        return self.is_set


class Interrupter:
    def __init__(self, task: Task | None) -> None:
        self.task, self.has_fired = task, False

    def fire(self) -> None:
        if self.task:
            self.has_fired = True
            self.task.cancel()

    def end(self, error: BaseException | None = None) -> bool:
        self.task = None
        return self.has_fired


class Runtime:
    """One process, whose clock is up to 2 % off."""

    def __init__(self, world: World, cluster: "Model") -> None:
        self.world, self.cluster, self.speed = world, cluster, world.chance.uniform(0.98, 1.02)
        self.random, self.paused_until = world.chance.random, 0.0
        self.tasks: list[Task] = []

    def process(self) -> int:
        return 1

    identity = process
    local = types.SimpleNamespace

    def now(self) -> float:
        return self.world.time * self.speed

    def signal(self) -> Signal:
        return Signal(self.world)

    def start(self, work: Coroutine[Any, Any, None]) -> Task:
        self.tasks.append(Task(self, work))
        return self.tasks[-1]

    def spawn(self, work: Callable[[], Coroutine[Any, Any, None]], name: str, after: float = 0) -> LateTask:
        return LateTask(self.world, after / self.speed, lambda: self.start(work()))

    start_work = spawn

    def notify(self, event: object, signal: Signal) -> None:
        """The tests' events are polled."""

    def close(self) -> None:
        pass

    def interrupter(self) -> Interrupter:
        return Interrupter(self.world.current)

    def look_up(self, host: str, done: Callable[[list[str] | OSError], None]) -> None:
        found = self.cluster.names[host]
        self.cluster.lookups += 1
        self.world.after(
            self.cluster.lookup_seconds, lambda: done(self.world.chance.sample(found, len(found)) or OSError("no name"))
        )

    async def connect(
        self, ip: str, port: int, tls: object, host: str, seconds: float, look: Callable[[], float]
    ) -> "Connection":
        member, until = self.cluster.member_at(ip, port), self.world.time + seconds
        self.cluster.dials += 1
        if self.cluster.faults[member] == "unreachable":
            while self.world.time < until:
                await self.signal().wait(min(until - self.world.time, look()))
            raise TimeoutError
        await self.signal().wait(0.001)
        if self.cluster.faults[member] == "dead":
            raise ConnectionRefusedError
        return Connection(self.cluster, member)


class Connection:
    def __init__(self, cluster: "Model", member: int) -> None:
        self.cluster, self.member, self.world = cluster, member, cluster.world
        self.received, self.arrival, self.is_open = bytearray(), Signal(cluster.world), True
        cluster.connections.append(self)

    async def send(self, data: bytes, seconds: float) -> None:
        head, body = data.decode().split("\r\n\r\n")
        first, *fields = head.split("\r\n")
        headers = dict(field.split(": ", 1) for field in fields)
        fault = self.cluster.faults[self.member]
        # A request that is held up may arrive long after its client has given up.
        delay = self.world.chance.uniform(0, 25) if fault in ("late", "frozen") else self.world.chance.expovariate(300)
        delay += self.cluster.delay(first.split()[1])
        if self.is_open:
            self.world.after(delay, lambda: self.cluster.serve(self, first.split()[1], headers, json.loads(body)))

    def write(self, data: bytes) -> None:
        if self.cluster.faults[self.member] in ("frozen", "mute"):
            # A stream has no gaps, so nothing follows what is lost.
            self.member = 0
        elif self.is_open:
            self.received += data
            self.world.after(self.world.chance.expovariate(300), self.arrival.set)

    async def receive(self, seconds: float) -> bytes:
        if not await self.arrival.wait(seconds):
            raise TimeoutError
        size = self.world.chance.choice([7, 100, 1 << 16, 1 << 16])
        data, self.received = bytes(self.received[:size]), self.received[size:]
        if self.is_open and not self.received:
            self.arrival.clear()
            if not data:
                return await self.receive(seconds)
        return data

    def is_quiet(self) -> bool:
        # The end may still be on its way.
        return self.is_open or self.world.chance.random() < 0.5

    def close(self) -> None:
        self.is_open = False
        self.arrival.set()


def failure(code: int, message: str, error_class: str = "") -> JSON:
    return {"code": code, "message": message, "class": error_class}


def fields(message: bytes) -> dict[int, bytes]:
    """Of a Protocol Buffers message with only short fields of bytes."""
    return {message[0] >> 3: message[2 : 2 + message[1]], **fields(message[2 + message[1] :])} if message else {}


class Model:
    """Keys, leases, one exclusive queue and request IDs. Members 1 to 3 share them, and 0 stands for a lost link."""

    def __init__(self, world: World) -> None:
        self.requests = list[str]()
        #: The methods for which it has the status 404.
        self.missing = set[str]()
        #: The tokens whose lock delay has begun, and further fields for the responses of Describe.
        self.delayed, self.description = set[int](), JSON()
        self.world, self.faults, self.connections = world, {0: "mute", 1: "", 2: "", 3: ""}, list[Connection]()
        self.revision, self.keys, self.history = 1, dict[str, JSON](), list[JSON]()
        self.leases: dict[int, tuple[float, float]] = {}
        #: The tokens in the lock's queue, and their leases.
        self.queue: dict[int, int] = {}
        self.results: dict[tuple[int, int], JSON] = {}
        self.acknowledged: dict[int, int] = {}
        self.listeners: list[Callable[[], bool]] = []
        self.calls_of_stranger = 0
        self.names = {"m": ["10.0.0.1"], NAME: ["10.0.0.1", "10.0.0.2", "10.0.0.3"]}
        self.lookup_seconds, self.lookups, self.dials, self.term = 0.001, 0, 0, 1
        #: The further seconds that a request with this path takes.
        self.delay: Callable[[str], float] = lambda _: 0

    def member_at(self, ip: str, port: int) -> int:
        """The load balancer checks no health. Nothing listens at IPv6."""
        if ":" in ip:
            raise ConnectionRefusedError
        if ip == BALANCER:
            return self.world.chance.randint(1, 3)
        return port if port in self.faults else int(ip.rsplit(".", 1)[1])

    def set_fault(self, member: int, fault: str) -> None:
        # A new leader gives each lease its full TTL.
        for lease in list(self.leases) if all(self.faults.values()) and not fault else []:
            self.lease_keepalive({"ID": lease})
        self.faults[member] = fault
        for connection in self.connections if fault in ("dead", "unreachable", "other cluster") else []:
            if connection.member == member:
                connection.close()

    def serve(self, connection: Connection, path: str, headers: dict[str, str], request: JSON) -> None:
        def reply(message: JSON) -> None:
            header = {**self.header(message, headers), "member_id": connection.member, "raft_term": self.term}
            body = json.dumps(message if "code" in message else {**message, "header": header})
            status = 200 if "code" not in message else 503 if message["code"] == 14 else 400
            head = f"HTTP/1.1 {status} -\r\nHoldfast-Class: {message.get('class', '')}\r\nContent-Length: {len(body)}"
            # A member reports for all attempts of a write that its token was rejected.
            head += "\r\nHoldfast-Outcome: not-applied" * ("STALE_TOKEN" in body and "Holdfast-Fence" in headers)
            connection.write(f"{head}\r\n\r\n{body}".encode())

        method = path.split("/", 2)[2].removeprefix("v1/").replace("/", "_")
        self.requests.append(method)
        is_stranger = self.faults[connection.member] == "other cluster"
        if "Holdfast-Failover" in headers and self.faults[connection.member] in ("no leader", "behind", "slow"):
            reply(failure(14, "holdfast: this member cannot serve now: -", "retry/unable"))
        elif method in self.missing:
            connection.write(b"HTTP/1.1 404 -\r\nContent-Length: 10\r\n\r\nNot Found\n")
        elif method == "migration_status":
            reply({"header": {"cluster_id": "2"}, "origin": 2} if is_stranger else self.migration_status())
        elif is_stranger and headers.get("History-Follow", "none") != "none":
            reply(failure(9, "holdfast: this is another cluster", "give-up/cluster"))
        elif is_stranger:
            # What the last process had not read ended with it. A probe only asks whether the member is healthy.
            self.calls_of_stranger += connection.is_open and method != "maintenance_status"
        elif self.faults[connection.member] == "behind":
            # It catches up too late for any client.
            connection.member = 0
        elif self.faults[connection.member] == "no leader":
            reply(failure(14, "etcdserver: no leader"))
        elif rejection := self.rejection(headers):
            reply(rejection)
        elif method in ("watch", "topics_subscribe"):
            getattr(self, method)(request, connection, headers)
        elif method == "locks_wait":
            self.wait(request["token"], reply)
        else:
            result = self.once(headers, lambda: getattr(self, method)(request))
            if self.faults[connection.member] == "unsure":
                reply(failure(14, "etcdserver: request timed out"))
            elif request.get("wait_milliseconds") and "token" in result:
                self.wait_in_take(result, request["wait_milliseconds"] / 1000, reply)
            else:
                reply(result)
        self.notify()

    def header(self, response: JSON, headers: dict[str, str]) -> JSON:
        header = {"cluster_id": "1", "revision": self.revision, **response.get("header", {})}
        is_asked = "History-Cursor" in headers or headers.get("History-Follow") == "none"
        return {**header, "cursor": f"1-1-{header['revision']}"} if is_asked else header

    def rejection(self, headers: dict[str, str]) -> JSON | None:
        """This model has one history."""
        return None

    def migration_status(self) -> JSON:
        return {"origin": 1}

    def notify(self) -> None:
        self.listeners = [listener for listener in self.listeners if listener()]

    def once(self, headers: dict[str, str], execute: Callable[[], JSON]) -> JSON:
        if "Holdfast-Request-Id" not in headers:
            return execute()
        client, sequence, done = map(int, headers["Holdfast-Request-Id"].split("/")[1:])
        self.acknowledged[client] = max(self.acknowledged[client], done)
        if sequence <= self.acknowledged[client]:
            return failure(9, "holdfast: OPID_FORGOTTEN: the result is no longer kept")
        if (client, sequence) not in self.results:
            fence = headers.get("Holdfast-Fence")
            is_stale = fence and int(fence.split("=")[1]) != next(iter(self.queue), 0)
            self.results[client, sequence] = failure(9, "holdfast: STALE_TOKEN: -") if is_stale else execute()
        return self.results[client, sequence]

    def auth_authenticate(self, _: JSON) -> JSON:
        return {"token": "token"}

    def operations_open(self, _: JSON) -> JSON:
        self.acknowledged[len(self.acknowledged) + 1] = 0
        return {"client": len(self.acknowledged)}

    def operations_outcome(self, request: JSON) -> JSON:
        client, sequence, _ = map(int, request["id"].split("/")[1:])
        self.results.setdefault((client, sequence), failure(9, "holdfast: OPID_ABANDONED: -"))
        return {}

    def topics_describe(self, _: JSON) -> JSON:
        return failure(5, "holdfast: NOT_FOUND: -")

    def maintenance_status(self, _: JSON) -> JSON:
        return {}

    def change(self, key: str, value: str | None) -> int:
        self.revision += 1
        self.keys[key] = {"key": key, "value": value or "", "mod_revision": self.revision}
        self.history.append(
            {"kv": self.keys[key]} if value is not None else {"type": "DELETE", "kv": self.keys.pop(key)}
        )
        return self.revision

    def kv_put(self, request: JSON) -> JSON:
        return {"header": {"revision": self.change(request["key"], request["value"])}}

    def kv_range(self, request: JSON) -> JSON:
        return {"kvs": [self.keys[request["key"]]]} if request["key"] in self.keys else {}

    def open_stream(self, connection: Connection, headers: dict[str, str]) -> Reply:
        def send(result: JSON) -> None:
            line = json.dumps({"result": {"header": self.header(result, headers), **result}}) + "\n"
            connection.write(f"{len(line):x}\r\n{line}\r\n".encode())

        connection.write(b"HTTP/1.1 200 -\r\nTransfer-Encoding: chunked\r\n\r\n")
        return send

    def watch(self, message: JSON, connection: Connection, headers: dict[str, str]) -> None:
        def listener() -> bool:
            for event in self.history[request["start_revision"] - 2 :]:
                if event["kv"]["key"] == request["key"]:
                    send({"events": [event]})
            request["start_revision"] = self.revision + 1
            return connection.is_open

        request, send = message["create_request"], self.open_stream(connection, headers)
        send({"created": True})
        self.listeners.append(listener)

    def lease_grant(self, request: JSON) -> JSON:
        lease = self.world.chance.getrandbits(62)
        self.leases[lease] = (request["TTL"], 0)
        self.lease_keepalive({"ID": lease})
        return {"ID": lease}

    def lease_keepalive(self, request: JSON) -> JSON:
        def expire() -> None:
            # An outage does not count against a lease.
            if self.leases.get(request["ID"]) == renewed and not all(self.faults.values()):
                self.lease_revoke(request)
                self.notify()

        if request["ID"] not in self.leases:
            return {"result": {}}
        renewed = self.leases[request["ID"]] = (self.leases[request["ID"]][0], self.world.time)
        self.world.after(renewed[0], expire)
        return {"result": {"TTL": renewed[0]}}

    def lease_revoke(self, request: JSON) -> JSON:
        for token in [token for token, lease in self.queue.items() if lease == request["ID"]]:
            self.locks_release({"token": token, "begin_delay": True})
        return {} if self.leases.pop(request["ID"], None) else failure(5, "etcdserver: requested lease not found")

    @staticmethod
    def entry(token: int) -> str:
        return base64.b64encode(b"\0holdfast/lock/job\0" + token.to_bytes(8, "big")).decode()

    def locks_acquire(self, request: JSON) -> JSON:
        if request["lease"] not in self.leases:
            return failure(5, "etcdserver: requested lease not found")
        token = next((token for token, lease in self.queue.items() if lease == request["lease"]), 0)
        if not token and self.queue and request["try_only"]:
            return failure(9, "holdfast: TAKEN: -")
        token = token or self.change(self.entry(self.revision + 1), "")
        self.queue[token] = request["lease"]
        return {"token": token, "held": token == next(iter(self.queue))}

    def locks_take(self, request: JSON) -> JSON:
        lease = request["lease"]
        if request["try_only"] and self.queue and lease not in self.queue.values():
            return failure(9, "holdfast: TAKEN: -")
        if request["ttl_milliseconds"] and lease not in self.leases:
            self.leases[lease] = (request["ttl_milliseconds"] / 1000, 0)
            self.lease_keepalive({"ID": lease})
        entry = self.locks_acquire(request)
        return entry if "code" in entry else {**entry, "fences": [f"held/job={entry['token']}"]}

    def wait_in_take(self, result: JSON, seconds: float, reply: Reply) -> None:
        replies = [reply]

        def respond(waited: JSON) -> None:
            if replies:
                replies.pop()(waited if "code" in waited else {**result, "held": True, **waited})

        self.wait(result["token"], respond)
        self.world.after(seconds, lambda: respond({"held": False}))

    def wait(self, token: int, reply: Reply) -> None:
        def listener() -> bool:
            if token in self.queue and token != next(iter(self.queue)):
                return True
            reply({} if token in self.queue else failure(9, "holdfast: STALE_TOKEN: -"))
            return False

        self.listeners.append(listener)

    def locks_describe(self, _: JSON) -> JSON:
        places = [{"token": token, "held": place == 0} for place, token in enumerate(self.queue)]
        return {"places": places, **self.description}

    def locks_release(self, request: JSON) -> JSON:
        token = request["token"]
        if token not in self.queue:
            return failure(9, "holdfast: STALE_TOKEN: -")
        if "transaction" in request:
            put = fields(fields(fields(base64.b64decode(request["transaction"]))[2])[2])
            self.change(*(base64.b64encode(put[tag]).decode() for tag in [1, 2]))
        if request.get("begin_delay") and token == next(iter(self.queue)):
            self.delayed.add(token)
        lease = self.queue.pop(token)
        self.change(self.entry(token), None)
        return {"lease_revoked": bool(request.get("revoke_lease") and self.leases.pop(lease))}
