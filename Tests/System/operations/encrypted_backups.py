"""Encrypted backups, with `age`, `rclone` and MinIO as the other side."""

import datetime
import json
import os
import shutil
from pathlib import Path

from harness import ROOT, Lab, attempt, expect, programs, run, skip, wait_until
from harness.api import Message
from harness.checks import Word
from harness.examples import example
from harness.ports import free_port

MARKER = "a marker that must stay secret"
PAGE = ROOT / "Sources/Manual/tasks/recover/backup-bucket.md"
SCHEDULE = ["--backup-directory", "backups", "--backup-interval", "8760h", "--backup-log-interval", "1s"]
COPY = '#!/bin/sh\ncp --parents "$1" store\n'


def new_key(file: str) -> str:
    run("age-keygen", "-o", file)
    return run("age-keygen", "-y", file).strip()


def script(text: str) -> Path:
    path = Path("store-backup").resolve()
    path.write_text(text)
    path.chmod(0o700)
    return path


def listed(lab: Lab, directory: str, *flags: Word) -> list[Message]:
    return list(json.loads(attempt(lab.holdfast, "snapshot", "list", directory, "-w", "json", *flags).stdout or "[]"))


def wait_for_revision(lab: Lab, directory: str, revision: int, *flags: Word) -> None:
    wait_until(f"{directory} has revision {revision}",
               lambda: any(one.get("last_revision", 0) >= revision for one in listed(lab, directory, *flags)))


def restored(lab: Lab, source: Word, *flags: Word) -> list[Message]:
    member = lab.member()
    member.restore(source, *flags)
    keys = member.start().keys()
    member.kill()
    return keys


def expect_rejected(lab: Lab, cause: str, *words: Word) -> None:
    member = lab.member()
    done = attempt(lab.holdfast, "snapshot", "restore", *words, *member.identity())
    expect(f"rejected, and nothing is changed: {done.stderr.strip()}",
           (done.returncode, cause in done.stderr, member.directory.exists()), (1, True, False))


def with_marker(directory: str) -> list[Path]:
    return [file for file in Path(directory).rglob("*") if file.is_file() and MARKER.encode() in file.read_bytes()]


def test_age_reads_ours_and_we_read_its(lab: Lab) -> None:
    first, second, _ = map(new_key, ["first", "second", "other"])
    member = lab.member().start()
    member.put_all((f"key/{number}", MARKER * 200) for number in range(100))
    save = [lab.holdfast, "snapshot", "save", "--endpoints", member.endpoint]
    run(*save, "ours.age", "--recipient", first, "--recipient", second)
    sealed = Path("ours.age").read_bytes()
    expect("the file has no plain text", MARKER.encode() not in sealed)
    run("age", "--decrypt", "-i", "second", "-o", "plain.db", "ours.age")
    run("age", "-r", first, "-o", "theirs.age", "plain.db")
    for file in ["ours.age", "plain.db", "theirs.age"]:
        expect(f"{file} is restored", restored(lab, file, "--identity", "other", "--identity", "first"), member.keys())
    status = [lab.holdfast, "snapshot", "status"]
    expect("the status is that of the plain file, with a key from a pipe",
           run(*status, "ours.age", "--identity", "/dev/stdin", stdin=Path("first").read_text()),
           run(*status, "plain.db"))

    expect_rejected(lab, "it is encrypted. Name", "ours.age")
    expect_rejected(lab, "another key", "ours.age", "--identity", "other")
    Path("cut.age").write_bytes(sealed[:-1])
    Path("changed.age").write_bytes(sealed[:200_000] + bytes([sealed[200_000] ^ 1]) + sealed[200_001:])
    run("age", "--armor", "-r", first, "-o", "armor.age", "plain.db")
    for file, cause in [("cut.age", "damaged"), ("changed.age", "damaged"), ("armor.age", "ASCII armor")]:
        expect_rejected(lab, cause, file, "--identity", "first", "--skip-hash-check")
    secret = Path("first").read_text().split()[-1]
    for recipient in ["", first[:-1], secret]:
        for command in [[*save, "never.db", "--recipient"], [lab.holdfast, "serve", *SCHEDULE, "--backup-recipient"]]:
            done = attempt(*command, recipient)
            expect(f"rejected: {done.stderr.splitlines()[0]}", (done.returncode, secret in done.stderr), (2, False))
    Path("empty.yaml").write_text("backup-directory: backups\nbackup-recipient:\n")
    for flags, variables in [(["--config-file", "empty.yaml"], {}), (SCHEDULE, {"HOLDFAST_BACKUP_RECIPIENT": ""})]:
        done = attempt(lab.holdfast, "serve", *flags, environment=variables, seconds=60)
        expect(f"an empty key gives no plain backups: {done.stderr.strip()}", "public keys" in done.stderr)


def test_save_keeps_an_encrypted_file(lab: Lab) -> None:
    lost, empty, key = lab.member().start(), lab.member().start(), ["--recipient", new_key("key")]
    lost.put("key", MARKER)
    save = [lab.holdfast, "snapshot", "save"]
    run(*save, "nightly", *key, "--endpoints", lost.endpoint)
    only_copy = Path("nightly").read_bytes()
    for flags in [key, []]:
        done = attempt(*save, "nightly", *flags, "--endpoints", empty.endpoint)
        expect(f"the file stays: {done.stderr.strip()}",
               (done.returncode, "a new name" in done.stderr, Path("nightly").read_bytes() == only_copy),
               (1, True, True))
    run(*save, "nightly-2", *key, "--endpoints", empty.endpoint)


def test_plain_files_are_encrypted(lab: Lab) -> None:
    member, moments = lab.member(*SCHEDULE[:4]), {}
    # A log file that grows, and then closed ones that a failing command has not stored.
    for flags in [[], [*SCHEDULE[4:], "--backup-command", script(COPY)]]:
        member.start(*flags).process.wait_for_output("backup verified")
        revision = member.put(f"key/{len(moments)}", MARKER)
        moments[revision] = member.keys()
        wait_for_revision(lab, "backups", member.put("later"))
        member.stop()
    member.start(*flags, "--backup-recipient", new_key("key"))
    wait_until("no file is plain", lambda: not [*Path("backups").rglob("*.backup"), *Path("backups").rglob("*.log")])
    member.stop()
    expect("no file has the marker", with_marker("backups"), [])
    expect_rejected(lab, "it is encrypted. Name", "backups", "--to-revision", revision)
    for moment, keys in moments.items():
        expect("the key restores it", restored(lab, "backups", "--to-revision", moment, "--identity", "key"), keys)
    os.mkdir("store")
    member.start(*flags, "--backup-recipient", run("age-keygen", "-y", "key").strip())
    wait_until("the command gets what it has missed", lambda: not list(Path("backups").rglob(".pending/*")))
    expect("with that moment", restored(lab, "store/backups", "--to-revision", revision, "--identity", "key"), keys)


def test_moments_across_a_change_of_keys(lab: Lab) -> None:
    old, new = new_key("old"), new_key("new")
    both = ["--identity", "old,new"]
    member = lab.member(*SCHEDULE).start("--backup-recipient", old)
    wait_for_revision(lab, "backups", 1, *both)
    revisions = [member.put(f"key/{number}", MARKER) for number in range(10)]
    member.stop()
    member.start("--backup-recipient", new, "--backup-recipient", new_key("spare"))
    wait_for_revision(lab, "backups", 1, "--identity", "new")
    wait_for_revision(lab, "backups", member.put("key/later", MARKER), *both)
    last, middle, end = member.revision(), member.keys(revisions[4]), member.keys()
    member.put("key/open", MARKER)
    member.kill()
    expect("no file has the marker", with_marker("backups"), [])
    expect("the old key restores its moments",
           restored(lab, "backups", "--to-revision", revisions[4], "--identity", "old", "--allow-no-auth"), middle)
    expect_rejected(lab, "may enable authentication", "backups", "--to-revision", revisions[4], "--identity", "old")
    expect("the new key restores a later one",
           restored(lab, "backups", "--to-revision", last, "--identity", "new"), end)
    expect_rejected(lab, "another key", "backups", "--to-revision", last, "--identity", "old")
    expect_rejected(lab, "it is encrypted. Name", "backups", "--to-revision", last)
    for file in list(Path("backups").rglob("*.age")):
        run("age", "--decrypt", "-i", "old", "-i", "new", "-o", file.with_suffix(""), file)
    expect("the search finds the marker in what `age` has decrypted", with_marker("backups") != [])
    expect("those files need no key", restored(lab, "backups", "--to-revision", last), end)


def test_command_misses_no_file(lab: Lab) -> None:
    """Without encryption. The command is added later. Then the store is down, and the member restarts meanwhile."""
    os.mkdir("store")
    member = lab.member(*SCHEDULE).start()
    wait_for_revision(lab, "backups", 1)
    member.stop()
    member.cluster.flags += ["--backup-command", script(COPY)]
    member.start()
    wait_for_revision(lab, "store/backups", member.put("before"))
    shutil.move("store", "down")
    wait_until("the command fails", lambda: member.put("down") and member.metrics()["holdfast_backup_command_failing"])
    revision, keys = member.put("just before the stop"), member.keys()
    member.stop()
    member.start()
    wait_until("it fails again", lambda: member.metrics()["holdfast_backup_command_failing"])
    shutil.move("down", "store")
    wait_for_revision(lab, "store/backups", revision)
    wait_until("the failure ends", lambda: not member.metrics()["holdfast_backup_command_failing"])
    member.stop()
    expect("the store has the moment", restored(lab, "store/backups", "--to-revision", revision), keys)


def test_slow_command_after_an_outage(lab: Lab) -> None:
    member = lab.member(*SCHEDULE, "--backup-interval", "2s", "--backup-keep", 1000, "--backup-command", script(COPY))
    member.start()
    wait_until("there are three backups", lambda: member.put("key") and len(listed(lab, "backups")) >= 3)
    script(COPY.replace("cp ", "sleep 3; cp "))
    os.mkdir("store")
    check = [lab.holdfast, "check", "--endpoints", member.endpoint]
    wait_until("`check` names the delay", lambda: member.put("key") and " s behind" in attempt(*check).stdout)
    Path("store-backup").unlink()
    script(COPY)
    wait_until("the first backup arrives too", Path("store", listed(lab, "backups")[0]["path"]).exists)


def test_odd_commands(lab: Lab) -> None:
    os.mkdir("store")
    # It always fails for the first log file.
    picky = 'case $1 in *.log) [ -e bad ] || echo "$1" >bad; if grep -qxF "$1" bad; then exit 1; fi; esac\ncp '
    member = lab.member(*SCHEDULE).start("--backup-command", script(COPY.replace("cp ", picky)))
    wait_until("later files pass one that fails", lambda: member.put("key") and list(Path("store").rglob("*.log")))
    member.stop()
    for flags, text, warning in [(["--backup-log-interval", "1h"], 'rm "$1"; exit 1', "failed"),
            (SCHEDULE, "exec sleep 50", " s behind")]:
        member = lab.member(*flags, "--backup-directory", "others", "--backup-interval", "2s",
                            "--backup-command", script(f"#!/bin/sh\n{text}\n")).start()
        check = [lab.holdfast, "check", "--endpoints", member.endpoint]
        wait_until(f"`check` warns of `{text}`", lambda check=check, words=warning: words in attempt(*check).stdout)
        member.stop()


def test_full_disk(lab: Lab) -> None:
    with lab.small_disk("backups", "3m") as is_mounted:
        if not is_mounted:
            return skip("encrypted-backups: a small file system cannot be mounted")
        command = script(COPY.replace("cp ", "echo storing && cp "))
        member = lab.member(*SCHEDULE, "--backup-interval", "2s", "--backup-command", command).start()
        member.put("large", "x" * 500_000)
        wait_until("backups fail", lambda: member.metrics()["holdfast_backup_failures_total"])
        member.stop()
        for output in Path("backups").rglob("command-output*"):
            output.unlink()
        attempt("dd", "if=/dev/zero", "of=backups/filler", "bs=4k", "count=1000")
        os.mkdir("store")
        member.start()
        wait_until("a command that prints still stores", lambda: listed(lab, "store/backups"))
        member.stop()
        member.start("--backup-keep", 1).process.wait_for_output("backup verified")
        member.stop()


def test_start_without_the_command(lab: Lab) -> None:
    """Two of the three members stop again before it is their turn to make a backup."""
    os.mkdir("store")
    cluster = lab.cluster()
    for command in [["--backup-command", script(COPY)], [], ["--backup-command", script(COPY)]]:
        cluster.flags = [*SCHEDULE, *command]
        revision = cluster.start().leader().put("key")
        wait_until("each member has a folder", lambda: len(list(Path("backups").glob("*"))) == 3)
        for folder in Path("backups").iterdir():
            wait_for_revision(lab, f"store/{folder}" if command else str(folder), revision)
        cluster.kill()


def test_moment_from_a_bucket(lab: Lab) -> None:
    def local(containing: str) -> str:
        text = example(PAGE, "text", containing)
        return str(text).replace("/etc/holdfast", str(lab.folder)).replace("/var/backups/holdfast", "backups")

    address = f"127.0.0.1:{free_port()}"
    lab.start("minio", programs.from_conda("minio", "minio"), "server", "--address", address, "objects", environment={
        "MINIO_ROOT_USER": "tester", "MINIO_ROOT_PASSWORD": "of the test", "MINIO_BROWSER": "off",
        "MINIO_UPDATE": "off", "HOME": str(lab.folder)}).wait_for_output("API:")
    Path("rclone.conf").write_text("[store]\ntype = s3\nprovider = Minio\naccess_key_id = tester\n"
                                   f"secret_access_key = of the test\nendpoint = http://{address}\n")
    # This user's own CAs are not for the test's server.
    os.environ.pop("AWS_CA_BUNDLE", None)
    key = ["--identity", "backup.key"]
    cluster = lab.cluster(flags=[*SCHEDULE, "--backup-recipient", new_key("backup.key"),
                                 "--backup-command", script(local("copyto"))]).start()

    def fetched_up_to() -> str:
        attempt("sh", "-c", local("fetched").splitlines()[0])
        return str(max((one["last_time"] for one in listed(lab, "fetched", *key)), default=""))

    def now(later: float = 0) -> str:
        time = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=later)
        return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")

    wait_until("the bucket has a backup", fetched_up_to)
    cluster.leader().put_all((f"key/{number}", MARKER) for number in range(50))
    keys, moment, after = cluster.leader().keys(), now(1), now(2)
    wait_until("the moment has passed", lambda: now() > after)
    cluster.leader().call("kv/deleterange", key="AA==", range_end="AA==")
    wait_until("the bucket has the deletion", lambda: fetched_up_to() > after)
    cluster.kill()
    expect("no file has the marker", with_marker("backups") + with_marker("fetched"), [])
    shutil.rmtree("backups")
    again = lab.cluster().restore("fetched", *key, "--to-time", moment).start()
    expect("the bucket alone restores the moment before the deletion", again.leader().keys(), keys)
