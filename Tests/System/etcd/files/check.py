"""Usage: check.py HOLDFAST ETCD-FOLDER PORT. See ../etcd-files."""

import gzip
import json
import os
import pathlib
import random
import shutil
import subprocess
import sys

from servers import Lab, encode, expect, rejection, run

PASSWORDS = {"root": "root-secret", "ann": "ann-secret"}
LEASES = [7, 2**62 + 1]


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
    return ["--endpoints", member.endpoint, "--user", f"root:{PASSWORDS['root']}", "--command-timeout", "60s"]


def compare_status(lab, file):
    theirs, ours = (json.loads(run(program, "snapshot", "status", file, "-w", "json")) for program in [lab.etcdutl, lab.holdfast])
    fields = ["hash", "revision", "totalSize"]
    expect(f"both print the same status of {file}", [ours[name] for name in fields], [theirs[name] for name in fields])


def restore(lab, file, name, *flags):
    return run(lab.holdfast, "snapshot", "restore", file, *lab.identity(name), *flags)


def expect_rejected(lab, what, file, *words):
    before = sorted(os.listdir())
    done = subprocess.run([lab.holdfast, "snapshot", "restore", file, *lab.identity("rejected")],
                          capture_output=True, text=True, timeout=120, check=False)
    missing = [word for word in (file, *words) if word not in done.stderr]
    expect(f"rejected: {what}", (done.returncode, done.stderr if missing else "", sorted(os.listdir())), (1, "", before))


def from_etcd(lab):
    member = lab.start_etcd("first")
    fill(member)
    compacted = member.put("mark")
    change(member, random.Random(2), 100)
    member.put("last")
    member.call("kv/compaction", revision=compacted, physical=True)
    expected = contents(member, compacted)
    run(lab.etcdctl, *as_root(member), "snapshot", "save", "etcd.db")
    expect_rejected(lab, "the data directory of an etcd that runs", "first", "running")
    member.stop()
    compare_status(lab, "etcd.db")

    os.symlink("etcd.db", "latest.db")
    restore(lab, "latest.db", "raised")
    member = lab.start_holdfast("raised")
    compare("etcd's snapshot with raised revisions", member, expected)
    expect("the revision is raised", member.revision(), expected["revision"] + 2**40)
    expect("older revisions are compacted", "compacted" in rejection(member.keys, expected["revision"]))
    member.stop()

    restore(lab, "etcd.db", "expired", "--expire-leases")
    member = lab.start_holdfast("expired")
    without_leases = {**expected, "leases": {}, "keys": [key for key in expected["keys"] if "lease" not in key]}
    compare("with --expire-leases", member, without_leases)
    member.stop()

    restore(lab, "etcd.db", "ours", "--keep-revisions")
    member = lab.start_holdfast("ours")
    compare("with --keep-revisions", member, expected, compacted)
    return member, compacted


def back_to_etcd(lab, member, compacted):
    change(member, random.Random(3), 100)
    member.put("last")
    # The newest revisions change no key that etcd has.
    run(lab.holdfast, "topic", "configure", "orders", *as_root(member))
    run(lab.holdfast, "topic", "publish", "orders", "first order", *as_root(member))
    expected = contents(member, compacted)
    run(lab.etcdctl, *as_root(member), "snapshot", "save", "ours.db")
    member.stop()
    compare_status(lab, "ours.db")

    run(lab.etcdutl, "snapshot", "restore", "ours.db", *lab.identity("second"))
    member = lab.start_etcd("second")
    compare("etcd, restored from our backup", member, expected, compacted)
    run(lab.etcdctl, *as_root(member), "snapshot", "save", "unchanged.db")
    # etcd rebalances the pages that we wrote when it deletes from them.
    change(member, random.Random(4), 50)
    member.call("kv/deleterange", key=encode("batch/"), range_end=encode("batch0"))
    member.call("lease/revoke", ID=LEASES[0])
    later = member.put("last")
    member.call("kv/compaction", revision=later - 1, physical=True)
    run(lab.etcdctl, *as_root(member), "defrag")
    changed = contents(member, later - 1)
    run(lab.etcdctl, *as_root(member), "snapshot", "save", "changed.db")
    member.stop()

    cases = [
        ("etcd has not written", "unchanged.db", [], "", True, expected, compacted),
        ("etcd has written", "changed.db", [], "--keep-registries restores them", False, changed, later - 1),
        ("with --keep-registries", "changed.db", ["--keep-registries"], "etcd has written since", True, changed, later - 1),
    ]
    for number, (what, file, flags, words, has_topic, state, floor) in enumerate(cases):
        output = restore(lab, file, f"again{number}", "--keep-revisions", *flags)
        member = lab.start_holdfast(f"again{number}")
        compare(f"back again, {what}", member, state, floor)
        topics = run(lab.holdfast, "topic", "list", *as_root(member))
        expect("the topic and the note about it", ("orders" in topics, words in output, "note:" in output),
               (has_topic, True, bool(words)))
        member.stop()


def data_directories(lab):
    member = lab.start_etcd("stopped")
    member.put("key", "acknowledged")
    member.stop()
    for number, path in enumerate(["stopped", "stopped/member/snap/db"]):
        restore(lab, path, f"converted{number}", "--keep-revisions")
        member = lab.start_holdfast(f"converted{number}")
        expect(f"{path} of a member that was stopped", [key["value"] for key in member.keys()], [encode("acknowledged")])
        member.stop()
    shutil.copy("stopped/member/snap/db", "copy.db")
    expect_rejected(lab, "a copy of the database without its log", "copy.db", "--skip-hash-check")

    # The database stays behind the log, as it does for up to 100 ms by default.
    member = lab.start_etcd("stopped", "--backend-batch-interval", "1h")
    member.put("key", "only in the log")
    member.kill()
    expect_rejected(lab, "the database of a member that was killed", "stopped", "may lack acknowledged writes")
    expect("--skip-hash-check names the loss", "are lost" in restore(lab, "stopped", "behind", "--skip-hash-check"))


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
    """In a mount namespace of its own, so that nothing stays mounted."""
    os.mkdir("small")
    small = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs -o size=1m none small && { "$@"; echo "exit $?"; ls -A small; }', "sh"]
    if subprocess.run([*small, "true"], capture_output=True, check=False).returncode != 0:
        with open(os.environ.get("SKIPS_FILE", os.devnull), "a", encoding="ascii") as skips:
            print("etcd-files: a restore to a full disk: no file system can be mounted", file=skips)
        return
    flags = [f"small/{flag}" if before == "--data-dir" else flag for before, flag in zip([""] + lab.identity("full"), lab.identity("full"))]
    done = subprocess.run([*small, lab.holdfast, "snapshot", "restore", "etcd.db", *flags],
                          capture_output=True, text=True, timeout=120, check=False)
    missing = [word for word in ("etcd.db", "free") if word not in done.stderr]
    expect("rejected: a snapshot that is larger than the free disk", (done.stdout, done.stderr if missing else ""), ("exit 1\n", ""))


def kubernetes_habit(lab):
    """The command of Kubernetes' documentation names only a directory; the member then starts with its usual flags."""
    os.symlink(lab.holdfast, "etcdutl")
    run("./etcdutl", "--data-dir", "habit", "snapshot", "restore", "etcd.db")
    several = f"habit=http://127.0.0.1:{lab.port + 1},other=http://127.0.0.1:{lab.port + 2}"
    done = subprocess.run([lab.holdfast, "serve", "--name", "habit", "--data-dir", "habit", "--initial-cluster", several,
                           "--listen-peer-urls", f"http://127.0.0.1:{lab.port + 1}",
                           "--listen-client-urls", f"http://127.0.0.1:{lab.port}"],
                          capture_output=True, text=True, timeout=120, check=False)
    expect("it does not start as one of several members", (done.returncode, "cluster of one member" in done.stderr), (1, True))
    member = lab.start_holdfast("habit")
    member.log_in("root", PASSWORDS["root"])
    expect("a restore through the name etcdutl, with etcd's defaults", member.put("key") > 2**40)
    member.stop()


def main():
    with Lab(*sys.argv[1:]) as lab:
        print(f"etcd {lab.version}")
        back_to_etcd(lab, *from_etcd(lab))
        data_directories(lab)
        invalid_files(lab)
        full_disk(lab)
        kubernetes_habit(lab)


if __name__ == "__main__":
    main()
