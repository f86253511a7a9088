"""How far the program of a consumer has come, which may be ahead of the last commit."""

import math
from collections.abc import Callable, Coroutine
from typing import Any

from ._runtime import Runtime, Task

# For so long after a commit, a consumer delivers messages without another one. A crash repeats those.
_PAUSE_SECONDS = 0.005
# After so long a task commits them, because the program may stay at one message for any time.
_LATE_SECONDS = 0.1


class Progress:
    """A consumer commits between two messages, and so learns of a reset before it delivers another one."""

    def __init__(self, runtime: Runtime, name: str) -> None:
        self._runtime, self._name = runtime, name
        #: The program has processed all messages below this offset. 0 if all of those are committed.
        self.offset = 0
        #: Until then the next message needs no commit.
        self.paused_until = -math.inf
        self._task: Task | None = None

    def pause(self, commit: Callable[[], Coroutine[Any, Any, None]]) -> None:
        """After a commit. `commit` runs later, in any thread, unless the consumer has committed again."""
        self._task = self._runtime.spawn(commit, f"holdfast consumer {self._name}", _LATE_SECONDS)
        self.paused_until = self._runtime.now() + _PAUSE_SECONDS

    def clear(self) -> None:
        """After a commit or a reset, and at the end of the block."""
        task, self._task, self.offset, self.paused_until = self._task, None, 0, -math.inf
        if task:
            task.cancel()
