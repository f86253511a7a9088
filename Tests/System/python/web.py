"""The middleware of the Python client, and the examples of its page under gunicorn and uvicorn."""

import contextlib
import http.client
import io
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from wsgiref.util import FileWrapper

from client import TTL, connect
from deployed import LONG_LEASES, SLOW_CLOCK, cluster_variables
from holdfast_client import WSGIMiddleware

from harness import Lab, Member, expect, free_port, wait_until
from harness.checks import DEADLINE_SECONDS
from harness.examples import example, task_page

REQUESTS = 20
# The renewals and the watch of a lock would race with the test's write.
REVOKE = """
import json, os, urllib.request
import holdfast_client

async def no_watch(*_):
    pass

holdfast_client._locks.Locks._watch_entry = no_watch

def revoke_leases():
    def post(path, **fields):
        url = f"http://{os.environ['HOLDFAST_ENDPOINTS']}/v3/lease/{path}"
        return json.load(urllib.request.urlopen(url, json.dumps(fields).encode()))

    for lease in post("leases")["leases"]:
        post("revoke", ID=lease["ID"])
"""
WSGI_ROUTES = """
def route(environ, start_response):
    if environ["PATH_INFO"] == "/lose":
        with holdfast.lock("counter"):
            revoke_leases()
            holdfast.put("count", "stale")
    return count(environ, start_response)

application = WSGIMiddleware(route)
"""
ASGI_ROUTES = """
from fastapi import Request
from holdfast_client import Client

blocking = Client()

def lock_in_a_thread(name: str):
    with blocking.lock(f"accounts/{name}") as lock:
        yield blocking.under(lock)

@app.post("/accounts/{name}/lose")
async def lose(name: str, locked: Locked):
    revoke_leases()
    await client.put(f"visits/{name}", "stale")

@app.post("/accounts/{name}/lose-in-a-thread")
def lose_in_a_thread(name: str, locked: Annotated[Client, Depends(lock_in_a_thread, scope="function")]):
    revoke_leases()
    locked.put(f"visits/{name}", "stale")

@app.post("/upload")
async def upload(request: Request):
    async with client.lock("upload"):
        await request.body()

@app.post("/plain")
async def plain():
    await client.put("plain", "")

@app.post("/plain-in-a-thread")
def plain_in_a_thread():
    blocking.put("plain", "")
"""


def test_steps_of_a_request(lab: Lab) -> None:
    holdfast, tokens = connect(lab.member().start()), list[list[str]]()

    def write() -> None:
        holdfast.put("key", "")
        tokens.append([hold.name for hold in holdfast._core._holds()])

    def body() -> Iterator[bytes]:
        try:
            with holdfast.lock("job", ttl=TTL):
                yield b""
                write()
            yield b"more"
        finally:
            write()

    def application(_: object, __: object) -> Iterator[bytes]:
        write()
        return body()

    def in_new_thread(step: Callable[[], object]) -> object:
        with ThreadPoolExecutor(1) as pool:
            return pool.submit(step).result()

    response = in_new_thread(lambda: WSGIMiddleware(application)({}, print))
    parts = iter(response)
    expect("the body is passed on", [in_new_thread(parts.__next__) for _ in range(2)], [b"", b"more"])
    in_new_thread(response.close)
    expect("each step can write, and a lock lasts from one to the next", tokens, [[], ["lock job"], []])
    for whole in [[b"list"], FileWrapper(io.BytesIO())]:
        wrapped = WSGIMiddleware(lambda *_, whole=whole: whole)
        expect("the server gets a list or a file as it is", wrapped({"wsgi.file_wrapper": FileWrapper}, print) is whole)


class Server:
    def __init__(self, lab: Lab, member: Member, source: str, *command: str) -> None:
        Path("service.py").write_text(SLOW_CLOCK + REVOKE + source, encoding="utf-8")
        self.port = free_port()
        words = [word.replace("PORT", str(self.port)) for word in command]
        variables = cluster_variables(member.endpoint)
        self.process = lab.start(command[0], sys.executable, "-m", *words, environment=variables)
        self.process.wait_for_output("Listening at|Uvicorn running")

    def post(self, *paths: str, body: bytes = b"") -> list[int]:
        """The status of each request. They share a connection, and the first has the body."""
        statuses = []
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, DEADLINE_SECONDS)) as connection:
            for path in paths:
                connection.request("POST", path, b"" if statuses else body)
                response = connection.getresponse()
                response.read()
                statuses.append(response.status)
        return statuses

    def check_counter(self, member: Member, path: str, key: str, *losing_paths: str) -> None:
        with ThreadPoolExecutor(4) as pool:
            list(pool.map(self.post, [path] * REQUESTS))
        expect("each request counts once", member.get(key), str(REQUESTS))
        for losing in losing_paths:
            expect(f"{losing} fails, and writes nothing", (self.post(losing), member.get(key)), ([500], str(REQUESTS)))
        self.process.wait_for_output("LockLost")
        expect("later requests work", self.post(*[path] * 4), [200] * 4)


def source_with(word: str) -> str:
    return example(task_page("python-web.md"), "python", word)


def test_gunicorn(lab: Lab) -> None:
    common = ["gunicorn", "--bind=127.0.0.1:PORT", "--timeout=0", "--keep-alive=600", "--no-control-socket", "service"]
    for flags in [["--threads=4"], ["--worker-class=gevent"], ["--preload", "--workers=2", "--threads=2"]]:
        print("     ", *flags)
        member = lab.member(LONG_LEASES).start()
        server = Server(lab, member, source_with("WSGIMiddleware") + WSGI_ROUTES, *common, *flags)
        try:
            server.check_counter(member, "/", "count", "/lose")
        finally:
            # SIGKILL would leave its workers behind.
            server.process.stop()


def test_uvicorn(lab: Lab) -> None:
    command = ["uvicorn", "--host=127.0.0.1", "--port=PORT", "--timeout-keep-alive=600", "service:app"]
    member, source = lab.member(LONG_LEASES).start(), source_with("ASGIMiddleware") + ASGI_ROUTES
    server = Server(lab, member, source, *command)
    losing = ["/accounts/ann/lose", "/accounts/ann/lose-in-a-thread"]
    server.check_counter(member, "/accounts/ann/visits", "visits/ann", *losing)
    # The connection's later requests inherit the context of the handler that has resumed its reading.
    statuses = server.post("/upload", "/plain", "/plain-in-a-thread", body=bytes(4 << 20))
    expect("writes without a lock work, also after an upload under one", statuses, [200] * 3)
    server.process.stop()
    server = Server(lab, member, source.replace("app.add_middleware(ASGIMiddleware)", ""), *command)
    statuses = server.post("/plain") + server.post("/upload") + server.post("/plain")
    expect("without the middleware only the lock fails", statuses, [200, 500, 200])
    wait_until("its error names the middleware", lambda: "ASGIMiddleware" in server.process.output())
