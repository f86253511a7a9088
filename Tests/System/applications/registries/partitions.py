"""Three workers share partitions; one of them sleeps through the end of its lease, and the cluster loses its leader."""

import hashlib
import time

from etcd3 import etcdrpc

from harness import wait_until
from harness.calls import agreed_leader
from kit import api

PUT, GRANT = "/etcdserverpb.KV/Put", "/etcdserverpb.Lease/LeaseGrant"
PARTITIONS = "/holdfast.v1.Partitions/"
GROUP, COUNT = "jobs", 96


def partitions(table):
    """What a router makes of a table: the owner and the epoch of each partition, and which are recalled."""
    found = {}
    for block in table.blocks:
        for index in range(block.count):
            found[block.first + index] = tuple(list(part)[index] if part else 0
                                               for part in (block.owners, block.epochs, block.recalled))
    return found


class Worker:
    def __init__(self, cluster, name, lease, seconds):
        self.cluster, self.name, self.lease = cluster, name, lease
        cluster.call(0, GRANT, etcdrpc.LeaseGrantRequest(ID=lease, TTL=seconds))
        member = api.PartitionMember(name=name, metadata=f"{name}:80".encode())
        self.number = cluster.call(1, PARTITIONS + "Join", api.JoinPartitionsRequest(group=GROUP, member=member, lease=lease)).member

    def own(self, number=0):
        return {partition: epoch for partition, (owner, epoch, _) in partitions(table(self.cluster, number)).items() if owner == self.number}

    def answer(self, number=0):
        """Releases what it is asked for, and says how much that was."""
        mine = [(partition, epoch) for partition, (owner, epoch, recalled) in partitions(table(self.cluster, number)).items()
                if owner == self.number and recalled]
        if mine:
            self.cluster.call(number, PARTITIONS + "Release", api.ReleasePartitionsRequest(
                group=GROUP, member=self.number, partitions=[one[0] for one in mine], epochs=[one[1] for one in mine]))
        return len(mine)

    def write(self, partition, epoch, number=0):
        return self.cluster.call(number, PUT, etcdrpc.PutRequest(key=b"work/%d" % partition, value=self.name.encode()),
                                 holdfast_fence=f"partition/{GROUP}/{partition}={epoch}")


def table(cluster, number=0):
    return cluster.call(number, PARTITIONS + "Table", api.PartitionsRequest(group=GROUP), quiet=True)


def changes(cluster, prefix, first, last):
    """The values of the table's keys that etcd's own watch reports, in order."""
    import grpc
    end = prefix[:-1] + bytes([prefix[-1] + 1])
    request = etcdrpc.WatchRequest(create_request=etcdrpc.WatchCreateRequest(key=prefix, range_end=end, start_revision=first))
    channel = grpc.insecure_channel(cluster[1].endpoint)
    made = channel.stream_stream("/etcdserverpb.Watch/Watch", request_serializer=lambda value: value.SerializeToString(),
                                 response_deserializer=etcdrpc.WatchResponse.FromString)
    idle = iter(lambda: time.sleep(60), None)
    call = made((request if number == 0 else next(idle) for number in range(2)), timeout=20)
    seen = 0
    for answer in call:
        for event in answer.events:
            yield event.kv
            seen = event.kv.mod_revision
        if seen >= last:
            call.cancel()
            return


def check(cluster, ledger):
    def configure(**settings):
        return cluster.call(0, PARTITIONS + "Configure", api.ConfigurePartitionsRequest(
            group=GROUP, settings=api.PartitionSettings(partitions=COUNT, **settings)))

    ledger.holds("a group is made", configure().ok)
    start = table(cluster)
    ann = Worker(cluster, "ann", 1, 60)
    ledger.holds("the first worker gets everything", len(ann.own()) == COUNT)
    bob = Worker(cluster, "bob", 2, 60)
    ledger.holds("the second gets nothing before the first has released it", not bob.own())
    before = ann.own()
    ledger.holds("which is asked for half", ann.answer() == COUNT // 2)
    ledger.holds("and then has the other half in the same epochs", ann.own().items() <= before.items() and len(bob.own()) == COUNT // 2)
    lost = next(iter(set(before) - set(ann.own())))
    ledger.holds("it cannot write where it was", ann.write(lost, before[lost]).code == "STALE_TOKEN")
    ledger.holds("the other can", bob.write(lost, bob.own()[lost]).ok)

    # A third one, which falls asleep: its lease is not kept alive.
    eve = Worker(cluster, "eve", 3, 3)
    ann.answer(), bob.answer()
    asleep = eve.own()
    ledger.holds("the third gets its third", len(asleep) == COUNT // 3)
    leader = agreed_leader(cluster, range(3))
    cluster[leader].kill()
    others = [number for number in range(3) if number != leader]
    agreed_leader(cluster, others)
    wait_until("the third loses its partitions", lambda: not eve.own(others[0]))
    ledger.holds("its lease ends, also without the leader that granted it, and everything belongs to the others",
                 len(ann.own(others[0])) + len(bob.own(others[0])) == COUNT)
    for partition, epoch in list(asleep.items())[:2]:
        late = eve.write(partition, epoch, others[1])
        ledger.holds("when it wakes up its writes are refused", late.code == "STALE_TOKEN" and late.outcome == "not-applied")
    cluster[leader].start()
    agreed_leader(cluster, range(3))

    ledger.holds("from now on somebody has to approve moves", configure(approval=api.PartitionSettings.REBALANCING).ok)
    dan = Worker(cluster, "dan", 4, 60)
    ledger.holds("so a new worker waits", ann.answer() + bob.answer() == 0 and not dan.own())
    plan = cluster.call(2, PARTITIONS + "Plan", api.PartitionsRequest(group=GROUP))
    ledger.holds("the plan gives it a third", len(plan.moves) == COUNT // 3 and {move.to for move in plan.moves} == {"dan"})

    def decide(verdict, number):
        return cluster.call(0, PARTITIONS + "Decide", api.DecidePartitionsRequest(
            group=GROUP, decision=api.PartitionDecision(verdict=verdict, plan=number, note="by hand")))

    ledger.holds("another plan cannot be approved", decide(api.PartitionDecision.APPROVE, plan.plan ^ 1).code == "STALE_PLAN")
    ledger.holds("this one can", decide(api.PartitionDecision.APPROVE, plan.plan).ok)
    ann.answer(), bob.answer()
    ledger.holds("and is carried out", len(dan.own()) == COUNT // 3)
    decide(api.PartitionDecision.ROLL_BACK, plan.plan)
    dan.answer()
    ledger.holds("and back", not dan.own())

    many = range(20_000)
    refused = cluster.call(0, PARTITIONS + "Release", api.ReleasePartitionsRequest(
        group=GROUP, member=ann.number, partitions=many, epochs=many), quiet=True)
    ledger.holds("more than any group has cannot be released at once, and nobody minds the attempt",
                 refused.status == "INVALID_ARGUMENT" and ann.own(1) == ann.own(0), refused.text)

    number = int.from_bytes(hashlib.sha256(b"customer/42").digest()[:8], "big") % COUNT
    place = cluster.call(1, PARTITIONS + "Find", api.PartitionsRequest(group=GROUP, key=b"customer/42")).places[0]
    ledger.holds("a key is found where its hash says", place.partition == number and place.owner.metadata.endswith(b":80"), place.explanation)

    now, known = table(cluster, 1), {}
    for event in changes(cluster, start.prefix + b"table/", start.header.revision + 1, now.header.revision):
        block = api.PartitionBlock.FromString(event.value)
        ledger.holds("changes come in order", block.first not in known or known[block.first][0] < event.mod_revision)
        known[block.first] = (event.mod_revision, block)
    ledger.holds("a router that followed the changes knows the table", [known[first][1] for first in sorted(known)] == list(now.blocks))
