"""The certificates that the CA file revokes.

OpenSSL's own check needs a list of every CA, and reads only one list of each.
"""

import base64
import re

# `holdfast setup` writes the second form for clients, because etcd's reject a CA file with the first.
_LIST = re.compile(rb"-----BEGIN X509 CRL-----([^-]*)-----END X509 CRL-----|^[ \t]*holdfast-crl: (.*)", re.MULTILINE)
_INTEGER, _SEQUENCE = 0x02, 0x30
#: The issuer and the serial number of each revoked certificate.
Revoked = set[tuple[bytes, bytes]]


def _elements(data: bytes, tag: int) -> list[bytes]:
    """The contents of those DER elements that have this tag."""
    found, place = [], 0
    while place < len(data):
        kind, size = data[place : place + 2]
        place += 2
        if size & 0x80:
            end = place + (size & 0x7F)
            size, place = int.from_bytes(data[place:end], "big"), end
        if kind == tag:
            found.append(data[place : place + size])
        place += size
    return found


def _signed_part(data: bytes) -> bytes:
    """Of a certificate or a list. Its first two sequences are the algorithm and the issuer (RFC 5280)."""
    return _elements(_elements(data, _SEQUENCE)[0], _SEQUENCE)[0]


def read(path: str) -> Revoked:
    with open(path, "rb") as file:
        lists = _LIST.findall(file.read())
    revoked = set()
    try:
        for block, line in lists:
            _, issuer, *rest = _elements(_signed_part(base64.b64decode(block or line)), _SEQUENCE)
            for entry in _elements(b"".join(rest), _SEQUENCE):
                revoked.add((issuer, _elements(entry, _INTEGER)[0]))
    except (IndexError, ValueError) as error:
        raise OSError("a revocation list is damaged") from error
    return revoked


def is_revoked(certificate: bytes, revoked: Revoked) -> bool:
    fields = _signed_part(certificate)
    return (_elements(fields, _SEQUENCE)[1], _elements(fields, _INTEGER)[0]) in revoked
