"""Counts the instructions, allocations, retains, copies and system calls of a request, by stage, on the leader and a follower.

Fails if a sum is more than a tenth above that in budget.json. The counts come from callgrind, so they repeat on a busy machine.
The profiles are in .build/budget. `callgrind_annotate FILE | swift demangle --simplified` lists their functions.
"""

import argparse
import glob
import json
import os
import platform
import shutil

from callgrind import Profile, module
from harness import ROOT, Lab, Server, run, skip
from rounds import BatchRounds, ClaimRounds, DeletionRounds, Rounds, field

HERE = os.path.dirname(os.path.abspath(__file__))
BUDGET = f"{HERE}/budget.json"
PROFILES = ROOT / ".build/budget"
STAGES = {
    "sockets": ["Reactor", "LinuxSystem", "TLS"],
    "HTTP/2 and gRPC": ["HPACK", "HTTP2", "GRPC"],
    "protobuf": ["Protobuf", "CoreMessages", "EtcdAPI", "HoldfastAPI"],
    "services": ["ServiceCore", "LockServices", "NameServices", "PartitionServices", "TopicServices", "UserServices",
                 "OperatorServices", "Services", "Server", "MemberSetup", "Observability"],
    "replica": ["Replica"],
    "Raft and peers": ["Raft", "PeerTransport"],
    "log": ["Storage", "MemberDisk"],
    "state machine": ["Coordination", "Registries", "NameRules", "PartitionRules", "TopicRules", "UserRules",
                      "OldRules", "MVCC", "UnicodeNames"],
}
COUNTED = {
    "allocations": r"malloc|calloc|realloc|posix_memalign|aligned_alloc",
    "retains": r"swift_(bridgeObjectRetain|retain|unownedRetainStrong|weakLoadStrong)(_n)?",
    "copies": r"(__)?mem(cpy|move).*",
    "system calls": r"(__libc_)?(send|sendmsg|recv|read|write|writev|pwrite|pwritev2?|fdatasync|epoll_wait|epoll_ctl|syscall)",
}
VALUE = field(2, bytes(64))
# Connections, requests on each, rounds.
MANY, SINGLE = (64, 4, 16), (1, 1, 256)
BATCHED = (2, 128, 16)


def put(key):
    return field(1, key) + VALUE


def compare_and_put(key):
    """If the key's version is greater than 0, put it, else read it."""
    return field(1, b"\x08\x01" + field(3, key) + b"\x20\x00") + field(2, field(2, put(key))) + field(3, field(1, field(1, key)))


def claim(namespace, name):
    return field(1, field(2, namespace) + field(3, name) + field(4, b"account-7"))


LOADS = {
    "put": (Rounds, "KV/Put", MANY, put),
    "compare and put": (Rounds, "KV/Txn", MANY, compare_and_put),
    "range": (Rounds, "KV/Range", MANY, lambda key: field(1, key)),
    # A message of an unoptimised module, with a known and an unknown field that are repeated.
    "2,000 fields": (Rounds, "Cluster/MemberList", (4, 4, 4), lambda key: b"\x08\x00\x70\x00" * 1000),
    "single put": (Rounds, "KV/Put", SINGLE, put),
    "claim": (ClaimRounds, "Unique/Change", (64, 4, 4), lambda name: claim(b"plain", name)),
    "claim with unicode and lookalike": (ClaimRounds, "Unique/Change", (64, 4, 4), lambda name: claim(b"people", name)),
    # Authentication, quotas and the audit log stay on for the later loads.
    "put with a user": (Rounds, "KV/Put", MANY, put),
    "deployed put": (BatchRounds, "KV/Put", BATCHED, put),
    "audited compare and put": (BatchRounds, "KV/Txn", (4, 64, 8), compare_and_put),
    "audited delete": (DeletionRounds, "KV/DeleteRange", (64, 4, DeletionRounds.ROUNDS - 4), lambda key: field(1, key)),
}


def stage(symbol):
    return next((name for name, modules in STAGES.items() if module(symbol) in modules), None)


def count(cluster, members, name):
    """The number of requests, and a profile of each member while it serves them."""
    kind, method, (connections, streams, measured), request = LOADS[name]
    rounds = kind(members["leader"], f"/{'holdfast.v1' if kind is ClaimRounds else 'etcdserverpb'}.{method}", request, connections, streams)
    rounds.run(4)
    # A linearizable read waits until the follower has applied the warm-up, which must not be counted.
    members["follower"].revision()
    for member in members.values():
        run("callgrind_control", "--zero", str(member.process.pid))
    requests = rounds.run(measured)
    profiles = {}
    for role, member in members.items():
        run("callgrind_control", "--dump", str(member.process.pid))
        [path] = glob.glob(f"callgrind.out.{member.process.pid}.*")
        profiles[role] = Profile(path)
        shutil.move(path, PROFILES / f"{name} {role}".replace(" ", "-"))
    if cluster.leader() is not members["leader"]:
        raise SystemExit("the leader has changed")
    return requests, profiles


def report(title, profile, requests):
    """Prints a table, and returns its sums."""
    columns = {"instructions": profile.instructions(stage)} | {name: profile.calls_of(pattern, stage) for name, pattern in COUNTED.items()}
    sums = {name: round(sum(column.values()) / requests, 2) for name, column in columns.items()}
    print(f"\n{title:<28}" + "".join(f"{name:>14}" for name in columns))
    for name in [*STAGES, None]:
        if columns["instructions"][name] >= requests:
            print(f"  {name or 'other':<26}" + "".join(f"{column[name] / requests:>14,.1f}" for column in columns.values()))
    print(f"  {'all':<26}" + "".join(f"{value:>14,.1f}" for value in sums.values()), flush=True)
    return sums


def measure(lab):
    PROFILES.mkdir(parents=True, exist_ok=True)
    # valgrind 3.19 cannot read Swift's debug information.
    run("strip", "--strip-debug", "-o", PROFILES / "holdfast", lab.holdfast)
    run("clang", "-O2", "-shared", "-fPIC", "-o", "clock.so", f"{HERE}/clock.c")
    with open("clock", "wb") as switch:
        switch.write(b"\0")
    callgrind = ["env", f"LD_PRELOAD={os.getcwd()}/clock.so", "BUDGET_CLOCK=clock",
                 "valgrind", "--tool=callgrind", "--quiet", "--demangle=no", "--fair-sched=yes"]
    # No election while a member is slow.
    timing = ["--heartbeat-interval", "300", "--election-timeout", "3000", "--bcrypt-cost", "4"]
    cluster = lab.cluster(name="budget", server=Server(str(PROFILES / "holdfast"), wrapper=tuple(callgrind)), flags=timing).start()
    for member in cluster.members:
        member.put("ready")
    with open("clock", "r+b") as switch:
        switch.write(b"\1")
    leader = cluster.leader()
    members = {"leader": leader, "follower": cluster[cluster.members.index(leader) - 1]}
    for name, steps in [("plain", ["trim", "ascii-lowercase"]), ("people", ["unicode", "lookalike"])]:
        leader.call("/holdfast/v1/unique/define", namespace={"name": name, "steps": steps})
    found = {}
    for name in LOADS:
        if name == "put with a user":
            leader.enable_authentication("writer", "secret")
            members["follower"].token = leader.token
        if name == "audited compare and put":
            for prefix in ["budget/", "deleted/"]:
                for words in [("audit", "configure", prefix), ("quota", "set", "prefix", prefix, "--keys", "100000")]:
                    run(lab.holdfast, *words, "--endpoints", leader.endpoint, "--user", "root:secret")
        requests, profiles = count(cluster, members, name)
        # A follower may still be applying the last claims.
        for role in ["leader"] if name in ("range", "2,000 fields") or LOADS[name][0] is ClaimRounds else members:
            sums = report(f"{name}, {role}", profiles[role], requests)
            # For a single put, the number of turns depends on the order in which the disk and the followers respond.
            if LOADS[name][2] is not SINGLE:
                found[f"{name}, {role}"] = sums
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--record", action="store_true", help="write budget.json: after an improvement, or with a new toolchain")
    options = parser.parse_args()
    if platform.machine() != "x86_64":
        skip("budget: the counts are those of x86-64")
        return
    with Lab() as lab:
        found = measure(lab)
    if options.record:
        with open(BUDGET, "w", encoding="utf-8") as file:
            print(json.dumps(found, indent=2), file=file)
        return
    with open(BUDGET, encoding="utf-8") as file:
        budget = json.load(file)
    # The 0.1 is for counts near zero, which one more wake-up changes by more than a tenth.
    excess = [f"  {title}: {value:,} {name}, the budget is {budget[title][name]:,}"
              for title, sums in found.items() for name, value in sums.items() if value > 1.1 * budget[title][name] + 0.1]
    if excess:
        raise SystemExit("\nFAILED: more than a tenth above the budget\n" + "\n".join(excess))
    print("\n  ok  every count is within a tenth of its budget")


main()
