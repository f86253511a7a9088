"""Work that runs each time that this process holds a lock or wins an election."""

import contextlib
from collections.abc import Awaitable, Callable
from typing import TypeVar

from ._cluster import log
from ._holds import RESTARTING
from ._locks import HeldLock, Locks
from ._runtime import Backoff
from ._stop import Stop, ends_in_order, is_stopped
from ._wire import Bytes
from .errors import Stopped

_Result = TypeVar("_Result")


class Campaigns(Locks):
    async def campaign(
        self,
        name: str,
        value: Bytes,
        work: Callable[[HeldLock], Awaitable[_Result]],
        *,
        stop: Stop | None = None,
        ttl: float = 10,
        max_hold: float | None = None,
        lock_delay: float = 0,
    ) -> _Result | None:
        """Runs `work` each time that this process leads the election, and is a candidate again after each loss.

            def schedule(leader):
                while not leader.stopped.wait(1):
                    holdfast.put("scheduler/tick", "…")     # carries the token

            holdfast.campaign("scheduler", "10.0.0.7:8080", schedule, stop=stop)

        It ends when `work` returns while it still leads, and has its result. Without one it returns None once `stop`
        is set. After LockLost, Unavailable and LimitReached it starts again. The other arguments are those of `lock`.
        """
        return await self._at_each_turn(
            f"leadership of {name}",
            lambda: self.leadership(name, value, stop=stop, ttl=ttl, max_hold=max_hold, lock_delay=lock_delay),
            work,
            stop,
        )

    async def _at_each_turn(
        self,
        title: str,
        block: Callable[[], contextlib.AbstractAsyncContextManager[HeldLock]],
        work: Callable[[HeldLock], Awaitable[_Result]],
        stop: Stop | None,
    ) -> _Result | None:
        backoff, around = Backoff(self._runtime), self._asking_for(title)._check()
        while not is_stopped(stop):
            has_begun = False
            try:
                async with block() as hold:
                    has_begun = True
                    return await _blaming_loss(hold, work)
            except Stopped as error:
                if not ends_in_order(error, stop):
                    raise
            except RESTARTING as error:
                # Before the work, only the token of an enclosing block or of the parent process can be stale.
                # At a stop no further run repeats the last writes, so the caller must know of their failure.
                if is_stopped(stop) if has_begun else error.code == "STALE_TOKEN":
                    raise
                seconds = around()
                log.warning("the work for the %s starts again after: %s", title, error.message)
                await backoff.pause(seconds)
        return None


async def _blaming_loss(hold: HeldLock, work: Callable[[HeldLock], Awaitable[_Result]]) -> _Result:
    """A pause that outlasts a lease breaks other things too: a database ends the idle transaction, for example."""
    try:
        return await work(hold)
    except RESTARTING:
        raise
    except Exception as error:
        if not hold.valid and not isinstance(error, Stopped):
            log.warning("the work has failed after the loss of the %s", hold.name, exc_info=error)
        hold.check()
        raise
