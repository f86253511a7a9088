#!/usr/bin/env python3
"""Runs the same command lines as etcdctl 3.5, as `holdfast` through a link named etcdctl, and as `holdfast`, each against a server of its
own, and prints a table of what they print alike. Through the link everything has to be the same; what `holdfast` itself does otherwise
on purpose is listed here with the reason.
"""

import os
import re
import subprocess
import sys

from harness import Lab
from harness.programs import etcd_3_5

# Where scripts of ours rely on something else: the arguments that matter, and why.
OURS = [
    (["--hex"], "--hex also reads hexadecimal; --print-hex prints it"),
    (["--keys-only"], "no empty lines for values that were not asked for"),
    (["lease", "list"], "a lease on each line, without a title"),
    (["lease", "timetolive"], "each key also on a line of its own; an error where there is no lease"),
    (["user", "get", "--detail"], "also lists the roles"), (["role", "get", "root"], "says that root has all permissions"),
    (["watch", "--"], "does not print what it runs a program for"),
    (["lock"], "prints a fencing token"), (["elect"], "prints a fencing token"),
    (["member", "add"], "also prints the command that starts the member"),
    (["-w=json"], "has more members, which scripts of ours read"),
    (["version"], "is a version of Holdfast"), (["endpoint", "health"], "bad news stand among the others"),
]
# Where the link cannot print the same.
KNOWN = {
    "-w=table": "Debian's etcdctl draws lines that etcd's own releases do not",
}


def command_lines():
    """Arguments, and what is typed."""
    yield from ([["put", "foo", "bar"], None], [["put", "foo1", "bar1"], None], [["put", "foo2", "b\\a\"r"], None],
                [["put", "käse", "brötchen\n"], None], [["put", "foo", "new", "--prev-kv"], None],
                [["put", "fromstdin"], "a\nb\n"], [["put", "empty"], ""], [["put", "foo1", "--ignore-value"], None],
                [["put", "none", "--ignore-value"], None], [["put", "foo", "x", "--ignore-lease"], None],
                [["put", "--", "dash", "-x"], None], [["put", "foo", "y", "--lease=1234"], None])
    reads = [["get", "foo"], ["get", "absent"], ["get", "foo", "foo2"], ["get", "foo", "--prefix"],
             ["get", "", "--prefix"], ["get", "foo1", "--from-key"], ["get", "foo", "--prefix", "--limit=1"],
             ["get", "foo", "--prefix", "--order=DESCEND"], ["get", "foo", "--prefix", "--sort-by=modify", "--order=descend"],
             ["get", "foo", "--prefix", "--sort-by=VALUE"], ["get", "foo", "--rev=2"], ["get", "foo", "--rev=9999"],
             ["get", "foo", "--consistency=s"], ["get", "foo", "--print-value-only"],
             ["get", "foo", "--prefix", "--keys-only"], ["get", "foo", "--prefix", "--hex"]]
    for line in reads:
        yield [line, None]
        if "--print-value-only" not in line:
            for form in ("json", "fields", "protobuf"):
                yield [line + [f"-w={form}"], None]
    yield [["get", "foo", "--prefix", "--count-only", "-w=fields"], None]
    txn = 'mod("foo") > "0"\nvalue("foo") != "z"\n\nput foo2 two --prev-kv\nget foo --prefix --limit=1\ndel foo1 --prev-kv\n\nget foo\n\n'
    other = 'version("absent") > "0"\n\nput no no\n\nget foo\ndel absent\n\n'
    for form in ("simple", "json", "fields", "protobuf"):
        yield [["txn", f"-w={form}"], txn]
        yield [["txn", f"-w={form}"], other]
    yield [["txn", "-i"], txn]
    yield from ([["txn"], "\ndel absent"], [["txn"], "\ndel absent\n"], [["txn"], ""])
    for line in (["put", "abcd", "01", "--prev-kv"], ["get", "abcd"], ["del", "abcd", "--prev-kv"], ["member", "list"]):
        for form in ("simple", "json", "fields"):
            yield [line + ["--hex", f"-w={form}"], None]
    yield [["txn"], txn.replace("\n", "\r\n")]
    for form in ("simple", "json", "fields", "protobuf"):
        yield [["del", "foo1", "--prev-kv", f"-w={form}"], None]
        yield [["put", "foo1", form], None]
    yield from ([["del", "absent"], None], [["del", "a", "c"], None], [["del", "fo", "--prefix", "--prev-kv"], None])
    yield [["watch", "w", "--rev=1", "--", "sh", "-c", "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE; exit 1"], None]
    yield from ([["compaction", "5"], None], [["compaction", "4"], None], [["compaction", "x"], None],
                [["compaction", "6", "--physical"], None], [["get", "foo", "--rev=3"], None])
    for form in ("simple", "json", "fields"):
        yield [["lease", "grant", "100", f"-w={form}"], None]
    yield from ([["lease", "revoke", "1234"], None], [["lease", "timetolive", "1234"], None], [["lease", "list"], None],
                [["lease", "keep-alive", "--once", "1234"], None])
    for form in ("simple", "table", "json", "fields"):
        for line in (["member", "list"], ["endpoint", "status"], ["endpoint", "health"], ["endpoint", "hashkv"]):
            yield [line + [f"-w={form}"], None]
    yield from ([["endpoint", "health", "--cluster"], None], [["defrag"], None], [["alarm", "list"], None],
                [["alarm", "disarm"], None], [["alarm", "disarm", "-w=json"], None], [["move-leader", "123"], None], [["version"], None],
                [["member", "add", "m9", "--peer-urls=http://127.0.0.1:9", "--learner"], None])
    yield from ([["lock", "l", "echo", "hi"], None], [["lock", "l", "--", "sh", "-c", "exit 7"], None])
    yield from ([["user", "add", "ann:secret"], None], [["user", "add", "ann:secret"], None], [["role", "add", "reader"], None],
                [["role", "grant-permission", "reader", "read", "a/", "--prefix"], None],
                [["role", "grant-permission", "reader", "readwrite", "k"], None],
                [["role", "grant-permission", "reader", "write", "x", "--from-key"], None],
                [["role", "get", "reader"], None], [["role", "get", "reader", "-w=json"], None],
                [["role", "get", "reader", "-w=fields"], None], [["role", "list"], None], [["role", "list", "-w=fields"], None],
                [["user", "grant-role", "ann", "reader"], None], [["user", "get", "ann"], None],
                [["user", "get", "ann", "--detail"], None], [["role", "get", "reader", "--hex"], None],
                *([["user", "get", "ann", "--detail", f"-w={form}"], None] for form in ("json", "fields")),
                [["user", "get", "ann", "-w=json"], None], [["user", "list"], None],
                [["role", "revoke-permission", "reader", "k"], None], [["user", "revoke-role", "ann", "reader"], None],
                [["role", "delete", "reader"], None], [["user", "delete", "ann"], None], [["user", "add", "root:pw"], None],
                [["auth", "status"], None], [["auth", "enable"], None], [["get", "foo"], None],
                [["get", "foo", "--user=root:pw"], None], [["get", "foo", "--user=root", "--password=pw"], None],
                [["auth", "status", "--user=root:pw", "-w=json"], None], [["role", "get", "root", "--user=root:pw"], None],
                [["auth", "disable", "--user=root:pw"], None])


def without_names(raw, arguments):
    """Without ids, terms, addresses, sizes and times, which differ between servers."""
    if "-w=protobuf" in arguments and raw[:1] == b"\n":
        return b"header " + raw[2 + raw[1]:]
    text = raw.decode("utf-8", "replace")
    text = re.sub(r'"(cluster_id|member_id|raft_term|ID|id|leader|raftIndex|raftTerm|raftAppliedIndex|dbSize|dbSizeInUse|hash|memberID)":\d+', r'"\1":N', text)
    text = re.sub(r'"(ClusterID|MemberID|RaftTerm|ID|Leader|RaftIndex|RaftAppliedIndex|DBSize|Hash)" : \d+', r'"\1" : N', text)
    text = re.sub(r"\b[0-9a-f]{10,16}\b", "ID", text)
    text = re.sub(r"127\.0\.0\.1:\d{4,5}\b", "ADDRESS", text)
    # In the order of ids, which are random; short ones have spaces before.
    text = re.sub(r"(?<=INITIAL_CLUSTER=\")[^\"]*", lambda found: ",".join(sorted(found[0].split(","))), text)
    text = re.sub(r"(Member|cluster) +", r"\1 ", text)
    text = re.sub(r"etcdctl version: 3\.5\.\d+", "etcdctl version: 3.5.N", text)
    text = re.sub(r"\d+(\.\d+)?(ms|µs|s)\b", "TIME", text)
    text = re.sub(r"\d+(\.\d+)? [kM]?B\b", "SIZE", text)
    # Columns of tables and of hashes follow from them.
    if "-w=table" in arguments:
        text = re.sub(r"[ -]+", " ", text)
    if arguments[:2] in (["endpoint", "status"], ["endpoint", "hashkv"]) and "-w=json" not in arguments:
        text = re.sub(r"\b(\d+|ID)\b", "N", text)
    return text.encode()


class Program:
    def __init__(self, name, path, endpoint):
        self.name, self.path, self.endpoint = name, path, endpoint

    def run(self, arguments, text):
        # Both variables, so that a release that does not know one of them asks no other cluster.
        environment = {"PATH": os.environ["PATH"], "HOME": "/nonexistent", "ETCDCTL_ENDPOINTS": self.endpoint,
                       "HOLDFAST_ENDPOINTS": self.endpoint}
        try:
            done = subprocess.run([self.path, *arguments], input=(text or "").encode(), capture_output=True, timeout=30,
                                  env=environment)
        except subprocess.TimeoutExpired as error:
            return "timeout", error.stdout or b""
        return done.returncode == 0, without_names(done.stdout, arguments)


def main():
    with Lab() as lab:
        link = lab.folder / "etcdctl"
        link.symlink_to(lab.holdfast)
        paths = {"etcdctl": etcd_3_5().client, "link": link, "holdfast": lab.holdfast}
        members = [lab.member().launch() for _ in paths]
        for member in members:
            member.wait_until_ready().put("w", "1")
        code = compare([Program(name, path, member.endpoint) for (name, path), member in zip(paths.items(), members)])
        for member in members:
            member.stop()
        return code


def compare(programs):
    counts = {"same": 0, "ours": 0, "DIFFERENT": 0}
    print(f"{'through a link':15} {'holdfast':10} command")
    for arguments, text in command_lines():
        answers = [one.run(arguments, text) for one in programs]
        command = " ".join(arguments)
        known = next((reason for start, reason in KNOWN.items() if all(word in arguments for word in start.split())), None)
        ours = next((reason for words, reason in OURS if all(word in arguments for word in words)), None)
        if arguments == ["txn"] and not text.replace("\r", "").endswith("\n\n"):
            ours = "a script may end without its empty lines"
        linked = "same" if answers[1] == answers[0] else "ours" if known else "DIFFERENT"
        own = "same" if answers[2] == answers[0] else "ours" if ours or known else "DIFFERENT"
        reason = known if linked == "ours" else ours if own == "ours" else ""
        print(f"{linked:15} {own:10} {command!r}" + (f"   ({reason})" if reason else ""))
        counts[linked] += 1
        counts[own] += 1
        if "DIFFERENT" in (linked, own):
            for one, answer in zip(programs, answers):
                print(f"    {one.name:9} {answer}")
    print(", ".join(f"{count} {name}" for name, count in counts.items()))
    return 1 if counts["DIFFERENT"] else 0


sys.exit(main())
