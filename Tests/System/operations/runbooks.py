"""The steps that operators know from etcd: restores, the folder `member`, and each program on the other's files."""

import copy
import itertools
import os
import shutil
import signal
from collections.abc import Callable
from pathlib import Path

from harness import Cluster, Lab, Member, Server, attempt, expect, programs, rejection, run, skip, wait_until

ETCDS = [programs.etcd_3_4(), programs.etcd_3_5()]


def saved(cluster: Cluster) -> Path:
    """A backup that has `colour` as `saved`. The cluster then has another value, and is stopped."""
    cluster.start()[0].put("colour", "saved")
    backup = cluster.save_backup()
    cluster[0].put("colour", "spoiled")
    for member in cluster:
        member.stop()
    return backup


def refusal(member: Member, *flags: str) -> str:
    expect("it does not start", member.launch(*flags).process.exit_code() != 0)
    return member.process.output()


def test_restore_with_usual_flags(lab: Lab) -> None:
    cluster = lab.cluster()
    backup = saved(cluster)
    for member in cluster:
        member.files.rename(member.directory / "member.old")
    cluster.restore(backup).start()
    old = cluster[2]
    old.stop()
    shutil.rmtree(old.files)
    (old.directory / "member.old").rename(old.files)
    old.launch().process.wait_for_output("peer rejected the connection.*a different cluster")
    cluster[0].process.wait_for_output("stop the members of the old cluster")
    expect("a member of the old cluster changes nothing", cluster[0].get("colour"), "saved")


def test_restore_wherever_a_member_starts(lab: Lab) -> None:
    backup = saved(lab.cluster(1))
    with lab.small_disk("volume", "200m") as is_mounted, lab.small_disk("inner", "200m"):
        if not is_mounted:
            return skip("no file system can be mounted")
        for path in ["volume/lost+found", "target", "outer"]:
            Path(path).mkdir()
        Path("link").symlink_to("target")
        Path("outer/member").symlink_to(lab.folder / "inner")
        for directory in ["volume", "link", "outer"]:
            member = lab.member()
            member.directory = lab.folder / directory
            member.restore(backup)
            expect(f"restored into {directory}", member.start().get("colour"), "saved")
            member.stop()
    return None


def test_killed_restore(lab: Lab) -> None:
    cluster = lab.cluster(1)
    backup, member = saved(cluster), cluster[0]
    shutil.rmtree(member.files)
    restore = [lab.holdfast, "snapshot", "restore", str(backup), *member.identity()]
    expect("it is killed at its first long write", attempt("prlimit", "--fsize=4096", "--core=0", *restore).returncode,
           -signal.SIGXFSZ)
    expect("another one fails", attempt(*restore[:3], "absent", *member.identity()).returncode, 1)
    for member.server in [*ETCDS, programs.holdfast()]:
        refusal(member)
    member.restore(backup)
    expect("it can be run again", member.start().get("colour"), "saved")


def kill_at_each_step(check: Callable[[tuple[str, ...], str], bool]) -> None:
    """`check` gets a wrapper that kills its command at one system call, and returns whether it was killed."""
    # With -D the command stays the child of this process.
    strace = ("strace", "-D", "-f", "-qq", "-o", os.devnull)
    if attempt("strace", "-o", os.devnull, "true").returncode != 0:
        return skip("strace cannot trace a process")
    for call in ["renameat", "fsync", "unlinkat"]:
        for number in itertools.count(1):
            wrapper = (*strace, "-e", f"trace={call}", "-e", f"inject={call}:signal=KILL:when={number}")
            if not check(wrapper, f"killed at {call} {number}"):
                break
        expect(f"it calls {call}", number > 1)
    return None


def serves(member: Member) -> bool:
    member.launch()
    wait_until("it serves or ends", lambda: not member.is_running() or member.is_healthy())
    return member.is_running()


def test_restore_repeated_after_each_step(lab: Lab) -> None:
    cluster = lab.cluster(1)
    backup, member = saved(cluster), cluster[0]
    restore = [lab.holdfast, "snapshot", "restore", str(backup), *member.identity()]

    def check(wrapper: tuple[str, ...], step: str) -> bool:
        shutil.rmtree(member.directory)
        if attempt(*wrapper, *restore).returncode != -signal.SIGKILL:
            return False
        again = attempt(*restore)
        if again.returncode != 0:
            expect(f"{step}: it was complete", "it has the data of a member" in again.stderr)
        expect(f"{step}: the member has the key", member.start().get("colour"), "saved")
        member.kill()
        return True

    kill_at_each_step(check)


def test_import_killed_at_each_step(lab: Lab) -> None:
    member = lab.member(server=programs.etcd_3_5()).start()
    member.put("key")
    keys = member.keys()
    member.stop()
    original = member.directory.rename("original")

    def check(wrapper: tuple[str, ...], step: str) -> bool:
        shutil.rmtree(member.directory, ignore_errors=True)
        run("cp", "-a", "--sparse=always", original, member.directory)
        member.server = Server(lab.holdfast, wrapper=wrapper)
        if serves(member):
            member.kill()
            return False
        expect(step, member.process.returncode, -signal.SIGKILL)
        member.server = programs.etcd_3_5()
        expected = keys
        # etcd may go on until the import is committed.
        if serves(member):
            member.put("later")
            expected = member.keys()
            member.stop()
        member.server = programs.holdfast()
        expect("the next start has all that etcd has written", member.start().keys(), expected)
        member.kill()
        return True

    kill_at_each_step(check)


def test_import_above_the_memory_limit(lab: Lab) -> None:
    member = lab.member(server=programs.etcd_3_5()).start()
    value = "x" * 1_000_000
    for number in range(130):
        member.put(f"key/{number}", value)
    member.stop()
    member.server = programs.holdfast()
    last_line = refusal(member, "--memory-limit", "128MiB").splitlines()[-1]
    expect(last_line, (member.process.returncode, "do not fit into the memory limit" in last_line), (1, True))
    member.server = programs.etcd_3_5()
    expect("etcd starts again with its keys", member.start().get("key/129"), value)
    member.put("later")
    member.stop()
    member.server = programs.holdfast()
    expect("with more memory the import succeeds", member.start("--memory-limit", "1GiB").get("later"), "value")


def test_import_beside_mounted_log(lab: Lab) -> None:
    member = lab.member(server=programs.etcd_3_5()).start()
    member.put("key")
    member.stop()
    shutil.copytree(member.files / "wal", "wal")
    shutil.rmtree(member.files / "wal")
    with lab.small_disk(f"{member.directory.name}/member/wal", "200m") as is_mounted:
        if not is_mounted:
            return skip("no file system can be mounted")
        shutil.copytree("wal", member.files / "wal", dirs_exist_ok=True)
        member.server = programs.holdfast()
        for _ in range(2):
            expect("it has the key", member.start().get("key"), "value")
            member.stop()
    return None


def test_swapped_folder(lab: Lab) -> None:
    cluster = lab.cluster(1)
    backup, member = saved(cluster), cluster[0]
    for tool in [member.server, *ETCDS]:
        staging = copy.copy(member)
        staging.server, staging.directory = tool, Path("staging")
        staging.restore(backup)
        shutil.rmtree(member.files)
        Path("staging/member").rename(member.files)
        shutil.rmtree("staging")
        expect(f"it serves the folder from {tool.file_tool}", member.start().get("colour"), "saved")
        member.put("colour", "spoiled")
        member.stop()


def test_etcd_does_not_start(lab: Lab) -> None:
    for is_earlier_layout in [False, True]:
        member = lab.member().start()
        member.put("key")
        member.stop()
        if is_earlier_layout:
            for file in member.files.iterdir():
                file.rename(member.directory / file.name)
            member.files.rmdir()
            member.start().stop()
        for member.server in ETCDS:
            refusal(member)
        member.server = programs.holdfast()
        expect("Holdfast goes on", member.start().get("key"), "value")


def check_import(lab: Lab, etcd: Server) -> None:
    single = lab.member(server=etcd).start()
    revision = single.put("leased", lease=single.call("lease/grant", TTL=600)["ID"])
    single.stop()
    single.server = programs.holdfast()
    single.start().process.wait_for_output("imported the data of etcd")
    expect("a cluster of one keeps revisions and leases", (single.revision(), single.get("leased")),
           (revision, "value"))
    expect("etcd's files are kept", (single.files / "before-import/snap/db").exists())
    single.put("later")
    single.kill()
    expect("it is imported once", single.start().get("later"), "value")

    cluster = lab.cluster(server=etcd)
    backup = saved(cluster)
    cluster[0].server = programs.holdfast()
    expect("one of several members is not imported", "has 3 members" in refusal(cluster[0]))
    cluster[0].server = etcd
    for member in cluster:
        shutil.rmtree(member.directory)
    cluster.restore(backup)
    # As in etcd's runbook, the start has no list of members.
    for member in cluster:
        member.server = programs.holdfast()
        member.launch(among=[member])
    expect("members fresh from a restore form one cluster", cluster[0].wait_until_ready().put("after") > 1 << 50)
    expect("all have the keys", {(member.get("colour"), member.get("after")) for member in cluster},
           {("saved", "value")})


def test_import_from_3_4(lab: Lab) -> None:
    check_import(lab, programs.etcd_3_4())


def test_import_from_3_5(lab: Lab) -> None:
    check_import(lab, programs.etcd_3_5())


def test_moment_before_authentication(lab: Lab) -> None:
    member = lab.member("--backup-directory", "backups", "--backup-interval", "1h").start()
    member.process.wait_for_output("backup")
    revision = member.put("key")
    for words in ["user add root:secret", "auth enable", "put later value --user root:secret"]:
        run(lab.holdfast, *words.split(), "--endpoints", member.endpoint, "--timeout", "60s")
    member.stop()
    restore = [lab.holdfast, "snapshot", "restore", "backups", "--to-revision", str(revision), *lab.member().identity()]
    expect("it keeps authentication", "authentication is enabled" in run(*restore[:6], "--single-member"))
    expect("the result says so", "authentication is not enabled" in run(*restore, "--allow-no-auth"))


def test_restore_ends_json_web_tokens(lab: Lab) -> None:
    secret = Path("secret")
    secret.touch(0o600)
    secret.write_text("s" * 64)
    flags = ["--bcrypt-cost", "4", "--auth-token", f"jwt,sign-method=HS256,priv-key={secret},ttl=1h"]
    old, new = lab.member(*flags).start(), lab.member(*flags)
    old.enable_authentication("ann", "secret")

    def as_root(member: Member, words: str) -> None:
        run(lab.holdfast, *words.split(), "--user", "root:secret", "--endpoints", member.url, "--timeout", "60s")

    as_root(old, "snapshot save backup")
    # The token gets a higher revision of users and roles than the backup has.
    for number in range(3):
        as_root(old, f"role add role{number}")
    old.log_in("ann", "secret")
    old.put("key")
    old.stop()
    new.restore("backup")
    new.start().token = old.token
    expect("the token is invalid after the restore", "invalid auth token" in rejection(new.put, "key"))
    as_root(new, "user passwd ann --new-user-password changed")
    expect("and invalid after a new password", "invalid auth token" in rejection(new.put, "key"))
    new.log_in("ann", "changed")
    expect("a new token writes", rejection(new.put, "key"), "accepted")


def test_scripts(lab: Lab) -> None:
    member = lab.member()
    member.start("--listen-client-urls", f"{member.url},unix://{lab.folder}/socket,unix://local:1")
    for endpoint in [f"unix://{lab.folder}/socket", "unix://local:1", f"unix:{lab.folder}/socket"]:
        expect(endpoint, run(lab.holdfast, "put", "key", "value", "--endpoints", endpoint, "--timeout", "60s"), "OK\n")
    at = ["--endpoints", member.endpoint, "--timeout", "60s"]
    run(lab.holdfast, "user", "add", "root:secret", *at)
    run(lab.holdfast, "auth", "enable", *at)
    run(lab.holdfast, "put", "piped", "--user", "root", *at, stdin="secret\r\nthe rest")
    member.log_in("root", "secret")
    expect("the first line of a pipe is the password", member.get("piped"), "the rest")
