"""Moves a store from a real etcd to Holdfast, back to etcd and to Holdfast again, through their snapshot files, and compares keys, history,
leases, users and roles after each step. Then restores data directories of etcd, and files that must be rejected."""

import gzip
import json
import os
import pathlib
import random
import shutil
import time

from harness import attempt, encode, expect, rejection, run, skip

PASSWORDS = {"root": "root-secret", "ann": "ann-secret"}
LEASES = [7, 2**62 + 1]


def new_member(lab, name, server=None):
    """The only member of a cluster, not started yet. The name is that of its data directory."""
    member = lab.member("--bcrypt-cost", "4", name=name, server=server)
    member.directory = pathlib.Path(name)
    return member


def restored(lab, file, name, *flags, server=None):
    member = new_member(lab, name, server)
    member.restore(file, *flags)
    return member.start()


def change(member, generator, count):
    """Puts, deletions and transactions, with values around the size of a page."""
    for _ in range(count):
        key = f"app/{generator.randrange(60)}"
        value = generator.randbytes(generator.choice([0, 10, 100, 2100, 4100, 20000]))
        kind = generator.randrange(6)
        if kind == 0:
            member.call("kv/deleterange", key=encode(key), range_end=encode(key + "5"))
        elif kind == 1:
            member.put_all((f"batch/{number}", value[:50]) for number in generator.sample(range(9000), 100))
        else:
            member.put(key, value, generator.choice([0, 0] + LEASES))


def fill(member):
    for lease in LEASES:
        member.call("lease/grant", ID=lease, TTL=3000 + lease % 10)
    change(member, random.Random(1), 300)
    member.put(b"\0\xff binary", bytes(range(256)))
    member.put("long", "x" * 1_200_000)
    for user, password in PASSWORDS.items():
        member.call("auth/user/add", name=user, password=password)
    member.call("auth/user/add", name="by-certificate", options={"no_password": True})
    for role, user in [("root", "root"), ("app", "ann"), ("all", "by-certificate"), ("app", "by-certificate")]:
        rejection(lambda name=role: member.call("auth/role/add", name=name))
        member.call("auth/user/grant", user=user, role=role)
    member.call("auth/role/grant", name="app", perm={"permType": 2, "key": encode("app/"), "range_end": encode("app0")})
    member.call("auth/role/grant", name="app", perm={"permType": 0, "key": encode("long")})
    member.call("auth/role/grant", name="all", perm={"permType": 1, "key": encode(b"\0"), "range_end": encode(b"\0")})
    member.call("auth/enable")
    member.log_in("root", PASSWORDS["root"])


def contents(member, compacted=None):
    """Everything that a client can read. With `compacted`, also the history from that revision on."""
    member.log_in("ann", PASSWORDS["ann"])
    found = {"a write without permission": "permission denied" in rejection(member.put, "long")}
    member.log_in("root", PASSWORDS["root"])
    found["keys"] = member.keys()
    found["leases"] = {}
    for lease in member.call("lease/leases").get("leases", []):
        state = member.call("lease/timetolive", ID=lease["ID"], keys=True)
        found["leases"][lease["ID"]] = (state["grantedTTL"], int(state["TTL"]) > 2500, sorted(state.get("keys", [])))
    found["users"] = {user: member.call("auth/user/get", name=user).get("roles")
                      for user in member.call("auth/user/list")["users"]}
    found["roles"] = {role: member.call("auth/role/get", role=role).get("perm")
                      for role in member.call("auth/role/list")["roles"] if role != "root"}
    if compacted:
        found["revision"] = member.revision()
        found["keys at the compacted revision"] = member.keys(compacted)
        found["a read before it"] = "compacted" in rejection(member.keys, compacted - 1)
        found["events"] = member.events(compacted + 1, max(int(key["mod_revision"]) for key in found["keys"]))
    return found


def compare(what, member, expected, compacted=None):
    found = contents(member, compacted)
    for part in found:
        if found[part] != expected[part]:
            expect(f"{what}: {part}", found[part], expected[part])
    counts = ", ".join(f"{len(found[part])} {part}" for part in ["keys", "events", "leases", "users"] if part in found)
    print(f"  ok  {what}: {counts}", flush=True)


def as_root(member):
    return ["--endpoints", member.endpoint, "--user", f"root:{PASSWORDS['root']}", "--command-timeout", "60s", "--dial-timeout", "60s"]


def compare_status(lab, etcd, file):
    theirs, ours = (json.loads(run(program, "snapshot", "status", file, "-w", "json")) for program in [etcd.file_tool, lab.holdfast])
    fields = ["hash", "revision", "totalSize"]
    expect(f"both print the same status of {file}", [ours[name] for name in fields], [theirs[name] for name in fields])


def expect_rejected(lab, what, file, *words, name="rejected"):
    member = new_member(lab, name)
    before = sorted(os.listdir(member.directory.parent))
    done = attempt(lab.holdfast, "snapshot", "restore", file, *member.identity())
    missing = [word for word in (file, *words) if word not in done.stderr]
    expect(f"rejected: {what}", (done.returncode, done.stderr if missing else "", sorted(os.listdir(member.directory.parent))), (1, "", before))
    return done


def from_etcd(lab, etcd):
    member = new_member(lab, "first", etcd).start()
    fill(member)
    compacted = member.put("mark")
    change(member, random.Random(2), 100)
    member.put("last")
    member.call("kv/compaction", revision=compacted, physical=True)
    expected = contents(member, compacted)
    run(etcd.client, *as_root(member), "snapshot", "save", "etcd.db")
    expect_rejected(lab, "the data directory of an etcd that runs", "first", "running")
    member.stop()
    compare_status(lab, etcd, "etcd.db")

    os.symlink("etcd.db", "latest.db")
    began = time.time() - 1
    member = restored(lab, "latest.db", "raised")
    compare("etcd's snapshot with raised revisions", member, expected)
    expect("the revision is the time of day", began * 1e6 <= member.revision() <= time.time() * 1e6)
    expect("older revisions are compacted", "compacted" in rejection(member.keys, expected["revision"]))
    member.stop()

    member = restored(lab, "etcd.db", "expired", "--expire-leases")
    without_leases = {**expected, "leases": {}, "keys": [key for key in expected["keys"] if "lease" not in key]}
    compare("with --expire-leases", member, without_leases)
    member.stop()

    member = restored(lab, "etcd.db", "ours", "--keep-revisions")
    compare("with --keep-revisions", member, expected, compacted)
    return member, compacted


def back_to_etcd(lab, etcd, member, compacted):
    change(member, random.Random(3), 100)
    member.put("last")
    # The newest revisions change no key that etcd has.
    run(lab.holdfast, "topic", "configure", "orders", *as_root(member))
    run(lab.holdfast, "topic", "publish", "orders", "first order", *as_root(member))
    expected = contents(member, compacted)
    run(etcd.client, *as_root(member), "snapshot", "save", "ours.db")
    member.stop()
    compare_status(lab, etcd, "ours.db")

    member = restored(lab, "ours.db", "second", server=etcd)
    compare("etcd, restored from our backup", member, expected, compacted)
    run(etcd.client, *as_root(member), "snapshot", "save", "unchanged.db")
    # etcd rebalances the pages that we wrote when it deletes from them.
    change(member, random.Random(4), 50)
    member.call("kv/deleterange", key=encode("batch/"), range_end=encode("batch0"))
    member.call("lease/revoke", ID=LEASES[0])
    later = member.put("last")
    member.call("kv/compaction", revision=later - 1, physical=True)
    run(etcd.client, *as_root(member), "defrag")
    changed = contents(member, later - 1)
    run(etcd.client, *as_root(member), "snapshot", "save", "changed.db")
    member.stop()

    expect_rejected(lab, "registries that may contradict the keys", "changed.db", "--keep-registries or --drop-registries")
    cases = [
        ("etcd has not written", "unchanged.db", [], "", True, expected, compacted),
        ("etcd has written", "changed.db", ["--drop-registries"], "left out", False, changed, later - 1),
        ("with --keep-registries", "changed.db", ["--keep-registries"], "etcd has written or raised its revision since", True, changed, later - 1),
    ]
    for number, (what, file, flags, words, has_topic, state, floor) in enumerate(cases):
        member = new_member(lab, f"again{number}")
        output = member.restore(file, "--keep-revisions", *flags)
        member.start()
        compare(f"back again, {what}", member, state, floor)
        topics = run(lab.holdfast, "topic", "list", *as_root(member))
        expect("the topic and the note about it", ("orders" in topics, words in output, "note:" in output),
               (has_topic, True, bool(words)))
        member.stop()


def data_directories(lab, etcd):
    source = new_member(lab, "stopped", etcd).start()
    source.put("key", "acknowledged")
    source.stop()
    for number, path in enumerate(["stopped", "stopped/member/snap/db"]):
        member = restored(lab, path, f"converted{number}", "--keep-revisions")
        expect(f"{path} of a member that was stopped", [key["value"] for key in member.keys()], [encode("acknowledged")])
        member.stop()
    shutil.copy("stopped/member/snap/db", "copy.db")
    expect_rejected(lab, "a copy of the database without its log", "copy.db", "--skip-hash-check")

    # The database stays behind the log, as it does for up to 100 ms by default.
    member = source.start("--backend-batch-interval", "1h")
    member.put("key", "only in the log")
    member.kill()
    expect_rejected(lab, "the database of a member that was killed", "stopped", "may lack acknowledged writes")
    expect("--skip-hash-check names the loss", "are lost" in new_member(lab, "behind").restore("stopped", "--skip-hash-check"))


def corrupt_alarm(lab, etcd):
    """After an alarm the database of etcd 3.4 seems to be behind its log, and is rejected for that."""
    member = new_member(lab, "alarmed", etcd).start()
    member.put("key")
    member.call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    member.stop()
    member = new_member(lab, "alarmed")
    process = member.launch("--force-new-cluster").process
    expect("a CORRUPT alarm stops --force-new-cluster", (process.exit_code(), "--ignore-alarm" in process.output()), (1, True))
    expect("the way out works", len(member.start("--force-new-cluster", "--ignore-alarm").keys()), 1)
    member.stop()


def invalid_files(lab):
    whole = pathlib.Path("etcd.db").read_bytes()
    files = [
        ("cut off", whole[:len(whole) // 2], "incomplete"), ("damaged", whole[:9000] + b"damage" + whole[9006:], "SHA-256"),
        ("compressed", gzip.compress(whole[:9000]), "gzip"), ("text", b"name: m1\n" * 100, "neither"), ("empty", b"", "empty"),
    ]
    for what, data, words in files:
        pathlib.Path("invalid.db").write_bytes(data)
        expect_rejected(lab, what, "invalid.db", words)
    os.mkfifo("pipe.db")
    expect_rejected(lab, "a pipe", "pipe.db", "not a regular file")


def full_disk(lab):
    with lab.small_disk("small", "1m") as is_mounted:
        if not is_mounted:
            skip("etcd-files: a restore to a full disk: no file system can be mounted")
            return
        done = expect_rejected(lab, "a snapshot that is larger than the free disk", "etcd.db", "free", name="small/full")
        expect("it prints no result", done.stdout, "")


def kubernetes_habit(lab):
    """The command of Kubernetes' documentation names only a directory; the member then starts with its usual flags."""
    os.symlink(lab.holdfast, "etcdutl")
    run("./etcdutl", "--data-dir", "habit", "snapshot", "restore", "etcd.db")
    member = new_member(lab, "habit")
    member.cluster.add()
    process = member.launch().process
    expect("it does not start as one of several members", (process.exit_code(), "cluster of one member" in process.output()), (1, True))
    member = new_member(lab, "habit").start()
    member.log_in("root", PASSWORDS["root"])
    expect("a restore through the name etcdutl, with etcd's defaults", member.put("key") > 2**40)
    member.stop()


def snapshot_files(lab, etcd):
    print(f"etcd {etcd.version}")
    back_to_etcd(lab, etcd, *from_etcd(lab, etcd))
    data_directories(lab, etcd)
    invalid_files(lab)
    full_disk(lab)
    kubernetes_habit(lab)
