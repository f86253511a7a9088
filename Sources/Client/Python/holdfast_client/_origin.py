"""Where a block was entered. Its token is in a context variable, but its code can go on in another context."""

import asyncio
import concurrent.futures
import contextlib
import contextvars
import gc
import inspect
import sys
import types
import weakref

_PROBE = contextvars.ContextVar[None]("holdfast_probe")


def current_context() -> contextvars.Context:
    """The context itself, not a copy. Python has no function for that, but the token of a variable refers to it."""
    referents = gc.get_referents(_PROBE.set(None))
    return next((one for one in referents if isinstance(one, contextvars.Context)), contextvars.Context())


def _stack() -> list[types.FrameType]:
    """The callers within this task. The code that runs the event loop is none of them."""
    first = None
    with contextlib.suppress(RuntimeError):
        task = asyncio.current_task()
        first = getattr(task and task.get_coro(), "cr_frame", None)
    frames: list[types.FrameType] = []
    frame: types.FrameType | None = sys._getframe(2)
    while frame and frame is not first and frame.f_globals.get("__name__") not in ("asyncio.events", "asyncio.runners"):
        frames.append(frame)
        frame = frame.f_back
    return frames


def _generators() -> set[tuple[int, types.CodeType]]:
    """The application's generators that are running. A reference to a frame would keep its variables alive."""
    return {
        (id(frame), frame.f_code)
        for frame in _stack()
        if frame.f_code.co_flags & (inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR)
        # It has no `with`, and the ID of its frame is soon that of another.
        and frame.f_code.co_name != "<genexpr>"
        and not str(frame.f_globals.get("__name__")).startswith("holdfast_client.")
    }


def _job() -> "weakref.ref[concurrent.futures.Future[object]] | None":
    """The job of a thread pool that is running. The thread outlives it."""
    for frame in _stack():
        if frame.f_globals.get("__name__") == "concurrent.futures.thread" and frame.f_code.co_name == "run":
            future = getattr(frame.f_locals.get("self"), "future", None)
            if isinstance(future, concurrent.futures.Future):
                # The callbacks of a job run after its end.
                return None if future.done() else weakref.ref(future)
    return None


class Origin:
    def __init__(self) -> None:
        self._context, self._generators, self._job = weakref.ref(current_context()), _generators(), _job()

    def is_this_context(self) -> bool:
        return self._context() is current_context()

    def is_this_generator(self) -> bool:
        """Whether the caller is inside a generator that has entered, in whichever task or thread."""
        return bool(self._generators and self._generators & _generators())

    def has_ended(self) -> bool:
        """Whether the job, the thread or the context that has entered is over."""
        return self._context() is None or bool(self._job and ((job := self._job()) is None or job.done()))
