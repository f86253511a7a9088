"""The etcds that are compared with: each of our members is compared with one of them, in turns, so that every check meets every
release and takes no longer than with one. Needs no gRPC."""

import concurrent.futures
import http.client
import json

from harness.programs import etcd_3_5

CONNECTIONS = 16
SHARED_STEPS = 12
EVERYTHING = {"key": "AA==", "range_end": "AA=="}
KEY = {"key": "bGV2ZWw="}


def ask(connection, path, body=None):
    connection.request("POST" if body is not None else "GET", path, json.dumps(body) if body is not None else None)
    response = connection.getresponse()
    text = response.read()
    assert response.status == 200, (path, response.status, text)
    return json.loads(text)


def version_at(address):
    """Such as `3.5.30`."""
    return ask(http.client.HTTPConnection(address, timeout=10), "/version")["etcdserver"]


def etcdctl_of(version):
    """The etcdctl that belongs to an etcd."""
    return etcd_3_5().client if (version or "").startswith("3.5.") else "etcdctl"


def pairs(ours, theirs, ledger, make=str):
    """Each of our addresses with that of its peer, or what `make` makes of them. Neither has any keys then, and the ledger receives the
    peer's version."""
    peers = theirs.split(",") if theirs else []
    for number, address in enumerate(ours.split(",")):
        peer = peers[number % len(peers)] if peers else None
        ledger.version = version_at(peer) if peer else None
        for server in (address, peer) if peer else ():
            ask(http.client.HTTPConnection(server, timeout=20), "/v3/kv/deleterange", EVERYTHING)
        yield make(address), make(peer) if peer else None


def revision(connection):
    return int(ask(connection, "/v3/kv/range", KEY)["header"]["revision"])


def level(*addresses):
    """Brings two servers to one revision. Their last changes are the same then, so that both respond alike for the near past as well."""
    servers = [http.client.HTTPConnection(address, timeout=20) for address in addresses]
    if revision(servers[0]) == revision(servers[1]):
        return
    for server in servers:
        ask(server, "/v3/kv/put", KEY)
    now = [revision(server) for server in servers]
    put(addresses[now.index(min(now))], max(now) - min(now))
    for server in servers:
        ask(server, "/v3/kv/deleterange", KEY)
        for _ in range(SHARED_STEPS):
            ask(server, "/v3/kv/put", KEY)
        ask(server, "/v3/kv/deleterange", KEY)
    now = [revision(server) for server in servers]
    assert now[0] == now[1], now


def put(address, count):
    """So many revisions, many under way at a time."""
    def some(part):
        connection = http.client.HTTPConnection(address, timeout=20)
        for _ in range(part):
            ask(connection, "/v3/kv/put", KEY)

    parts = [count // CONNECTIONS + (number < count % CONNECTIONS) for number in range(CONNECTIONS)]
    with concurrent.futures.ThreadPoolExecutor(CONNECTIONS) as pool:
        list(pool.map(some, parts))
