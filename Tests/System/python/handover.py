"""The ways in which a block of the Python client can hand a write to other code, after it has lost its lock."""

import asyncio
import contextlib
import contextvars
import functools
import multiprocessing
import multiprocessing.pool
import queue
import sys
import threading
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from client import TTL
from holdfast_client import Client, HoldfastError, LockLost, Settings
from holdfast_client._threads import run_blocking

from harness import Lab, expect, run
from harness.checks import DEADLINE_SECONDS

FENCED, UNMARKED, UNPICKLED, WRITTEN = "LockLost", "InvalidRequest", "TypeError", "written"
# With this flag of Python 3.14 a thread begins in the blocks of the code that starts it.
NEW_THREAD = FENCED if getattr(sys.flags, "thread_inherit_context", 0) else UNMARKED
FORK, SPAWN = multiprocessing.get_context("fork"), multiprocessing.get_context("spawn")


class Scene:
    """What exists before the block."""

    def __init__(self, url: str, resources: contextlib.ExitStack) -> None:
        self.settings = Settings(url, timeout=DEADLINE_SECONDS)
        self.holdfast = Client(self.settings)
        self.resources = resources
        self.may_write = FORK.Event()

    def pool(self) -> ThreadPoolExecutor:
        pool = self.resources.enter_context(ThreadPoolExecutor(1))
        pool.submit(bool).result()
        return pool

    def loop(self) -> asyncio.AbstractEventLoop:
        return self.resources.enter_context(contextlib.closing(asyncio.new_event_loop()))

    def write(self, client: Client) -> str:
        self.may_write.wait(DEADLINE_SECONDS)
        return result_of(lambda: client.put("key", "stale"))


#: Waits for the result of the write.
Finish = Callable[[], str]
#: Runs in the block, and starts a write through this client in another place.
HandOver = Callable[[Client], Finish]


def result_of(action: Callable[[], object]) -> str:
    try:
        action()
    except (HoldfastError, TypeError) as error:
        return type(error).__name__
    return WRITTEN


def in_task(loop: asyncio.AbstractEventLoop, work: Coroutine[None, None, str]) -> Finish:
    return functools.partial(loop.run_until_complete, loop.create_task(work))


def new_thread(scene: Scene) -> HandOver:
    def hand_over(client: Client) -> Finish:
        results = queue.Queue[str]()
        threading.Thread(target=lambda: results.put(scene.write(client))).start()
        return results.get

    return hand_over


def new_pool(scene: Scene) -> HandOver:
    return lambda client: scene.pool().submit(scene.write, client).result


def earlier_pool(scene: Scene) -> HandOver:
    pool = scene.pool()
    return lambda client: pool.submit(scene.write, client).result


def thread_pool_of_multiprocessing(scene: Scene) -> HandOver:
    pool = scene.resources.enter_context(multiprocessing.pool.ThreadPool(1))
    return lambda client: pool.apply_async(scene.write, [client]).get


def copy_of_the_context(scene: Scene) -> HandOver:
    pool = scene.pool()
    return lambda client: pool.submit(contextvars.copy_context().run, scene.write, client).result


def forked_child(scene: Scene) -> HandOver:
    def hand_over(client: Client) -> Finish:
        results = FORK.SimpleQueue()
        FORK.Process(target=lambda: results.put(scene.write(client)), daemon=True).start()
        return results.get

    return hand_over


def forked_pool(scene: Scene) -> HandOver:
    pool = scene.resources.enter_context(ProcessPoolExecutor(1, FORK))
    pool.submit(bool).result()
    return lambda client: functools.partial(result_of, pool.submit(client.put, "key", "stale").result)


def spawned_pool(scene: Scene) -> HandOver:
    pool = scene.resources.enter_context(SPAWN.Pool(1))
    return lambda client: functools.partial(result_of, pool.apply_async(client.put, ["key", "stale"]).get)


def new_task(scene: Scene) -> HandOver:
    async def job(client: Client) -> str:
        return scene.write(client)

    return lambda client: in_task(scene.loop(), job(client))


def to_thread(scene: Scene) -> HandOver:
    return lambda client: in_task(scene.loop(), asyncio.to_thread(scene.write, client))


def run_in_executor(scene: Scene) -> HandOver:
    async def job(client: Client) -> str:
        return await asyncio.get_running_loop().run_in_executor(pool, scene.write, client)

    pool = scene.pool()
    return lambda client: in_task(scene.loop(), job(client))


def earlier_task(scene: Scene) -> HandOver:
    async def serve() -> str:
        return scene.write(await jobs.get())

    def hand_over(client: Client) -> Finish:
        jobs.put_nowait(client)
        return finish

    jobs = asyncio.Queue[Client]()
    finish = in_task(scene.loop(), serve())
    return hand_over


def independent_task(scene: Scene) -> HandOver:
    with scene.holdfast.independent():
        return earlier_task(scene)


def thread_that_made_the_client(scene: Scene) -> HandOver:
    pool = scene.pool()
    scene.holdfast = pool.submit(Client, scene.settings).result()
    return lambda client: pool.submit(scene.write, client).result


def another_client(scene: Scene) -> HandOver:
    pool = scene.pool()
    other = Client(scene.settings)
    return lambda client: pool.submit(scene.write, other if client is scene.holdfast else other.under(client)).result


def another_process(scene: Scene) -> HandOver:
    """It was forked before the block, and has a copy of the client."""

    def serve() -> None:
        other_end.send(scene.write(other_end.recv() or scene.holdfast))

    def hand_over(client: Client) -> Finish:
        own_end.send(None if client is scene.holdfast else client)
        return own_end.recv

    own_end, other_end = FORK.Pipe()
    FORK.Process(target=serve, daemon=True).start()
    return hand_over


def job_with_its_own_lock(scene: Scene) -> HandOver:
    def job(client: Client) -> str:
        with scene.holdfast.lock("other", ttl=TTL):
            return scene.write(client)

    pool = scene.pool()
    return lambda client: pool.submit(job, client).result


def new_greenlet(scene: Scene) -> HandOver:
    import gevent.event

    def job(client: Client) -> str:
        # The scene's event would block all greenlets.
        may_write.wait()
        return scene.write(client)

    def finish(worker: gevent.Greenlet) -> str:
        may_write.set()
        return worker.get()

    may_write = gevent.event.Event()
    return lambda client: functools.partial(finish, gevent.spawn(job, client))


def earlier_greenlet(scene: Scene) -> HandOver:
    import gevent.queue

    def finish(client: Client) -> str:
        jobs.put(client)
        return worker.get()

    jobs = gevent.queue.Queue()
    worker = gevent.spawn(lambda: scene.write(jobs.get()))
    return lambda client: functools.partial(finish, client)


#: The result of a plain write. One through `under(lock)` is always fenced.
WAYS = {
    new_thread: NEW_THREAD,
    new_pool: NEW_THREAD,
    earlier_pool: UNMARKED,
    thread_pool_of_multiprocessing: UNMARKED,
    copy_of_the_context: FENCED,
    forked_child: FENCED,
    forked_pool: UNPICKLED,
    spawned_pool: UNPICKLED,
    new_task: FENCED,
    to_thread: FENCED,
    run_in_executor: UNMARKED,
    earlier_task: UNMARKED,
    independent_task: WRITTEN,
    thread_that_made_the_client: WRITTEN,
    another_client: WRITTEN,
    another_process: WRITTEN,
    job_with_its_own_lock: WRITTEN,
}
GEVENT_WAYS = {new_greenlet: UNMARKED, earlier_greenlet: UNMARKED}


@contextlib.contextmanager
def lost_lock(holdfast: Client, successor: Client) -> Iterator[Client]:
    """Only the cluster knows that another client has got the lock, and has written. Yields `under(lock)`."""

    def take_over() -> None:
        run_blocking(successor._core._write("/v3/lease/revoke", {"ID": lock._parent.lease}))
        with successor.lock("job", ttl=TTL):
            successor.put("key", "new")

    with (
        mock.patch("holdfast_client._locks.Locks._watch_entry", mock.AsyncMock()),
        contextlib.suppress(LockLost),
        holdfast.lock("job", ttl=TTL) as lock,
    ):
        contextvars.Context().run(take_over)
        yield holdfast.under(lock)


def outcome(url: str, way: Callable[[Scene], HandOver], uses_under: bool, is_late: bool) -> tuple[str, str]:
    """The result of the write, and the value of the key afterwards. A late write comes after the end of the block."""

    def write() -> str:
        scene.may_write.set()
        return finish()

    with contextlib.ExitStack() as resources, Client(Settings(url, timeout=DEADLINE_SECONDS)) as successor:
        scene = Scene(url, resources)
        hand_over = way(scene)
        with lost_lock(scene.holdfast, successor) as under_lock:
            finish = hand_over(under_lock if uses_under else scene.holdfast)
            result = None if is_late else write()
        return result or write(), successor.get("key").text


def check_ways(url: str, ways: dict[Callable[[Scene], HandOver], str]) -> None:
    for way, plain in ways.items():
        for uses_under, result in [(False, plain), (True, FENCED)]:
            found = [outcome(url, way, uses_under, is_late) for is_late in [False, True]]
            expected = result, "stale" if result == WRITTEN else "new"
            expect(f"{way.__name__}{' with under(lock)' * uses_under}: {result}", found, [expected] * 2)


def test_ways(lab: Lab) -> None:
    check_ways(lab.member().start().url, WAYS)


def test_gevent(lab: Lab) -> None:
    url = lab.member().start().url
    check = f"import handover; handover.check_ways({url!r}, handover.GEVENT_WAYS)"
    for patch in ["pass", "from gevent import monkey; monkey.patch_all()"]:
        program = f"import sys; sys.path.insert(0, {str(Path(__file__).parent)!r}); {patch}; {check}"
        print(run(sys.executable, "-c", program), end="")
