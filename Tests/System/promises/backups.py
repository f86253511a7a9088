"""Scheduled backups whose disk or folder does not fit the cluster."""

import contextlib
import json
import re
import shutil
from pathlib import Path

from shell import Shell

from harness import Lab, Rejected, expect, skip, wait_until


def put_and_wait(sh: Shell, value: str, known: str = "") -> tuple[int, str]:
    """Returns the revision of a new write, and the folder that can restore it, which is not the known one."""
    revision = sh.member.put("key", value)

    def folders() -> set[str]:
        ranges = json.loads(sh("holdfast snapshot list backups -w json || echo []"))
        return {str(Path(one["path"]).parent) for one in ranges if one.get("last_revision", 0) >= revision} - {known}

    return revision, wait_until("the write can be restored", folders).pop()


def test_data_directory_is_set_back(lab: Lab) -> None:
    sh = Shell(member := lab.member("--backup-directory", "backups", "--backup-interval", "8760h").start())
    put_and_wait(sh, "first")
    member.stop()
    shutil.copytree(member.directory, "copy")
    member.start()
    for _ in range(30):
        member.put("key", "abandoned")
    _, old = put_and_wait(sh, "abandoned")
    member.stop()
    shutil.rmtree(member.directory)
    shutil.copytree("copy", member.directory)
    member.start().process.wait_for_output("new backups go to another folder")
    revision, new = put_and_wait(sh, "current", old)
    sh.fails(f"holdfast snapshot restore backups --to-revision {revision} --single-member --data-dir x", "Name the one")
    expect("the new folder has the write", lab.cluster(1).restore(new, "--to-revision", revision).start()[0].get("key"),
           "current")
    member.stop()
    shutil.rmtree(old)
    member.start()
    expect("the member stays there", put_and_wait(sh, "later")[1], new)


def test_log_fills_the_disk(lab: Lab) -> None:
    with lab.small_disk("backups", "4m") as is_mounted:
        if not is_mounted:
            return skip("a small disk")
        member = lab.member("--backup-directory", "backups", "--backup-interval", "10s", "--backup-keep", 100)
        put_and_wait(sh := Shell(member.start()), "first")
        for _ in range(200):
            member.call("kv/compaction", revision=member.put("large", "x" * 30_000))
        member.process.wait_for_output("deleted the oldest log files")
        put_and_wait(sh, "later")
        member.kill()


def test_truncated_backup_behind_a_link(lab: Lab) -> None:
    sh = Shell(lab.member("--backup-directory", "backups").start())
    _, folder = put_and_wait(sh, "first")
    sh.member.stop()
    sh(f"mkdir links; ln -s ../{folder} links/")
    expect("a stray file hides no folder", "m0-" in sh("cp links/*/*.backup links; holdfast snapshot list links"))
    expect("a whole one is listed", "damaged" in sh("holdfast snapshot list links"), False)
    expect("a short one is marked", "damaged" in sh("truncate -s -1 links/*/*.backup; holdfast snapshot list links"))


def test_late_member_of_a_cluster_that_was_set_back(lab: Lab) -> None:
    cluster = lab.cluster().start()
    sh, late, flags = Shell(cluster[0]), cluster[2], ["--backup-directory", "backups", "--backup-interval", "8760h"]
    sh.wait_for_history()
    for member in cluster:
        member.kill()
    for member in cluster:
        shutil.copytree(member.directory, f"copy-{member.name}")
        member.launch(*(flags if member is late else []))
    sh.until("holdfast put key first")
    _, old = put_and_wait(sh, "abandoned")
    for member in cluster:
        member.kill()
        shutil.rmtree(member.directory)
        shutil.copytree(f"copy-{member.name}", member.directory)
    for member in cluster.members[:2]:
        member.launch()
    sh.until("holdfast put key current")
    for _ in range(100):
        sh.member.put("key", "current")
    late.start(*flags).process.wait_for_output("new backups go to another folder")
    put_and_wait(sh, "current", old)


def start_with_backups(lab: Lab) -> Shell:
    sh = Shell(lab.member("--backup-directory", "backups", "--backup-interval", "8760h", "--bcrypt-cost", 4).start())
    sh.wait_for_history()
    put_and_wait(sh, "first")
    return sh


def test_restore_waits_for_a_holder_after_its_moment(lab: Lab) -> None:
    sh = start_with_backups(lab)
    moment = sh.member.put("key", "early")
    sh("holdfast lock job --ttl 1h -- true")
    sh.member.stop()
    output = lab.member().restore("backups", "--to-revision", moment)
    expect("it waits for the TTL", re.findall(r"wait for (\d+) s", output), ["3600"])


def test_only_an_earlier_copy_is_replaced(lab: Lab) -> None:
    sh, other = Shell(lab.member().start()), Shell(lab.member().start())
    other("holdfast put a/key other; holdfast export a/ other.jsonl")
    sh("echo secret >backup.key; touch a.jsonl saved.db; holdfast export b/ b.jsonl")
    for value in ["first", "second"]:
        sh(f"holdfast put a/key {value}; holdfast export a/ a.jsonl; holdfast snapshot save saved.db")
        expect("an empty or earlier file is replaced", sh(f"grep -l {value} a.jsonl saved.db"), "a.jsonl\nsaved.db")
    for command, files in [("snapshot save", ["backup.key", "a.jsonl"]),
                           ("export a/", ["backup.key", "saved.db", "b.jsonl", "other.jsonl"])]:
        for file in files:
            before = Path(file).read_bytes()
            sh.fails(f"holdfast {command} {file}", "it was not replaced")
            expect(f"{file} stays", Path(file).read_bytes() == before)


def test_backup_with_lost_writes_is_not_replaced(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh("""holdfast put key monday; holdfast snapshot save monday.db
          holdfast put key tuesday; holdfast snapshot save latest.db""")
    sh = Shell(lab.cluster(1).restore("monday.db").start()[0])
    sh.fails("holdfast snapshot save latest.db", "has lost in a restore")
    sh("grep -q tuesday latest.db; holdfast snapshot save monday.db")


def test_later_files_count_beside_any_backup(lab: Lab) -> None:
    sh = start_with_backups(lab)
    sh.log_in_as_root()
    sh("holdfast user add ann:pw; holdfast snapshot save backups/saved.db; holdfast user delete ann")
    sh.member.put("key", "late")
    sh.member.stop()
    sh("ln -s backups/*/*.backup scheduled; ln -s backups/saved.db saved")
    for file in ["scheduled", "saved", "backups/saved.db"]:
        sh.fails(f"holdfast snapshot restore {file} --single-member --data-dir x --keep-revisions", "tokens twice")
    expect("the user stays deleted", "deleted users" in lab.member().restore("saved"))


def test_folder_of_a_member_that_stopped_early(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--backup-directory", "backups", "--backup-interval", "8760h"]).start()
    sh = Shell(cluster[0])
    sh.wait_for_history()
    sh.until("[ $(ls backups/*/*.backup | cut -d/ -f2 | uniq | wc -l) = 3 ]")
    early = cluster[2].put("key", "early")
    cluster[2].stop()
    sh("holdfast put key late")
    cluster[0].stop()
    cluster.kill()
    sh.fails(line := "holdfast snapshot restore backups/m2-* --single-member --data-dir x", "the folders beside it")
    sh(f"{line} --to-revision {early}; holdfast snapshot restore backups/m0-* --single-member --data-dir y")


def test_latest_moment_after_a_recovery(lab: Lab) -> None:
    sh = start_with_backups(lab)
    member, moment = sh.member, sh.member.put("key", "early")
    member.put("key", "old")
    member.stop()
    member.start("--force-new-cluster")
    put_and_wait(sh, "new")
    member.stop()
    expect("it is that of the successor", lab.cluster(1).restore("backups").start()[0].get("key"), "new")
    shutil.rmtree(member.directory)
    member.restore("backups", "--to-revision", moment)
    member.start()
    put_and_wait(sh, "after a loss")
    member.stop()
    sh.fails("holdfast snapshot restore backups --single-member --data-dir x", "several clusters")


def test_fast_sequence_and_a_second_restore(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh("holdfast unique allocate s; holdfast snapshot save backup.db")
    first = Shell(lab.cluster(1).restore("backup.db").start()[0])
    first.wait_for_history()
    highest = int(first("holdfast unique allocate s"))
    for count in [1_000_000, 50_000_000, 10**12]:
        with contextlib.suppress(Rejected):
            highest = int(first.member.call("/holdfast/v1/unique/allocate", sequence="s", count=count)["first"]) + count
    first.member.kill()
    second = Shell(lab.cluster(1).restore("backup.db").start()[0])
    expect("no number is repeated", int(second("holdfast unique allocate s")) > highest)


def test_undo_reports_a_key_that_has_got_a_ttl(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh("holdfast put c/kept 1 --ttl 1h")
    before = sh.member.put("c/key", "1")
    sh("holdfast put c/key 1 --ttl 1h")
    key, summary = sh(f"holdfast undo c/ --to-revision {before}").splitlines()
    expect("it is not the same", (key.split(), summary.split(": ")[1]), (["leased", "c/key"], "1 leased, 1 same"))
