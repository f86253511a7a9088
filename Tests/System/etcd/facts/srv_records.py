"""A member that finds its cluster by SRV records: `srv_records.py PROGRAM`, which is etcd or holdfast. It runs in a network and a
mount namespace of its own, as root, where it is the name server. Prints what came of it. With `CLIENT` in the environment, a command that
finds the member by them writes a key, and what it printed is reported."""

import os
import socket
import struct
import subprocess
import sys
import threading

from harness import Server, free_port
from trials import Trial

DOMAIN, CLIENT_PORT, PEER_PORT = "cluster.test", free_port(), free_port()
MEMBER = f"m0.{DOMAIN}"
A, SRV = 1, 33


def name(text):
    return b"".join(bytes([len(part)]) + part.encode() for part in text.split(".")) + b"\0"


RECORDS = {(f"_etcd-server._tcp.{DOMAIN}", SRV): struct.pack(">HHH", 0, 0, PEER_PORT) + name(MEMBER),
           (f"_etcd-client._tcp.{DOMAIN}", SRV): struct.pack(">HHH", 0, 0, CLIENT_PORT) + name(MEMBER),
           (MEMBER, A): socket.inet_aton("127.0.0.1")}
NAMES = {known for known, _ in RECORDS}


def answer(query):
    """To a question of one name, as every resolver asks."""
    at, parts = 12, []
    while query[at]:
        parts.append(query[at + 1:at + 1 + query[at]].decode().lower())
        at += 1 + query[at]
    asked, kind = ".".join(parts), struct.unpack(">H", query[at + 1:at + 3])[0]
    data = RECORDS.get((asked, kind))
    # Authoritative; 3 says that there is no such name.
    head = query[:2] + struct.pack(">HHHHH", 0x8580 | (0 if asked in NAMES else 3), 1, int(data is not None), 0, 0)
    record = b"" if data is None else b"\xc0\x0c" + struct.pack(">HHIH", kind, 1, 60, len(data)) + data
    return head + query[12:at + 5] + record


def serve_names():
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))

    def run():
        while True:
            query, client = server.recvfrom(4096)
            server.sendto(answer(query), client)
    threading.Thread(target=run, daemon=True).start()


def main():
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    with Trial(Server(sys.argv[1], is_etcd=sys.argv[1].endswith("/etcd"))) as trial:
        for path, text in (("/etc/resolv.conf", "nameserver 127.0.0.1\n"), ("/etc/nsswitch.conf", "hosts: files dns\n")):
            own = trial.path(os.path.basename(path))
            with open(own, "w") as file:
                file.write(text)
            subprocess.run(["mount", "--bind", own, path], check=True)
        serve_names()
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
