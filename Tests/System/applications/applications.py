"""Programs that rely on the cluster, while they and its members are killed: the manual's search index, queue workers and partition members.

A second site follows meanwhile, and takes over at the end.

APPLICATIONS_SECONDS  how long processes are killed (12)
APPLICATIONS_SEED     decides the writes and the order of the kills, not their timing (1)
"""

import base64
import collections
import contextlib
import glob
import http.client
import itertools
import json
import os
import random
import signal
import sqlite3
import sys
import threading
import time

from harness import ROOT, Failure, Rejected, attempt, encode, expect, run, wait_until
from harness.checks import DEADLINE_SECONDS
from harness.examples import example

PARTITIONS = 4
TIMEOUT = f"{DEADLINE_SECONDS}s"
FAILURES = (OSError, http.client.HTTPException, Rejected)


class Program:
    """A command of `holdfast` that is started again after it was killed, as by a service manager."""

    def __init__(self, lab, name, *words):
        self.lab, self.name, self.words = lab, name, words
        self.start()

    def start(self):
        self.process = self.lab.start(self.name, self.lab.holdfast, *self.words)

    def kill(self):
        """Kills the command and its guards. SIGSTOP comes first, so that it starts no more guards and their PIDs are not reused."""
        self.process.send_signal(signal.SIGSTOP)
        for path in glob.glob(f"/proc/{self.process.pid}/task/*/children") if self.process.poll() is None else []:
            with contextlib.suppress(OSError), open(path, encoding="utf-8") as children:
                for child in children.read().split():
                    os.kill(int(child), signal.SIGKILL)
        self.process.kill()
        self.process.wait()

    def check_running(self):
        if self.process.poll() is not None:
            raise Failure(f"{self.name} ended with {self.process.returncode}")


class Writer(threading.Thread):
    """Changes documents and adds items. Remembers what was acknowledged."""

    def __init__(self, cluster, seed):
        super().__init__(daemon=True)
        self.cluster, self.random, self.is_stopped = cluster, random.Random(seed), False
        self.items, self.revisions = set(), []
        self.start()

    def run(self):
        for number in itertools.count():
            if self.is_stopped:
                return
            keys = [encode(f"documents/{key}") for key in self.random.sample(range(100 + number), 3)]
            writes = [{"request_put": {"key": key, "value": encode(f"word{number}")}} for key in keys[1:]]
            writes.append({"request_delete_range": {"key": keys[0]}})
            if number % 10 == 0:
                writes.append({"request_put": {"key": encode(f"jobs/t19{number:030}"), "value": encode(str(number))}})
            with contextlib.suppress(*FAILURES):
                header = self.random.choice(self.cluster.members).call("kv/txn", success=writes)["header"]
                self.revisions.append((int(header["revision"]), time.monotonic()))
                self.items |= {str(number)} if number % 10 == 0 else set()
            time.sleep(0.01)

    def stop(self):
        self.is_stopped = True
        self.join()


def holdfast(cluster, *words):
    return run(cluster.lab.holdfast, "--endpoints", cluster.endpoints, "--timeout", TIMEOUT, *words)


def documents(member):
    found = member.call("kv/range", key=encode("documents/"), range_end=encode("documents0")).get("kvs", [])
    return {base64.b64decode(pair["key"]): base64.b64decode(pair["value"]).decode() for pair in found}


def indexed():
    with contextlib.closing(sqlite3.connect("index.db", timeout=60)) as index:
        return dict(index.execute("select key, text from documents"))


def lines(path):
    with contextlib.suppress(FileNotFoundError), open(path, encoding="utf-8") as file:
        return file.read().split()
    return []


def start_programs(lab, first, second):
    def command(name, *words, then):
        return Program(lab, name, *words, "--endpoints", first.endpoints, "--ttl", "2s", "--", *then)

    # The lock on a file fails if the program of another member still runs for the partition.
    own = 'flock -n "partition-$HOLDFAST_PARTITION" sleep 86400; [ $? != 1 ] || echo "$HOLDFAST_PARTITION" >> overlaps'
    index = f'echo "$HOLDFAST_FEED_STEP" >> steps; exec {sys.executable} -S index.py index.db'
    return [program for number in range(2) for program in [
        command(f"indexer-{number}", "feed", "follow", "search", "documents/", "--prefix", then=["sh", "-c", index]),
        command(f"worker-{number}", "queue", "work", "jobs", "--attempts", "100", then=["sh", "-c", 'echo "$(cat)" >> done']),
        command(f"owner-{number}", "partition", "join", "work", f"owner-{number}", then=["sh", "-c", own]),
    ]] + [Program(lab, "mirror", "mirror", "start", "--from", first.endpoints, "--to", second.endpoints)]


def disturb(first, second, programs, seconds, chance):
    """Kills something about once a second."""
    def restart_member(cluster):
        number = chance.randrange(3)
        cluster.members[number].kill()
        time.sleep(chance.random())
        cluster.members[number].launch()

    def restart_programs(chosen):
        for program in chosen:
            program.check_running()
            program.kill()
        time.sleep(chance.random())
        for program in chosen:
            program.start()

    def restart_everything():
        first.kill()
        restart_programs(programs)
        first.start()

    def outage():
        first.kill()
        time.sleep(2.5)
        first.start()

    def compact():
        """While the indexers and the mirror are down, so that they must start from a snapshot."""
        readers = [program for program in programs if program.name.startswith(("indexer", "mirror"))]
        for program in readers:
            program.kill()
        time.sleep(0.3)
        with contextlib.suppress(*FAILURES):
            first.members[0].call("kv/compaction", revision=first.members[0].revision())
        for program in readers:
            program.start()

    common = [("a member", lambda: restart_member(first)), ("a member of the second site", lambda: restart_member(second)),
              ("a program", lambda: restart_programs([chance.choice(programs)]))]
    faults = common + [("everything", restart_everything), ("all members", outage), ("a compaction", compact)]
    counts, began, shown = collections.Counter(), time.monotonic(), 0
    # Each fault happens once, and then the common ones more often.
    for name, fault in itertools.chain(faults, iter(lambda: chance.choice(common * 6 + faults), None)):
        if sum(counts.values()) >= len(faults) and time.monotonic() - began > seconds:
            return counts
        time.sleep(0.4 + chance.random())
        fault()
        counts[name] += 1
        if time.monotonic() - began > shown + 60:
            shown += 60
            print(f"      {shown} s: {sum(counts.values())} faults", flush=True)


def check_programs(first, programs, writer):
    def status():
        for program in programs:
            program.check_running()
        return json.loads(holdfast(first, "queue", "status", "jobs", "-w", "json"))

    wait_until("the queue is empty", lambda: status() == {"waiting": 0, "taken": 0, "failed": 0, "failed_items": []})
    done = lines("done")
    expect(f"each of {len(writer.items)} items was processed, {len(done) - len(set(done))} of them again", writer.items - set(done), set())
    stored = documents(first.members[0])
    wait_until("the index has the documents", lambda: status() and indexed() == stored)
    # On a slow machine all earlier steps can be snapshots.
    first.members[0].put("documents/last")
    stored = documents(first.members[0])
    wait_until("the index follows a change", lambda: status() and indexed() == stored and "changes" in lines("steps"))
    steps = collections.Counter(lines("steps"))
    expect(f"the index has all {len(stored)} documents and no others, after {steps['changes']} batches and {steps['reset']} snapshots", steps["changes"] > 0)
    wait_until("each partition has a program", lambda: status() and len(locked_files("partition-*")) == PARTITIONS)
    expect("no partition had two programs at a time", lines("overlaps"), [])


def locked_files(pattern):
    with open("/proc/locks", encoding="utf-8") as locks:
        text = locks.read()
    return [path for path in glob.glob(pattern) if f":{os.stat(path).st_ino} " in text]


def test_killed_commands(lab):
    """SIGKILL to a command must kill the process group of its program. A file lock shows whether a process of that group still runs."""
    cluster = lab.cluster(1).start()
    holdfast(cluster, "partition", "configure", "work", "--partitions", "1")
    holdfast(cluster, "queue", "put", "jobs", "item")
    for words in ("lock job", "elect boss one", "service register web one", "queue work jobs", "feed follow search none", "partition join work one"):
        path = f"held-by-{words.split()[0]}"
        program = Program(lab, path, *words.split(), "--endpoints", cluster.endpoints, "--timeout", TIMEOUT, "--",
                          "sh", "-c", f"sleep 0.3; flock {path} sleep 600")
        try:
            wait_until(f"the program of `{words}` runs", lambda: program.check_running() or locked_files(path))
            program.process.kill()
            wait_until(f"the program of `{words}` ends", lambda: not locked_files(path))
        finally:
            program.kill()
        expect(f"SIGKILL to `{words}` ends its program", program.process.returncode, -signal.SIGKILL)
    holdfast(cluster, "lock", "daemon", "--keep-daemons", "--", "sh", "-c", "setsid sh -c 'until [ -e ended ]; do sleep 0.1; done; echo done > daemon' >/dev/null 2>&1 &")
    run("touch", "ended")
    wait_until("a daemon that is to be kept goes on", lambda: lines("daemon"))


def check_takeover(lab, first, second, seed):
    def mirror(*words, timeout=TIMEOUT):
        return attempt(lab.holdfast, "mirror", *words, "--to", second.endpoints, "--timeout", timeout, "-w", "json")

    goal = first.members[0].revision()
    wait_until("the mirror is level", lambda: json.loads(mirror("status").stdout or "{}").get("revision", 0) >= goal)
    expect("no takeover while the first site responds", "the first site responds" in mirror("takeover", "--from", first.endpoints).stderr)
    writer = Writer(first, seed)
    wait_until("the first site accepts writes", lambda: len(writer.revisions) >= 50)
    first.kill()
    writer.stop()
    asked = time.monotonic()
    # It asks the first site until the timeout.
    done = mirror("takeover", "--from", first.endpoints, timeout="10s")
    expect(f"the second site takes over: {done.stdout.strip()}{done.stderr}", done.returncode, 0)
    result = json.loads(done.stdout)
    lost = [moment for revision, moment in writer.revisions if revision > result["kept_through"]]
    expect(f"the {len(lost)} acknowledged writes that are lost are younger than the stated lag",
           [moment for moment in lost if moment < asked - result["lag_milliseconds"] / 1000], [])
    first.flags = []
    kept = [pair for pair in first.start().members[0].keys(result["kept_through"]) if "lease" not in pair]
    expect(f"it has exactly the {len(kept)} keys of that revision", second.members[0].keys(), kept)
    expect("its revisions are higher than all of the first site", second.members[0].put("first") > 1 << 40)
    table = json.loads(holdfast(second, "partition", "members", "work", "-w", "json"))
    expect("it has the partition group, whose members have ended with their leases", table["members"], [])


def test_faults_and_takeover(lab):
    seconds, seed = int(os.environ.get("APPLICATIONS_SECONDS", "12")), os.environ.get("APPLICATIONS_SEED", "1")
    with open("index.py", "w", encoding="utf-8") as file:
        file.write(example(f"{ROOT}/Sources/Manual/tasks/coordinate/feeds.md", "python", "sqlite3"))
    timing = ["--heartbeat-interval", "50", "--election-timeout", "500", "--connection-threads", "1"]
    first = lab.cluster(name="first", flags=[*timing, "--auto-compaction-mode", "revision", "--auto-compaction-retention", "1000"]).start()
    second = lab.cluster(name="second", flags=timing).start()
    holdfast(first, "partition", "configure", "work", "--partitions", PARTITIONS)
    programs = start_programs(lab, first, second)
    try:
        writer = Writer(first, seed)
        counts = disturb(first, second, programs, seconds, random.Random(seed))
        writer.stop()
        print(f"      {len(writer.revisions)} transactions; faults: " + ", ".join(f"{name} {count}" for name, count in counts.items()))
        for member in first.members:
            member.wait_until_ready()
        check_programs(first, programs, writer)
        check_takeover(lab, first, second, seed)
    finally:
        for program in programs:
            program.kill()
