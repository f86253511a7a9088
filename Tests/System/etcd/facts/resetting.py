"""A proxy between a client and a member that resets each HTTP/2 stream on which nothing was said for a while, as nginx does after
grpc_read_timeout."""

import socket
import threading
import time

from harness.http2 import DATA, END_STREAM, HEADERS, PREFACE, RESET, frame

INTERNAL_ERROR, CANCEL = (2).to_bytes(4, "big"), (8).to_bytes(4, "big")
IDLE_SECONDS = 1


class Link:
    """One connection, with the streams that are open on it."""

    def __init__(self, proxy, client):
        self.proxy, self.client = proxy, client
        self.member = socket.create_connection(proxy.member)
        self.lock, self.heard, self.reset = threading.Lock(), {}, set()
        for work in (self.from_client, self.from_member, self.end_idle):
            threading.Thread(target=work, daemon=True).start()

    def frames(self, source):
        file = source.makefile("rb")
        if source is self.client:
            self.member.sendall(file.read(len(PREFACE)))
        while len(head := file.read(9)) == 9:
            yield head[3], head[4], int.from_bytes(head[5:], "big"), head + file.read(int.from_bytes(head[:3], "big"))

    def from_client(self):
        self.pass_on(self.client, self.member)

    def from_member(self):
        self.pass_on(self.member, self.client)

    def pass_on(self, source, target):
        try:
            for kind, flags, stream, data in self.frames(source):
                with self.lock:
                    if stream in self.reset:
                        continue
                    if kind in (HEADERS, DATA):
                        self.heard[stream] = time.monotonic()
                    if kind == RESET or (source is self.member and flags & END_STREAM and kind in (HEADERS, DATA)):
                        self.heard.pop(stream, None)
                    target.sendall(data)
        except OSError:
            pass
        for end in (source, target):
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def end_idle(self):
        while self.client.fileno() >= 0:
            time.sleep(0.1)
            with self.lock:
                for stream in [one for one, at in self.heard.items() if time.monotonic() - at > IDLE_SECONDS]:
                    del self.heard[stream]
                    self.reset.add(stream)
                    try:
                        self.client.sendall(frame(RESET, 0, stream, INTERNAL_ERROR))
                        self.member.sendall(frame(RESET, 0, stream, CANCEL))
                    except OSError:
                        return
                    self.proxy.resets += 1


class ResettingProxy:
    def __init__(self, member):
        host, port = member.split(":")
        self.member, self.resets = (host, int(port)), 0
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:" + str(self.listener.getsockname()[1])
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            try:
                Link(self, self.listener.accept()[0])
            except OSError:
                return
