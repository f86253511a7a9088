"""The Python sides: `side.py py|aio|kazoo|aetcd ENDPOINTS OPERATION NAME COUNT WORKERS SECONDS`. See turns.py."""

import asyncio
import importlib
import sys

import job

side = importlib.import_module(f"side_{sys.argv[1]}")


def run() -> None:
    asyncio.run(side.run()) if sys.argv[1] in ("aio", "aetcd") else side.run()
    sys.exit(f"{job.OPERATION} has ended without a result")


job.start(run)
