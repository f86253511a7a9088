"""A DNS server on the loopback device of a private network."""

import contextlib
import socket
import socketserver
import struct
import threading
from collections.abc import Iterator, Mapping

A, SRV = 1, 33

# The data of the records of each name and type.
Records = Mapping[tuple[str, int], list[bytes]]


def address(text: str) -> bytes:
    return socket.inet_aton(text)


def service(host: str, port: int) -> bytes:
    labels = b"".join(bytes([len(label)]) + label.encode() for label in host.split("."))
    return struct.pack(">HHH", 0, 0, port) + labels + b"\0"


def _response(query: bytes, records: Records) -> bytes:
    """Resolvers ask for one name at a time."""
    at, labels = 12, []
    while query[at]:
        labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
        at += 1 + query[at]
    name, kind = ".".join(labels), int.from_bytes(query[at + 1:at + 3])
    found = records.get((name, kind), [])
    # Authoritative; 3 says that there is no such name.
    flags = 0x8580 | (0 if any(name == known for known, _ in records) else 3)
    answers = b"".join(b"\xc0\x0c" + struct.pack(">HHIH", kind, 1, 60, len(data)) + data for data in found)
    return query[:2] + struct.pack(">HHHHH", flags, 1, len(found), 0, 0) + query[12:at + 5] + answers


@contextlib.contextmanager
def serving(records: Records) -> Iterator[None]:
    """Responds at 127.0.0.1:53. Enter a private network first."""
    class Handler(socketserver.DatagramRequestHandler):
        def handle(self) -> None:
            self.wfile.write(_response(self.rfile.read(), records))

    with socketserver.UDPServer(("127.0.0.1", 53), Handler) as server:
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        try:
            yield
        finally:
            server.shutdown()
            thread.join()
