"""Loads clusters, and reads what that costs their members."""

import collections
import contextlib
import glob
import json
import re
import shutil
import subprocess

from harness import Server, run
from harness.programs import etcd_3_5, holdfast

LOGIN = "writer:secret"


class Bench:
    def __init__(self, lab, load_program, options):
        self.lab, self.load_program, self.options, self.rounds = lab, load_program, options, options.rounds or 5

    @contextlib.contextmanager
    def cluster(self, name="holdfast", size=3, flags=(), authority=None):
        """A new cluster, whose data is deleted afterwards. With a certificate authority it has TLS everywhere, and a user."""
        server = Server(self.options.peer) if name == "peer" else etcd_3_5() if name.startswith("etcd") else holdfast()
        quiet = ["--log-level", "error"] if server.is_etcd else []
        security = {}
        if authority:
            own, security = authority.issue(name), {"tls": authority.client_context(), "peer_scheme": "https"}
            flags = [*flags, "--cert-file", own.file, "--key-file", own.key, "--peer-cert-file", own.file, "--peer-key-file", own.key,
                     "--peer-trusted-ca-file", authority.file, "--peer-client-cert-auth"]
        cluster = self.lab.cluster(size, name=name, server=server, flags=[*quiet, "--quota-backend-bytes", 8 << 30, *flags], **security).start()
        try:
            if authority:
                cluster.leader().enable_authentication(*LOGIN.split(":"))
            yield cluster
        finally:
            cluster.kill()
            for member in cluster.members:
                shutil.rmtree(member.directory)

    def command(self, member, method, connections=64, streams=4, total=10**9, seconds=3600, **more):
        options = dict(method=method, connections=connections, streams=streams, total=total, seconds=seconds, address=member.endpoint, **more)
        return [self.load_program, "run"] + [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]

    def run(self, *arguments, **options):
        return json.loads(run(*self.command(*arguments, **options)))

    def load(self, cluster, method, *arguments, **options):
        """Loads the leader."""
        return self.with_processor_time(cluster, lambda leader: self.run(leader, method, *arguments, **options))

    def load_with_library(self, cluster, *flags):
        """Loads the cluster with `holdfast bench put`."""
        def load(_):
            result = json.loads(run(self.lab.holdfast, "bench", "put", "--json", "--endpoints", cluster.endpoints, *flags))
            return {"count": result["operations"], "rate": result["per_second"], "p50": result["latency_ms"]["p50"], "refused": result["failed"]}

        return self.with_processor_time(cluster, load)

    def with_processor_time(self, cluster, load):
        """Adds the processor time for a call in µs to the result of a load: of all members, and by role and thread."""
        leader = cluster.leader()
        before = [thread_times(member) for member in cluster.members]
        result = load(leader)
        if result["refused"]:
            raise SystemExit(f"calls were refused: {result['refused']}")
        used = {member: thread_times(member) - times for member, times in zip(cluster.members, before)}
        result["cpu"] = sum(sum(times.values()) for times in used.values()) / result["count"]
        follower = next((member for member in cluster.members if member is not leader), leader)
        for role, member in [("leader", leader), ("follower", follower)]:
            result[role] = {name: time / result["count"] for name, time in used[member].items()}
        return result

    @contextlib.contextmanager
    def beside(self, *command):
        """Runs a load meanwhile."""
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            try:
                yield process
            finally:
                process.kill()


def thread_times(member):
    """In µs, by the name of the thread. The first thread is the event loop."""
    times = collections.Counter()
    for task in glob.glob(f"/proc/{member.process.pid}/task/*"):
        with contextlib.suppress(FileNotFoundError), open(f"{task}/comm", encoding="utf-8") as name, open(f"{task}/schedstat", encoding="utf-8") as statistics:
            is_first = task.endswith(f"/{member.process.pid}")
            times["loop" if is_first else name.read().strip()] += int(statistics.read().split()[0]) / 1000
    return times


def resident_mebibytes(member):
    with open(f"/proc/{member.process.pid}/status", encoding="utf-8") as status:
        return int(re.search(r"VmRSS:\s+(\d+)", status.read())[1]) / 1024


def heading(*titles):
    print("\n| " + " | ".join(titles) + " |\n" + "|---" * len(titles) + "|")


def row(*cells):
    """Numbers get three significant digits."""
    def text(cell):
        return cell if isinstance(cell, str) else f"{cell:,}" if isinstance(cell, int) else f"{float(f'{cell:.3g}'):,.12g}"
    print("| " + " | ".join(map(text, cells)) + " |", flush=True)
