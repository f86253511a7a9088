"""A member that finds its cluster by SRV records: `srv_records.py PROGRAM`, which is etcd or holdfast. It runs in a network and a
mount namespace of its own, as root, where it is the name server. Prints what came of it. With `CLIENT` in the environment, a command that
finds the member by them writes a key, and what it printed is reported."""

import os
import subprocess
import sys

from harness import Server, dns, free_port
from harness.namespaces import private_resolver
from trials import Trial

DOMAIN, CLIENT_PORT, PEER_PORT = "cluster.test", free_port(), free_port()
MEMBER = f"m0.{DOMAIN}"
RECORDS = {(f"_etcd-server._tcp.{DOMAIN}", dns.SRV): [dns.service(MEMBER, PEER_PORT)],
           (f"_etcd-client._tcp.{DOMAIN}", dns.SRV): [dns.service(MEMBER, CLIENT_PORT)],
           (MEMBER, dns.A): [dns.address("127.0.0.1")]}


def main():
    if not private_resolver():
        sys.exit("no namespaces")
    with Trial(Server(sys.argv[1], is_etcd=sys.argv[1].endswith("/etcd"))) as trial, dns.serving(RECORDS):
        peer, client = f"http://{MEMBER}:{PEER_PORT}", f"http://127.0.0.1:{CLIENT_PORT}"
        process = trial.start({"name": "m0", "data-dir": trial.path("data"), "discovery-srv": DOMAIN, "initial-advertise-peer-urls": peer,
                               "listen-peer-urls": f"http://127.0.0.1:{PEER_PORT}", "listen-client-urls": client,
                               "advertise-client-urls": client})
        outcome = trial.outcome(process, client)
        if outcome == "serves" and "CLIENT" in os.environ:
            done = subprocess.run([os.environ["CLIENT"], "-d", DOMAIN, "put", "a", "b"], capture_output=True, text=True, timeout=30)
            outcome = done.stdout.strip() or done.stderr.strip().split("\n")[0][:100]
        print(outcome if process.poll() is None else "does not start")


if __name__ == "__main__":
    main()
