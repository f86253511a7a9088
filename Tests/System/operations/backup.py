"""A cluster is backed up under load and restored as another one. Then one of its members continues alone."""

import contextlib
import json
import re
import time
from pathlib import Path

from harness import ROOT, Cluster, Lab, Member, attempt, expect, free_port, programs, run, wait_until
from harness.writer import Writer


def microseconds() -> int:
    """The time of day, from which the revisions of a new history go on."""
    return time.time_ns() // 1000


def etcdctl(member: Member) -> list[str]:
    return ["etcdctl", "--endpoints", member.endpoint, "--dial-timeout=60s", "--command-timeout=60s"]


def count_keys(member: Member) -> int:
    return len(re.findall(r"^key\d+$", run(*etcdctl(member), "get", "--prefix", "key", "--keys-only"), re.MULTILINE))


def save_under_load(lab: Lab, old: Cluster) -> int:
    """Writes the files `backup` and `by-etcdctl`, and returns a revision that both contain."""
    for number in range(1, 51):
        old[number % 3].put(f"key{number}", f"value{number}")
    # Enough for many chunks.
    for number in range(40):
        old[0].put(f"long{number}", "x" * 100_000)
    old[1].put("leased", lease=old[0].call("lease/grant", TTL=3600)["ID"])
    first = old[0].revision()
    with contextlib.ExitStack() as stack:
        for writer in [stack.enter_context(Writer(lab.holdfast, member.endpoint)) for member in old]:
            writer.wait_for_writes(4)
        run(*etcdctl(old[2]), "snapshot", "save", "by-etcdctl")
        run(lab.holdfast, "snapshot", "save", "backup", "--endpoint", old[0].endpoint)
    for file in ["by-etcdctl", "backup"]:
        size = Path(file).stat().st_size
        expect(f"{file} has the values in whole pages, and a hash", (size > 4_000_000, size % 512), (True, 32))
        saved = json.loads(run(lab.holdfast, "snapshot", "status", file, "--write-out", "json"))["revision"]
        expect(f"{file} is of a revision during the load", first <= saved <= old[0].revision())
    print(run(lab.holdfast, "snapshot", "status", "backup"), end="")
    return first


def check_rejections(lab: Lab, existing: Member, new: Member) -> None:
    def is_rejected(file: str, member: Member) -> bool:
        return attempt(lab.holdfast, "snapshot", "restore", file, *member.identity()).returncode != 0

    backup = Path("backup").read_bytes()
    Path("short").write_bytes(backup[:1000])
    Path("long").write_bytes(backup + b"x")
    Path("changed").write_bytes(backup.replace(b"value7", b"value8"))
    for file in ["short", "long", "changed", "absent"]:
        expect(f"the {file} file is rejected", is_rejected(file, new))
    expect("a rejected restore leaves no directory", new.directory.exists(), False)
    expect("the directory of an existing member is not replaced", is_rejected("backup", existing))


def check_restored(new: Cluster, old_revision: int) -> None:
    before = microseconds()
    new.start()
    for member in new:
        expect(f"{member.name} has the keys, but not that of the lease",
               (member.get("key7"), count_keys(member), member.get("leased")), ("value7", 50, None))
    expect("the leases are gone", run(*etcdctl(new[0]), "lease", "list"), "found 0 leases\n")
    revision = new[0].revision()
    expect("the revision is above all old ones", old_revision < before < revision < microseconds())
    for earlier in [old_revision, revision - 1]:
        for command in ["get", "watch"]:
            done = attempt(*etcdctl(new[0]), command, "key7", f"--rev={earlier}")
            expect(f"{command} at revision {earlier} finds it compacted", "compacted" in done.stdout + done.stderr)
    expect("a write follows the raised revision", new[1].put("after", "restore"), revision + 1)
    new[1].call("lease/grant", TTL=3600)
    # These reads wait for the last write, so that the hashes are of the same revision.
    expect("all members have it", [member.get("after") for member in new], ["restore"] * 3)
    hashes = [json.loads(run(*etcdctl(member), "endpoint", "hashkv", "-w", "json")) for member in new]
    expect("their hashes are equal", len({one[0]["HashKV"]["hash"] for one in hashes}), 1)


def check_survivor(cluster: Cluster) -> None:
    lost, survivor, _ = cluster
    lost.put("last", "acknowledged")
    expect("the last write is read at the survivor", survivor.get("last"), "acknowledged")
    revision = survivor.revision()
    cluster.kill()
    before = microseconds()
    survivor.start("--force-new-cluster")
    expect("the survivor has all keys", (survivor.get("last"), count_keys(survivor)), ("acknowledged", 50))
    expect("its revision is above all old ones", revision < before < survivor.revision() < microseconds())
    lost.launch().process.wait_for_output("peer rejected the connection.*a different cluster")
    added = cluster.add()
    run(*etcdctl(survivor), "member", "add", added.name, "--peer-urls", added.peer_url)
    added.launch("--initial-cluster-state", "existing", among=[survivor, added]).wait_until_ready()
    expect("a new member joins the survivor", added.get("last"), "acknowledged")
    expect("all stop cleanly", {member.stop() for member in cluster if member.is_running()}, {0})


def test_restore_and_force_new_cluster(lab: Lab) -> None:
    old, new = lab.cluster(name="old").start(), lab.cluster(name="new")
    old_revision = save_under_load(lab, old)
    check_rejections(lab, old[0], new[0])
    check_restored(new.restore("backup"), old_revision)
    expect("the old cluster is undisturbed", old[0].get("key7"), "value7")
    old.kill()
    expect("restored members stop cleanly", [member.stop() for member in new], [0, 0, 0])
    expect("they start again with what was written", new.start()[2].get("after"), "restore")
    check_survivor(new)


def test_backup_of_0_2_0(lab: Lab) -> None:
    member = lab.member()
    member.restore(ROOT / "Tests/Core/ReplicaTests/Fixtures/0.2.0/backup")
    expect("a backup of that release has its data", member.start().get("key/00"), "value 69 " + "x" * 29)


def test_backup_of_unfit_members(lab: Lab) -> None:
    def save(*members: Member, name: str = "backup") -> tuple[int, str, int]:
        """Returns the exit code, the messages, and the number of keys in the file."""
        endpoints = ",".join(member.endpoint for member in members)
        done = attempt(lab.holdfast, "snapshot", "save", name, "--endpoints", endpoints,
                       *(["--rescue"] if name == "rescued" else []))
        status = json.loads(run(lab.holdfast, "snapshot", "status", name, "--write-out", "json"))
        return done.returncode, done.stderr, status["totalKey"]

    cluster = lab.cluster().start()
    behind, second, third = cluster
    second.put("early")
    expect("the first member has the early key", behind.get("early"), "value")
    joining = cluster.add()
    run(*etcdctl(second), "member", "add", joining.name, "--learner", "--peer-urls", joining.peer_url)
    # The leader dials a port at which the new member does not listen.
    joining.peer_port = free_port()
    joining.launch("--initial-cluster-state", "existing").process.wait_for_output("ready to serve clients")
    behind.stop()
    second.put("late")
    # A member stores its commit index with its next entry.
    second.call("lease/grant", TTL=3600)
    third.call("lease/grant", TTL=3600)
    expect("a member that joins is passed over", save(joining, third), (0, "", 2))
    code, message, keys = save(joining)
    expect("alone it gives no backup, and the file stays", (code, "has not received" in message, keys), (1, True, 2))

    login = ["--endpoints", joining.endpoint, "--user", "root:x", "--timeout", "10s"]
    status = attempt(lab.holdfast, "endpoint", "status", *login)
    expect("a command with a login says that the member joins", "is joining" in status.stdout + status.stderr)

    second.kill()
    third.kill()
    # Neither reaches the other, so there is no quorum.
    for member in [behind, third]:
        member.peer_port = free_port()
        member.launch().process.wait_for_output("ready to serve clients")
    code, message, keys = save(behind)
    expect("without a quorum a save fails, and the file stays", (code, "--rescue" in message, keys), (1, True, 2))
    done = attempt(*etcdctl(behind), "snapshot", "save", "by-etcdctl")
    expect("so does that of etcdctl", (done.returncode != 0, Path("by-etcdctl").exists()), (True, False))
    code, message, keys = save(joining, behind, third, name="rescued")
    expect("a rescue saves the newest state", (code, third.endpoint in message, keys), (0, True, 2))
    code, message, keys = save(behind, name="rescued")
    expect("a rescue replaces no file", (code, "exists" in message, keys), (1, True, 2))


def test_learner_gives_a_backup(lab: Lab) -> None:
    cluster = lab.cluster(size=1).start()
    learner = cluster.add()
    run(*etcdctl(cluster[0]), "member", "add", learner.name, "--learner", "--peer-urls", learner.peer_url)
    learner.launch("--initial-cluster-state", "existing")
    wait_until("it has joined", lambda: attempt(lab.holdfast, "snapshot", "save", "first", "--endpoints",
                                                learner.endpoint).returncode == 0)
    revision = cluster[0].put("key")
    run(lab.holdfast, "snapshot", "save", "backup", "--endpoints", learner.endpoint)
    status = json.loads(run(lab.holdfast, "snapshot", "status", "backup", "--write-out", "json"))
    expect("it has the last write", status["revision"], revision)


def test_later_backup_of_etcd_is_not_replaced(lab: Lab) -> None:
    old, new = (lab.member(name=name, server=programs.etcd_3_5()).start() for name in ["old", "new"])
    for number in range(200):
        revision = old.put(f"key/{number}", "x" * 1000)
    run(lab.holdfast, "snapshot", "save", "backup", "--endpoints", old.endpoint)
    done = attempt(lab.holdfast, "snapshot", "save", "backup", "--endpoints", new.endpoint)
    expect("the error names its revision", (done.returncode, f"revision {revision}," in done.stderr), (1, True))


def test_backup_of_a_restored_member_without_quorum(lab: Lab) -> None:
    old = lab.cluster().start()
    old[0].put("key")
    backup = old.save_backup()
    old.kill()
    alone = lab.cluster(name="restored")[0]
    alone.restore(backup)
    alone.launch().process.wait_for_output("ready to serve clients")
    done = attempt(lab.holdfast, "snapshot", "save", "again", "--endpoints", alone.endpoint, "--timeout", "60s",
                   "--rescue")
    expect("it can be rescued", (done.returncode, "may lack" in done.stderr), (0, True))
    status = json.loads(run(lab.holdfast, "snapshot", "status", "again", "--write-out", "json"))
    expect("the backup has the key", status["totalKey"], 1)


def test_only_regular_files_are_replaced(lab: Lab) -> None:
    member = lab.member().start()
    run("mkfifo", "pipe")
    Path("link").symlink_to("elsewhere")
    for name in ["pipe", "link", "./"]:
        done = attempt(lab.holdfast, "snapshot", "save", name, "--endpoints", member.endpoint, "--dial-timeout=60s")
        expect(name, (done.returncode, "Name a regular file" in done.stderr, Path(name).is_file()), (1, True, False))


def test_backups_that_cannot_work_stop_the_start(lab: Lab) -> None:
    Path("file").touch()
    for flags, cause in [(["--backup-directory", "file"], "Not a directory"),
                         (["--backup-directory", "backups", "--backup-command", lab.folder / "file",
                           "--backup-log-interval", "10s"], "can execute")]:
        member = lab.member().launch(*flags)
        expect(cause, (member.process.exit_code(), cause in member.process.output(), member.directory.exists()),
               (1, True, False))


def test_backup_command_needs_the_log(lab: Lab) -> None:
    process = lab.member().launch("--backup-directory", "backups", "--backup-command", "/bin/true").process
    expect("the start fails", (process.exit_code(), "set --backup-log-interval" in process.output()), (2, True))


def test_default_directory_of_etcd_is_not_passed_over(lab: Lab) -> None:
    member = lab.member(name="old")
    member.directory = lab.folder / f"{member.name}.etcd"
    member.start().stop()
    Path("member.yaml").write_text(f"name: {member.name}\n")
    for flags in [["--name", member.name], ["--config-file", "member.yaml", "--data-dir", "new"]]:
        done = attempt(lab.holdfast, "serve", *flags, *member.listeners(), seconds=60)
        expect(done.stderr, (done.returncode, f"but {member.name}.etcd has" in done.stderr), (1, True))
