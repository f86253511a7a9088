"""Moves a Kubernetes API server to Holdfast and back as in Sources/Manual/tasks/move/migrate.md, while a client creates objects. Prints what that interrupts."""

import json
import threading
import time

from harness import Lab, run, wait_until
from harness.kubernetes import APIServer
from harness.programs import etcd_3_5, holdfast

OBJECTS = "/api/v1/namespaces/default/configmaps"


def start_in_place(store, following):
    for old, new in zip(store, following):
        new.port = old.port
    return following.start()


def move_by_snapshot(store, token, server, *flags):
    """The next cluster has the same addresses, so the API server needs no new list."""
    store.members[0].call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    run(store.lab.holdfast, "snapshot", "save", f"{token}.db", "--endpoints", store.members[0].endpoint)
    store.kill()
    return start_in_place(store, store.lab.cluster(name=token, server=server).restore(f"{token}.db", *flags))


def move_live(store):
    """Holdfast starts on other ports, and restarts with the client addresses of etcd."""
    lab = store.lab
    target = lab.cluster(name="live").start()
    run(lab.holdfast, "migrate", "--from", store.endpoints, "--to", target.endpoints)
    store.kill()
    target.kill()
    return start_in_place(store, target)


class Server(APIServer):
    def lists(self):
        """How often its caches have read all their objects."""
        lines = self.call("GET", "/metrics")[1].decode().splitlines()
        return sum(int(line.split()[-1]) for line in lines if line.startswith("apiserver_watch_cache_initializations_total"))

    def names(self, query=""):
        return {item["metadata"]["name"] for item in json.loads(self.call("GET", OBJECTS + query)[1]).get("items", [])}


def main():
    with Lab() as lab:
        store = lab.cluster(name="first", server=etcd_3_5()).start()
        server = Server(lab, [member.url for member in store]).start()
        created = {}

        def create():
            for number in range(100_000):
                if server.call("POST", OBJECTS, {"metadata": {"name": f"c{number}"}})[0] == 201:
                    created[f"c{number}"] = time.monotonic()
                time.sleep(0.01)

        threading.Thread(target=create, daemon=True).start()
        wait_until("objects are created", lambda: len(created) > 300)
        to_holdfast = holdfast(), "--keep-revisions"
        to_etcd = etcd_3_5(), "--bump-revision", "1000000000", "--mark-compacted"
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
