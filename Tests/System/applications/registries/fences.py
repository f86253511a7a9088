"""A client that has lost a lease or a lock cannot write any more."""

from etcd3 import etcdrpc

from kit import api

PUT, GRANT, REVOKE = "/etcdserverpb.KV/Put", "/etcdserverpb.Lease/LeaseGrant", "/etcdserverpb.Lease/LeaseRevoke"
FENCES = "/holdfast.v1.Fences/"


def check(cluster, ledger):
    def write(holder, token):
        return cluster.call(1, PUT, etcdrpc.PutRequest(key=b"ledger", value=holder.encode()),
                            holdfast_fence=f"lock/jobs%2Fnight={token}")

    # The recipe of etcd's clients: a key under the lock's name, attached to a lease.
    tokens = {}
    for holder, lease in (("ann", 11), ("bob", 12)):
        cluster.call(0, GRANT, etcdrpc.LeaseGrantRequest(ID=lease, TTL=60))
        tokens[holder] = cluster.call(
            0, PUT, etcdrpc.PutRequest(key=b"jobs/night/%x" % lease, lease=lease)).header.revision
    ledger.holds("ann holds the lock and writes", write("ann", tokens["ann"]).ok)
    ledger.holds("bob waits and cannot", write("bob", tokens["bob"]).code == "STALE_TOKEN")
    cluster.call(2, REVOKE, etcdrpc.LeaseRevokeRequest(ID=11))
    stale = write("ann", tokens["ann"])
    ledger.holds("ann's lease is over, and she cannot write any more", stale.code == "STALE_TOKEN" and stale.outcome == "not-applied")
    ledger.holds("bob can", write("bob", tokens["bob"]).ok)

    def show(method, token):
        return cluster.call(0, FENCES + method, api.FenceRequest(resource=b"printer", token=token))

    ledger.holds("an outside resource's guard keeps the highest token", show("Advance", tokens["bob"]).highest == tokens["bob"])
    for method in ("Check", "Advance"):
        ledger.holds(f"{method} refuses an older one", show(method, tokens["ann"]).code == "STALE_TOKEN")
    bad = cluster.call(0, PUT, etcdrpc.PutRequest(key=b"x"), holdfast_fence=["lock/a=1", "nonsense"])
    ledger.holds("a fence that cannot be read refuses the write", bad.status == "INVALID_ARGUMENT", bad.text)
