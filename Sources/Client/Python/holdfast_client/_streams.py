"""Streams that go on when a member fails, for as long as the cluster continues their cursor."""

import math
from collections.abc import Callable

from . import _wire
from ._calls import SILENCE_SECONDS, Call, Check
from ._cluster import Cluster, log
from ._connections import Exchange, Retries
from ._cursors import Cursor
from ._health import Silence
from ._runtime import cancellations
from ._turns import begin_lasting
from ._wire import JSON
from .errors import HoldfastError, Unavailable, WrongCluster


class Stream:
    """The responses of a streaming call. After a failure it resumes at another member, with a new request."""

    def __init__(
        self, cluster: Cluster, path: str, request: Callable[[], JSON], read: Callable[[Cursor], Call], check: Check
    ) -> None:
        """`read` makes a linearizable read for which the reader has the permission."""
        self._cluster, self._path, self._request, self._read, self._check = cluster, path, request, read, check
        self.headers: list[str] = []
        #: Covers each response that `next` has returned. Replace it only while the stream is closed.
        self.cursor = Cursor()
        #: Whether its reader can poll instead. It then leaves connections to the application's own streams.
        self.is_optional = False
        #: The idle connections that its first attempt leaves to calls. A stream never returns the one that it takes.
        self.spare = 0
        self._exchange: Exchange | None = None
        self._has_responded = False
        #: The response for which `begin` has waited.
        self._first: JSON | None = None
        self._heard = cluster.runtime.now()
        self._retries, self._process = Retries(cluster, check), cluster.runtime.process()

    async def next(self, until: float) -> JSON | None:
        """None if nothing has come in time."""
        cluster = self._cluster
        while True:
            if self._process != cluster.runtime.process():
                self._exchange, self._first, self._process = None, None, cluster.runtime.process()
            self._check()
            try:
                first, self._first = self._first, None
                return first or await self._receive(self._exchange or await self._open(until), until)
            except (HoldfastError, ValueError) as error:
                await self.resume(error if isinstance(error, HoldfastError) else Unavailable(str(error)))
            except cancellations():
                self._leave_if_silent()
                raise
            if cluster.runtime.now() >= until:
                return None

    def _leave_if_silent(self) -> None:
        """A reader that is cancelled again and again never completes a connection to a member that hangs."""
        now = self._cluster.runtime.now()
        if not self._exchange and now - max(self._heard, self._retries.served_at) > 3 * SILENCE_SECONDS:
            self._retries.leave()
            self._heard = now

    async def resume(self, error: HoldfastError) -> None:
        """Raises the error unless another attempt can succeed."""
        login = self._exchange.login if self._exchange else None
        self.close()
        if not isinstance(error, Unavailable | WrongCluster) and not self._cluster.may_log_in_again(error, login):
            raise error
        log.debug("resuming %s after: %s", self._path, error.message)
        await self._retries.next(math.inf, error)

    async def begin(self) -> None:
        """Sends the request now. Reading repeats it after a failure, and raises the errors."""
        try:
            exchange = await self._open(0)
            # Without a cursor the reader would not notice a loss before its first read.
            if not self.cursor.text:
                self._first = await self._receive(exchange, self._cluster.runtime.now() + SILENCE_SECONDS)
        except (HoldfastError, ValueError):
            self.close()

    async def _open(self, until: float) -> Exchange:
        begin_lasting(self, self.is_optional)
        cluster = self._cluster
        deadline = cluster.runtime.now() + cluster.configuration.timeout
        silence = SILENCE_SECONDS * 2 ** min(self._retries.passes, 4)
        login = await cluster.login(min(deadline, max(until, cluster.runtime.now() + silence)), self._check)
        await self._retries.choose(cluster.runtime.now() + silence)
        spare = self.spare if self._retries.is_first else 0
        exchange = await cluster.connect(self._retries, login, silence, self._check, spare)
        exchange.silence = Silence(exchange.member.address, cluster.runtime.now(), exchange.member, is_wait=True)
        try:
            headers = [*self.headers, self.cursor.header]
            await cluster.send(exchange, self._path, headers, self._request(), self._retries, deadline)
        except BaseException:
            exchange.connection.close()
            raise
        self._exchange, self._has_responded = exchange, False
        return exchange

    async def _receive(self, exchange: Exchange, until: float) -> JSON | None:
        response = exchange.response
        while not (line := response.next_line() if response.status == 200 else None):
            if response.is_complete:
                if response.status == 200:
                    raise Unavailable("the stream has ended")
                raise _wire.error(response.message(), response.headers)
            if not await self._cluster.listen(exchange, until, self._check):
                return None
        self._heard = self._cluster.runtime.now()
        if "error" in line:
            raise _wire.error(line["error"])
        result: JSON = line.get("result", {})
        is_first, self._has_responded = not self._has_responded, True
        if is_first:
            await self._accept(exchange, result)
        self.cursor = self.cursor.after(result, is_linearizable=False)
        # A member that opens the stream and then fails must not end the pauses between attempts.
        if (not is_first or result.get("messages")) and not result.get("canceled"):
            self._retries = Retries(self._cluster, self._check)
            self._retries.address, self._retries.member = exchange.member.address, exchange.member
        return result

    async def _accept(self, exchange: Exchange, first: JSON) -> None:
        self._cluster.history.take(first, exchange.followed)
        if self.cursor.is_ahead_of(first):
            try:
                self.cursor.after(await self._cluster.call(self._read(self.cursor)))
            except BaseException:
                self.close()
                raise

    def close(self) -> None:
        exchange, self._exchange, self._first = self._exchange, None, None
        # After a fork the connection is the parent's.
        if exchange and self._process == self._cluster.runtime.process():
            exchange.connection.close()
