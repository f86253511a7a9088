"""A model of a cluster that is moved, restored, set back and rebuilt. It judges cursors by comparing whole logs."""

import base64
import copy
import dataclasses
from collections.abc import Callable
from dataclasses import dataclass

from world import JSON, Connection, Model, Reply, World, failure

from harness import encode

# A topic is the changes of one key, and an offset is their revision.
TOPIC, POSITION = encode("topic"), encode("position")
STATE = ["revision", "keys", "history", "leases", "queue", "results", "acknowledged"]


@dataclass(frozen=True)
class Timeline:
    number: int
    origin: int
    #: The histories that have led to it, and its own. Each has the last restore before it, or else its origin.
    histories: dict[int, int]
    #: Its first revision that can be read.
    oldest: int
    log: list[JSON]

    @property
    def history(self) -> int:
        return max(self.histories)

    def through(self, revision: int) -> list[JSON]:
        return [event for event in self.log if event["kv"]["mod_revision"] <= revision]

    def state(self, revision: int) -> dict[str, JSON]:
        last = {event["kv"]["key"]: event for event in self.through(revision)}
        return {key: event["kv"] for key, event in sorted(last.items()) if "type" not in event}


def is_in(key: str, keys: JSON) -> bool:
    start, end = base64.b64decode(keys["key"]), base64.b64decode(keys.get("range_end", ""))
    return start <= base64.b64decode(key) < (end or start + b"\0")


class Histories(Model):
    """Without `has_cursors` it ignores them, as etcd does."""

    def __init__(self, world: World, has_cursors: bool = True) -> None:
        super().__init__(world)
        self.has_cursors = has_cursors
        self.timelines = [Timeline(1, 1, {1: 1}, 1, self.history)]
        self.backups: list[tuple[JSON, Timeline]] = []
        self.empty = self.save()
        self.on_commit: Callable[[int], None] = lambda _: None

    @property
    def timeline(self) -> Timeline:
        return self.timelines[-1]

    def save(self) -> JSON:
        self.backups.append(({name: copy.copy(getattr(self, name)) for name in STATE}, self.timeline))
        return self.backups[-1][0]

    def elect(self, earlier: Timeline | None = None, **changes: object) -> None:
        self.history = list(self.history)
        number = len(self.timelines) + 1
        self.timelines.append(dataclasses.replace(earlier or self.timeline, number=number, log=self.history, **changes))

    def replace(self, event: str) -> None:
        """Only a move loses nothing. The others go back to the last backup, or to nothing."""
        if event == "move":
            self.save()
        (state, earlier), new = self.backups[-1], len(self.timelines) + 1
        for name in STATE:
            setattr(self, name, copy.copy((self.empty if event == "rebuild" else state)[name]))
        for connection in self.connections:
            connection.close()
        self.connections, self.listeners = [], []
        if event == "rebuild":
            self.elect(origin=new, histories={new: new}, oldest=1)
        elif event == "restore":
            self.revision = 100_000 * new
            self.elect(earlier, histories={**earlier.histories, new: new}, oldest=self.revision)
            for lease in list(self.leases):
                self.lease_revoke({"ID": lease})
        elif event == "set-back":
            self.elect(earlier)
        else:
            self.elect(earlier, histories={**earlier.histories, new: earlier.histories[earlier.history]})
        for lease in list(self.leases):
            self.lease_keepalive({"ID": lease})
        self.save()

    def header(self, response: JSON, headers: dict[str, str]) -> JSON:
        now = self.timeline
        header = {"cluster_id": now.history, "revision": self.revision, **response.get("header", {})}
        is_asked = "History-Cursor" in headers or not headers.get("History-Follow", "").startswith(f"{now.history:x}-")
        if self.has_cursors and is_asked:
            header["cursor"] = f"{now.history:x}-{now.number:x}-{header['revision']}"
        return header

    def migration_status(self) -> JSON:
        return {"history": self.timeline.history, "origin": self.timeline.origin if self.has_cursors else 0}

    def parse(self, cursor: str) -> tuple[Timeline, int]:
        history, number, revision = cursor.split("-")
        if history == "0":
            found = [one for one in self.timelines if one.history == int(number, 16)]
            return found[-1] if found else Timeline(0, 0, {0: 0}, 1, []), int(revision)
        return self.timelines[int(number, 16) - 1], int(revision)

    def rejection(self, headers: dict[str, str]) -> JSON | None:
        if not self.has_cursors:
            return None
        now, followed = self.timeline, headers.get("History-Follow", "none")
        if followed != "none" and self.parse(followed)[0].history not in now.histories:
            return failure(9, "holdfast: this is another cluster", "give-up/cluster")
        cursor, _, accepts_restore = headers.get("History-Cursor", "none").partition(";")
        if cursor == "none":
            return None
        then, revision = self.parse(cursor)
        is_restored = now.histories.get(then.history) not in (None, now.histories[now.history])
        seen, kept = then.through(revision), now.through(revision)
        # A restore repeats no number, so it may lack the end of what the reader has seen.
        if then.history not in now.histories or kept != (seen[: len(kept)] if is_restored else seen):
            return failure(9, "holdfast: the cluster was set back", "give-up/history")
        if is_restored and not accepts_restore:
            return failure(9, "holdfast: the cluster was restored", "give-up/restored")
        return None

    def operations_open(self, _: JSON) -> JSON:
        self.acknowledged[client := self.world.chance.getrandbits(62)] = 0
        return {"client": client}

    def once(self, headers: dict[str, str], execute: Callable[[], JSON]) -> JSON:
        if (request := headers.get("Holdfast-Request-Id")) and int(request.split("/")[1]) not in self.acknowledged:
            return failure(9, "holdfast: OPID_FORGOTTEN: the client is not known")
        return super().once(headers, execute)

    @staticmethod
    def entry(token: int) -> str:
        return encode(b"\0holdfast/lock/holdfast/consumers/t/c\0" + token.to_bytes(8, "big"))

    def kv_range(self, request: JSON) -> JSON:
        revision = request.get("revision", self.revision)
        if revision > self.revision:
            return failure(11, "etcdserver: mvcc: required revision is a future revision")
        if revision < self.timeline.oldest:
            return failure(11, "etcdserver: mvcc: required revision has been compacted")
        found = [value for key, value in self.timeline.state(revision).items() if is_in(key, request)]
        found.sort(key=lambda value: base64.b64decode(value["key"]))
        limit = request.get("limit", len(found))
        return {"kvs": found[:limit], "more": len(found) > limit}

    def kv_txn(self, request: JSON) -> JSON:
        """The response has the compared keys, for the checker."""
        found = [self.keys.get(one["key"], {}) for one in request["compare"]]
        if [one.get("mod_revision") for one in found] != [one["mod_revision"] for one in request["compare"]]:
            return {}
        return {"succeeded": True, "responses": [{"response_range": {"kvs": found}}]}

    def follow(self, keys: JSON, first: int, connection: Connection, send: Reply) -> None:
        sent = len(self.timeline.through(first - 1))

        def listener() -> bool:
            nonlocal sent
            for event in self.history[sent:]:
                if is_in(event["kv"]["key"], keys) and event["kv"]["mod_revision"] >= first:
                    send(event)
            sent = len(self.history)
            return connection.is_open

        self.listeners.append(listener)

    def watch(self, message: JSON, connection: Connection, headers: dict[str, str]) -> None:
        request, send = message["create_request"], self.open_stream(connection, headers)
        send({"created": True})
        if request["start_revision"] < self.timeline.oldest:
            return send({"canceled": True, "compact_revision": self.timeline.oldest})
        return self.follow(request, request["start_revision"], connection, lambda event: send({"events": [event]}))

    def topics_subscribe(self, request: JSON, connection: Connection, headers: dict[str, str]) -> None:
        def deliver(event: JSON) -> None:
            send({"messages": [{"offset": event["kv"]["mod_revision"], "payload": event["kv"]["value"]}]})

        send = self.open_stream(connection, headers)
        if self.has_cursors and "History-Cursor" in headers:
            send({})
        self.follow({"key": TOPIC}, request["topics"][0]["offset"], connection, deliver)

    def topics_describe(self, _: JSON) -> JSON:
        stored = self.keys.get(POSITION)
        consumers = [{"consumer": "c", "offset": stored["value"], "token": 1}] if stored else []
        return {"topics": [{"first": 1, "next": self.revision + 1, "messages": 1, "consumers": consumers}]}

    def topics_commit(self, request: JSON) -> JSON:
        if request["offset"] > int(self.keys.get(POSITION, {"value": -1})["value"]):
            self.on_commit(request["offset"])
            self.change(POSITION, str(request["offset"]))
        return {}
