"""A load that is the same in every run: all connections send their requests while the member is stopped, and wait for the responses."""

import signal
import socket

DATA, HEADERS, SETTINGS, WINDOW_UPDATE = 0, 1, 4, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4


def frame(kind, flags, stream, payload=b""):
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def field(number, value):
    """A protobuf field with fewer than 128 bytes."""
    return bytes([number << 3 | 2, len(value)]) + value


class Connection:
    def __init__(self, port, path):
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input, self.stream = self.socket.makefile("rb"), -1
        # The fields of etcd's Go client. As there, the first request adds them to HPACK's table, and the others name its rows.
        fields = [(":path", path), (":authority", "localhost"), ("content-type", "application/grpc"), ("user-agent", "grpc-go/1.59.0"), ("te", "trailers")]
        self.block = b"\x83\x86" + b"".join(bytes([0x40, len(name)]) + name.encode() + bytes([len(value)]) + value.encode() for name, value in fields)
        self.later_block = b"\x83\x86" + bytes(0x80 | 61 + row for row in range(len(fields), 0, -1))
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + frame(WINDOW_UPDATE, 0, 0, (1 << 30).to_bytes(4, "big")))

    def send(self, messages):
        output = b""
        for message in messages:
            self.stream += 2
            output += frame(HEADERS, END_HEADERS, self.stream, self.block)
            output += frame(DATA, END_STREAM, self.stream, b"\0" + len(message).to_bytes(4, "big") + message)
            self.block = self.later_block
        self.socket.sendall(output)

    def receive(self, count):
        """Waits until so many calls have ended. A call that fails has no message."""
        ended = messages = 0
        while ended < count:
            head = self.input.read(9)
            if len(head) < 9:
                raise SystemExit("the member closed a connection")
            self.input.read(int.from_bytes(head[:3], "big"))
            if head[3] == SETTINGS and not head[4] & ACK:
                self.socket.sendall(frame(SETTINGS, ACK, 0))
            messages += head[3] == DATA
            ended += head[3] == HEADERS and head[4] & END_STREAM
        if messages != count:
            raise SystemExit("a call failed")


class Rounds:
    def __init__(self, member, path, request, connections, streams):
        """`request` makes a message from a key."""
        self.member = member
        self.connections = [Connection(member.port, path) for _ in range(connections)]
        self.messages = [[request(b"budget/%09d" % (number * streams + stream)) for stream in range(streams)] for number in range(connections)]

    def run(self, count):
        """Returns the number of requests."""
        for _ in range(count):
            self.member.process.send_signal(signal.SIGSTOP)
            for connection, messages in zip(self.connections, self.messages):
                connection.send(messages)
            self.member.process.send_signal(signal.SIGCONT)
            for connection, messages in zip(self.connections, self.messages):
                connection.receive(len(messages))
        return count * sum(map(len, self.messages))
