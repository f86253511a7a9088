"""The JSON API as bytes: HTTP/1.1 messages, fields and errors."""

import binascii
import fnmatch
import json
import re
from collections.abc import Iterable
from typing import Any

from . import _json, errors

#: A message of the API. It omits fields with default values, and has 64-bit numbers as strings.
JSON = dict[str, Any]
Bytes = str | bytes

_HEAD_BYTES_MAX = 1 << 16


def to_bytes(value: Bytes) -> bytes:
    if isinstance(value, str):
        return value.encode()
    if not isinstance(value, bytes):
        raise TypeError(f"expected str or bytes, not {type(value).__name__}")
    return value


def require_bytes(*values: Bytes) -> None:
    for value in values:
        if not isinstance(value, str):
            to_bytes(value)


def encode(value: Bytes) -> str:
    return binascii.b2a_base64(to_bytes(value), newline=False).decode()


def payload(value: Bytes) -> str | bytes:
    """Like `encode`, for a field of a request that may be long. `request` then encodes it, which is faster."""
    return content if len(content := to_bytes(value)) >= _json.LONG_BYTES else encode(content)


def data(message: JSON, name: str) -> bytes:
    return binascii.a2b_base64(message.get(name, ""))


def number(message: JSON, name: str) -> int:
    return int(message.get(name, 0))


def revision(response: JSON) -> int:
    return number(response.get("header", {}), "revision")


def cluster_id(response: JSON) -> str:
    return str(response.get("header", {}).get("cluster_id", ""))


def member_id(response: JSON) -> str:
    return str(response.get("header", {}).get("member_id", ""))


def term(response: JSON) -> int:
    return number(response.get("header", {}), "raft_term")


def has_succeeded(response: JSON) -> bool:
    """Of the encoded TxnResponse in the field `transaction`: a short header, and then this flag."""
    encoded = data(response, "transaction")
    return encoded[2 + encoded[1] if encoded.startswith(b"\x0a") else 0 :].startswith(b"\x10\x01")


def key_range(key: Bytes, is_prefix: bool) -> JSON:
    start = to_bytes(key)
    if not is_prefix:
        return {"key": encode(start)}
    stem = start.rstrip(b"\xff")
    return {"key": encode(start or b"\0"), "range_end": encode(stem[:-1] + bytes([stem[-1] + 1]) if stem else b"\0")}


def escape(name: str) -> str:
    """A name as it stands in a fencing token. The commands and the Swift library write the same text."""
    text = "".join(chr(byte) if 0x20 < byte < 0x7F and byte != 0x25 else f"%{byte:02x}" for byte in name.encode())
    # With both, the name could look like a list of tokens.
    return text.replace(",", "%2c") if "=" in text else text


def request_id(text: str) -> str:
    """The header for a request ID of the application. It names the same write as in the Swift library."""
    escaped = escape(text)
    if not 1 <= len(escaped) <= 128 or ";expires=" in escaped:
        raise ValueError(
            "request_id must have 1 to 128 bytes, and not contain ;expires=. "
            "Spaces, % and bytes that are not printable ASCII count three times"
        )
    return f"u/{escaped}"


def field(tag: int, value: Bytes | int) -> bytes:
    """A field of a Protocol Buffers message, with a tag below 16."""
    content = b"" if isinstance(value, int) else to_bytes(value)
    head, rest = ([tag << 3], value) if isinstance(value, int) else ([tag << 3 | 2], len(content))
    while rest >= 0x80:
        head.append(rest & 0x7F | 0x80)
        rest >>= 7
    return bytes([*head, rest]) + content


def _comparison(compare: JSON) -> bytes:
    """A Compare, from its JSON."""
    result = ["EQUAL", "GREATER", "LESS", "NOT_EQUAL"].index(compare.get("result", "EQUAL"))
    target = ["VERSION", "CREATE", "MOD", "VALUE", "LEASE"].index(compare["target"])
    name = ["version", "create_revision", "mod_revision", "value", "lease"][target]
    operand = data(compare, name) if name == "value" else number(compare, name)
    # The tag of range_end is 64, which takes two bytes.
    end = b"\x82\x04" + field(1, data(compare, "range_end"))[1:] if compare.get("range_end") else b""
    return field(1, result) + field(2, target) + field(3, data(compare, "key")) + field(4 + target, operand) + end


def transaction(operations: Iterable[bytes], conditions: Iterable[JSON] = ()) -> str:
    """The field `transaction` of a write: a TxnRequest without a second branch."""
    compares = b"".join(field(1, _comparison(condition)) for condition in conditions)
    return encode(compares + b"".join(field(2, operation) for operation in operations))


def if_missing(key: Bytes) -> str:
    """The field `transaction` of a write that may only create this key: a TxnRequest for its version 0."""
    return encode(field(1, field(3, key) + field(4, 0)))


def request(host: str, path: str, headers: list[str], message: JSON) -> bytes:
    body = _json.written(message)
    first = f"POST {path} HTTP/1.1\r\nHost: {host}\r\nContent-Type: application/json"
    head = "\r\n".join([first, f"Content-Length: {sum(map(len, body))}", *headers, "\r\n"])
    return b"".join([head.encode(), *body])


class Response:
    """Parses one response as its bytes arrive. Raises ValueError if it is not HTTP."""

    def __init__(self) -> None:
        self.status = 0
        self.body = bytearray()
        self.is_complete = False
        self._input = bytearray()
        self._searched = 0
        #: In lower case.
        self._head = ""
        #: Of the body; None if it comes in chunks.
        self._length: int | None = None

    @property
    def headers(self) -> dict[str, str]:
        fields = (field.partition(":") for field in self._head.split("\r\n")[1:])
        return {name: value.strip() for name, _, value in fields}

    def header(self, name: str) -> str:
        """Empty if it is missing."""
        return self._head.partition(f"\r\n{name}:")[2].partition("\r\n")[0].strip()

    def feed(self, received: bytes) -> None:
        self._input += received
        if not self.status and not self._take_head():
            return
        if self._length is None:
            while not self.is_complete and self._take_chunk():
                pass
        elif len(self._input) >= self._length:
            self.body, self.is_complete = self._input, True

    def _take_head(self) -> bool:
        end = self._input.find(b"\r\n\r\n")
        if not b"HTTP/1.".startswith(self._input[:7]) or (end < 0 and len(self._input) > _HEAD_BYTES_MAX):
            raise ValueError("the response is not HTTP; if the member uses TLS, use https://")
        if end < 0:
            return False
        self._head = self._input[:end].decode("latin-1").lower()
        self.status = int(self._head[9:12])
        if self.header("transfer-encoding") != "chunked":
            self._length = int(self.header("content-length") or 0)
        del self._input[: end + 4]
        return True

    def _take_chunk(self) -> bool:
        end = self._input.find(b"\r\n")
        if end < 0:
            return False
        size = int(self._input[:end].split(b";")[0], 16)
        if size < 0:
            raise ValueError("a chunk of the response has a negative size")
        if len(self._input) < end + size + 4:
            return False
        self.body += self._input[end + 2 : end + 2 + size]
        del self._input[: end + size + 4]
        self.is_complete = size == 0
        return True

    def next_line(self) -> JSON | None:
        """The next message of a stream: one with the field `result` or `error`."""
        end = self.body.find(b"\n", self._searched)
        if end < 0:
            self._searched = len(self.body)
            return None
        line, self._searched = self.body[:end], 0
        del self.body[: end + 1]
        return _object(line)

    def message(self) -> JSON:
        try:
            return _object(self.body)
        except ValueError:
            raise ValueError(f"HTTP status {self.status}: {bytes(self.body[:200])!r}") from None


def _object(text: bytearray) -> JSON:
    message = json.loads(text.decode())
    if not isinstance(message, dict):
        raise ValueError("the response is no JSON object")
    return message


_BY_NAME: dict[str, type[errors.HoldfastError]] = {
    "STALE_TOKEN": errors.LockLost,
    "NOT_FOUND": errors.NotFound,
    "EXPIRED": errors.NotFound,
    "OFFSET_GONE": errors.HistoryGone,
    "LIMIT": errors.LimitReached,
    "BUSY": errors.Unavailable,
    **dict.fromkeys(["POLICY_REJECTED", "OPID_MISMATCH", "OPID_ABANDONED"], errors.InvalidRequest),
    **dict.fromkeys(["TAKEN", "NOT_OWNER", "EXISTS", "QUARANTINED", "STALE_PLAN", "STALE_POLICY"], errors.Conflict),
}
# By gRPC status code.
_BY_STATUS: dict[int, type[errors.HoldfastError]] = {
    1: errors.Unavailable,
    3: errors.InvalidRequest,
    4: errors.Unavailable,
    5: errors.NotFound,
    6: errors.Conflict,
    7: errors.PermissionDenied,
    8: errors.LimitReached,
    9: errors.Conflict,
    10: errors.Unavailable,
    11: errors.InvalidRequest,
    12: errors.InvalidRequest,
    14: errors.Unavailable,
    # A CORRUPT alarm, which also stops the writes for a planned move.
    15: errors.Unavailable,
    16: errors.PermissionDenied,
}
# The only place where the client reads the text of an error: the fixed texts of etcd and of gRPC.
# `*` stands for any text, and the first row that matches counts. All of them reject their attempt.
_ETCD_ERRORS = {
    "etcdserver: no leader": "retry/unable",
    "etcdserver: too many requests": "retry",
    "etcdserver: rpc not supported for learner": "retry",
    "etcdserver: invalid auth token": "retry/login",
    "etcdserver: revision of auth store is old": "retry/login",
    "etcdserver: user name is empty": "retry/login",
    "etcdserver: authentication failed, *": "give-up/password",
    "auth: authentication failed, *": "give-up/password",
    "etcdserver: authentication is not enabled": "give-up/no-auth",
    "etcdserver: permission denied*": "give-up/permission",
    "etcdserver: requested lease not found": "give-up/lease",
    "etcdserver: mvcc: required revision has been compacted": "give-up/compacted",
    "grpc: received message *larger than max*": "split/bytes",
}
# The end of a stream and a canceled watch have no headers, and so no class.
_STREAM_ERRORS = {
    "holdfast: * the JSON API needs a token from /v3/auth/authenticate": "retry/login",
    "holdfast: the quota of *": "wait/quota",
}
_BY_CLASS: dict[str, type[errors.HoldfastError]] = {
    **dict.fromkeys(["retry/unable", "retry/slow", "wait/disk"], errors.Unavailable),
    **dict.fromkeys(["retry/login", "give-up/password", "give-up/permission"], errors.PermissionDenied),
    "wait/quota": errors.LimitReached,
    "split/bytes": errors.InvalidRequest,
    **dict.fromkeys(["give-up/compacted", "give-up/history", "give-up/restored"], errors.HistoryGone),
    "give-up/cluster": errors.WrongCluster,
}


def _find(message: str, table: dict[str, str]) -> str:
    return next((found for pattern, found in table.items() if fnmatch.fnmatchcase(message, pattern)), "")


def error(status: JSON, headers: dict[str, str] | None = None) -> errors.HoldfastError:
    """The error in a response. Its outcome is that of this one attempt."""
    code, message, headers = status.get("code", 2), str(status.get("message", "invalid response")), headers or {}
    stated = headers.get("holdfast-class", "")
    fixed = _find(message, _ETCD_ERRORS) or ("" if stated else _find(message, _STREAM_ERRORS))
    error_class = fixed or stated or "give-up"
    found = re.match(r"holdfast: ([A-Z_]+): ", message)
    name = found[1] if found else ""
    kind = _BY_CLASS.get(error_class) or _BY_NAME.get(name) or _BY_STATUS.get(code, errors.HoldfastError)
    # A fault of a member is not hidden by retries.
    if error_class == "retry" and code != 13:
        kind = errors.Unavailable
    is_full = code == 8 and not stated and not message.startswith("holdfast: the write was applied ")
    is_rejected = code in (3, 5, 6, 7, 9, 11, 12, 16) or is_full or bool(fixed) or name == "BUSY"
    if "not-applied" in (headers.get("holdfast-outcome"), headers.get("holdfast-attempt")):
        is_rejected = True
    failure = kind(message, errors.Outcome.NOT_APPLIED if is_rejected else errors.Outcome.UNKNOWN, name)
    failure._class = error_class
    failure._taken_parts = tuple(map(int, re.findall(r"\d+", headers.get("holdfast-taken", ""))))
    return failure


def too_old(lack: str) -> errors.HoldfastError:
    step = "upgrade the members before their clients, and then run `holdfast upgrade finish`"
    return errors.InvalidRequest(f"the member {lack}: {step}")


def watch_error(reason: str) -> errors.HoldfastError:
    """The error of a canceled watch. etcd's reasons have the form in which gRPC libraries print an error."""
    failure = error({"message": re.sub(r"^rpc error: code = \w+ desc = ", "", reason)})
    failure.message, failure.outcome = f"the watch has ended: {reason}", errors.Outcome.NOT_APPLIED
    failure.args = (failure.message,)
    return failure
