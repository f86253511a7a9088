"""See .ci/applications."""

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
import subprocess
import sys
import threading
import time

from harness.examples import example
from servers import Cluster, Lab, Rejected, encode, expect, run, wait_until

PARTITIONS = 4
FAILURES = (OSError, http.client.HTTPException, Rejected)


class Program:
    """A command of `holdfast` that is started again after it was killed, as by a service manager."""

    def __init__(self, name, *command):
        self.name, self.command = name, command
        self.start()

    def start(self):
        with open(f"{self.name}.log", "ab") as log:
            self.process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self):
        """Kills the command and its children. SIGSTOP comes first, so that it starts no more children and their PIDs are not reused."""
        self.process.send_signal(signal.SIGSTOP)
        for path in glob.glob(f"/proc/{self.process.pid}/task/*/children") if self.process.poll() is None else []:
            with contextlib.suppress(OSError), open(path, encoding="utf-8") as children:
                for child in children.read().split():
                    os.killpg(int(child), signal.SIGKILL)
        self.process.kill()
        self.process.wait()

    def check_running(self):
        if self.process.poll() is not None:
            raise SystemExit(f"FAILED: {self.name} ended with {self.process.returncode}:\n{run('tail', '-n', '5', f'{self.name}.log')}")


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
                writes.append({"request_put": {"key": encode(f"jobs/{number:09}"), "value": encode(str(number))}})
            with contextlib.suppress(*FAILURES):
                header = self.random.choice(self.cluster.members).call("kv/txn", success=writes)["header"]
                self.revisions.append((int(header["revision"]), time.monotonic()))
                self.items |= {str(number)} if number % 10 == 0 else set()
            time.sleep(0.01)

    def stop(self):
        self.is_stopped = True
        self.join()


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
        return Program(name, lab.holdfast, *words, "--endpoints", first.endpoints, "--ttl", "2s", "--", *then)

    # The lock on a file fails if the program of another member still runs for the partition.
    own = 'flock -n "partition-$HOLDFAST_PARTITION" sleep 86400; [ $? != 1 ] || echo "$HOLDFAST_PARTITION" >> overlaps'
    index = f'echo "$HOLDFAST_FEED_STEP" >> steps; exec {sys.executable} -S index.py index.db'
    return [program for number in range(2) for program in [
        command(f"indexer-{number}", "feed", "follow", "search", "documents/", "--prefix", then=["sh", "-c", index]),
        command(f"worker-{number}", "queue", "work", "jobs", "--attempts", "100", then=["sh", "-c", 'echo "$(cat)" >> done']),
        command(f"owner-{number}", "partition", "join", "work", f"owner-{number}", then=["sh", "-c", own]),
    ]] + [Program("mirror", lab.holdfast, "mirror", "start", "--from", first.endpoints, "--to", second.endpoints)]


def disturb(first, second, programs, seconds, chance):
    """Kills something about once a second."""
    def restart_member(cluster):
        number = chance.randrange(3)
        cluster.members[number].kill()
        time.sleep(chance.random())
        cluster.start_member(number)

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


def check_programs(lab, first, programs, writer):
    def status():
        for program in programs:
            program.check_running()
        return json.loads(run(lab.holdfast, "queue", "status", "jobs", "-w", "json", "--endpoints", first.endpoints))

    wait_until("the queue is empty", lambda: status() == {"waiting": 0, "taken": 0, "failed": 0, "failed_items": []})
    done = lines("done")
    expect(f"each of {len(writer.items)} items was processed, {len(done) - len(set(done))} of them again", writer.items - set(done), set())
    stored = documents(first.members[0])
    wait_until("the index has the documents", lambda: status() and indexed() == stored)
    steps = collections.Counter(lines("steps"))
    expect(f"the index has all {len(stored)} documents and no others, after {steps['changes']} batches and {steps['reset']} snapshots", steps["changes"] > 0)
    wait_until("each partition has a program", lambda: status() and len(locked_files("partition-*")) == PARTITIONS)
    expect("no partition had two programs at a time", lines("overlaps"), [])


def locked_files(pattern):
    with open("/proc/locks", encoding="utf-8") as locks:
        text = locks.read()
    return [path for path in glob.glob(pattern) if f":{os.stat(path).st_ino} " in text]


def check_killed_commands(lab, cluster):
    """SIGKILL to a command must kill the process group of its program. A file lock shows whether a process of that group still runs."""
    run(lab.holdfast, "partition", "configure", "work", "--partitions", "1", "--endpoints", cluster.endpoints)
    run(lab.holdfast, "queue", "put", "jobs", "item", "--endpoints", cluster.endpoints)
    for words in ("lock job", "elect boss one", "service register web one", "queue work jobs", "feed follow search none", "partition join work one"):
        path = f"held-by-{words.split()[0]}"
        program = Program(path, lab.holdfast, *words.split(), "--endpoints", cluster.endpoints, "--",
                          "sh", "-c", f"sleep 0.3; flock {path} sleep 600")
        try:
            wait_until(f"the program of `{words}` runs", lambda: program.check_running() or locked_files(path))
            program.process.kill()
            wait_until(f"the program of `{words}` ends", lambda: not locked_files(path))
        finally:
            program.kill()
        expect(f"SIGKILL to `{words}` ends its program", program.process.returncode, -signal.SIGKILL)
    run(lab.holdfast, "lock", "daemon", "--endpoints", cluster.endpoints, "--", "sh", "-c", "(sleep 0.5; echo done > daemon) >/dev/null 2>&1 &")
    wait_until("what a program has left in the background goes on after a normal end", lambda: lines("daemon"))


def check_takeover(lab, first, second, seed):
    def mirror(*words):
        return subprocess.run([lab.holdfast, "mirror", *words, "--to", second.endpoints, "--timeout", "2s", "-w", "json"],
                              capture_output=True, text=True, check=False)

    goal = first.members[0].revision()
    wait_until("the mirror is level", lambda: json.loads(mirror("status").stdout or "{}").get("revision", 0) >= goal)
    expect("no takeover while the first site responds", "the first site responds" in mirror("takeover", "--from", first.endpoints).stderr)
    writer = Writer(first, seed)
    time.sleep(1)
    first.kill()
    writer.stop()
    asked = time.monotonic()
    done = mirror("takeover", "--from", first.endpoints)
    expect(f"the second site takes over: {done.stdout.strip()}{done.stderr}", done.returncode, 0)
    result = json.loads(done.stdout)
    lost = [moment for revision, moment in writer.revisions if revision > result["kept_through"]]
    expect(f"the {len(lost)} acknowledged writes that are lost are younger than the stated lag",
           [moment for moment in lost if moment < asked - result["lag_milliseconds"] / 1000], [])
    first.program = [lab.holdfast, "serve"]
    kept = [pair for pair in first.start().members[0].keys(result["kept_through"]) if "lease" not in pair]
    expect(f"it has exactly the {len(kept)} keys of that revision", second.members[0].keys(), kept)
    expect("its revisions are higher than all of the first site", second.members[0].put("first") > 1 << 40)
    table = json.loads(run(lab.holdfast, "partition", "members", "work", "-w", "json", "--endpoints", second.endpoints))
    expect("it has the partition group, whose members have ended with their leases", table["members"], [])


def main(binary, port, root, seconds, seed):
    with Lab(binary, None, port) as lab:
        alone = Cluster(lab, "alone", [binary, "serve"], size=1).start()
        check_killed_commands(lab, alone)
        alone.kill()
        with open("index.py", "w", encoding="utf-8") as file:
            file.write(example(f"{root}/Sources/Manual/feeds.md", "python", "sqlite3"))
        timing = ["--heartbeat-interval", "50", "--election-timeout", "500", "--connection-threads", "1"]
        first = Cluster(lab, "first", [binary, "serve", *timing, "--auto-compaction-mode", "revision", "--auto-compaction-retention", "1000"]).start()
        second = Cluster(lab, "second", [binary, "serve", *timing], 6).start()
        run(binary, "partition", "configure", "work", "--partitions", str(PARTITIONS), "--endpoints", first.endpoints)
        programs = start_programs(lab, first, second)
        try:
            writer = Writer(first, seed)
            counts = disturb(first, second, programs, int(seconds), random.Random(seed))
            writer.stop()
            print(f"      {len(writer.revisions)} transactions; faults: " + ", ".join(f"{name} {count}" for name, count in counts.items()))
            for member in first.members:
                member.wait_until_ready()
            check_programs(lab, first, programs, writer)
            check_takeover(lab, first, second, seed)
        finally:
            for program in programs:
                program.kill()


main(*sys.argv[1:])
