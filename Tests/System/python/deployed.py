"""The Python client as it is deployed: installed, forked, stalled, and under pytest."""

import os
import re
import signal
import sys
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from holdfast_client import Client, Settings

from harness import ROOT, Lab, expect, free_port, run, wait_until

PACKAGE = "Sources/Client/Python"
TESTS_PAGE = "Sources/Manual/tasks/python/python-tests.md"
WEB_PAGE = "Sources/Manual/tasks/python/python-web.md"
# With these two, programs that have the default TTL keep their locks on a machine that stalls.
LONG_LEASES = "--lease-min-ttl=200s"
SLOW_CLOCK = """
import time
time.clock_gettime = lambda clock, read=time.clock_gettime: read(clock) / 20
"""
FORKS = """
import os
from holdfast_client import Busy, Client

holdfast = Client()
with holdfast.lock("job") as lock:
    holdfast.put("parent", "1")
    if child := os.fork():
        assert os.waitpid(child, 0)[1] == 0
        holdfast.put("parent", "2")
    else:
        assert not lock.valid and lock.lost.wait()
        try:
            with holdfast.lock("job", wait=0):
                raise AssertionError("the child has got the lock")
        except Busy:
            holdfast.put("child", "1")
holdfast.close()
"""
CHILDREN = """
import contextlib, multiprocessing, subprocess, sys
from holdfast_client import Client, LockLost

holdfast = Client()

def serve(pipe):
    while True:
        try:
            pipe.send((pipe.recv() or holdfast).put("key", "") and "written")
        except LockLost:
            pipe.send("rejected")

def write(client=None):
    pipe.send(client)
    print(pipe.recv(), flush=True)

for is_lost in [False, True]:
    pipe, other_end = multiprocessing.Pipe()
    with contextlib.suppress(LockLost), holdfast.lock("job") as lock:
        multiprocessing.get_context("fork").Process(target=serve, args=[other_end], daemon=True).start()
        write()
        if is_lost:
            subprocess.run([sys.argv[1], "lock", "--break", "job"], stdout=subprocess.DEVNULL, check=True)
            write()
            lock.lost.wait()
    write()
    with holdfast.lock("job") as lock:
        write(holdfast.under(lock))
"""
GEVENT = """
from gevent import monkey
monkey.patch_all()
import os, queue, threading
from holdfast_client import Client

holdfast, seen = Client(), queue.Queue()

def follow():
    with holdfast.watch("key", after=1) as events:
        for event in events:
            seen.put(int(event.value))

threading.Thread(target=follow, daemon=True).start()
with holdfast.lock("job") as lock:
    holdfast.put("key", "0")
    seen.get()
    lock.lost.wait(0.1)
    is_parent = os.fork() and os.fork()
    for number in range(1, 21) if is_parent else []:
        holdfast.put("key", str(number))
    os.write(1, b"%r " % ([seen.get(timeout=60) for _ in range(20)] == list(range(1, 21))))
    if is_parent:
        os.wait(), os.wait()
"""
WITHOUT_UNIX = """
import asyncio, os, random, select, selectors, sys
sys.modules.update(resource=None, fcntl=None)
del os.fork, os.register_at_fork, select.poll
selectors.DefaultSelector = selectors.SelectSelector
from holdfast_client import Client

with Client() as holdfast, holdfast.watch("key") as events, holdfast.lock("job"):
    holdfast.put("key", "works")
    print(next(events).value.decode())
"""
SERVICE = """
import os
from holdfast_client import Client

holdfast = Client()
with holdfast.lock("count"):
    holdfast.put("count", "0")

def application(environment, start_response):
    with holdfast.lock("count"):
        holdfast.put("count", str(int(holdfast.get("count").text) + 1))
    start_response("200 OK", [])
    return [str(os.getpid()).encode()]
"""
STALLS = """
import ctypes
from holdfast_client import Client, HoldfastError

holdfast, lock, ttl = Client(), None, 2
while not lock:
    try:
        with holdfast.lock("job", ttl=ttl, wait=ttl) as lock:
            print("holds")
            # A function of PyDLL keeps the interpreter's lock, as a regular expression does.
            ctypes.PyDLL(None).system(b"until [ -e taken ]; do sleep 0.1; done")
            print(f"valid: {lock.valid}")
            holdfast.put("result", "late")
    except HoldfastError as error:
        print(f"{type(error).__name__}: {error}" if lock else "the machine is too slow for this TTL")
        ttl *= 2
"""
FIXTURES = """
import pytest
from holdfast_client import Client, Settings, Unavailable

def test_one(holdfast):
    with holdfast.lock("job", ttl=600):
        Client().put("key", "1")
    assert holdfast.get("key").text == "1"

def test_other(holdfast):
    assert holdfast.get("key") is None

def test_outage(holdfast, holdfast_cluster):
    holdfast.put("key", "kept")
    holdfast_cluster.stop_member()
    with pytest.raises(Unavailable):
        Client(Settings(timeout=0.01)).get("key")
    holdfast_cluster.start_member()
    assert holdfast.get("key").text == "kept"

def test_all_sessions(holdfast, holdfast_cluster):
    terms = []

    def lead(leader):
        terms.append(leader.token)
        if len(terms) == 1:
            holdfast_cluster.end_session()
            leader.lost.wait()

    holdfast.campaign("boss", "", lead, ttl=600)
    assert len(set(terms)) == 2
"""
EARLIER_CLIENTS = """
import asyncio, os, pytest
from holdfast_client import AsyncClient, Client, InvalidRequest

earlier, for_tasks, named = Client(), AsyncClient(), Client(os.environ["HOLDFAST_ENDPOINTS"])
earlier.put("jobs/real", "data")

def clean_up():
    earlier.delete("jobs/", prefix=True)

def test_unchanged(holdfast):
    for call in [clean_up, lambda: asyncio.run(for_tasks.delete("jobs/real"))]:
        with pytest.raises(InvalidRequest, match="before the test"):
            call()
    assert named.get("jobs/real")

def test_replaced(holdfast, monkeypatch):
    monkeypatch.setitem(globals(), "earlier", holdfast)
    clean_up()

def test_without_the_fixture():
    assert earlier.get("jobs/real")
"""


def cluster_variables(endpoints: str) -> dict[str, str]:
    return {"HOLDFAST_ENDPOINTS": endpoints, "HOLDFAST_TIMEOUT": "60s"}


def test_fork(lab: Lab) -> None:
    member = lab.member(LONG_LEASES).start()
    run(sys.executable, "-c", SLOW_CLOCK + FORKS, environment=cluster_variables(member.endpoint))
    expect(
        "a child neither has its parent's lock nor releases it", (member.get("parent"), member.get("child")), ("2", "1")
    )


def output_of(lab: Lab, program: str) -> list[str]:
    variables = cluster_variables(lab.member(LONG_LEASES).start().endpoint)
    return run(sys.executable, "-c", program, lab.holdfast, environment=variables).split()


def test_fork_in_a_block(lab: Lab) -> None:
    expected = ["written", "rejected", "written", "written", "rejected", "rejected", "written"]
    expect("a child sends the token, unless it is given a newer one", output_of(lab, SLOW_CLOCK + CHILDREN), expected)


def test_gevent(lab: Lab) -> None:
    expect("a waiting watch gets all events in each process", output_of(lab, SLOW_CLOCK + GEVENT), ["True"] * 3)


def test_without_unix(lab: Lab) -> None:
    expect("it needs nothing that Windows lacks", output_of(lab, SLOW_CLOCK + WITHOUT_UNIX), ["works"])


def test_gunicorn(lab: Lab) -> None:
    cluster, address = lab.cluster(flags=[LONG_LEASES]).start(), f"127.0.0.1:{free_port()}"
    Path("service.py").write_text(SLOW_CLOCK + SERVICE, encoding="utf-8")
    words = ["gunicorn", "--preload", "--workers=3", "--threads=2", "--max-requests=15", f"--bind={address}"]
    words += ["--timeout=0", "service"]
    server = lab.start("gunicorn", sys.executable, "-m", *words, environment=cluster_variables(cluster.endpoints))
    server.wait_for_output("Listening at")
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def request(_: int) -> bytes | None:
        try:
            return bytes(opener.open(f"http://{address}", timeout=120).read())
        except ConnectionError:
            # A worker that ends drops requests that it has not begun.
            return request(0)

    with ThreadPoolExecutor(6) as pool:
        workers = set(pool.map(request, range(120)))
    expect(
        "workers that were forked count each request once", (cluster[0].get("count"), len(workers) > 3), ("120", True)
    )
    server.stop(signal.SIGTERM)


def test_stall(lab: Lab) -> None:
    member = lab.member().start()
    stalled = lab.start("stalled", sys.executable, "-c", STALLS, environment=cluster_variables(member.endpoint))
    stalled.wait_for_output("holds")
    run(
        lab.holdfast,
        "lock",
        "job",
        "--ttl=10m",
        "--endpoints",
        member.endpoint,
        "--timeout=60s",
        "--",
        "touch",
        "taken",
    )
    wait_until("it ends", lambda: not stalled.is_running())
    expect(
        "it knows of its loss at once", bool(re.search("(?s)valid: False.*LockLost: .*not applied", stalled.output()))
    )
    expect("it has written nothing", member.get("result"), None)


def run_pytest(lab: Lab, tests: list[str], variables: dict[str, str]) -> str:
    Path("test_job.py").write_text("\n".join([SLOW_CLOCK, *tests]), encoding="utf-8")
    # Otherwise pytest looks for settings in the folders above.
    Path("pytest.ini").touch()
    words = [sys.executable, "-m", "pytest", "-q", "-p", "holdfast_client.testing", "--basetemp=temporary"]
    words.append("--strict-markers")
    return run(*words, environment={"HOLDFAST_PROGRAM": str(lab.holdfast), **variables})


def test_fixtures(lab: Lab) -> None:
    blocks = re.findall(r"(?ms)^```python\n(.*?)^```$", (ROOT / TESTS_PAGE).read_text(encoding="utf-8"))
    output = run_pytest(lab, [FIXTURES, *blocks], {})
    expect("each test has an empty cluster, whose sessions and members it can end", "6 passed" in output)


def test_fixtures_and_earlier_clients(lab: Lab) -> None:
    member = lab.member().start()
    output = run_pytest(lab, [EARLIER_CLIENTS], cluster_variables(member.endpoint))
    expect("no test changes the developer's cluster", ("3 passed" in output, member.get("jobs/real")), (True, "data"))


def run_examples(lab: Lab, python: str, environment: dict[str, str]) -> None:
    member = lab.member(LONG_LEASES).start()
    # The examples of these two need packages, and run in `test_fixtures` and in web.py.
    pages = sorted(set(ROOT.glob("Sources/Manual/**/python*.md")) - {ROOT / TESTS_PAGE, ROOT / WEB_PAGE})
    for page in ["README.md", *(page.relative_to(ROOT) for page in pages)]:
        blocks = re.findall(
            r"^```python\n(.*?)^```$", (ROOT / page).read_text(encoding="utf-8"), re.DOTALL | re.MULTILINE
        )
        run(
            python, "-c", "\n".join([SLOW_CLOCK, *blocks]), environment=cluster_variables(member.endpoint) | environment
        )
        expect(f"the {len(blocks)} examples of {page} run", len(blocks) > 0)


def test_examples(lab: Lab) -> None:
    run_examples(lab, sys.executable, {})


def test_wheel_and_git(lab: Lab) -> None:
    """PYTHON_INTERPRETER names another Python, such as the oldest that is supported."""
    run(sys.executable, "-m", "pip", "wheel", "-q", "--no-deps", "-w", "wheels", ROOT / PACKAGE)
    # The repository may be a shallow clone, or have changes that are not committed.
    run("mkdir", "-p", f"repository/{os.path.dirname(PACKAGE)}")
    run("cp", "-r", ROOT / PACKAGE, f"repository/{PACKAGE}")
    for words in ["init -q", "add .", "-c user.name=test -c user.email=test@example.org commit -q -m test"]:
        run("git", "-C", "repository", *words.split())
    sources = {
        "wheel": str(next(Path("wheels").glob("*.whl"))),
        "git": f"git+{lab.folder.as_uri()}/repository#subdirectory={PACKAGE}",
    }
    for name, source in sources.items():
        run(os.environ.get("PYTHON_INTERPRETER", sys.executable), "-m", "venv", name)
        run(f"{name}/bin/pip", "install", "-q", source, environment={"PYTHONPATH": ""})
        run_examples(lab, f"{name}/bin/python", {"PYTHONPATH": ""})


def test_slow_reader(lab: Lab) -> None:
    """A member ends a stream that is not read for 30 seconds."""
    with Client(Settings(lab.member().start().url, timeout=60)) as holdfast:
        holdfast.create_topic("t")
        with holdfast.watch("w/", prefix=True) as events, holdfast.subscribe("t") as messages:
            for number in range(12):
                holdfast.put(f"w/{number}", "v" * 1_000_000)
                holdfast.publish("t", "v" * 1_000_000)
            time.sleep(40)
            expect("the watch resumes", all(events.next(60) for _ in range(12)))
            expect("the subscription resumes", all(messages.next(60) for _ in range(12)))
