"""The model of histories with transactions, compactions, an election and a partition table."""

import base64

from histories import Histories, is_in
from world import failure

from harness import encode

OPERATIONS_MAX = 4
ELECTION, GROUP = "boss", "group/"


def decode(stored):
    return base64.b64decode(stored)


class Store(Histories):
    """Its one queue belongs to the election, or else to the lock of the feed `f`."""

    def __init__(self, world, is_election=False):
        super().__init__(world)
        self.is_election, self.lease = is_election, 0
        #: Until then the first candidate is not reported as the leader.
        self.delayed_until = 0
        #: Gets the writes of each transaction, before they are applied.
        self.on_writes = lambda writes: None
        self.compactions = 0

    def values(self, prefix):
        found = {decode(key): decode(stored["value"]) for key, stored in self.keys.items()}
        return {key: value for key, value in found.items() if key.startswith(prefix)}

    def write(self, writes):
        """In one revision. None deletes a key."""
        writes = {key: value for key, value in writes.items() if value is not None or encode(key) in self.keys}
        self.revision += bool(writes)
        for key, value in writes.items():
            created = self.keys.pop(encode(key), {}).get("create_revision", self.revision)
            stored = {"key": encode(key), "mod_revision": self.revision}
            if value is None:
                self.history.append({"type": "DELETE", "kv": stored})
            else:
                self.keys[encode(key)] = stored = {**stored, "value": encode(value), "create_revision": created}
                self.history.append({"kv": stored})
        return self.revision

    def change(self, key, value):
        return self.write({decode(key): None if value is None else decode(value)})

    def compact(self):
        self.elect(oldest=self.revision)
        self.compactions += 1
        self.notify()

    def kv_range(self, request):
        found = super().kv_range({name: value for name, value in request.items() if name != "limit"})
        if "code" in found:
            return found
        keys = [stored for stored in found["kvs"] if stored["mod_revision"] >= request.get("min_mod_revision", 0)]
        limit = 0 if request.get("count_only") else request.get("limit", len(keys))
        return {"kvs": keys[:limit], "more": len(keys) > limit, "count": len(found["kvs"])}

    def kv_deleterange(self, request):
        before = self.revision
        return {"deleted": self.change(request["key"], None) - before}

    def is_true(self, comparison):
        found = [stored["mod_revision"] for key, stored in self.keys.items() if is_in(key, comparison)] or [0]
        wanted = comparison["mod_revision"]
        return max(found) < wanted if comparison.get("result") == "LESS" else found == [wanted]

    def kv_txn(self, request):
        parts = [next(iter(operation.values())) for operation in request["success"]]
        writes = {decode(part["key"]): decode(part["value"]) if "value" in part else None for part in parts}
        if len(parts) > OPERATIONS_MAX or len(writes) < len(parts):
            return failure(3, "etcdserver: too many operations in txn request, or a duplicate key")
        if not all(map(self.is_true, request["compare"])):
            return {}
        self.on_writes(writes)
        return {"succeeded": True, "header": {"revision": self.write(writes)}}

    def watch(self, message, connection, headers):
        request, send = message["create_request"], self.open_stream(connection, headers)
        first, compactions = request["start_revision"], self.compactions
        send({"created": True})
        if first < self.timeline.oldest:
            return send({"canceled": True, "compact_revision": self.timeline.oldest})
        sent = len(self.timeline.through(first - 1))

        def listener():
            nonlocal sent, compactions
            events = [event for event in self.history[sent:] if is_in(event["kv"]["key"], request)]
            for revision in sorted({event["kv"]["mod_revision"] for event in events}):
                if revision >= first:
                    send({"events": [event for event in events if event["kv"]["mod_revision"] == revision]})
            # A member reports the progress after each compaction.
            if compactions < self.compactions:
                send({})
            sent, compactions = len(self.history), self.compactions
            return connection.is_open

        self.listeners.append(listener)

    def entry(self, token):
        lock = b"\0holdfast/lock/holdfast/feeds/f\0" + token.to_bytes(8, "big")
        return encode(f"{ELECTION}/{self.lease:x}" if self.is_election else lock)

    def locks_acquire(self, request):
        self.lease = request["lease"]
        return super().locks_acquire(request)

    def locks_release(self, request):
        self.lease = self.queue.get(request["token"], 0)
        if request["token"] == next(iter(self.queue), 0):
            self.delayed_until = self.world.time + self.world.chance.choice([0, 2])
        return super().locks_release(request)

    def locks_describe(self, _):
        is_held = self.world.time >= self.delayed_until
        places = [{"token": token, "lease": lease, "held": is_held} for token, lease in self.queue.items()]
        return {"places": places[:1]} if places else {}

    def assign(self, owners):
        """The block of a table with four partitions."""
        return {f"{GROUP}table/0".encode(): bytes([2 << 3, 4, 3 << 3 | 2, 4, *owners])}

    def partitions_table(self, _):
        members = self.values(f"{GROUP}member/".encode())
        return {
            "prefix": encode(GROUP),
            "settings": {"partitions": 4},
            "numbers": [int(key[-1:]) for key in members],
            "members": [{"name": name.decode()} for name in members.values()],
            "blocks": [{"count": 4, "owners": list(self.values(GROUP.encode())[f"{GROUP}table/0".encode()][4:])}],
        }
