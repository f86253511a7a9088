"""A load that is the same in every run: all connections send their requests while the member is stopped, and wait for the responses."""

import signal

from harness import Failure
from harness.checks import DEADLINE_SECONDS
from harness.http2 import DATA, END_HEADERS, END_STREAM, HEADERS, WINDOW, Wire, frame, message, text


def field(number, value):
    """A protobuf field with fewer than 16,384 bytes."""
    length = [len(value)] if len(value) < 128 else [len(value) & 127 | 128, len(value) >> 7]
    return bytes([number << 3 | 2, *length]) + value


class Connection:
    def __init__(self, endpoint, path, token=None):
        self.wire, self.stream = Wire(endpoint, timeout=DEADLINE_SECONDS), -1
        # The fields of etcd's Go client. As there, the first request adds them to HPACK's table, and the others name its rows.
        fields = [(":path", path), (":authority", "localhost"), ("content-type", "application/grpc"), ("user-agent", "grpc-go/1.59.0"), ("te", "trailers")]
        fields += [("token", token)] if token else []
        self.block = b"\x83\x86" + b"".join(b"\x40" + text(name) + text(value) for name, value in fields)
        self.later_block = b"\x83\x86" + bytes(0x80 | 61 + row for row in range(len(fields), 0, -1))
        self.wire.send(frame(WINDOW, 0, 0, (1 << 30).to_bytes(4, "big")))

    def send(self, messages):
        output = b""
        for body in messages:
            self.stream += 2
            output += frame(HEADERS, END_HEADERS, self.stream, self.block)
            output += frame(DATA, END_STREAM, self.stream, message(body))
            self.block = self.later_block
        self.wire.send(output)

    def receive(self, count):
        """Waits until so many calls have ended. A call that fails has no message."""
        ended = messages = 0
        for kind, flags, _, _ in self.wire.frames(DEADLINE_SECONDS):
            messages += kind == DATA
            ended += kind == HEADERS and flags & END_STREAM
            if ended == count:
                break
        if ended < count:
            raise Failure("the member closed a connection, or does not respond")
        if messages < count:
            raise Failure("a call failed")


class Rounds:
    def __init__(self, member, path, request, connections, streams):
        """`request` makes a message from a key."""
        self.member = member
        self.connections = [Connection(member.endpoint, path, member.token) for _ in range(connections)]
        self.messages = [[request(b"budget/%09d" % (number * streams + stream)) for stream in range(streams)] for number in range(connections)]

    def prepare(self):
        """Makes the messages of the next round, if they differ."""

    def run(self, count):
        """Returns the number of requests."""
        for _ in range(count):
            self.prepare()
            self.member.process.send_signal(signal.SIGSTOP)
            for connection, messages in zip(self.connections, self.messages):
                connection.send(messages)
            self.member.process.send_signal(signal.SIGCONT)
            for connection, messages in zip(self.connections, self.messages):
                connection.receive(len(messages))
        return count * sum(map(len, self.messages))


class DeletionRounds(Rounds):
    """Each round deletes other keys, which are put at the start."""

    ROUNDS = 8

    def __init__(self, member, path, request, connections, streams):
        super().__init__(member, path, request, connections, streams)
        self.left = [[[b"deleted/%d/%03d/%d" % (turn, number, stream) for stream in range(streams)] for number in range(connections)]
                     for turn in range(self.ROUNDS)]
        self.request = request
        keys = [key for turn in self.left for connection in turn for key in connection]
        for start in range(0, len(keys), 128):
            member.put_all((key, bytes(64)) for key in keys[start:start + 128])

    def prepare(self):
        self.messages = [[self.request(key) for key in keys] for keys in self.left.pop()]


class ClaimRounds(Rounds):
    """Each round claims other names. A quarter has an accent, and about half have a 0 or a 1, which look like letters."""

    NAMES = ["Maria.Schmidt", "jos\u00e9_garcia", "kenji", "Olivia-Brown"]

    def __init__(self, member, path, request, connections, streams):
        super().__init__(member, path, request, connections, streams)
        self.request, self.count = request, 0

    def prepare(self):
        self.messages = [[self.request(self.name()) for _ in messages] for messages in self.messages]

    def name(self):
        self.count += 1
        return f"{self.NAMES[self.count % 4]}{self.count // 4}".encode()


class BatchRounds(Rounds):
    """As the Swift client sends writes: each connection has a client ID, and one batch with a request ID for each write."""

    METHODS = {"/etcdserverpb.KV/Put": 2, "/etcdserverpb.KV/Txn": 4}

    def __init__(self, member, path, request, connections, streams):
        super().__init__(member, "/holdfast.v1.Batches/Send", request, connections, streams)
        self.method = self.METHODS[path]
        self.puts, self.sent = self.messages, 0
        self.clients = [member.call("/holdfast/v1/operations/open")["client"] for _ in range(connections)]

    def prepare(self):
        def call(client, number, put):
            request_id = f"c/{client}/{number}" + (f"/{self.sent}" if self.sent else "")
            return field(1, bytes([8, self.method]) + field(2, put) + field(3, request_id.encode()))

        self.messages = [[b"".join(call(client, self.sent + place, put) for place, put in enumerate(puts, 1))]
                         for client, puts in zip(self.clients, self.puts)]
        self.sent += len(self.puts[0])

    def run(self, count):
        before = self.member.revision()
        requests = super().run(count) * len(self.puts[0])
        if self.member.revision() != before + requests:
            raise Failure("a call of a batch failed")
        return requests
