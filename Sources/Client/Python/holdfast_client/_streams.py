"""Streams that go on when a member fails, and end when the cluster is rebuilt."""

import contextlib
import math
from collections.abc import Callable

from . import _wire
from ._calls import SILENCE_SECONDS, Call, Check
from ._cluster import Cluster, Exchange, Retries, log
from ._runtime import Cancelled
from ._turns import begin_lasting
from ._wire import JSON
from .errors import HistoryGone, HoldfastError, Unavailable

# A restore or a takeover raises revisions above this, so it repeats none.
_RAISED_REVISIONS_MIN = 1 << 50
_CHECKS_WITHOUT_HISTORY_MAX = 30
_READS_AHEAD_MAX = 128


def _continues(now: JSON, earlier: JSON) -> bool:
    """Compares two responses of Time. A cluster that was rebuilt uses the same revisions and offsets for other data."""
    if now.get("set_back") or now.get("unrelated"):
        return False
    if now.get("data_id") and earlier.get("data_id") and now["data_id"] != earlier["data_id"]:
        return False
    if now.get("previous_history") == earlier["history"]:
        return _wire.revision(earlier) <= _wire.number(now, "previous_revision")
    revision_min = max(_wire.revision(earlier), _RAISED_REVISIONS_MIN)
    return now.get("history") == earlier["history"] or _wire.revision(now) >= revision_min


class Stream:
    """The responses of a streaming call. After a failure it resumes at another member, with a new request."""

    def __init__(self, cluster: Cluster, path: str, request: Callable[[], JSON], check: Check) -> None:
        self._cluster, self._path, self._request, self._check = cluster, path, request, check
        self.headers: list[str] = []
        #: Whether its reader can poll instead. It then leaves connections to the application's own streams.
        self.is_optional = False
        self._exchange: Exchange | None = None
        #: A response of the exchange that waits for a new bookmark.
        self._received: JSON | None = None
        #: The response of Time that names the history of the position. None if that is not compared.
        self._history: JSON | None = None
        #: The header of the last response since the bookmark, if that is of an earlier term than the bookmark.
        self._overtaken: JSON = {}
        self._checks_without_history = 0
        #: A stream that begins in the first moments of a cluster must ask for the history once more.
        self._asks_again_at = cluster.runtime.now() + 1
        self._asked_in_term = 0
        self._heard = cluster.runtime.now()
        self._retries, self._process = Retries(cluster, check), cluster.runtime.process()

    async def next(self, until: float) -> JSON | None:
        """None if nothing has come in time."""
        cluster = self._cluster
        while True:
            if self._process != cluster.runtime.process():
                self._exchange, self._received, self._process = None, None, cluster.runtime.process()
            self._check()
            try:
                await self._renew_history()
                if self._received is None:
                    self._received = await self._receive(self._exchange or await self._open(until), until)
                if self._received is not None:
                    await self._renew_history()
                    self._note_term(self._received.get("header", {}))
                result, self._received = self._received, None
                return result
            except (HoldfastError, ValueError) as error:
                await self.resume(error if isinstance(error, HoldfastError) else Unavailable(str(error)))
            except Cancelled:
                self._leave_if_silent()
                raise
            if cluster.runtime.now() >= until:
                return None

    def _note_term(self, header: JSON) -> None:
        if self._history and (term := _wire.number(header, "raft_term")):
            self._overtaken = header if term < _wire.number(self._history, "bookmark_term") else {}

    async def _renew_history(self) -> None:
        if self._takes_new_history():
            await self._check_history(self._cluster.runtime.now() + SILENCE_SECONDS)
            if self._exchange:
                await self._require_open(self._exchange)

    async def _require_open(self, exchange: Exchange) -> None:
        """A new bookmark does not cover the unread responses of a member that has ended: they may be lost since."""
        for _ in range(_READS_AHEAD_MAX):
            if exchange.response.is_complete:
                raise Unavailable("the stream has ended")
            if not await self._cluster.listen(exchange, 0, self._check, probes=False):
                return

    def _takes_new_history(self) -> bool:
        """True once if the history had no ID, and once for each term after that of the bookmark."""
        known = self._history or {}
        if known and not known.get("history") and self._cluster.runtime.now() > self._asks_again_at:
            self._asks_again_at = math.inf
            return True
        term, earlier = _wire.number(known.get("header", {}), "raft_term"), self._asked_in_term
        self._asked_in_term = term
        return bool(known.get("history")) and earlier != term > _wire.number(known, "bookmark_term")

    def _leave_if_silent(self) -> None:
        """A reader that is cancelled again and again never completes a probe."""
        cluster = self._cluster
        heard = max(self._heard, cluster.state.heard.get(self._retries.member, -math.inf))
        if cluster.size > 1 and cluster.runtime.now() - heard > 3 * SILENCE_SECONDS:
            self.close()
            self._retries.leave()
            self._heard = cluster.runtime.now()

    async def resume(self, error: HoldfastError) -> None:
        """Raises the error unless another attempt can succeed."""
        login = self._exchange.login if self._exchange else None
        self.close()
        if not isinstance(error, Unavailable) and not self._cluster.may_log_in_again(error, login):
            raise error
        log.debug("resuming %s after: %s", self._path, error.message)
        await self._retries.next(math.inf)

    async def begin(self) -> None:
        """Sends the request now. Reading repeats it after a failure, and raises the errors."""
        self._history = {}
        with contextlib.suppress(HoldfastError, ValueError):
            await self._open(0)

    def seen(self) -> JSON:
        """Names what the stream has delivered, for a member to compare."""
        known = self._history or {}
        if not (history := _wire.number(known, "history")):
            return {}
        header = self._overtaken or known["header"]
        bookmark = known.get("bookmark") or f"{history & 0xFFFFFFFF:x}-0-0"
        return {"bookmark": bookmark, "revision": header.get("revision", 0), "term": header.get("raft_term", 0)}

    async def _check_history(self, deadline: float) -> None:
        if self._history is None:
            return
        call = Call("/holdfast/v1/operations/time", self.seen(), check=self._check, deadline=deadline)
        try:
            now = await self._cluster.call(call)
        except Unavailable:
            raise
        except HoldfastError:
            # The stream has its own error, if there is one for it.
            return
        if self._history.get("history"):
            # A cluster names its history in its first moments.
            if not now.get("history") and self._checks_without_history < _CHECKS_WITHOUT_HISTORY_MAX:
                self._checks_without_history += 1
                raise Unavailable("the member does not name its history yet")
            if not _continues(now, self._history):
                gone = HistoryGone("the cluster was rebuilt or set back, and does not continue this stream: read again")
                gone._class = "give-up/history"
                raise gone
        self._history, self._overtaken, self._checks_without_history = now, {}, 0
        if not now.get("bookmark"):
            self._asked_in_term = _wire.number(now.get("header", {}), "raft_term")

    async def _open(self, until: float) -> Exchange:
        begin_lasting(self, self.is_optional)
        cluster = self._cluster
        deadline = cluster.runtime.now() + cluster.configuration.timeout
        silence = SILENCE_SECONDS * 2 ** min(self._retries.round, 4)
        login = await cluster.login(min(deadline, max(until, cluster.runtime.now() + silence)), self._check)
        exchange = await cluster.connect(self._retries.member, login, silence, self._check)
        try:
            await self._check_history(min(deadline, max(until, cluster.runtime.now() + 2 * silence)))
            await cluster.send(exchange, self._path, self.headers, self._request(), self._retries, deadline)
        except BaseException:
            exchange.connection.close()
            raise
        self._exchange = exchange
        return exchange

    async def _receive(self, exchange: Exchange, until: float) -> JSON | None:
        response = exchange.response
        while not (line := response.next_line() if response.status == 200 else None):
            if response.is_complete:
                if response.status == 200:
                    raise Unavailable("the stream has ended")
                raise _wire.error(response.message(), response.headers)
            if not await self._cluster.listen(exchange, until, self._check, probes=True):
                return None
        self._heard = self._cluster.runtime.now()
        if "error" in line:
            raise _wire.error(line["error"])
        result: JSON = line.get("result", {})
        if self._history and _wire.revision(result) > _wire.revision(self._history):
            self._history["header"] = result["header"]
        if not result.get("created") and not result.get("canceled"):
            member, self._retries = self._retries.member, Retries(self._cluster, self._check)
            self._retries.member = member
        return result

    def close(self) -> None:
        exchange, self._exchange, self._received = self._exchange, None, None
        # After a fork the connection is the parent's.
        if exchange and self._process == self._cluster.runtime.process():
            exchange.connection.close()
