"""JSON streams over WebSocket, compared with etcd's: `sockets.py --ours ADDRESS,… --theirs ADDRESS`. The client is Python's `websockets`."""

import argparse
import base64
import json
import sys

from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect

from harness.differences import Ledger
from gateway import compare
from peers import pairs
from web import Web

SECONDS = 10


def b64(text):
    return base64.b64encode(text.encode()).decode()


def told(server, path, messages, count, **options):
    """The first messages of a stream that was sent these, made comparable; `end` when it ends before."""
    with connect(f"ws://{server.address}{path}", open_timeout=SECONDS, close_timeout=SECONDS, proxy=None, **options) as socket:
        for message in messages:
            socket.send(message if isinstance(message, str) else json.dumps(message))
        heard = []
        while len(heard) < count:
            try:
                heard.append(server.normal(json.loads(socket.recv(SECONDS))))
            except ConnectionClosed:
                heard.append("end")
                break
            except TimeoutError:
                heard.append("nothing more")
                break
        return heard


def compared(ours, theirs, ledger):
    key = b64("ws/watched")
    firsts = []
    for server in (ours, theirs):
        firsts.append(server.call("/v3/kv/put", {"key": key, "value": b64("1")})[1]["header"]["revision"] + server.base)
        server.call("/v3/kv/put", {"key": key, "value": b64("2")})
        server.call("/v3/kv/deleterange", {"key": key})
        server.call("/v3/lease/grant", {"ID": 7007, "TTL": 60})
    create = {"create_request": {"key": key}}
    cases = [
        ("history", "/v3/watch", lambda first: [{"create_request": {"key": key, "start_revision": first, "prev_kv": True}}], 2),
        ("two watchers", "/v3/watch", lambda _: [create, {"create_request": {"key": key, "watch_id": 9}}], 2),
        ("two requests in one message", "/v3/watch", lambda _: [json.dumps(create) * 2], 2),
        ("the older path", "/v3beta/watch", lambda _: [create], 1),
        ("keep-alives", "/v3/lease/keepalive", lambda _: [{"ID": 7007}, {"ID": "7007"}, {"ID": 7008}], 3),
        ("a range, which has one answer", "/v3/kv/range", lambda _: [{"key": key}], 2),
        ("a call that fails", "/v3/kv/range", lambda _: [{}], 2),
    ]
    for what, path, messages, count in cases:
        mine, their = (told(server, path, messages(first), count) for server, first in zip((ours, theirs), firsts))
        ledger.same(f"{ours.address}: {what}: how many messages", len(mine), len(their))
        for one, other in zip(mine, their):
            compare(ledger, f"{ours.address}: {what}", (what, one), (what, other))
    for server in (ours, theirs):
        server.call("/v3/lease/revoke", {"ID": 7007})


def large(ours, ledger):
    """Messages beyond 64 KiB, in both directions, and in fragments."""
    key, value = b64("ws/large"), b64("x" * 700_000)
    with connect(f"ws://{ours.address}/v3/kv/put", max_size=None, proxy=None) as socket:
        text = json.dumps({"key": key, "value": value})
        socket.send(text[start:start + 100_000] for start in range(0, len(text), 100_000))
        ledger.holds("a large put in fragments", "header" in json.loads(socket.recv(SECONDS)))
    with connect(f"ws://{ours.address}/v3/kv/range", max_size=None, proxy=None) as socket:
        socket.send(json.dumps({"key": key}))
        ledger.holds("a large answer", json.loads(socket.recv(SECONDS))["kvs"][0]["value"] == value)
        try:
            ledger.holds("nothing follows", socket.recv(SECONDS) is None)
        except ConnectionClosed:
            ledger.holds("it ends as it should", socket.close_code == 1000, socket.close_code)
    with connect(f"ws://{ours.address}/v3/watch", proxy=None) as socket:
        ledger.holds("a ping is answered", socket.ping().wait(SECONDS))
    ours.call("/v3/kv/deleterange", {"key": key})


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--ours", required=True)
    parser.add_argument("--theirs", required=True)
    options = parser.parse_args()
    ledger = Ledger()
    for ours, theirs in pairs(options.ours, options.theirs, ledger, Web):
        compared(ours, theirs, ledger)
        large(ours, ledger)
    return 0 if ledger.report("JSON streams over WebSocket") else 1


if __name__ == "__main__":
    sys.exit(main())
