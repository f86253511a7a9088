"""`sick_python.py HOST:PORT,… TTL` makes calls with the Python client until it is killed, and prints its history."""

import os
import sys
import threading
import time
from collections.abc import Callable

from holdfast_client import Client
from sick_history import record


def log(line: str) -> None:
    os.write(sys.stdout.fileno(), f"{line}\n".encode())


def repeat(kind: str, interval: float, call: Callable[[str], object]) -> None:
    while True:
        due = time.monotonic() + interval
        record(log, kind, call)
        time.sleep(max(0, due - time.monotonic()))


def main(endpoints: str, ttl: str) -> None:
    # The holder has its own client, and comes last, so that neither writes nor the watch depend on the lock.
    client, holder = Client(endpoints), Client(endpoints)
    with (client.watch("python", after=client.get_prefix("python")) as events,
          holder.lock("held/python", ttl=int(ttl)) as lock):
        def watch_lock() -> None:
            lock.lost.wait()
            log(f"lost lock {time.time()}")

        def watch_key() -> None:
            for event in events:
                log(f"event write {(event.value or b'').decode()} {time.time()}")

        for work in [watch_lock, watch_key, lambda: repeat("read", 0.2, lambda _: client.get("python")),
                     lambda: repeat("write", 0.05, lambda began: client.put("python", began))]:
            threading.Thread(target=work, daemon=True).start()
        threading.Event().wait()


if __name__ == "__main__":
    main(*sys.argv[1:])
