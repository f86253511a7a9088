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
    keys, output = restored_keys(lab, "latest", "backups")
    expect("without a moment it is the latest", (keys, f"revision {last} was raised" in output), ([], True))


def test_restore_with_the_file_of_a_member(lab: Lab) -> None:
    old = lab.member("--backup-directory", "backups", "--backup-interval", "8760h").start()
    wait_until("there is a backup", lambda: listed(lab, "backups"))
    old.put("late")
    old.stop()
    new = lab.member(name="new")
    words = [str(word) for word in new.identity()]
    with open("new.yml", "w", encoding="utf-8") as file:
        file.writelines(f"{flag[2:]}: {value}\n" for flag, value in zip(words[::2], words[1::2], strict=True))
    restore = [lab.holdfast, "snapshot", "restore", "backups", "--config-file"]
    for flags, code, text in [(["new.yml", "--name", "new"], 2, "cannot be used together"), (["absent"], 1, "absent")]:
        done = attempt(*restore, *flags)
        expect(text, (done.returncode, text in done.stderr, new.directory.exists()), (code, True, False))
    run(*restore, "new.yml")
    expect("the member has the last write", new.start().get("late"), "value")


def test_member_that_is_behind(lab: Lab) -> None:
    with lab.small_disk("small", "200m") as is_mounted:
        if not is_mounted:
            return skip("backups: a small file system cannot be mounted")
        cluster = lab.cluster()
        behind = cluster[2]
        behind.directory = lab.folder / "small/data"
        for member in cluster.members[:2]:
            member.launch()
        behind.start("--backup-directory", "backups", "--backup-interval", "1s", "--backup-keep", "1000")
        wait_until("there is a backup", lambda: listed(lab, "backups"))
        run(lab.holdfast, "move-leader", cluster[0].name, "--endpoints", cluster.endpoints)
        attempt("dd", "if=/dev/zero", "of=small/filler", "bs=1M", "count=200")
        wait_until("its disk is full",
                   lambda: cluster[0].put("pad", "x" * 1_000_000) and "disk full" in behind.process.output())
        revision = cluster[0].put("missed")
        wait_until("it reports that it makes no backups", lambda: behind.metrics()["holdfast_backup_overdue"])
        expect("`check` says why", "is behind" in attempt(lab.holdfast, "check", "--endpoints", cluster.endpoints).stdout)
        os.unlink("small/filler")
        wait_until("it catches up, and goes on", lambda: listed(lab, "backups")[-1]["revision"] >= revision)
        cluster.kill()


def test_schedule(lab):
    with open("store it", "w", encoding="utf-8") as script:
        script.write('#!/bin/sh\ncp "$1" elsewhere/\n')
    os.chmod("store it", 0o700)
    os.mkdir("elsewhere")
    member = lab.member("--backup-directory", "kept backups", "--backup-interval", "1s", "--backup-keep", "3",
                        "--backup-command", os.path.abspath("store it"), "--backup-log-interval", "1s").start()
    wait_until("the command gets five backups", lambda: member.put("key") and len(glob.glob("elsewhere/*.backup")) >= 5)
    wait_until("it gets the log", lambda: glob.glob("elsewhere/*.log"))
    shutil.move("elsewhere", "moved")
    wait_until("a failing command shows", lambda: member.metrics()["holdfast_backup_command_failing"])
    member.stop()
    # The member may have stopped between a backup and the deletion of the oldest.
    expect("--backup-keep", len(listed(lab, "kept backups")) in [3, 4])
    status = run(lab.holdfast, "snapshot", "status", sorted(glob.glob("moved/*.backup"))[3], "-w", "json")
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
