"""A DNS server on 127.0.0.1:53, for a private network namespace. Every name has the address 127.0.0.1 (RFC 1035)."""

import socket
import struct

TYPE_A = b"\0\1"

server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 53))
print("listening", flush=True)
while True:
    query, client = server.recvfrom(512)
    # The question follows a header of 12 bytes: a name that ends with a zero, a type and a class.
    question = query[12 : query.index(0, 12) + 5]
    # A record refers to the name in the question by its offset.
    records = [struct.pack("!HHHIH4B", 0xC00C, 1, 1, 60, 4, 127, 0, 0, 1)] if question[-4:-2] == TYPE_A else []
    header = query[:2] + struct.pack("!5H", 0x8180, 1, len(records), 0, 0)
    server.sendto(header + question + b"".join(records), client)
