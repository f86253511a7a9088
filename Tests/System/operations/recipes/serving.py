"""Members that run and do not serve, and warnings in the log."""

import contextlib
import functools
import http.client
import json
import re
import resource
import shutil
import socket
import ssl
from pathlib import Path

from page import Message, follows
from starting import swap
from steps import (
    BRIEFLY,
    KEY,
    announce,
    change_members,
    error_of,
    expect_works,
    fill,
    holdfast,
    others,
    probe,
    restore_in_place,
    retry,
    start,
    started,
    stop,
    write,
)

from harness import Lab, Member, encode, expect, free_port, run, skip, wait_until
from harness.certificates import Authority, Certificate
from harness.checks import DEADLINE_SECONDS


@follows("waiting for the other initial members", "cannot connect to member")
def test_missing_initial_members(lab: Lab, waiting: Message, no_connection: Message) -> None:
    cluster = lab.cluster()
    first = cluster[0].launch()
    no_connection.wait_for(first.process.output)
    missing = re.findall(rf"{waiting.advised('missing=')}(\S+)", waiting.wait_for(first.process.output))[0]
    start(*(member for member in cluster if member.name in missing.split(",")))
    expect_works(write(cluster))


@follows("waiting for a leader to register this member")
def test_new_member_without_a_majority(lab: Lab, message: Message) -> None:
    cluster = started(lab, 2)
    new = cluster.add()
    wait_until("it is added", lambda: cluster[0].call("cluster/member/add", peerURLs=[new.peer_url]))
    cluster[1].kill()
    message.wait_for(new.launch("--initial-cluster-state", "existing").process.output)
    start(cluster[1])
    new.wait_until_ready()
    expect_works(cluster)


@follows("waiting for the other initial members")
def test_restored_member_alone(lab: Lab, message: Message) -> None:
    cluster = lab.cluster().restore(started(lab, 1).save_backup())
    message.wait_for(cluster[0].launch().process.output)
    start(*others(cluster[0]))
    expect_works(cluster)


@follows("peer rejected the connection")
def test_other_token(lab: Lab, message: Message) -> None:
    backup, cluster = started(lab, 1).save_backup(), lab.cluster()
    odd, token = cluster[0], cluster.name
    for member in cluster:
        cluster.name = "other" if member is odd else token
        member.restore(backup)
        member.launch()
    message.wait_for(odd.process.output)
    odd.process.wait_for_output(f"{message.text}.*{message.advised('a different cluster')}")
    stop(odd)
    odd.files.rename(odd.directory / "member.old")
    odd.restore(backup)
    expect_works(odd.launch().cluster)


@follows("peer rejected the connection")
def test_swapped_ports(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    first, second, third = cluster
    stop(second, third)
    second.launch("--listen-peer-urls", third.peer_url)
    third.launch("--listen-peer-urls", second.peer_url)
    first.process.wait_for_output(f"{message.text}.*{message.advised('this address belongs to another member')}")
    stop(second, third)
    start(second, third)
    expect_works(cluster)


@follows("peer rejected the connection")
def test_one_member_not_restored(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    backup = cluster.save_backup()
    stop(*cluster)
    for member in cluster:
        shutil.rmtree(member.directory)
        if member is not cluster[2]:
            member.restore(backup)
        member.launch()
    expect("it names the cause", message.advised("a different cluster") in message.wait_for(cluster[2].process.output))
    restore_in_place(cluster, backup)
    expect_works(cluster)


def error_with_required_leader(member: Member) -> str:
    """Without this header a write waits for a leader."""
    with contextlib.closing(http.client.HTTPConnection(member.endpoint, timeout=DEADLINE_SECONDS)) as connection:
        connection.request("POST", "/v3/kv/put", json.dumps({"key": encode("key")}),
                           {"Grpc-Metadata-hasleader": "true"})
        return connection.getresponse().read().decode()


@follows("failed: etcdserver: request timed out", "RAFT NO LEADER", "clients: etcdserver: no leader")
def test_no_majority(lab: Lab, readyz: Message, health: Message, rejected: Message) -> None:
    cluster = started(lab)
    member = cluster[0]
    stop(*others(member))
    readyz.wait_for(lambda: probe(member))
    health.wait_for(lambda: probe(member, "/health"))
    rejected.wait_for(lambda: error_with_required_leader(member))
    start(*others(member))
    expect_works(cluster)


@follows("non_learner failed", "rpc not supported for learner")
def test_learner(lab: Lab, readyz: Message, rejected: Message) -> None:
    cluster = started(lab, 2)
    learner = cluster.add()
    learner.launch(*announce(learner, "--learner"))
    readyz.wait_for(lambda: probe(learner))
    rejected.wait_for(lambda: error_of([learner], f"put key value {BRIEFLY}"))
    holdfast(others(learner), "put key value")
    retry(others(learner), f"{readyz.advised('holdfast member promote')} {learner.name}", "in sync with leader")
    expect_works(cluster)


@follows("these flags are ignored")
def test_ignored_flags(lab: Lab, message: Message) -> None:
    member = started(lab, 1)[0]
    stop(member)
    member.launch("--initial-cluster-token", "other")
    expect("it names the flag", "--initial-cluster" in message.wait_for(member.process.output))
    expect_works(member.cluster)


@follows("the cluster has recorded other peer URLs")
def test_moved_member(lab: Lab, message: Message) -> None:
    cluster = started(lab)
    member = cluster[1]
    stop(member)
    member.peer_port = free_port()
    member.peer_url = f"http://{member.host}:{member.peer_port}"
    line = message.wait_for(member.launch().process.output)
    change_members(others(member), re.findall('command="holdfast (.*?)"', line)[0])
    expect_works(cluster)


@follows("Messages in the log: backup failed", "the log beside the backups has a gap")
def test_full_backup_disk(lab: Lab, failed: Message, gap: Message) -> None:
    with lab.small_disk("disk", "8m") as is_mounted:
        if not is_mounted:
            return skip("recipes: no file system can be mounted")
        cluster = started(lab, 1, "--backup-directory", "disk/backups", "--backup-interval", "5s")
        process = cluster[0].process
        process.wait_for_output(gap.advised("backup verified"))
        filler = fill(lab.folder / "disk")

        def log_after_write() -> str:
            holdfast(cluster, "put large", stdin="x" * 20_000)
            return process.output()

        gap.wait_for(log_after_write)
        failed.wait_for(log_after_write)
        filler.unlink()
        length = len(process.output())
        wait_until("a backup follows", lambda: gap.advised("backup verified") in process.output()[length:])
        expect_works(cluster)


@follows("--backup-command failed")
def test_failing_backup_command(lab: Lab, message: Message) -> None:
    script = lab.folder / "store"
    script.write_text('#!/bin/sh\ncp "$1" elsewhere/\n')
    script.chmod(0o700)
    cluster = started(lab, 1, "--backup-directory", "backups", "--backup-interval", "2s", f"--backup-command={script}",
                      "--backup-log-interval", "1h")
    message.wait_for(cluster[0].process.output)
    output = next(Path("backups").glob(f"*/{message.advised('command-output.txt')}"))
    wait_until("the file has the cause", lambda: "elsewhere" in output.read_text())
    Path("elsewhere").mkdir()
    wait_until("the command stores a backup", lambda: any(Path("elsewhere").iterdir()))
    expect_works(cluster)


@follows("event loop error")
def test_too_few_descriptors(lab: Lab, message: Message) -> None:
    member = started(lab, 1)[0]
    pid, limit = member.process.pid, resource.RLIMIT_NOFILE
    soft, hard = resource.prlimit(pid, limit)
    resource.prlimit(pid, limit, (64, hard))
    with contextlib.ExitStack() as clients:
        for _ in range(64):
            clients.enter_context(socket.create_connection((member.host, member.port)))
        message.wait_for(member.process.output)
        resource.prlimit(pid, limit, (soft, hard))
        expect_works(member.cluster)


def with_certificate(lab: Lab) -> tuple[Member, Authority, Certificate]:
    """A running member with TLS, which has the earlier key."""
    member, authority = started(lab, 1)[0], Authority(lab.folder, "ca")
    stop(member)
    own = authority.issue("own")
    member.tls = authority.client_context()
    return member.start("--cert-file", own.file, "--key-file", own.key), authority, own


def wait_until_served(member: Member, file: Path) -> None:
    wait_until("the certificate is served", lambda: ssl.get_server_certificate((member.host, member.port))
               == file.read_text())


def check_expiry(days: int, lab: Lab, message: Message) -> None:
    member, authority, own = with_certificate(lab)
    request = run("openssl", "req", "-new", "-key", own.key, "-subj", "/CN=own")
    run("openssl", "x509", "-req", "-CA", authority.file, "-CAkey", authority.key, "-days", days, "-set_serial", 1,
        "-out", "ending.crt", stdin=request)
    Path("ending.crt").replace(own.file)
    if days == 0:
        # A running member keeps its valid certificate.
        stop(member)
        member.launch("--cert-file", own.file, "--key-file", own.key)
    message.wait_for(member.process.output)
    renewed = authority.issue("own")
    wait_until("it is healthy", member.is_healthy)
    wait_until_served(member, renewed.file)
    expect_works(member.cluster, f"--cacert {authority.file}")


follows("certificate expires soon", name="test_expiring_certificate")(functools.partial(check_expiry, 2))
follows("certificate has expired", name="test_expired_certificate")(functools.partial(check_expiry, 0))


@follows("cannot reload TLS certificates")
def test_certificate_without_its_key(lab: Lab, message: Message) -> None:
    member, authority, own = with_certificate(lab)
    renewed = authority.issue("renewed")
    swap(own.file, renewed.file)
    message.wait_for(member.process.output)
    holdfast([member], f"get {KEY} --cacert {authority.file}")
    swap(own.key, renewed.key)
    wait_until_served(member, own.file)
    expect_works(member.cluster, f"--cacert {authority.file}")
