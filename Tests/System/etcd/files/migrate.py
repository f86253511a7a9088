"""Moves a running etcd with `holdfast migrate`, and interrupts that in several ways."""

import contextlib
import http.client
import itertools
import random
import re
import select
import signal
import socket
import socketserver
import threading

from check import PASSWORDS, change, compare, contents, fill
from harness import Failure, Rejected, encode, expect, rejection, run, wait_until


class Migration:
    """A `holdfast migrate` in the background."""

    numbers = itertools.count(1)

    def __init__(self, lab, source, target, *flags, timeout="60s"):
        self.process = lab.start(f"migrate{next(self.numbers)}", lab.holdfast, "migrate", "--from", source, "--to", target, "--timeout", timeout, *flags)
        # What has been read so far.
        self.output = ""

    def read_until(self, words):
        def line():
            has_ended = not self.process.is_running()
            found = re.compile(f"{re.escape(words)}.*\n").search(self.process.output(), len(self.output))
            if has_ended and not found:
                raise Failure(f"migrate does not print {words!r}:\n{self.process.output()}")
            return found

        found = wait_until(f"migrate prints {words!r}", line)
        self.output = found.string[:found.end()]
        return self

    def read_until_at(self, revision):
        wait_until(f"migrate is at revision {revision}",
                   lambda: int(self.read_until("following: at").output.split("at revision ")[-1].split(",")[0]) >= revision)

    def end(self, sending=None):
        code = self.process.stop(sending) if sending else self.process.exit_code()
        self.output = self.process.output()
        return code

    def expect(self, what, code, *words):
        found = self.end()
        missing = [word for word in words if word not in self.output]
        expect(what, (found, self.output if missing or found != code else ""), (code, ""))


class Writer(threading.Thread):
    """Writes new keys to any member until it is stopped, and keeps the revision of each acknowledged write."""

    def __init__(self, cluster):
        super().__init__(daemon=True)
        self.cluster, self.acknowledged, self.stops = cluster, {}, threading.Event()
        self.start()

    def run(self):
        for number in range(1_000_000):
            if self.stops.wait(0.002):
                return
            member = self.cluster.members[number % 3]
            with contextlib.suppress(Rejected, OSError, http.client.HTTPException):
                self.acknowledged[encode(f"written/{number}")] = member.put(f"written/{number}")

    def wait_for_more(self):
        count = len(self.acknowledged)
        wait_until("etcd accepts writes", lambda: len(self.acknowledged) > count + 30)

    def lost(self, keys):
        self.stops.set()
        self.join()
        found = {key["key"]: int(key["mod_revision"]) for key in keys}
        return [key for key, revision in self.acknowledged.items() if found.get(key) != revision]


def is_open(member):
    return rejection(member.put, "probe") == "accepted"


def served_keys(member):
    """A member that lags rejects clients until it has applied the end of the migration."""
    wait_until("the member serves clients", lambda: rejection(member.keys) == "accepted")
    return member.keys()


def log_in(cluster):
    for member in cluster.members:
        wait_until("root can log in", lambda member=member: try_log_in(member))


def try_log_in(member):
    with contextlib.suppress(Rejected, OSError, http.client.HTTPException):
        member.log_in("root", PASSWORDS["root"])
    return member.token


def under_load(lab, etcd):
    source = lab.cluster(name="source", server=etcd, flags=["--bcrypt-cost", "4"]).start()
    target = lab.cluster(name="target").start()
    fill(source.members[0])
    log_in(source)
    first, writer = source.members[0], Writer(source)
    # The longest value that etcd accepts, within a few bytes.
    first.put("longest", "x" * (1_572_864 - 64))

    def migrate(*flags):
        return Migration(lab, source.endpoints, target.endpoints, "--user", f"root:{PASSWORDS['root']}", *flags)

    following = migrate("--follow-only").read_until("following")
    # A linearizable read: the member has applied the claim afterwards.
    for member in target.members:
        member.call("maintenance/alarm")
    expect("the target serves no reads or writes",
           ["holdfast migrate" in rejection(call, *arguments) for call, *arguments in [(target.members[0].keys,), (target.members[1].put, "k")]],
           [True, True])
    expect("the target is not ready", target.members[2].fetch("/readyz")[0], 503)
    for number in range(3):
        for cluster in [source, target]:
            cluster.members[number].kill()
            cluster.members[number].launch()
        source.members[number].wait_until_ready()
        log_in(source)
        writer.wait_for_more()
    following.read_until_at(first.revision())
    expect("it follows while every member of both sides is killed and restarted", following.end(signal.SIGKILL), -9)

    change(first, random.Random(5), 50)
    migrate("--follow-only").read_until("continuing the copy").end(signal.SIGTERM)
    change(first, random.Random(6), 50)
    first.call("kv/compaction", revision=first.put("mark"))
    expect("a copy that etcd has compacted past begins again", migrate("--follow-only").read_until("downloading").read_until("following").end(signal.SIGINT), 130)

    last = migrate("--follow-only").read_until("following")
    compacted = first.put("mark")
    change(first, random.Random(7), 50)
    first.call("kv/deleterange", key=encode("batch/"), range_end=encode("batch0"))
    first.call("lease/grant", ID=9, TTL=4000)
    first.put("leased later", lease=9)
    PASSWORDS["ann"] += ", changed"
    first.call("auth/user/changepw", name="ann", password=PASSWORDS["ann"])
    last.read_until_at(first.revision())
    first.call("kv/compaction", revision=compacted)
    moving = migrate()
    moving.expect("the switch under load", 0, "continuing the copy", "The new cluster is open")
    print("      " + moving.output.splitlines()[-2])
    last.expect("the run that it took over from fails", 1)
    log_in(target)
    expect(f"none of {len(writer.acknowledged)} acknowledged writes is lost", writer.lost(served_keys(target.members[0])), [])
    expect("etcd stays closed", is_open(first), False)
    compare("the target", target.members[1], closed_contents(first, compacted), compacted)
    migrate().expect("a second run changes nothing", 0, "already finished")
    migrate("--abort").expect("it cannot be aborted any more", 1, "cannot be aborted")
    revision = target.members[1].revision()
    target.kill()
    log_in(target.start())
    expect("the target restarts, and continues with the next revision", target.members[2].put("new"), revision + 1)


def closed_contents(member, compacted):
    """A closed etcd reports its alarm before it checks permissions."""
    return {**contents(member, compacted), "a write without permission": True}


class CutLink(socketserver.ThreadingTCPServer):
    """A proxy in front of a member of the target. It forwards no more requests once etcd has a new alarm."""

    daemon_threads = True

    def __init__(self, member, source):
        super().__init__(("127.0.0.1", 0), None)
        self.member, self.source, self.is_cut = member, source, threading.Event()
        self.known = self.alarms()
        self.endpoint = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def alarms(self):
        return {alarm["memberID"] for alarm in self.source.call("maintenance/alarm").get("alarms", []) if alarm["alarm"] == "CORRUPT"}

    def finish_request(self, request, _):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.member.port)) as upstream:
            while True:
                ready = select.select([request, upstream], [], [])[0][0]
                data = ready.recv(1 << 20)
                if not data:
                    return
                if ready is upstream:
                    request.sendall(data)
                elif self.is_cut.is_set() or self.alarms() - self.known:
                    self.is_cut.set()
                else:
                    upstream.sendall(data)


def interrupted_switch(lab, etcd):
    source = lab.member(name="single", server=etcd).start()
    for lease in range(1, 201):
        source.call("lease/grant", ID=lease, TTL=600)
    source.put("key", lease=1)
    target = lab.cluster(name="second").start()

    def migrate(*flags):
        return Migration(lab, source.endpoint, target.endpoints, *flags)

    def stopped(timeout="60s"):
        """A run that has stopped the writes of etcd, and cannot reach the target any more."""
        link = CutLink(target.members[0], source)
        migration = Migration(lab, source.endpoint, link.endpoint, timeout=timeout)
        wait_until("the alarm is raised", link.is_cut.is_set)
        return migration

    stopped("5s").expect("the network is cut: etcd is opened again", 1, "etcd accepts writes again")
    expect("etcd is open", is_open(source))
    expect("Ctrl-C opens etcd again", (stopped().end(signal.SIGINT), is_open(source)), (130, True))
    expect("kill -9 leaves etcd closed", (stopped().end(signal.SIGKILL), is_open(source)), (-9, False))
    migrate("--abort").expect("--abort", 0, "cleared the alarm")
    expect("etcd is open, and the target is empty", (is_open(source), served_keys(target.members[0])), (True, []))
    stopped().end(signal.SIGKILL)
    migrate().expect("a run after kill -9 finishes", 0, "cleared the alarm", "200 leases")
    expect("both sides have the same keys, and only the target is open",
           (served_keys(target.members[0]), is_open(source), is_open(target.members[0])), (source.keys(), False, True))
    target.kill()

    other = lab.cluster(name="third", flags=["--quota-backend-bytes", "1000000"]).start()
    Migration(lab, source.endpoint, other.endpoints).expect("rejected: a second target", 1, "CORRUPT alarm", "moved elsewhere")
    run(etcd.client, "--endpoints", source.endpoint, "--command-timeout", "60s", "--dial-timeout", "60s", "alarm", "disarm")
    expect("`etcdctl alarm disarm` opens etcd", is_open(source))
    Migration(lab, other.endpoints, source.endpoint).expect("rejected: Holdfast as the source", 1, "--from is a Holdfast cluster")
    Migration(lab, source.endpoint, source.endpoint).expect("rejected: etcd as the target", 1, "--to is etcd")
    source.put("long", "x" * 1_100_000)
    Migration(lab, source.endpoint, other.endpoints).expect("rejected: more than the quota", 1, "--quota-backend-bytes", "has not stopped the writes")
    Migration(lab, source.endpoint, other.endpoints, "--abort").expect("--abort", 0)
    served_keys(other.members[0])
    other.members[0].put("own")
    Migration(lab, source.endpoint, other.endpoints).expect("rejected: a target with keys", 1, "needs a new one")
