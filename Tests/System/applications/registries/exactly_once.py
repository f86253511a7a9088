"""A write is executed once, however often and wherever it is sent."""

from etcd3 import etcdrpc

from harness import wait_until
from harness.calls import agreed_leader
from kit import api

PUT, GRANT = "/etcdserverpb.KV/Put", "/etcdserverpb.Lease/LeaseGrant"
OPERATIONS = "/holdfast.v1.Operations/"


def check(cluster, ledger):
    client = cluster.call(0, OPERATIONS + "Open", api.OpenRequest()).client
    put = etcdrpc.PutRequest(key=b"account", value=b"100", prev_kv=True)
    first = cluster.call(0, PUT, put, holdfast_request_id=f"c/{client}/1")
    cluster.call(0, PUT, etcdrpc.PutRequest(key=b"account", value=b"another's"))

    leader = agreed_leader(cluster, range(3))
    cluster[leader].kill()
    others = [number for number in range(3) if number != leader]
    agreed_leader(cluster, others)
    for number in others:
        again = cluster.call(number, PUT, put, holdfast_request_id=f"c/{client}/1")
        ledger.holds(f"m{number} gives the first answer after the leader was killed",
                     again.header.revision == first.header.revision and again.replay == "whole", again.text)
    cluster[leader].start()
    agreed_leader(cluster, range(3))
    again = cluster.call(leader, PUT, put, holdfast_request_id=f"c/{client}/1")
    ledger.holds("so does the one that was killed", again.header.revision == first.header.revision, again.text)

    other = cluster.call(0, PUT, etcdrpc.PutRequest(key=b"account", value=b"0"), holdfast_request_id=f"c/{client}/1")
    ledger.holds("other contents under the same id are refused", other.code == "OPID_MISMATCH" and other.outcome == "not-applied")
    done = cluster.call(1, OPERATIONS + "Outcome", api.OutcomeRequest(id=f"c/{client}/1"))
    ledger.holds("the outcome is known", (done.state, done.revision) == (api.OutcomeResponse.APPLIED, first.header.revision))
    parsed = etcdrpc.PutResponse.FromString(done.answer)
    ledger.holds("with its answer", done.answer_type == "etcdserverpb.PutResponse" and parsed.header.revision == done.revision)
    gone = cluster.call(1, OPERATIONS + "Outcome", api.OutcomeRequest(id=f"c/{client}/2"))
    ledger.holds("what was not sent is not applied", gone.state == api.OutcomeResponse.NOT_APPLIED)
    late = cluster.call(2, PUT, put, holdfast_request_id=f"c/{client}/2")
    ledger.holds("nor is it later", late.code == "OPID_ABANDONED", late.text)

    now = cluster.call(0, OPERATIONS + "Time", api.TimeRequest()).milliseconds
    grants = [cluster.call(number, GRANT, etcdrpc.LeaseGrantRequest(TTL=60), holdfast_request_id=f"u/mine;expires={now + 60_000}")
              for number in range(3)]
    ledger.holds("one lease is granted, whichever member is asked", len({grant.ID for grant in grants}) == 1)
    granted = cluster.call(1, OPERATIONS + "Outcome", api.OutcomeRequest(id=f"u/mine;expires={now + 60_000}"))
    ledger.holds("and the outcome names it", etcdrpc.LeaseGrantResponse.FromString(granted.answer).ID == grants[0].ID)
    old = cluster.call(0, PUT, put, holdfast_request_id=f"u/old;expires={now - 1}")
    ledger.holds("an id that has expired is refused", old.code == "OPID_FORGOTTEN" and old.outcome == "unknown", old.text)
    for text in ("u/", "u/a;expires=soon", "x", "c/1", "c/0/1", "u/;expires=5"):
        bad = cluster.call(0, PUT, put, holdfast_request_id=text)
        ledger.holds(f"{text} is refused", bad.status == "INVALID_ARGUMENT" and bad.outcome == "not-applied", bad.text)

    for number in (1, 2):
        cluster[number].kill()
    wait_until("m0 has no leader", lambda: cluster[0].metrics()["etcd_server_has_leader"] == 0)
    alone = cluster.call(0, PUT, put, timeout=20)
    ledger.holds("who is alone says of a write that it is not applied", alone.outcome == "not-applied", alone.text)
    alone = cluster.call(0, PUT, put, timeout=20, holdfast_request_id=f"c/{client}/1")
    ledger.holds("but not of one that may have been sent before", alone.outcome == "unknown", alone.text)
