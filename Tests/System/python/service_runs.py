"""Seeded runs of caches, followers, transactions, feeds and campaigns, each with its checker."""

import contextlib
import itertools
import threading

from cursors import new_client
from holdfast_client import Conflict, Delete, HistoryGone, Put, Unavailable
from store import ELECTION, GROUP, Store, decode
from world import Interrupter, Runtime, World

from harness import Failure, encode

KEYS = [b"key/%d" % number for number in range(6)]
EVENTS = ["outage", "outage", "compaction", "move", "restore", "set-back", "set-back"]
ROUNDS, BUSY_SECONDS, CALM_SECONDS = 4, 6, 30


class Run:
    """Each round has changes and an event, and then calm. After it all that the clients keep must be current."""

    is_election = False

    def __init__(self, seed, events=EVENTS):
        self.world, self.events = World(seed), events
        self.chance, self.model = self.world.chance, Store(self.world, self.is_election)
        self.runtime, self.numbers = Runtime(self.world, self.model), itertools.count()
        self.is_busy = False
        #: How often the clients have done what the run is about.
        self.count = 0
        if seed % 2:
            # As with threads, a loss cancels nothing.
            self.runtime.interrupter = lambda: Interrupter(None)

    async def sleep(self, at_most):
        await self.runtime.signal().wait(self.chance.uniform(0, at_most))

    def value(self):
        return b"%d" % next(self.numbers)

    def change(self):
        keys = self.chance.sample(KEYS, self.chance.choice([1, 1, 1, 5]))
        self.model.write({key: self.value() if self.chance.random() < 0.7 else None for key in keys})

    def keep_changing(self):
        if self.is_busy:
            self.change()
            self.model.notify()
            self.world.after(self.chance.expovariate(3), self.keep_changing)

    def disturb(self, event):
        """The cluster goes on before its clients reach it again."""
        self.set_faults("dead")
        self.world.after(self.chance.choice([0, 1, 12]), lambda: self.set_faults(""))
        if event not in ("outage", "compaction"):
            self.model.replace(event)
        for _ in range(self.chance.choice([0, 3, 20])):
            self.change()
        if event == "compaction":
            self.model.compact()

    def set_faults(self, fault):
        for member in [1, 2, 3]:
            self.model.set_fault(member, fault)

    def advance(self, seconds):
        self.world.run(self.world.time + seconds, lambda: None)

    def play(self):
        try:
            self.start()
            self.advance(2)
            for _ in range(ROUNDS):
                self.is_busy = True
                self.model.save()
                self.keep_changing()
                self.advance(self.chance.uniform(0, BUSY_SECONDS))
                self.disturb(self.chance.choice(self.events))
                self.advance(self.chance.choice([0, BUSY_SECONDS]))
                self.is_busy = False
                self.advance(CALM_SECONDS)
                self.check_calm()
            self.check_end()
            return self.count
        finally:
            for task in self.runtime.tasks:
                task.cancel()
            with contextlib.suppress(Exception):
                self.world.run(self.world.time + 20, lambda: None)

    def check_calm(self):
        pass

    def check_end(self):
        pass


class CacheRun(Run):
    def start(self):
        #: Made only of the differences that the cache reports.
        self.copy = {}
        self.revisions = []
        self.change()
        self.runtime.start(self.read())

    def change(self):
        super().change()
        self.revisions.append((self.runtime.now(), self.model.values(b"key/")))

    async def read(self):
        async with new_client(self.runtime).cache("key/") as self.cache:
            self.copy = {found.key: found.value for found in self.cache.listing()}
            while True:
                for event in await self.cache.changes(1):
                    self.count += 1
                    self.copy[event.key] = event.value
                self.check_state()
                await self.sleep(1)

    def disturb(self, event):
        super().disturb(event)
        self.revisions.append((self.runtime.now(), self.model.values(b"key/")))

    def check_state(self):
        listing = self.cache.listing()
        keys = {found.key: found.value for found in listing}
        states = (timeline.state(listing.revision) for timeline in self.model.timelines)
        if not any(keys == {decode(key): decode(one["value"]) for key, one in state.items()} for state in states):
            raise Failure("the cache has keys that the cluster has never had at its revision")
        if {key: value for key, value in self.copy.items() if value} != keys:
            raise Failure("the differences do not add up to the cache")
        checked_at = self.runtime.now() - self.cache.age
        first = max(place for place, (time, _) in enumerate(self.revisions) if time <= checked_at + 1e-6)
        if keys not in [state for _, state in self.revisions[first:]]:
            raise Failure("the cache is older than its age")

    def check_calm(self):
        if {found.key: found.value for found in self.cache.listing()} != self.model.values(b"key/"):
            raise Failure("the cache is not current")
        if self.cache.age > 6:
            raise Failure("the age of a current cache grows")


class TableRun(Run):
    def start(self):
        self.model.write(self.model.assign([0] * 4))
        self.runtime.start(self.read())

    def change(self):
        number, writes = self.chance.randint(1, 3), {}
        if self.chance.random() < 0.3:
            writes[b"%smember/%d" % (GROUP.encode(), number)] = self.chance.choice([self.value(), None])
        self.model.write({**self.model.assign(self.chance.choices(range(4), k=4)), **writes})

    async def read(self):
        async with new_client(self.runtime).follow_partition_table("group") as self.tables:
            async for table in self.tables:
                self.last, self.count = table, self.count + 1
                await self.sleep(1)

    def check_calm(self):
        stored = self.model.partitions_table({})
        names = {number: one["name"] for number, one in zip(stored["numbers"], stored["members"], strict=True)}
        for table, key in itertools.product([self.tables.current, self.last], map(str, range(20))):
            owner = table.owner_of(key)
            if (owner and owner.name) != names.get(stored["blocks"][0]["owners"][table.partition_of(key)]):
                raise Failure("the table is not current")


class TransactionRun(Run):
    def start(self):
        #: What the attempt that writes each value has read, by key or prefix.
        self.reads = {}
        self.committed = set()
        self.model.on_writes = self.check_writes
        for _ in range(3):
            self.runtime.start(self.work(new_client(self.runtime)))

    async def work(self, client):
        while True:
            with contextlib.suppress(Conflict, Unavailable, HistoryGone):
                if self.is_busy and await client.transact(self.attempt, attempts=5) not in self.committed:
                    raise Failure("a transaction has returned the result of an attempt that was not applied")
            await self.sleep(0.5)

    async def attempt(self, transaction):
        reads, own, value = [], {}, self.value()
        for key in self.chance.sample([*KEYS, b"key/", b"key/"], 2):
            found = await transaction.get_prefix(key) if key == b"key/" else [await transaction.get(key)]
            values = {one.key: one.value for one in found if one}
            if any(values.get(written) != own[written] for written in own if written.startswith(key)):
                raise Failure("a transaction does not see its own writes")
            reads.append((key, values, dict(own)))
            await self.sleep(0.2)
            own[written := self.chance.choice(KEYS)] = self.chance.choice([value, None])
            transaction.put(written, value) if own[written] else transaction.delete(written)
        transaction.put("last", value)
        self.reads[value] = reads
        return value

    def check_writes(self, writes):
        for prefix, values, own in self.reads[writes[b"last"]]:
            now = {**self.model.values(prefix), **own}
            if values != {key: value for key, value in now.items() if value and key.startswith(prefix)}:
                raise Failure("a transaction has committed although what it has read has changed")
        self.committed.add(writes[b"last"])
        self.count += 1


class FeedRun(Run):
    """Two followers copy the keys, in the cluster and to an index outside it."""

    def start(self):
        self.index, self.stops = {}, []
        self.model.on_writes = self.check_writes
        #: The changes for which each commit has writes.
        self.batches = {}
        for _ in range(2):
            self.runtime.start(self.follow(new_client(self.runtime)))

    def change(self):
        super().change()
        # Only a follower that keeps running can notice a set-back.
        if "set-back" not in self.events and self.chance.random() < 0.2:
            self.chance.choice(self.stops[-2:]).set()

    async def follow(self, client):
        async def rebuild(listing):
            if self.events == ["outage"] and self.model.values(b"batch"):
                raise Failure("a feed that has missed nothing has begun again")
            self.index = {found.key: found.value for found in listing}
            await self.sleep(0.3)
            for key in KEYS:
                value = {found.key: found.value for found in listing}.get(key)
                await (client.put(b"copy/" + key, value) if value else client.delete(b"copy/" + key))

        async def apply(events):
            self.index.update((event.key, event.value) for event in events)
            self.batches[name := self.value()] = events
            await self.sleep(0.4)
            writes = [Put(b"copy/" + e.key, e.value) if e.value else Delete(b"copy/" + e.key) for e in events]
            return [Put("batch", "replaced"), *writes, Put("batch", name)]

        while True:
            self.stops.append(stop := threading.Event())
            await client.follow_feed("f", "key/", rebuild=rebuild, apply=apply, stop=stop)

    def check_writes(self, writes):
        """A commit has exactly the changes between the two positions."""

        def done(value):
            revision, _, _, part, *_ = value.split()
            before = [event for event in log if event["kv"]["mod_revision"] <= int(revision)]
            return len(before) + (int(part) if part.startswith(b"+") else 0)

        if not (stored := self.model.values(b"holdfast/feeds/f").get(b"holdfast/feeds/f")):
            return
        log = [event for event in self.model.history if decode(event["kv"]["key"]).startswith(b"key/")]
        passed = log[done(stored) : done(writes[b"holdfast/feeds/f"])]
        batch = self.batches.get(writes.get(b"batch"), [])
        if [(e["kv"]["key"], e["kv"]["mod_revision"]) for e in passed] != [(encode(e.key), e.revision) for e in batch]:
            raise Failure("a commit skips or repeats changes")
        self.count += len(batch)

    def check_calm(self):
        keys = self.model.values(b"key/")
        if {key: value for key, value in self.index.items() if value} != keys:
            raise Failure("the index is not current")
        if self.model.values(b"copy/") != {b"copy/" + key: value for key, value in keys.items()}:
            raise Failure("the copy is not current")

    def check_end(self):
        for _ in range(3):
            self.model.write({b"other": self.value()})
        self.model.compact()
        self.advance(5)
        if int(self.model.values(b"holdfast/feeds/f")[b"holdfast/feeds/f"].split()[0]) < self.model.timeline.oldest:
            raise Failure("an idle feed keeps a position that was compacted")
        self.model.write({b"holdfast/feeds/f": None, b"batch": None})
        self.index = {b"stale": b"1"}
        self.advance(10)
        self.check_calm()


class CampaignRun(Run):
    """Three candidates, and a process that follows their leader."""

    is_election = True

    def start(self):
        self.stop, self.leaders, self.running = threading.Event(), [], 3
        for _ in range(self.running):
            self.runtime.start(self.campaign(new_client(self.runtime)))
        self.runtime.start(self.follow())

    def change(self):
        if self.model.queue and self.chance.random() < 0.1:
            self.model.lease_revoke({"ID": self.chance.choice(list(self.model.queue.values()))})

    async def campaign(self, client):
        async def work(leader):
            self.leaders.append(leader)
            self.count += 1
            while not await leader.wait_stopped(1):
                await client.put("tick", "")
            if not leader.valid:
                raise OSError("the database has ended the transaction")
            await self.sleep(1)
            await client.put("checkpoint", str(leader.token))

        try:
            await client.campaign(ELECTION, "", work, stop=self.stop, lock_delay=1)
        except OSError as error:
            raise Failure(f"a loss has ended a campaign: {error}") from None
        if not self.stop.is_set():
            raise Failure("a campaign has ended by itself")
        self.running -= 1

    async def follow(self):
        async with new_client(self.runtime).follow_leader(ELECTION, stop=self.stop) as self.follower:
            async for _ in self.follower:
                pass
        self.follower = None

    def check_calm(self):
        tokens = list(self.model.queue)
        if len(tokens) != 3 or [leader.token for leader in self.leaders if leader.valid] != tokens[:1]:
            raise Failure("the election lacks a candidate, or its one leader")
        if not self.follower.current or self.follower.current.created != tokens[0]:
            raise Failure("the follower lacks the current leader")

    def check_end(self):
        token = next(iter(self.model.queue))
        self.model.delayed.discard(token)
        delays = set(self.model.delayed)
        self.stop.set()
        self.advance(3)
        if self.running or self.follower or self.model.queue or self.model.leases:
            raise Failure("a stop has left a process, a candidate or a lease")
        if self.model.values(b"checkpoint") != {b"checkpoint": b"%d" % token}:
            raise Failure("the last checkpoint is missing")
        if self.model.delayed != delays:
            raise Failure("an orderly stop has begun a lock delay")
