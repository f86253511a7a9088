"""Cursors: with one in a request, the member checks that it continues the history that the sender knows."""

import re
from typing import NamedTuple

from . import _wire
from ._wire import JSON
from .errors import HistoryGone, HoldfastError


def _made_from(header: JSON) -> str:
    """The cursor for etcd, which sends none. Members accept it after a move."""
    return f"0-{_wire.number(header, 'cluster_id'):x}-{_wire.number(header, 'revision')}"


def is_of_other_history(error: HoldfastError) -> bool:
    """Whether the cluster was restored or set back. Other errors of the type HistoryGone are about deleted data."""
    return error._class in ("give-up/history", "give-up/restored")


class Cursor(NamedTuple):
    """The newest state that a reader has seen. It stands for one sequence of reads."""

    #: Empty before the first read.
    text: str = ""
    revision: int = 0
    #: For a reader that needs only numbers that never repeat, such as offsets.
    accepts_restore: bool = False
    #: That of the last response without a cursor.
    cluster_id: str = ""

    @staticmethod
    def stored(text: str) -> "Cursor":
        """The cursor with this text, which any client may have stored."""
        if not (found := re.fullmatch(r"([0-9a-f]+)-([0-9a-f]+)-([0-9]+)(-.*)?", text)):
            return Cursor(text)
        cluster = int(found[2], 16) if found[1] == "0" else 0
        return Cursor(text, int(found[3]), cluster_id=str(cluster or ""))

    @property
    def header(self) -> str:
        return f"History-Cursor: {self.text or 'none'}{';or-restored' if self.text and self.accepts_restore else ''}"

    def covers(self, other: "Cursor") -> bool:
        """True only if each history that continues this cursor also continues the other."""
        return other.revision <= self.revision and other.text.split("-")[:2] == self.text.split("-")[:2]

    def is_ahead_of(self, response: JSON) -> bool:
        """Whether a server that checks no cursor lags, or has lost data. Only a linearizable read tells which."""
        header = response.get("header", {})
        return "cursor" not in header and 0 < _wire.number(header, "revision") < self.revision

    def after(self, response: JSON, is_linearizable: bool = True) -> "Cursor":
        """The cursor that also covers the response. For a server that checks none, this raises HistoryGone."""
        header = response.get("header", {})
        text, revision, cluster_id = header.get("cursor"), _wire.number(header, "revision"), self.cluster_id
        if not text and revision:
            text, cluster_id = _made_from(header), _wire.cluster_id(response)
            if self.cluster_id not in ("", cluster_id) or (is_linearizable and self.is_ahead_of(response)):
                gone = HistoryGone("the cluster was rebuilt, restored or set back since the last read: read again")
                gone._class = "give-up/history"
                raise gone
        return Cursor(text, revision, self.accepts_restore, cluster_id) if text and revision >= self.revision else self


class OwnHistory:
    """The history to which a client belongs. Members reject its calls unless they have it, or a restore or a move."""

    def __init__(self) -> None:
        self.cursor = "none"
        #: Whether a member has sent the cursor. Other servers ignore it.
        self.is_checked = False

    def take(self, response: JSON, sent: str) -> None:
        """`sent` is the cursor of the request. With an older one, the response may be from before a restore."""
        header = response.get("header", {})
        if sent != self.cursor:
            return
        if text := header.get("cursor"):
            self.cursor, self.is_checked = text, True
        elif not self.is_checked and "cluster_id" in header:
            self.cursor = _made_from(header)
