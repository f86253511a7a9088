"""Usage: kubernetes.py HOLDFAST ETCD-FOLDER PORT KUBE-APISERVER. Follows Sources/Manual/migrate.md while a client creates objects."""

import contextlib
import http.client
import json
import pathlib
import ssl
import subprocess
import sys
import threading
import time

from servers import Cluster, Lab, Member, run, wait_until

OBJECTS = "/api/v1/namespaces/default/configmaps"


def move_by_snapshot(store, token, restore, program):
    """The next cluster has the same addresses, so the API server needs no new list."""
    store.members[0].call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    run(store.lab.holdfast, "snapshot", "save", f"{token}.db", "--endpoints", store.members[0].endpoint)
    store.kill()
    following = Cluster(store.lab, token, program)
    for number in range(3):
        run(*restore, f"{token}.db", *following.identity(number))
    return following.start()


def move_live(store):
    """Holdfast starts on other ports, and restarts with the client addresses of etcd."""
    lab = store.lab
    target = Cluster(lab, "live", [lab.holdfast, "serve"], offset=10).start()
    run(lab.holdfast, "migrate", "--from", store.endpoints, "--to", target.endpoints)
    store.kill()
    target.kill()
    target.ports = store.ports
    return target.start()


class APIServer:
    def __init__(self, program, store):
        self.port = store.lab.port + 6
        run("openssl", "genrsa", "-out", "accounts.key", "2048")
        pathlib.Path("tokens.csv").write_text("secret,admin,admin,system:masters\n", encoding="ascii")
        store.lab.members.append(Member("apiserver", [
            program, f"--etcd-servers={','.join(f'http://127.0.0.1:{port}' for port in store.ports)}", "--service-account-issuer=https://kubernetes.default.svc",
            "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
            "--service-cluster-ip-range=10.96.0.0/16", f"--secure-port={self.port}", "--bind-address=127.0.0.1",
            "--advertise-address=10.0.0.1", "--endpoint-reconciler-type=none", "--cert-dir=served",
            "--token-auth-file=tokens.csv"], self.port))
        wait_until("the API server is ready", lambda: self.call("GET", "/readyz")[0] == 200)

    def call(self, method, path, body=None):
        """The status and the body; status 0 if there is no response."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        try:
            with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", self.port, timeout=60, context=context)) as link:
                link.request(method, path, body, {"Authorization": "Bearer secret", "Content-Type": "application/json"})
                response = link.getresponse()
                return response.status, response.read()
        except (OSError, http.client.HTTPException):
            return 0, b""

    def lists(self):
        """How often its caches have read all their objects."""
        lines = self.call("GET", "/metrics")[1].decode().splitlines()
        return sum(int(line.split()[-1]) for line in lines if line.startswith("apiserver_watch_cache_initializations_total"))

    def names(self, query=""):
        return {item["metadata"]["name"] for item in json.loads(self.call("GET", OBJECTS + query)[1]).get("items", [])}


def main():
    with Lab(*sys.argv[1:4]) as lab:
        store = Cluster(lab, "first", [lab.etcd]).start()
        server = APIServer(sys.argv[4], store)
        created = {}

        def create():
            for number in range(100_000):
                if server.call("POST", OBJECTS, json.dumps({"metadata": {"name": f"c{number}"}}))[0] == 201:
                    created[f"c{number}"] = time.monotonic()
                time.sleep(0.01)

        threading.Thread(target=create, daemon=True).start()
        wait_until("objects are created", lambda: len(created) > 300)
        to_holdfast = [lab.holdfast, "snapshot", "restore", "--keep-revisions"], [lab.holdfast, "serve"]
        to_etcd = [lab.etcdutl, "snapshot", "restore", "--bump-revision", "1000000000", "--mark-compacted"], [lab.etcd]
        moves = [
            ("to Holdfast by a snapshot", move_by_snapshot, "ours", *to_holdfast),
            ("back to etcd", move_by_snapshot, "second", *to_etcd), ("to Holdfast with `migrate`", move_live),
        ]
        for what, move, *arguments in moves:
            first, lists = len(created) - 1, server.lists()
            store = move(store, *arguments)
            count = len(created)
            wait_until("objects are created again", lambda count=count: len(created) > count + 500)
            acknowledged = dict(created)
            times = list(acknowledged.values())[first:]
            wait_until("the cache has every object", lambda names=set(acknowledged): names <= server.names("?resourceVersion=0"))
            lost = len(set(acknowledged) - server.names())
            print(f"{what}: no write for {max(b - a for a, b in zip(times, times[1:])):.1f} s; {lost} of {len(acknowledged)} objects lost; "
                  f"{server.lists() - lists} of the API server's caches listed again", flush=True)
            if lost:
                raise SystemExit(1)


main()
