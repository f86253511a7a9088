#!/usr/bin/env python3
"""Runs each command and flag of etcdctl in each output format: as etcdctl 3.5, as `holdfast` through a link named etcdctl, and as `holdfast`, each against a server of its
own, and prints a table of what they print alike. Through the link everything has to be the same; what `holdfast` itself does otherwise
on purpose is listed here with the reason.
"""

import contextlib
import json
import os
import re
import select
import signal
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
    (["compaction"], "prints the response"), (["alarm", "disarm"], "prints the header"),
    (["version"], "is a version of Holdfast"), (["endpoint", "health"], "bad news stand among the others"),
]
# Where the link cannot print the same.
KNOWN = {
    "-w=table": "Debian's etcdctl draws lines that etcd's own releases do not",
    "lease -w=protobuf": "etcdctl prints only the header of the response",
    "alarm disarm -w=fields": "etcdctl crashes if there is no alarm",
}
FORMATS = ["simple", "json", "fields", "protobuf", "table"]
# Commands and flags that change no response that is printed in a format.
ELSEWHERE = {
    "help", "completion", "check", "make-mirror", "snapshot restore", "defrag --data-dir", "--help", "--write-out", "--endpoints",
    "--cacert", "--cert", "--key", "--insecure-skip-tls-verify", "--discovery-srv", "--discovery-srv-name",
}


def command_lines():
    """Arguments, and what is typed. LEASE and MEMBER stand for the last ones that were granted and added."""
    def each(*lines):
        return ((line.split(), None) for line in lines)

    yield from each("put foo bar", "put foo1 bar1", "put foo new --prev-kv", "put foo1 --ignore-value", "put none --ignore-value",
                    "put foo x --ignore-lease", "put -- dash -x", "put foo y --lease=1234")
    yield from ((["put", "foo2", "b\\a\"r"], None), (["put", "käse", "brötchen\n"], None), (["put", "fromstdin"], "a\nb\n"),
                (["put", "empty"], ""), (["get", "", "--prefix"], None))
    yield from each("get foo", "get absent", "get foo foo2", "get foo1 --from-key", "get foo --rev=2", "get foo --rev=9999",
                    "get foo --consistency=s", "get foo --print-value-only", "get foo --prefix",
                    *(f"get foo --prefix {flags}" for flags in (
                        "--limit=1", "--order=DESCEND", "--sort-by=modify --order=descend", "--sort-by=VALUE", "--keys-only", "--hex",
                        "--count-only")))
    txn = 'mod("foo") > "0"\nvalue("foo") != "z"\n\nput foo2 two --prev-kv\nget foo --prefix --limit=1\ndel foo1 --prev-kv\n\nget foo\n\n'
    other = 'version("absent") > "0"\n\nput no no\n\nget foo\ndel absent\n\n'
    for typed in (txn, other, txn.replace("\n", "\r\n"), "\ndel absent", "\ndel absent\n", ""):
        yield ["txn"], typed
    yield ["txn", "--interactive"], txn
    yield from each("put abcd 01 --prev-kv --hex", "get abcd --hex", "del abcd --prev-kv --hex", "member list --hex",
                    "put foo1 again", "del foo1 --prev-kv", "del absent", "del a c --range", "del a c", "del fo --prefix --prev-kv",
                    "put z 1", "del y --from-key --prev-kv", "put w 2", "put w1 3")
    yield ["watch", "w", "--rev=1", "--", "sh", "-c", "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE; exit 1"], None
    yield from each("watch w --rev=1 --prev-kv", "watch w --rev=1 --prefix --progress-notify", "watch w --rev=1 --hex")
    yield ["watch", "--interactive"], "watch w --rev=1\n"
    yield from each("compaction 5", "compaction 4", "compaction x", "compaction 6 --physical", "get foo --rev=3",
                    "lease list", "lease grant 100", "put leased 1 --lease=LEASE", "lease timetolive LEASE",
                    "lease timetolive LEASE --keys", "lease list", "lease keep-alive --once LEASE", "lease keep-alive LEASE",
                    "put e/LEASE leader --lease=LEASE", "elect e --listen", "del e/LEASE",
                    "lease revoke LEASE", "lease revoke 1234", "lease timetolive 1234", "lease keep-alive --once 1234",
                    "member list", "endpoint status", "endpoint health", "endpoint hashkv", "endpoint hashkv --rev=8",
                    *(f"endpoint {name} --cluster" for name in ("status", "health", "hashkv")),
                    "defrag", "defrag --cluster", "alarm list", "alarm disarm", "move-leader 123", "version",
                    "member add m9 --peer-urls=http://127.0.0.1:9 --learner", "member update MEMBER --peer-urls=http://127.0.0.1:8",
                    "member promote MEMBER", "member remove MEMBER", "snapshot save backup", "snapshot status absent",
                    "lock l echo hi", "lock l --ttl=5")
    yield ["lock", "l", "--", "sh", "-c", "exit 7"], None
    yield from each("elect e proposal")
    yield ["user", "add", "bob", "--interactive=false"], "secret\n"
    yield ["user", "passwd", "bob", "--interactive=false"], "other\n"
    yield from each("user add ann:secret", "user add ann:secret", "user add cy --new-user-password=secret", "user add di --no-password",
                    "role add reader", "role grant-permission reader read a/ --prefix", "role grant-permission reader readwrite k",
                    "role grant-permission reader write x --from-key", "role get reader", "role get reader --hex", "role list",
                    "user grant-role ann reader", "user get ann", "user get ann --detail", "user list",
                    "role revoke-permission reader k", "role revoke-permission reader a/ --prefix",
                    "role revoke-permission reader x --from-key", "user revoke-role ann reader", "role delete reader", "user delete ann",
                    "user add root:pw", "auth status", "auth enable", "get foo", "get foo --user=root:pw",
                    "get foo --user=root --password=pw", "auth status --user=root:pw", "role get root --user=root:pw",
                    "auth disable --user=root:pw",
                    *(f"get w {flag}" for flag in ("--command-timeout=9s", "--dial-timeout=9s", "--keepalive-time=20s", "--debug",
                                                   "--keepalive-timeout=9s", "--insecure-transport", "--insecure-discovery")))


def check_coverage(etcdctl):
    """Fails if the help of etcdctl has a command or a flag that is neither compared nor explained."""
    def section(title, *command):
        text = subprocess.run([etcdctl, *command, "--help"], capture_output=True, text=True, check=False).stdout
        return text.partition(f"\n{title}:\n")[2].partition("\n\n")[0]

    lines = [[word.partition("=")[0] for word in arguments] for arguments, _ in command_lines()]
    missing = []
    for command in [[]] + [row.split("\t")[1].split() for row in section("COMMANDS").splitlines()]:
        used = {word for line in lines if line[:len(command)] == command for word in line}
        for word in command[-1:] + re.findall(r"^ +(?:-\w, )?(--[a-z-]+)", section("OPTIONS", *command), re.MULTILINE):
            if word not in used and not ELSEWHERE.intersection([word, " ".join(command), " ".join(command + [word]), *command[:1]]):
                missing.append(" ".join(command + [word]))
    assert not missing, f"not compared: {missing}"


def protobuf_fields(raw):
    """The fields of a message as texts, with N for IDs; None if it is no message."""
    def number():
        nonlocal raw
        digits = re.match(rb"[\x80-\xff]*[\x00-\x7f]", raw)[0]
        raw = raw[len(digits):]
        return sum((byte & 127) << 7 * place for place, byte in enumerate(digits))

    fields = []
    try:
        while raw:
            tag, value = number(), number()
            if tag & 7 == 2 and value <= len(raw):
                inner, raw = raw[:value], raw[value:]
                fields.append(f"{tag >> 3}:{protobuf_fields(inner) or inner}")
            elif tag & 7 == 0:
                fields.append(f"{tag >> 3}:{'N' if 2 ** 32 < value < 2 ** 64 - 1 else value}")
            else:
                return None
    except TypeError:
        return None
    return fields


def without_names(raw, arguments):
    """Without ids, terms, addresses, sizes and times, which differ between servers."""
    if "-w=protobuf" in arguments:
        # Prompts and titles come before the message.
        raw = re.sub(rb"^(compares:.*?failure requests[^\n]*|User: \w+\n)\n", b"", raw, flags=re.DOTALL)
    fields = protobuf_fields(raw) if "-w=protobuf" in arguments else None
    if "-w=protobuf" in arguments and fields is None and raw[:1] == b"\n":
        # Other output follows the message. Its header has the IDs.
        raw = raw[2 + raw[1]:]
    text = raw.decode("utf-8", "replace") if fields is None else " ".join(sorted(fields) if arguments[0] == "member" else fields)
    if arguments[0] in ("lock", "elect"):
        text = re.sub(r'"(key|lease|Lease)" ?: ?[^,\n}]*', r'"\1":N', text)
    if arguments[0] == "member" and "-w=json" in arguments and "--hex" not in arguments and text:
        listed = json.loads(text)
        text = json.dumps(listed | {"members": sorted(listed["members"], key=lambda one: "name" in one)}, separators=(",", ":"))
    text = re.sub(r'"(cluster_id|member_id|raft_term|ID|id|leader|raftIndex|raftTerm|raftAppliedIndex|dbSize|dbSizeInUse|hash|memberID)":\d+', r'"\1":N', text)
    text = re.sub(r'"(ClusterID|MemberID|RaftTerm|ID|Leader|RaftIndex|RaftAppliedIndex|DBSize|Hash)" : \d+', r'"\1" : N', text)
    if arguments[:2] == ["lease", "timetolive"]:
        text = re.sub(r'("ttl":|"TTL" : )[1-9]\d\b', r"\1TIME", text)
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


def runs_until_stopped(arguments):
    if arguments[0] == "lock":
        return len([word for word in arguments if not word.startswith("-")]) == 2
    return arguments[0] in ("elect", "watch") and "--" not in arguments or (
        arguments[:2] == ["lease", "keep-alive"] and "--once" not in arguments)


class Program:
    def __init__(self, name, path, endpoint, folder):
        self.name, self.path, self.endpoint, self.folder = name, path, endpoint, folder
        self.ids = {}
        self.error = ""

    def start(self, path, arguments):
        # Both variables, so that a release that does not know one of them asks no other cluster.
        environment = {"PATH": os.environ["PATH"], "HOME": "/nonexistent", "ETCDCTL_ENDPOINTS": self.endpoint,
                       "HOLDFAST_ENDPOINTS": self.endpoint}
        return subprocess.Popen([path, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                env=environment, cwd=self.folder)

    def look_up(self, name):
        if name not in self.ids:
            listed = json.loads(self.start(etcd_3_5().client, [name.lower(), "list", "-w=json"]).communicate(timeout=30)[0])
            found = [one["id"] for one in listed.get("leases", [])] + [one["ID"] for one in listed.get("members", []) if one.get("isLearner")]
            self.ids[name] = f"{(found or [1])[0]:x}"
        return self.ids[name]

    def run(self, arguments, text):
        if self.name == "holdfast" and arguments[0] == "lock" and arguments[1] in ("-w=fields", "-w=protobuf"):
            # Only the lock of etcd has a key to print.
            arguments = ["lock", "--etcd", *arguments[1:]]
        process = self.start(self.path, [re.sub("LEASE|MEMBER", lambda found: self.look_up(found[0]), word) for word in arguments])
        stopped = False
        if runs_until_stopped(arguments):
            process.stdin.write((text or "").encode())
            process.stdin.flush()
            text = ""
            select.select([process.stdout, process.stderr], [], [], 30)
            # Until the rest of its first response is printed.
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(0.5)
            stopped = process.poll() is None
            process.send_signal(signal.SIGINT)
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(10)
        try:
            output, error = process.communicate((text or "").encode(), timeout=30)
        except subprocess.TimeoutExpired:
            process.kill()
            return "timeout", process.communicate()[0]
        self.error = error.decode("utf-8", "replace")
        return stopped or process.returncode == 0, without_names(output, arguments)


def main():
    check_coverage(etcd_3_5().client)
    counts = {"same": 0, "ours": 0, "DIFFERENT": 0}
    print(f"{'through a link':15} {'holdfast':10} command")
    for form in FORMATS:
        with Lab() as lab:
            link = lab.folder / "etcdctl"
            link.symlink_to(lab.holdfast)
            paths = {"etcdctl": etcd_3_5().client, "link": link, "holdfast": lab.holdfast}
            members = [lab.member().launch() for _ in paths]
            for member in members:
                member.wait_until_ready().put("w", "1")
            # Each has a folder, because a backup does not replace that of another cluster.
            for name in paths:
                (lab.folder / f"of-{name}").mkdir()
            programs = [Program(name, path, member.endpoint, lab.folder / f"of-{name}")
                        for (name, path), member in zip(paths.items(), members)]
            for arguments, text in command_lines():
                compare(programs, arguments[:1] + [f"-w={form}"] + arguments[1:] if "--" in arguments or arguments[0] == "lock"
                        else arguments + [f"-w={form}"], text, counts)
            for member in members:
                member.stop()
    print(", ".join(f"{count} {name}" for name, count in counts.items()))
    return 1 if counts["DIFFERENT"] else 0


def compare(programs, arguments, text, counts):
    answers = [one.run(arguments, text) for one in programs]
    known = next((reason for start, reason in KNOWN.items() if all(word in arguments for word in start.split())), None)
    if answers[0][0] is False and re.search("not supported as output format|marshal unsupported|only for|only available", programs[0].error):
        known = "etcdctl does not have this format here"
    ours = next((reason for words, reason in OURS if all(word in arguments for word in words)), None)
    if arguments[0] == "txn" and not text.replace("\r", "").endswith("\n\n"):
        ours = "a script may end without its empty lines"
    linked = "same" if answers[1] == answers[0] else "ours" if known else "DIFFERENT"
    own = "same" if answers[2] == answers[0] else "ours" if ours or known else "DIFFERENT"
    reason = known if linked == "ours" else ours if own == "ours" else ""
    print(f"{linked:15} {own:10} {' '.join(arguments)!r}" + (f"   ({reason})" if reason else ""))
    counts[linked] += 1
    counts[own] += 1
    if "DIFFERENT" in (linked, own):
        for one, answer in zip(programs, answers):
            print(f"    {one.name:9} {answer} {one.error[-200:]!r}")


sys.exit(main())
