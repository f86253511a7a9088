"""Facts about ordinary clients. Each function tries one thing with one program and says in a few words what came of it."""

import base64
import json
import pathlib
import socket
import struct
import subprocess
import sys
import time
import urllib.request

import grpc

from facts_list import fact
from facts_starting import self_signed
from harness.http2 import DATA, END_HEADERS, END_STREAM, HEADERS, RESET, Wire, frame, message, request_block
from harness.messages import METHODS, encode
from trials import ask, b64, with_users

KV, WATCH, LEASE = "/etcdserverpb.KV/", "/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/"
STREAMS = 3_000
CREATE = encode(METHODS[WATCH][0], {"create": {"key": b"watched"}})


@fact(f"{STREAMS:,} watch streams on one connection, then a read", "answered")
def many_streams(trial):
    script = pathlib.Path(__file__).with_name("streams.py")
    done = subprocess.run([sys.executable, script, trial.member(), str(STREAMS)], capture_output=True, text=True, timeout=90)
    return done.stdout.strip() or done.stderr.strip().split("\n")[-1]


@fact("a watch stream that the client half-closes, without watchers", "ends")
def half_closed(trial):
    wire = Wire(trial.member())
    wire.send(frame(HEADERS, END_HEADERS, 1, request_block(WATCH)) + frame(DATA, END_STREAM, 1))
    return "ends" if (wire.answer(1, 5) or ("", ))[0] == "answer" else "stays"


# More than a connection could carry in earlier releases.
WAITING = 1_100


@fact(f"a lock is given back beside {WAITING:,} calls that wait for it", "given back")
def many_waiters(trial):
    script = pathlib.Path(__file__).with_name("waiters.py")
    done = subprocess.run([sys.executable, script, trial.member(), str(WAITING)], capture_output=True, text=True, timeout=180)
    return done.stdout.strip() or done.stderr.strip().split("\n")[-1]


@fact("300 watches that were served and then cancelled, on one connection", "it stays")
def cancelled_watches(trial):
    wire = Wire(trial.member())
    for number in range(300):
        stream = 2 * number + 1
        wire.send(frame(HEADERS, END_HEADERS, stream, request_block(WATCH)) + frame(DATA, 0, stream, message(CREATE)))
        if not wire.wait_for([DATA], 30, stream):
            return f"closed after {number}"
        wire.send(frame(RESET, 0, stream, struct.pack(">I", 8)))
    wire.send(frame(HEADERS, END_HEADERS, 999, request_block()) + frame(DATA, END_STREAM, 999, message(b"\x0a\x01a")))
    return "it stays" if (wire.answer(999, 30) or ("", ))[0] == "answer" else "closed"


@fact("3,000 reads that are reset at once, on one connection", "it stays", alone=True)
def rapid_resets(trial):
    wire = Wire(trial.member(), timeout=30)
    for call in range(1, 6_000, 2):
        wire.send(frame(HEADERS, END_HEADERS, call, request_block()) + frame(RESET, 0, call, struct.pack(">I", 8)))
    wire.send(frame(HEADERS, END_HEADERS, 6_001, request_block()) + frame(DATA, END_STREAM, 6_001, message(b"\x0a\x01a")))
    return "it stays" if (wire.answer(6_001, 30) or ("", ))[0] == "answer" else "closed"


@fact("a watch whose client reads nothing for two and a half minutes", "goes on", is_slow=True)
def sleeping_reader(trial):
    address = trial.member()
    wire = Wire(address)
    wire.send(frame(HEADERS, END_HEADERS, 1, request_block(WATCH)) + frame(DATA, 0, 1, message(CREATE)))
    wire.wait_for([DATA], 5, 1)
    for number in range(40):
        ask(address, "/v3/kv/put", {"key": b64("watched"), "value": b64("x" * 100_000)})
    time.sleep(150)
    ended = wire.wait_for([RESET], 3, 1)
    return "ended with " + str(struct.unpack(">I", ended[3])[0]) if ended else "goes on" if wire.is_open else "disconnected"


def compressed(trial, how):
    channel = grpc.insecure_channel(trial.member(), compression=how)
    body = encode(METHODS[KV + "Put"][0], {"key": b"a", "value": b"x" * 5_000})
    try:
        channel.unary_unary(KV + "Put")(body, timeout=5)
        return "understood"
    except grpc.RpcError as error:
        return error.code().name
    finally:
        channel.close()


@fact("requests compressed with gzip", "understood")
def gzip(trial):
    return compressed(trial, grpc.Compression.Gzip)


@fact("requests compressed with deflate", "understood")
def deflate(trial):
    return compressed(trial, grpc.Compression.Deflate)


@fact("a request of 16 MB that gzip makes small", "RESOURCE_EXHAUSTED")
def bomb(trial):
    call = grpc.insecure_channel(trial.member(), compression=grpc.Compression.Gzip).unary_unary(KV + "Put")
    try:
        call(encode(METHODS[KV + "Put"][0], {"key": b"a", "value": bytes(16 << 20)}), timeout=30)
        return "stored"
    except grpc.RpcError as error:
        return error.code().name


@fact("a request over gRPC's size limit", "RESOURCE_EXHAUSTED, not applied")
def too_large(trial):
    call = grpc.insecure_channel(trial.member()).unary_unary(KV + "Put")
    try:
        call(encode(METHODS[KV + "Put"][0], {"key": b"a", "value": b"x" * (4 << 20)}), timeout=10)
        return "stored"
    except grpc.RpcError as error:
        outcome = dict(error.trailing_metadata() or ()).get("holdfast-outcome")
        return error.code().name + (f", {outcome.replace('-', ' ')}" if outcome else "")


# MARK: JSON


def handshake(address, path="/v3/watch", *fields):
    """A socket that has asked for WebSocket, and the status of the response."""
    host, port = address.split(":")
    connection = socket.create_connection((host, int(port)), timeout=5)
    lines = [f"GET {path} HTTP/1.1", f"Host: {address}", "Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13",
             "Sec-WebSocket-Key: " + base64.b64encode(bytes(16)).decode(), *fields]
    connection.sendall(("\r\n".join(lines) + "\r\n\r\n").encode())
    head = b""
    while not head.endswith(b"\r\n\r\n"):
        head += connection.recv(1) or b"\r\n\r\n"
    return connection, int(head[9:12] or 0)


def first_message(connection, request):
    """The first message after a short request that is not masked by anything but zeros."""
    body = json.dumps(request).encode()
    connection.sendall(bytes([0x81, 0x80 | len(body)]) + bytes(4) + body)
    connection.settimeout(5)
    return connection.recv(65536).decode(errors="replace")


WATCH_OWN = {"create_request": {"key": b64("own/a")}}


@fact("a watch over WebSocket, as web pages do it", "told of changes")
def websocket(trial):
    address = trial.member()
    connection, status = handshake(address)
    if status != 101 or '"created":true' not in first_message(connection, WATCH_OWN):
        return f"status {status}"
    ask(address, "/v3/kv/put", {"key": b64("own/a")})
    return "told of changes" if "events" in connection.recv(65536).decode(errors="replace") else "told of nothing"


@fact("a lease that is renewed over WebSocket", "renewed")
def lease_over_websocket(trial):
    address = trial.member()
    ask(address, "/v3/lease/grant", {"ID": 5, "TTL": 60})
    connection, status = handshake(address, "/v3/lease/keepalive")
    return "renewed" if status == 101 and '"TTL":"60"' in first_message(connection, {"ID": 5}) else f"status {status}"


def watches_with(trial, field):
    address, _, token = with_users(trial)
    connection, status = handshake(address, "/v3/watch", field.format(token))
    if status != 101:
        return f"status {status}"
    return "refused" if "canceled" in first_message(connection, WATCH_OWN) else "let in"


@fact("its token as Sec-WebSocket-Protocol: Bearer, TOKEN", "let in")
def token_as_protocol(trial):
    return watches_with(trial, "Sec-WebSocket-Protocol: Bearer, {}")


@fact("its token as a cookie, which other pages' requests carry too", "refused")
def token_as_cookie(trial):
    return watches_with(trial, "Cookie: token={}")


def by_elsewhere(trial, **more):
    outcome, url = trial.serve({**trial.flags(), **more})
    if outcome != "serves":
        return outcome
    return "let in" if handshake(url.split("//")[1], "/v3/watch", "Origin: https://elsewhere.example")[1] == 101 else "refused"


@fact("a watch by a page of another origin", "refused")
def other_origin(trial):
    return by_elsewhere(trial)


@fact("…with --cors=*", "refused")
def any_origin(trial):
    return by_elsewhere(trial, cors="*")


@fact("…with --cors and that origin", "let in")
def known_origin(trial):
    return by_elsewhere(trial, cors="https://elsewhere.example")


@fact("JSON at /v3beta/…", "answered")
def older_path(trial):
    status, _ = ask(trial.member(), "/v3beta/kv/range", {"key": b64("a")})
    return "answered" if status == 200 else f"status {status}"


@fact("/health, /metrics and JSON over HTTP/2 with TLS", "answered")
def pages_over_http2(trial):
    self_signed(trial)
    outcome, url = trial.serve({**trial.flags(scheme="https"), "cert-file": "a.crt", "key-file": "a.key"})
    if outcome != "serves":
        return outcome
    for path, word, more in (("/health", "true", []), ("/metrics", "etcd_server_has_leader 1", []), ("/v3/kv/range", "header", ["-d", '{"key":"YQ=="}'])):
        done = subprocess.run(["curl", "-sk", "--http2", "-m", "20", "-w", " %{http_version}", *more, url + path], capture_output=True, text=True, timeout=30)
        if not done.stdout.endswith(" 2") or word not in done.stdout:
            return f"{path}: HTTP/{done.stdout.split(' ')[-1]}"
    return "answered"


# MARK: Permissions


def told(answer):
    status, body = answer
    return "allowed" if status == 200 and "error" not in body else "refused"


@fact("renewing a lease with a key that the user may not write", "refused")
def renewing(trial):
    address, root, token = with_users(trial)
    ask(address, "/v3/lease/grant", {"ID": 5, "TTL": 60}, token)
    ask(address, "/v3/kv/put", {"key": b64("other"), "lease": 5}, root)
    return told(ask(address, "/v3/lease/keepalive", {"ID": 5}, token))


@fact("listing leases without a user", "refused")
def listing_leases(trial):
    return told(ask(with_users(trial)[0], "/v3/lease/leases", {}))


@fact("listing alarms without a user", "refused")
def listing_alarms(trial):
    return told(ask(with_users(trial)[0], "/v3/maintenance/alarm", {}))


# MARK: Monitoring


def metrics(address):
    with urllib.request.urlopen(f"http://{address}/metrics", timeout=10) as response:
        lines = response.read().decode().splitlines()
    return {line.split(" ")[0]: float(line.split(" ")[-1]) for line in lines if not line.startswith("#")}


@fact("the alert on fragmentation, after a key was written over and over", "quiet")
def fragmentation(trial):
    address = trial.member()
    for _ in range(150):
        ask(address, "/v3/kv/put", {"key": b64("a"), "value": b64("x" * 10_000)})
    seen = metrics(address)
    share = seen["etcd_mvcc_db_total_size_in_use_in_bytes"] / seen["etcd_mvcc_db_total_size_in_bytes"]
    return "quiet" if share >= 0.5 else f"{share:.0%} in use"


READ_BY_ALERTS = (
    "etcd_server_has_leader", "etcd_server_leader_changes_seen_total", "etcd_server_proposals_failed_total",
    "etcd_server_slow_apply_total", "etcd_server_heartbeat_send_failures_total", "etcd_server_quota_backend_bytes",
    "etcd_disk_wal_fsync_duration_seconds_count", "etcd_disk_backend_commit_duration_seconds_count",
    "etcd_mvcc_db_total_size_in_bytes", "etcd_mvcc_db_total_size_in_use_in_bytes", "process_resident_memory_bytes",
    "process_start_time_seconds")


@fact("metrics that alerts and boards for etcd read", "all there")
def alert_metrics(trial):
    seen = metrics(trial.member())
    missing = [name for name in READ_BY_ALERTS if name not in seen]
    return "all there" if not missing else f"{len(missing)} missing"
