"""Settings that are rejected, and members that do not start because of their directory, their port or their cluster."""

import functools
import re
import shutil
import signal
from collections.abc import Callable
from pathlib import Path

from page import Message, follows
from steps import (
    KEY,
    VALUE,
    add,
    announce,
    change_members,
    copy,
    expect_works,
    holdfast,
    others,
    probe,
    replace,
    start,
    started,
    stop,
    value_at,
    write,
)

from harness import Lab, Member, attempt, expect, free_port, programs, run, wait_until
from harness.certificates import Authority

# The wrong flags, and those after the correction. Both follow the member's usual flags.
SETTINGS = {
    "spelling": ("is not known; did you mean", "--snapshot-cuont 500", "--snapshot-count 500"),
    "all_addresses": ("listens on every address", "--listen-client-urls http://0.0.0.0:{port} --advertise-client-urls=",
                      "--listen-client-urls http://0.0.0.0:{port} --advertise-client-urls {url}"),
    "not_listed": ("must contain this member", "--initial-cluster other={peer_url}",
                   "--initial-cluster {name}={peer_url}"),
    "two_peer_urls": ("but --initial-advertise-peer-urls is", "--initial-advertise-peer-urls http://127.0.0.1:{spare}",
                      "--initial-advertise-peer-urls {peer_url}"),
    "no_certificate": ("requires TLS: set", "--listen-client-urls {url},https://127.0.0.1:{spare}",
                       "--listen-client-urls {url},https://127.0.0.1:{spare} --cert-file own.crt --key-file own.key"),
    "flag_of_etcd": ("only … is supported", "--proxy on", ""),
    "shared_port": ("is also in --listen-client-urls", "--listen-peer-urls {url}", "--listen-peer-urls {peer_url}"),
}


def check_setting(wrong: str, corrected: str, lab: Lab, message: Message) -> None:
    Authority(lab.folder, "ca").issue("own")
    member = lab.member()
    values = {**vars(member), "url": member.url, "spare": free_port()}
    message.expect_exit(member.launch(*wrong.format(**values).split()), code=2)
    expect("it stores no data", {file.name for file in member.directory.rglob("*")} - {"member", "lock"}, set())
    expect_works(write(member.start(*corrected.format(**values).split()).cluster))


for case, (key, wrong, corrected) in SETTINGS.items():
    follows(key, name=f"test_setting_{case}")(functools.partial(check_setting, wrong, corrected))


@follows("rejected: not supported: ")
def test_setting_of_etcd_in_a_file(lab: Lab, message: Message) -> None:
    member, file = lab.member(), Path("settings.yaml")
    words = [*member.identity(), *member.listeners()]
    usual = "".join(f"{flag[2:]}: {value}\n" for flag, value in zip(words[::2], words[1::2], strict=True))

    def launch(settings: str) -> Member:
        file.write_text(settings)
        member.process = lab.start("member", *member.server.command, "--config-file", file)
        return member

    message.expect_exit(launch(f"{usual}client-transport-security:\n  allowed-cn: ann\n"), code=2)
    expect_works(write(launch(usual).wait_until_ready().cluster))


@follows("has quotes around its value", "Exit codes: 2")
def test_setting_with_quotes(lab: Lab, message: Message, code: Message) -> None:
    member = started(lab, 1)[0]
    stop(member)
    message.expect_exit(member.launch(environment={"HOLDFAST_SNAPSHOT_COUNT": '"500"'}), int(code.text))
    expect_works(member.launch(environment={"HOLDFAST_SNAPSHOT_COUNT": "500"}).cluster)


@follows("Exit codes: 0", "Exit codes: 137")
def test_stopped_and_killed(lab: Lab, stopped: Message, killed: Message) -> None:
    cluster = started(lab)
    expect("a member that is asked to stop", cluster[0].stop(), int(stopped.text))
    for member in others(cluster[0]):
        expect("a shell's code for SIGKILL", 128 - member.process.stop(signal.SIGKILL), int(killed.text))
    expect_works(cluster.start())


@follows("is in use by process", "Exit codes: 1")
def test_directory_in_use(lab: Lab, message: Message, code: Message) -> None:
    first = started(lab, 1)[0]
    second = Member(first.cluster, first.name)
    second.peer_url = first.peer_url
    line = message.expect_exit(second.launch(), int(code.text))
    expect("it names the running process", f"process {first.process.pid}" in line)
    stop(first)
    first.cluster.members = [second]
    expect_works(second.launch().cluster)


@follows("is in use by another process")
def test_port_in_use(lab: Lab, message: Message) -> None:
    member, program = started(lab, 1)[0], lab.member()
    stop(member)
    program.port = member.port
    program.start()
    message.expect_exit(member.launch())
    stop(program)
    expect_works(member.launch().cluster)


@follows("holds the data of an etcd member")
def test_directory_of_etcd(lab: Lab, message: Message) -> None:
    cluster = lab.cluster(server=programs.etcd_3_4()).start()
    cluster.leader().put(KEY, VALUE)
    member = cluster[0]
    member.stop()
    member.server = programs.holdfast()
    expect("it advises a restore", "restore all members with `holdfast snapshot restore`"
           in message.expect_exit(member.launch()))
    member.server = cluster.server
    member.start()
    backup = cluster.save_backup()
    for member in cluster:
        member.stop()
        member.server = programs.holdfast()
        member.files.rename(member.directory / "member.old")
    expect_works(cluster.restore(backup).start())


@follows("as earlier releases stored them")
def test_two_layouts(lab: Lab, message: Message) -> None:
    cluster = started(lab, 1)
    member, backup = cluster[0], cluster.save_backup()
    stop(member)
    for file in member.files.iterdir():
        file.rename(member.directory / file.name)
    member.files.rmdir()
    staging = Member(cluster, member.name)
    staging.directory, staging.peer_url = Path("staging"), member.peer_url
    staging.restore(backup)
    staging.files.rename(member.files)
    message.expect_exit(member.launch())
    Path("away").mkdir()
    for file in set(member.directory.iterdir()) - {member.files}:
        file.rename(Path("away", file.name))
    expect_works(cluster.start())


@follows("a restore into … was interrupted")
def test_interrupted_restore(lab: Lab, message: Message) -> None:
    backup, member = started(lab, 1).save_backup(), lab.member()
    attempt("prlimit", "--fsize=4096", "--core=0", lab.holdfast, "snapshot", "restore", backup, *member.identity())
    message.expect_exit(member.launch())
    member.restore(backup)
    expect_works(member.launch().cluster)


@follows("was restored as a cluster of one member")
def test_restored_alone(lab: Lab, message: Message) -> None:
    backup, cluster = started(lab, 1).save_backup(), lab.cluster()
    for member in cluster:
        run(lab.holdfast, "snapshot", "restore", backup, *member.identity(among=[member]))
        message.expect_exit(member.launch())
        shutil.rmtree(member.directory)
    expect_works(cluster.restore(backup).start())


def swap(one: Path, other: Path) -> None:
    one.rename("swapped")
    other.rename(one)
    Path("swapped").rename(other)


@follows("holds the data of member")
def test_swapped_directories(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    _, second, third = cluster
    stop(second, third)
    swap(second.directory, third.directory)
    for member in [second, third]:
        message.expect_exit(member.launch())
    swap(second.directory, third.directory)
    start(second, third)
    expect_works(cluster)


@follows("belongs to member … of cluster")
def test_directory_of_another_cluster(lab: Lab, message: Message) -> None:
    member, stranger = started(lab, 1)[0], started(lab, 1)[0]
    stop(member, stranger)
    # With this file the member would only warn, and serve as the member of the other cluster.
    (stranger.files / "origin").unlink()
    message.expect_exit(member.launch("--data-dir", stranger.directory))
    for one in [member, stranger]:
        expect_works(one.launch().cluster)


@follows("ETCD_ variables choose")
def test_directory_of_etcd_variables(lab: Lab, message: Message) -> None:
    member = lab.member()
    without_directory = [word for word in member.identity() if word not in ("--data-dir", str(member.directory))]

    def launch(**variables: str) -> Member:
        member.process = lab.start("member", *member.server.command, *without_directory, *member.listeners(),
                                   environment=variables)
        return member

    # The first release ignored the variable, and so used the default directory.
    write(launch().wait_until_ready().cluster)
    stop(member)
    line = message.expect_exit(launch(ETCD_DATA_DIR="chosen"))
    directory = re.findall(r"to continue with that data, set HOLDFAST_DATA_DIR=([^;]+);", line)[0]
    expect_works(launch(ETCD_DATA_DIR="chosen", **{message.advised("HOLDFAST_DATA_DIR"): directory}).cluster)


def empty(member: Member) -> list[str]:
    shutil.rmtree(member.directory)
    return []


def empty_and_join(member: Member) -> list[str]:
    return [*empty(member), "--initial-cluster-state", "existing"]


def copy_before_last_start(member: Member) -> list[str]:
    earlier = copy(member.directory, Path("earlier"))
    # The first start of the copy has the incarnation of the first of these.
    for number in range(2):
        write(member.start().cluster, f"start{number}")
        stop(member)
    copy(earlier, member.directory)
    return []


def check_replacement(cause: Callable[[Member], list[str] | None], lab: Lab, message: Message) -> None:
    """`cause` changes the directory of a stopped member, and may return flags for its next start."""
    cluster = started(lab)
    member = cluster[1]
    stop(member)
    message.expect_exit(member.launch(*cause(member) or []))
    replace(member)
    expect_works(cluster)


REJECTED_DIRECTORIES = {
    "is not the one recorded for member": empty,
    "was started before with another": empty_and_join,
    "is an old copy": copy_before_last_start,
}

for key, cause in REJECTED_DIRECTORIES.items():
    follows(key, name=f"test_replace_{cause.__name__}")(functools.partial(check_replacement, cause))


@follows("is already running")
def test_clone(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    clone = Member(cluster, cluster[1].name)
    clone.directory, clone.peer_url = copy(cluster[1].directory, lab.folder / "clone"), cluster[1].peer_url
    message.expect_exit(clone.launch())
    shutil.rmtree(clone.directory)
    expect_works(cluster)


@follows("belong to another cluster with the same ID")
def test_member_of_an_earlier_restore(lab: Lab, message: Message) -> None:
    backup, cluster = started(lab, 1).save_backup(), lab.cluster()
    expect_works(cluster.restore(backup).start())
    stop(*cluster)
    for member in cluster:
        member.directory.rename(f"earlier-{member.name}")
    expect_works(write(cluster.restore(backup).start(), "second", "restore"))
    stop(*cluster)
    *live, last = cluster
    last.launch("--data-dir", f"earlier-{last.name}")
    wait_until("the leftover member responds", lambda: probe(last))
    start(*live)
    expect("it advises keeping the directory", "do not delete it" in message.expect_exit(last))
    holdfast(live, "put meanwhile value")
    expect("the live members go on", [member.is_running() for member in live], [True, True])
    expect_works(last.launch().cluster)
    expect("with the data of the second restore", value_at(last, "second"), "restore")


@follows("was removed from the cluster permanently")
def test_removed_member(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    member = cluster[1]
    stop(member)
    change_members(others(member), f"member remove {member.name}")
    message.expect_exit(member.launch())
    shutil.rmtree(member.directory)
    add(member)
    expect_works(cluster)


@follows("rejected a peer and closed its connection")
def test_removed_while_running(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    member = cluster[1]

    def logs_after_removal() -> str:
        # A peer logs the message only if the member sends something before it learns of its removal.
        change_members(others(member), f"member remove {member.name}")
        member.process.exit_code()
        shutil.rmtree(member.directory)
        add(member)
        return "".join(other.process.output() for other in others(member))

    expect("it gives the reason", message.advised("because=") in message.wait_for(logs_after_removal))
    expect_works(cluster)


@follows("cannot join", "it has no member with the peer URLs")
def test_join_without_member_add(lab: Lab, cannot_join: Message, reason: Message) -> None:
    cluster = started(lab, 2)
    member = cluster.add().launch("--initial-cluster-state", "existing")
    cannot_join.expect_exit(member)
    reason.expect_exit(member)
    change_members(others(member), f"{reason.advised('holdfast member add')} m2 --peer-urls {member.peer_url}")
    expect_works(member.launch("--initial-cluster-state", "existing").cluster)


@follows("member count is unequal")
def test_join_with_short_list(lab: Lab, message: Message) -> None:
    cluster = started(lab, 2)
    member = cluster.add()
    printed = announce(member)
    said = message.expect_exit(member.launch("--initial-cluster-state", "existing", among=[cluster[0], member]))
    expect("it names the way out", "Set initial-cluster" in said)
    expect_works(member.launch(*printed).cluster)


@follows("cannot use the certificates for")
def test_key_of_another_certificate(lab: Lab, message: Message) -> None:
    member, authority = started(lab, 1)[0], Authority(lab.folder, "ca")
    stop(member)
    own, other = authority.issue("own"), authority.issue("other")
    member.tls = authority.client_context()
    member.cluster.flags += ["--cert-file", own.file, "--key-file", own.key]
    swap(own.key, other.key)
    expect("it names the file", own.key.name in message.expect_exit(member.launch()))
    swap(own.key, other.key)
    expect_works(member.launch().cluster, f"--cacert {authority.file}")


@follows("other users can read")
def test_readable_token_key(lab: Lab, message: Message) -> None:
    member, secret = started(lab, 1)[0], Path("secret")
    stop(member)
    secret.write_text("s" * 64)
    secret.chmod(0o644)
    member.cluster.flags += ["--auth-token", f"jwt,sign-method=HS256,priv-key={secret}"]
    message.expect_exit(member.launch())
    run(*message.advised("chmod 600").split(), secret)
    expect_works(member.launch().cluster)
