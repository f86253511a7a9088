"""Requests with long values. `json` takes longer to look at each of their characters than the network to carry them."""

import binascii
import json
import os

#: From this size on, a value bypasses `json`.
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
