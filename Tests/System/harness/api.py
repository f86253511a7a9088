"""A client for the JSON API of a member of Holdfast or etcd."""

import base64
import contextlib
import http.client
import json
import ssl
from collections.abc import Callable, Iterable
from typing import Any

from .checks import DEADLINE_SECONDS

Message = dict[str, Any]


def encode(data: str | bytes) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


ALL_KEYS = {"key": encode(b"\0"), "range_end": encode(b"\0")}


class Rejected(Exception):
    """The server responded with an error."""


def rejection(call: Callable[..., object], *arguments: object) -> str:
    """The error of a call, or `accepted`."""
    try:
        call(*arguments)
    except Rejected as error:
        return str(error)
    return "accepted"


class Endpoint:
    def __init__(self, port: int, host: str = "127.0.0.1", tls: ssl.SSLContext | None = None) -> None:
        self.host, self.port, self.tls = host, port, tls
        self.token: str | None = None

    @property
    def endpoint(self) -> str:
        return f"{self.host}:{self.port}"

    @property
    def url(self) -> str:
        return f"{'https' if self.tls else 'http'}://{self.endpoint}"

    def request(self, method: str, path: str, body: str | None = None,
                seconds: float = DEADLINE_SECONDS) -> http.client.HTTPConnection:
        connection = (http.client.HTTPSConnection(self.endpoint, timeout=seconds, context=self.tls) if self.tls
                      else http.client.HTTPConnection(self.endpoint, timeout=seconds))
        connection.request(method, path, body, {"Authorization": self.token} if self.token else {})
        return connection

    def fetch(self, path: str, body: str | None = None, seconds: float = DEADLINE_SECONDS) -> tuple[int, str]:
        """The status and the text of a GET, or of a POST if there is a body."""
        with contextlib.closing(self.request("GET" if body is None else "POST", path, body, seconds)) as connection:
            response = connection.getresponse()
            return response.status, response.read().decode(errors="replace")

    def call(self, path: str, **fields: object) -> Message:
        """A path that does not begin with a slash is below /v3."""
        status, text = self.fetch(path if path[0] == "/" else f"/v3/{path}", json.dumps(fields))
        if status != 200:
            raise Rejected(f"{self.endpoint}: {path}: {text}")
        response: Message = json.loads(text)
        return response

    def is_healthy(self) -> bool:
        with contextlib.suppress(OSError, http.client.HTTPException):
            return '"true"' in self.fetch("/health", seconds=10)[1]
        return False

    def metrics(self) -> dict[str, float]:
        lines = self.fetch("/metrics")[1].splitlines()
        return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines if line[0] != "#")}

    def log_in(self, user: str, password: str) -> None:
        self.token = None
        self.token = self.call("auth/authenticate", name=user, password=password)["token"]

    def enable_authentication(self, user: str, password: str) -> None:
        """Adds root, and a user who may read and write all keys, and logs in as that user."""
        self.call("auth/role/add", name=user)
        self.call("auth/role/grant", name=user, perm={"permType": "READWRITE", **ALL_KEYS})
        for name in ["root", user]:
            self.call("auth/user/add", name=name, password=password)
            self.call("auth/user/grant", user=name, role=name)
        self.call("auth/enable")
        self.log_in(user, password)

    def put(self, key: str | bytes, value: str | bytes = "value", lease: int | str = 0) -> int:
        """Returns the revision."""
        return int(self.call("kv/put", key=encode(key), value=encode(value), lease=lease)["header"]["revision"])

    def put_all(self, pairs: Iterable[tuple[str | bytes, str | bytes]]) -> None:
        puts = [{"request_put": {"key": encode(key), "value": encode(value)}} for key, value in pairs]
        self.call("kv/txn", success=puts)

    def get(self, key: str) -> str | None:
        found = self.call("kv/range", key=encode(key)).get("kvs")
        return base64.b64decode(found[0].get("value", "")).decode() if found else None

    def keys(self, revision: int = 0) -> list[Message]:
        return list(self.call("kv/range", revision=revision, **ALL_KEYS).get("kvs", []))

    def revision(self) -> int:
        return int(self.call("kv/range", key=encode("none"))["header"]["revision"])

    def events(self, first: int, last: int) -> list[Message]:
        """The changes from one revision to another, at which a key must have changed."""
        events: list[Message] = []
        create = json.dumps({"create_request": {"start_revision": first, **ALL_KEYS}})
        with contextlib.closing(self.request("POST", "/v3/watch", create)) as connection:
            response = connection.getresponse()
            while not events or int(events[-1]["kv"]["mod_revision"]) < last:
                result = json.loads(response.readline())["result"]
                if result.get("canceled"):
                    raise Rejected(f"{self.endpoint}: watch: {result}")
                events += result.get("events", [])
        return events
