"""Members that move, while others are down."""

import contextlib
import dataclasses
import json
import os
import shutil
import signal
import socket

from holdfast_client import Client, Settings
from shell import Shell

from harness import Cluster, Lab, attempt, encode, expect, skip, wait_until
from harness.api import rejection
from harness.certificates import Authority
from harness.ports import free_port


def test_wrong_peer_url(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh(f"holdfast member update {sh.member.name} --peer-urls http://127.0.0.1:9")
    sh.until("holdfast check | grep 'the cluster has recorded'")


def test_check_counts_learners_apart(lab: Lab) -> None:
    cluster = lab.cluster(1).start()
    sh, learner = Shell(cluster[0]), cluster.add()
    sh(f"holdfast member add {learner.name} --learner --peer-urls {learner.peer_url}")
    learner.launch("--initial-cluster-state", "existing")
    sh.until("holdfast check | grep '^ok: 1 voter and 1 learner, .* ends all writes'")


def test_missed_move(lab: Lab) -> None:
    cluster = lab.cluster().start()
    first, moved, absent = cluster
    identity = moved.identifier()
    Shell(first).until("holdfast put all started")
    absent.stop()
    Shell(first)("holdfast put a b")
    moved.peer_port = lab.member().peer_port
    first.call("cluster/member/update", ID=identity, peerURLs=[f"http://127.0.0.1:{moved.peer_port}"])
    moved.stop()
    moved.start()
    first.stop()
    absent.launch()
    Shell(absent).until("holdfast put a c")


def test_wrong_url_keeps_the_quorum(lab: Lab) -> None:
    first, moved, absent = lab.cluster().start()
    identity = moved.identifier()
    Shell(first).until("holdfast put all started")
    absent.stop()
    Shell(first)("holdfast put a b")
    first.call("cluster/member/update", ID=identity, peerURLs=[f"http://127.0.0.1:{lab.member().peer_port}"])
    for member in [moved, first]:
        member.stop()
        member.launch()
    Shell(first).until("holdfast put a c")


def test_endpoint_of_another_cluster(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--bcrypt-cost", "4"]).start()
    sh, stranger = Shell(cluster[1]), cluster[0]
    sh.log_in_as_root()
    sh.variables["HOLDFAST_ENDPOINTS"] = cluster.endpoints
    stranger.kill()
    shutil.rmtree(stranger.directory)
    # Its former peers must not reach it.
    stranger.launch("--initial-cluster-token", "etcd-cluster", "--listen-peer-urls", f"http://127.0.0.1:{free_port()}",
                    among=[stranger]).wait_until_ready()
    # A client finds no majority if a member is silent for too long, which a busy machine can cause.
    wait_until("twenty writes in a row reach the cluster", lambda: sh(
        "holdfast del k --prefix >/dev/null || exit 0; for n in $(seq 20); do holdfast put k$n v >/dev/null || exit 0; "
        "done; "
        f"holdfast get k --prefix --keys-only --endpoints {sh.member.endpoint} | grep -c k || true") == "20")

    def python_reads() -> bool:
        with Client(Settings(cluster.endpoints, user="root", password="pw")) as client:
            return client.get("k1") is not None

    wait_until("twenty Python clients in a row read there", lambda: all(python_reads() for _ in range(20)))
    expect("check names it", "belong to different clusters" in sh("! holdfast check"))


def test_member_with_full_disk(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--bcrypt-cost", "4"])
    full = cluster[0]
    with lab.small_disk(full.directory.name, "200m") as is_mounted:
        if not is_mounted:
            return skip("a small disk")
        sh = Shell(cluster.start()[1])
        sh.until("holdfast move-leader m1")
        attempt("dd", "if=/dev/zero", f"of={full.directory}/filler", "bs=1M")
        # Log segments are allocated ahead.
        sh.until("holdfast check | grep -E 'disk is nearly full|no space left'")
        wait_until("the disk is full", lambda: rejection(sh.member.put, "large", "x" * 1_000_000) == "accepted"
                   and "no space left" in full.fetch("/readyz/disk_space")[1])
        etcdctl = f"etcdctl --command-timeout 60s --dial-timeout 60s --endpoints {cluster.endpoints}"
        # The member may have compacted the history while its disk filled.
        revision = sh.member.call("kv/range", key=encode("a"))["header"]["revision"]
        watches = [sh.start(f"watch{number}", f"{etcdctl} watch a --rev {revision}") for number in range(6)]
        sh(f"for n in $(seq 10); do {etcdctl} put a value; {etcdctl} get a; done")
        for watch in watches:
            watch.wait_for_output("value")
        sh.fails(f"etcdctl --endpoints {full.endpoint} put a b", "no space left on this member's disk")
        sh.log_in_as_root()
        sh(f"for n in $(seq 10); do {etcdctl} --user root:pw put a value; done")
        sh.fails(f"holdfast put a b --endpoints {full.endpoint} --timeout 2s", "no space left on this member's disk")
        sh(f"holdfast member remove {full.name}")
        wait_until("the removed process ends", lambda: not full.is_running())
    return None


def test_wrong_peer_url_without_initial_flags(lab: Lab) -> None:
    cluster = lab.cluster().start()
    sh, member = Shell(cluster[0]), cluster[2]
    member.stop()
    member.process = lab.start("again", *member.server.command, "--name", member.name, "--data-dir", member.directory,
                               *member.listeners())
    member.wait_until_ready()
    sh.until(f"holdfast member update {member.name} --peer-urls http://127.0.0.1:{lab.member().peer_port}")
    sh.until("holdfast check | grep 'at its former URL'")


def test_learner_missed_the_addition_of_the_leader(lab: Lab) -> None:
    cluster = lab.cluster().start()
    sh, join = Shell(cluster[0]), ["--initial-cluster-state", "existing"]
    learner = cluster.add()
    sh.until(f"holdfast member add {learner.name} --peer-urls {learner.peer_url} --learner")
    learner.launch(*join)
    read = f"holdfast get key --consistency s --timeout 3s --endpoints {learner.endpoint} | grep"
    sh("holdfast put key old")
    sh.until(f"{read} old")
    learner.stop()
    leader = cluster.add()
    sh.until(f"holdfast member add {leader.name} --peer-urls {leader.peer_url}")
    sh.fails(f"holdfast member remove {leader.name}", f"not started, peer URL {leader.peer_url}")
    leader.launch(*join, "--leader-priority", "2").wait_until_ready()
    sh.until(f"holdfast move-leader {leader.name}")
    sh("holdfast put key new")
    learner.launch()
    sh.until(f"{read} new")


def test_errors_name_the_member(lab: Lab) -> None:
    Shell(lab.member().start()).fails("holdfast member remove m0", "The last voter cannot be removed")
    cluster = lab.cluster().start()
    sh = Shell(cluster[1])
    # A member counts as not started until it has published its name and URLs.
    sh.until("holdfast check")
    sh.until("holdfast move-leader m1")
    cluster[0].stop()
    sh.until("holdfast top --once | grep 'm0 .*unreachable'")
    sh.fails("holdfast move-leader m0", "m0 is unreachable")


def mark_first_member_corrupt(cluster: Cluster) -> None:
    """Waits until it has handed over, because a write during a change of leader may have an unknown outcome."""
    corrupt, own = cluster[0], cluster[0].identifier()
    cluster.move_leader(to=corrupt)
    corrupt.call("maintenance/alarm", action="ACTIVATE", memberID=own, alarm="CORRUPT")
    wait_until("it knows its alarm", lambda: "CORRUPT" in corrupt.fetch("/health")[1])
    wait_until("another member leads", lambda: cluster.common_leader() not in (None, own))


def test_etcdctl_leaves_a_corrupt_member(lab: Lab) -> None:
    cluster = lab.cluster().start()
    sh, corrupt = Shell(cluster[1]), cluster[0]
    mark_first_member_corrupt(cluster)
    etcdctl = f"etcdctl --command-timeout 60s --dial-timeout 60s --endpoints {cluster.endpoints}"
    sh(f"for n in $(seq 10); do {etcdctl} put a value; {etcdctl} get a; done")
    sh.fails(f"etcdctl --endpoints {corrupt.endpoint} put a b", "corrupt cluster")


def test_first_member_starts_without_its_disk(lab: Lab) -> None:
    cluster = lab.cluster(1).start()
    first, sh = cluster[0], Shell(cluster[0])
    for _ in range(2):
        added = cluster.add()
        sh.until(f"holdfast member add {added.name} --peer-urls {added.peer_url}")
        added.start("--initial-cluster-state", "existing")
    sh.variables["HOLDFAST_ENDPOINTS"] = cluster.endpoints
    sh.until("holdfast check")
    revision = first.put("old")
    first.kill()
    shutil.rmtree(first.directory)
    # If they reject it before it has elected itself, it ends with the error for a replaced disk.
    for other in cluster.members[1:]:
        other.kill()
    first.launch(among=[first]).wait_until_ready()
    for other in cluster.members[1:]:
        other.launch()
    first.process.wait_for_output("belong to another cluster with the same ID")
    first.process.exit_code()
    # Now it has forgotten the rejection, and no peer tells it.
    shutil.rmtree(first.directory)
    sh.until(f"holdfast member remove {first.name}")
    first.launch("--listen-peer-urls", f"http://127.0.0.1:{free_port()}", among=[first]).wait_until_ready()
    sh.until("holdfast check | grep 'a second cluster with the ID'")
    sh.until("for n in $(seq 20); do holdfast get old | grep old; done")
    sh.until(f"rm -f s.db; holdfast snapshot save s.db; "
             f"holdfast snapshot status s.db -w json | grep '.revision.:{revision},'")


def test_gateway_leaves_a_corrupt_member(lab: Lab) -> None:
    cluster, port = lab.cluster().start(), free_port()
    sh = Shell(cluster[1])
    gateway = sh.start("gateway", f"holdfast gateway start --listen-addr 127.0.0.1:{port} "
                                  f"--endpoints {cluster.endpoints}")
    gateway.wait_for_output("ready to proxy")
    mark_first_member_corrupt(cluster)
    sh.until(f"for n in $(seq 9); do holdfast get k --endpoints 127.0.0.1:{port}; done")
    sh.until(f"holdfast member remove {cluster[0].name}")
    sh.until("holdfast check | grep '^warning: CORRUPT alarm .* which was removed'")


def test_wrong_url_after_missed_moves(lab: Lab) -> None:
    first, second, absent = lab.cluster().start()
    sh = Shell(first)
    sh.until("holdfast check")
    absent.stop()
    for member in [first, second]:
        member.peer_port = free_port()
        member.peer_url = f"http://127.0.0.1:{member.peer_port}"
        sh.until(f"holdfast member update {member.name} --peer-urls {member.peer_url}")
        member.stop()
        member.start()
    absent.start()
    sh.until("holdfast check")
    second.stop()
    sh.until(f"holdfast member update {first.name} --peer-urls http://127.0.0.1:{lab.member().peer_port}")
    sh.until("holdfast check | grep 'at its former URL'")
    absent.stop()
    absent.launch()
    sh.until("holdfast put a b")


def test_former_url_still_responds(lab: Lab) -> None:
    sh = Shell(member := lab.cluster().start()[0])
    old, member.peer_url = member.peer_url, f"http://localhost:{member.peer_port}"
    sh.until(f"holdfast member update {member.name} --peer-urls {member.peer_url}")
    for _ in range(3):
        member.stop()
        member.start("--listen-peer-urls", old)
        sh.until("holdfast check")


def test_watches_at_a_learner(lab: Lab) -> None:
    cluster = lab.cluster(1).start()
    learner = cluster.add()
    Shell(cluster[0]).until(f"holdfast member add {learner.name} --peer-urls {learner.peer_url} --learner")
    learner.launch("--initial-cluster-state", "existing")
    Shell(learner).until("holdfast get key --consistency s")
    watch = Shell(learner).start("watch", "holdfast watch key --timeout 1h")
    with Client(learner.url).watch("key") as events:
        wait_until("the command prints a change", lambda: cluster[0].put("key", "new") and "new" in watch.output())
        expect("Python delivers one", next(iter(events)).value, b"new")


def test_commands_through_one_address(lab: Lab) -> None:
    cluster, port = lab.cluster().start(), free_port()
    sh = Shell(cluster[0])
    sh.start("gateway", f"holdfast gateway start --listen-addr 127.0.0.1:{port} --endpoints {cluster.endpoints}")
    sh.variables["HOLDFAST_ENDPOINTS"] = f"127.0.0.1:{port}"
    sh.until("holdfast check")
    sh.until("for n in $(seq 18); do holdfast move-leader m$((n % 3)); done")


def test_check_through_one_address(lab: Lab) -> None:
    port = free_port()
    cluster = lab.cluster(flags=["--advertise-client-urls", f"http://127.0.0.1:{port}"]).start()
    sh = Shell(cluster[0])
    sh.start("gateway", f"holdfast gateway start --listen-addr 127.0.0.1:{port} --endpoints {cluster.endpoints}")
    sh.until(f"for n in 1 2 3; do holdfast check --endpoints 127.0.0.1:{port}; done")
    # Its connections stay open, and its last report is new.
    cluster[2].process.send_signal(signal.SIGSTOP)
    output = sh(f"! holdfast check --endpoints {cluster[0].endpoint}")
    cluster[2].process.send_signal(signal.SIGCONT)
    expect("a member that has just stopped is missed", "m2 does not respond" in output)


def test_backup_through_a_balancer(lab: Lab) -> None:
    """The gateway cannot probe members with TLS, so it also sends connections to one that is left behind."""
    authority, port = Authority(lab.folder, "ca"), free_port()
    own = authority.issue("member")
    cluster = lab.cluster(tls=authority.client_context(), flags=["--cert-file", own.file, "--key-file", own.key])
    sh, stale = Shell(cluster.start()[0]), cluster[2]
    sh.variables.update(HOLDFAST_ENDPOINTS=sh.member.url, HOLDFAST_CACERT=str(authority.file))
    sh.until("holdfast put a old; holdfast check")
    stale.stop()
    stale.launch("--listen-peer-urls", f"http://127.0.0.1:{free_port()}")
    revision = wait_until("the others go on", lambda: sh.member.put("a", "new"))
    gateway = f"holdfast gateway start --listen-addr 127.0.0.1:{port} --endpoints {cluster.endpoints}"
    sh.start("gateway", gateway).wait_for_output("ready to proxy")
    for has_quorum in [True] * 4 + [False] * 2:
        if not has_quorum:
            cluster[1].kill()
        rescue = "" if has_quorum else "--rescue"
        output = sh(f"rm -f a.db; holdfast snapshot save a.db {rescue} --endpoints https://127.0.0.1:{port} 2>&1")
        expect("it saves the newest", json.loads(sh("holdfast snapshot status a.db -w json"))["revision"], revision)
        expect("a rescue says that it may lack writes", has_quorum or "may lack" in output)


def test_new_member_learns_a_former_url(lab: Lab) -> None:
    cluster = lab.cluster(2).start()
    sh = Shell(cluster[1])
    sh.until("holdfast move-leader m1")
    sh.until(f"holdfast member update m1 --peer-urls http://127.0.0.1:{lab.member().peer_port}")
    new = cluster.add()
    advice = wait_until("it is added", lambda: sh(f"holdfast member add {new.name} --peer-urls {new.peer_url} || true"))
    new.start("--initial-cluster-state", "existing", "--initial-cluster", advice.split("-cluster ")[1].split()[0])
    wait_until("it votes", lambda: new.fetch("/readyz")[0] == 200)
    cluster[0].stop()
    sh.until(f"holdfast member update m1 --peer-urls {sh.member.peer_url}")


def test_members_with_different_quotas(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--quota-backend-bytes", 20_000_000]).start()
    small, metric = cluster[2], "etcd_server_quota_backend_bytes"
    small.stop()
    small.start("--quota-backend-bytes", 1_000_000, "--leader-priority", 0)
    wait_until("the leader's applies", lambda: small.metrics()[metric] == 20_000_000)
    for _ in range(30):
        small.put("key", "x" * 100_000)
    for member in cluster.members[:2]:
        member.stop()
        member.start("--quota-backend-bytes", 10_000_000)
    wait_until("it can be lowered", lambda: all(member.metrics()[metric] == 10_000_000 for member in cluster))


def test_connections_leave_descriptors_for_files(lab: Lab) -> None:
    member = lab.member()
    member.server = dataclasses.replace(member.server, wrapper=("prlimit", "--nofile=256"))
    member.start()
    with contextlib.ExitStack() as connections:
        for port in (member.port, member.peer_port):
            for _ in range(300):
                connections.enter_context(socket.create_connection(("127.0.0.1", port)))
            member.process.wait_for_output(f"too many connections for the limit of open files.*:{port}")
        expect("some are free", len(os.listdir(f"/proc/{member.process.pid}/fd")) < 240)


def test_stalled_reader_of_the_log(lab: Lab) -> None:
    os.mkfifo("pipe")
    with open(os.open("pipe", os.O_RDWR | os.O_NONBLOCK), "wb", buffering=0) as pipe:
        pipe.write(bytes(1 << 20))
        member = lab.member()
        member.server = dataclasses.replace(member.server, wrapper=("bash", "-c", 'exec "$@" 2>pipe', "-"))
        Shell(member.launch()).until("holdfast put a b")
        member.process.terminate()
        expect("it stops", member.process.exit_code(), 0)


def test_peer_url_that_is_given_twice(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    sh(f"holdfast member update {member.name} --peer-urls {member.peer_url},{member.peer_url}")
    expect("it is stored once", member.call("cluster/member/list")["members"][0]["peerURLs"], [member.peer_url])


def test_alarm_of_an_operator(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    for kind in ["NOSPACE", "CORRUPT"]:
        sh.member.call("maintenance/alarm", action="ACTIVATE", alarm=kind)
        expect(f"`check` names the cause of {kind}", f"{kind} alarm: an operator" in sh("holdfast check || true"))
