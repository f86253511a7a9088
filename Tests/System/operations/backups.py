"""Restores moments between scheduled backups, and takes their disk away."""

import contextlib
import datetime
import glob
import json
import os
import re
import shutil
import stat
import subprocess
import time

from harness import Lab, attempt, expect, run, skip, wait_until


def listed(lab, directory):
    done = subprocess.run([lab.holdfast, "snapshot", "list", directory, "-w", "json"], capture_output=True, timeout=60, check=False)
    return json.loads(done.stdout) if done.returncode == 0 else []


def without_lease(keys):
    return [key for key in keys if not int(key.get("lease", 0))]


def restored_keys(lab, name, directory, *flags):
    member = lab.member(name=name)
    output = member.restore(directory, *flags)
    keys = member.start().keys()
    member.kill()
    return keys, output


def rejected(lab, *arguments):
    member = lab.member(name="rejected")
    done = subprocess.run([lab.holdfast, "snapshot", "restore", *arguments, *member.identity()], capture_output=True, text=True, timeout=60, check=False)
    return done.stderr if done.returncode and not member.directory.exists() else "accepted"


def test_moments(lab):
    # One backup at the start, and the next only after a gap: the moments are in the log.
    cluster = lab.cluster(name="source", flags=["--backup-directory", "backups", "--backup-interval", "8760h"]).start()
    first = wait_until("the first member has a backup", lambda: listed(lab, "backups"))[0]
    number = int(first["path"].removeprefix("backups/m")[0])
    member = cluster.members[number]
    member.call("lease/grant", ID=7, TTL=3600)
    revisions = [member.put(f"key/{index % 20}", f"value {index}", lease=7 * (index % 2)) for index in range(60)]
    middle = member.keys(revisions[30])
    wait_until("the log has the writes", lambda: max(backup["last_revision"] for backup in listed(lab, "backups")) >= revisions[-1])
    member.kill()
    cluster.members[number - 1].wait_until_ready()
    cluster.members[number - 1].put("while it was down")
    member.start()
    member.put("after the restart")
    before = member.keys()
    time.sleep(1.5)
    moment = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=2))).isoformat()
    time.sleep(1.5)
    member.call("kv/deleterange", key="AA==", range_end="AA==")
    last = member.revision()
    member.stop()
    cluster.kill()

    print("\n".join(f"      {line}" for line in run(lab.holdfast, "snapshot", "list", "backups").splitlines()))
    expect("only the owner can read the files", {stat.S_IMODE(os.stat(path).st_mode) & 0o077 for path in glob.glob("backups/**", recursive=True)}, {0})
    expect("a restore to a revision", restored_keys(lab, "revision", "backups", "--to-revision", f"{revisions[30]}")[0], without_lease(middle))
    expect("rejected: an earlier moment with its revisions",
           "fencing tokens twice" in rejected(lab, "backups", "--to-revision", f"{revisions[30]}", "--keep-revisions"))
    keys, output = restored_keys(lab, "time", "backups", "--to-time", moment)
    expect("a restore to the moment before all keys were deleted, across a crash of the member", (keys, "log entries; the hashes" in output), (without_lease(before), True))
    expect("a clean stop keeps the last write", restored_keys(lab, "last", "backups", "--to-revision", f"{last}", "--keep-revisions")[0], [])
    expect("rejected: a revision after the end", "snapshot list" in rejected(lab, "backups", "--to-revision", f"{last + 1}"))
    expect("rejected: a time before the first backup", "snapshot list" in rejected(lab, "backups", "--to-time", "2001-01-01T00:00:00Z"))
    expect("rejected: a time without a zone", "a zone" in rejected(lab, "backups", "--to-time", "2026-03-01 12:00"))
    expect("rejected: a directory without a moment", "--to-time" in rejected(lab, "backups"))


def test_schedule(lab):
    with open("store it", "w", encoding="utf-8") as script:
        script.write('#!/bin/sh\ncp "$1" elsewhere/\n')
    os.chmod("store it", 0o700)
    os.mkdir("elsewhere")
    member = lab.member("--backup-directory", "kept backups", "--backup-interval", "1s", "--backup-keep", "3",
                        "--backup-command", os.path.abspath("store it")).start()
    wait_until("the command gets five backups", lambda: member.put("key") and len(os.listdir("elsewhere")) >= 5)
    shutil.move("elsewhere", "moved")
    wait_until("a failing command shows", lambda: member.metrics()["holdfast_backup_command_failing"])
    member.stop()
    # The member may have stopped between a backup and the deletion of the oldest.
    expect("--backup-keep", len(listed(lab, "kept backups")) in [3, 4])
    status = run(lab.holdfast, "snapshot", "status", f"moved/{sorted(os.listdir('moved'))[3]}", "-w", "json")
    expect("--backup-command gets whole backups", json.loads(status)["totalKey"], 1)


def test_full_disk(lab):
    with lab.small_disk("small", "4m") as is_mounted:
        if not is_mounted:
            return skip("backups: a small file system cannot be mounted")
        member = lab.member("--backup-directory", "small/backups", "--backup-interval", "1s", "--backup-keep", "2").start()
        wait_until("there is a backup", lambda: listed(lab, "small/backups"))
        with contextlib.suppress(OSError), open("small/filler", "wb", buffering=0) as filler:
            for _ in range(2000):
                filler.write(bytes(4096))
        # More than deleted backups have made room for.
        member.put("large", "x" * 1_000_000)
        wait_until("the backup is overdue", lambda: member.put("key") and member.metrics()["holdfast_backup_overdue"])
        check = subprocess.run([lab.holdfast, "check", "--endpoints", member.endpoint, "--timeout", "60s"], capture_output=True, text=True, timeout=180, check=False)
        expect("a full backup disk stops no write, and `check` names it", (check.returncode, "too old" in check.stdout), (1, True))
        os.remove("small/filler")
        keys, revision = member.keys(), member.revision()
        wait_until("backups continue", lambda: any(backup["last_revision"] == revision for backup in listed(lab, "small/backups")))
        member.stop()
        expect("they continue when there is space", restored_keys(lab, "again", "small/backups", "--to-revision", f"{revision}")[0], keys)

    with lab.small_disk("shared", "400m"):
        os.mkdir("shared/data", 0o700)
        member = lab.member("--backup-directory", "shared/backups")
        member.directory = lab.folder / "shared/data"
        member.start()
        wait_until("the backup fails", lambda: member.metrics()["holdfast_backup_failures_total"])
        expect("backups leave the last space of the data directory's disk alone", listed(lab, "shared/backups"), [])
        expect("`check` names it at once", "last backup has failed" in attempt(lab.holdfast, "check", "--endpoints", member.endpoint).stdout)
        member.kill()


def test_unusable_directory(lab: Lab) -> None:
    member = lab.member().start()
    member.stop()
    process = member.launch("--backup-directory", "/dev/null/backups").process
    expect("it stops a later start too", (process.exit_code(), "--backup-directory" in process.output()), (1, True))


def test_rebuilt_cluster(lab: Lab) -> None:
    """A cluster that starts again without its data has the same ID, backup directory and revisions."""
    member = lab.member("--backup-directory", "backups", "--backup-interval", "8760h")
    folders: dict[str, str] = {}

    def new_folders() -> set[str]:
        return {os.path.dirname(backup["path"]) for backup in listed(lab, "backups")} - set(folders.values())

    for value in ["before the loss", "after the loss"]:
        member.start()
        (folders[value],) = wait_until("there is a backup in a new folder", new_folders)
        revision = [member.put("key", value) for _ in range(3)][1]
        member.stop()
        shutil.rmtree(member.directory)
    error = rejected(lab, "backups", "--to-revision", f"{revision}")
    expect("rejected: a revision that two histories have", "different histories" in error)
    expect("the error names both folders", set(re.findall(r"(backups/\S+) from ", error)), set(folders.values()))
    for value, folder in folders.items():
        restored = lab.member()
        restored.restore(folder, "--to-revision", revision)
        expect(f"the folder from {value} has its own history", restored.start().get("key"), value)
