"""JSON with long strings. `json` takes longer to look at each of their characters than the network to carry them."""

import binascii
import json
import os
from typing import Any

#: From this size on, a value or a string bypasses `json`.
LONG_BYTES = 1 << 13
# Stands for a long value. It is never sent, so no text of the application has it.
_GAP = os.urandom(16).hex()


def written(message: object) -> list[bytes]:
    """The parts of its text. Bytes become strings in base64."""
    values: list[bytes] = []

    def leave_gap(value: object) -> str:
        if not isinstance(value, bytes):
            raise TypeError(f"a request cannot have a value of the type {type(value).__name__}")
        values.append(binascii.b2a_base64(value, newline=False))
        return _GAP

    text = json.JSONEncoder(separators=(",", ":"), default=leave_gap).encode(message).encode()
    if not values:
        return [text]
    return [part for pair in zip(text.split(_GAP.encode()), [*values, b""], strict=True) for part in pair]


def parsed(text: bytearray) -> Any:
    """Raises ValueError. The API has no NaN outside strings, so that stands for each long string of a field."""
    rest, strings, done = list[bytearray](), list[str](), 0
    for at in range(LONG_BYTES, len(text), LONG_BYTES):
        if at < done:
            continue
        start, end = text.rfind(b'"', at - LONG_BYTES, at) + 1, text.find(b'"', at, at + LONG_BYTES)
        if end >= 0 or not text.endswith(b'":"', done, start):
            continue
        if (end := text.find(b'"', at)) >= 0 and text.find(b"\\", start, end) < 0:
            rest.append(text[done : start - 1])
            strings.append(str(memoryview(text)[start:end], "utf-8"))
            done = end + 1
    if not strings:
        return json.loads(text.decode())
    strings.reverse()
    return json.loads(b"NaN".join([*rest, text[done:]]).decode(), parse_constant=lambda _: strings.pop())
