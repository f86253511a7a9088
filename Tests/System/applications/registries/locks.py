"""Locks of our own: exclusive, shared, with permits; a holder that is gone cannot write, and the next one gets the lock by itself."""

import threading

from etcd3 import etcdrpc

from harness.calls import agreed_leader
from kit import api

PUT, GRANT, REVOKE = "/etcdserverpb.KV/Put", "/etcdserverpb.Lease/LeaseGrant", "/etcdserverpb.Lease/LeaseRevoke"
LOCKS = "/holdfast.v1.Locks/"


def check(cluster, ledger):
    for lease in range(1, 9):
        cluster.call(0, GRANT, etcdrpc.LeaseGrantRequest(ID=lease, TTL=60), quiet=True)

    def acquire(member, lease, name="door", **fields):
        return cluster.call(member, LOCKS + "Acquire", api.AcquireRequest(name=name, lease=lease, label=f"worker {lease}", **fields))

    def write(token):
        return cluster.call(1, PUT, etcdrpc.PutRequest(key=b"room", value=b"%d" % token), holdfast_fence=f"held/door={token}")

    first, second, third = (acquire(lease % 3, lease) for lease in (1, 2, 3))
    ledger.holds("one holds, two wait in order", (first.held, second.held, third.behind) == (True, False, 2))
    ledger.holds("tokens grow", first.token < second.token < third.token)
    ledger.holds("a try does not wait", acquire(0, 4, try_only=True).code == "TAKEN")
    ledger.holds("the holder writes", write(first.token).ok)
    ledger.holds("who waits does not", write(second.token).code == "STALE_TOKEN")

    answers = {}

    def wait(member, token):
        answers[token] = cluster.call(member, LOCKS + "Wait", api.PlaceRequest(name="door", token=token))

    waiting = [threading.Thread(target=wait, args=(number, place.token)) for number, place in ((2, second), (1, third))]
    for thread in waiting:
        thread.start()
    cluster.call(0, REVOKE, etcdrpc.LeaseRevokeRequest(ID=1))
    waiting[0].join()
    ledger.holds("the next one is told, by the member that it asked", answers.get(second.token) is not None and answers[second.token].ok)
    ledger.holds("the former holder cannot write any more", write(first.token).code == "STALE_TOKEN")

    leader = agreed_leader(cluster, range(3))
    if leader != 1:
        cluster[leader].kill()
        agreed_leader(cluster, [number for number in range(3) if number != leader])
    released = cluster.call(1, LOCKS + "Release", api.PlaceRequest(name="door", token=second.token))
    waiting[1].join()
    ledger.holds("the lock goes on to the third without the old leader", released.ok and answers.get(third.token) is not None
                 and answers[third.token].ok)
    if leader != 1:
        cluster[leader].start()
        agreed_leader(cluster, range(3))

    shared = [acquire(0, lease, "book", mode=api.SHARED) for lease in (2, 3)]
    writer = acquire(0, 4, "book")
    late = acquire(0, 5, "book", mode=api.SHARED)
    ledger.holds("readers share, and do not overtake a writer", [one.held for one in (*shared, writer, late)] == [True, True, False, False])
    permits = [acquire(0, lease, "pool", mode=api.PERMIT, permits=2).held for lease in (2, 3, 4)]
    ledger.holds("two of three get a permit", permits == [True, True, False])
    told = cluster.call(2, LOCKS + "Describe", api.DescribeLockRequest(name="book"))
    ledger.holds("the queue is told", [place.held for place in told.places] == [True, True, False, False])

    delayed = acquire(0, 6, "disk", delay_milliseconds=2000)
    cluster.call(0, REVOKE, etcdrpc.LeaseRevokeRequest(ID=6))
    after = acquire(0, 7, "disk")
    ledger.holds("after a lost lease nobody holds for a while", delayed.held and not after.held and after.behind == 0)
    held = cluster.call(0, LOCKS + "Wait", api.PlaceRequest(name="disk", token=after.token))
    ledger.holds("and then the next one does", held.ok, held.text)
    ledger.holds("a lock needs a lease", acquire(0, 0).status == "INVALID_ARGUMENT")
