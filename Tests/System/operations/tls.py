"""Clusters that use only TLS, for clients and for peers."""

import re
import ssl
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from subprocess import CompletedProcess

from harness import Cluster, Lab, Member, attempt, expect, free_port, programs, run, skip, wait_until
from harness.certificates import Authority
from harness.namespaces import private_network
from harness.writer import Baseline

# Other parts use TLS without connection threads, which is the default on two cores.
THREADS = ["--connection-threads", "2"]
CURL = ["curl", "-sS", "--max-time", "60"]
# Twice the ten seconds of the manual, for the programs that look.
RELOAD_SECONDS = 20


def revoke(authority: Authority, serial: int) -> None:
    """Replaces the list of revoked client certificates."""
    Path("index").write_text(f"R\t300101000000Z\t200101000000Z\t{serial:04X}\tunknown\t/CN=x\n")
    Path("ca.conf").write_text("[ca]\ndefault_ca=d\n[d]\ndatabase=index\n")
    run("openssl", "ca", "-gencrl", "-md", "sha256", "-crldays", 30, "-cert", authority.file, "-keyfile", authority.key,
        "-config", "ca.conf", "-out", "revoked.new")
    Path("revoked.new").replace("revoked.crl")


def credentials(user: str, key_flag: str = "--key") -> list[str]:
    return ["--cacert", "clients.crt", "--cert", f"{user}.crt", key_flag, f"{user}.key"]


def etcdctl(endpoints: str, user: str, timeout: str = "60s") -> list[str]:
    return ["etcdctl", "--endpoints", endpoints, "--dial-timeout", timeout, "--command-timeout", timeout,
            *credentials(user)]


def read(endpoints: str, user: str, key: str = "greeting") -> str:
    return run(*etcdctl(endpoints, user), "get", key, "--print-value-only").strip()


def fails(*command: str) -> bool:
    return attempt(*command).returncode != 0


def is_rejected(cluster: Cluster, user: str) -> bool:
    # etcdctl repeats a failed handshake until its timeout.
    return fails(*etcdctl(cluster.endpoints, user, timeout="5s"), "get", "greeting")


def rejects_member(*command: str) -> bool:
    """holdfast repeats a failed handshake until its timeout, which on a busy machine can end before the first."""
    def result() -> CompletedProcess[str] | None:
        done = attempt(*command, "--timeout", "2s")
        return done if done.returncode == 0 or "certificate verify failed" in done.stderr else None
    return wait_until("holdfast prints why it rejects the certificate", result).returncode != 0


def use_localhost(member: Member) -> None:
    member.listen_address, member.peer_url = "localhost", f"https://localhost:{member.peer_port}"


def check_clients(lab: Lab, cluster: Cluster) -> None:
    first, endpoints = cluster[0], ["--endpoints", cluster.endpoints]
    as_ann = [*endpoints, "--timeout", "60s", *credentials("ann", "--cert-key")]
    run(*etcdctl(cluster.endpoints, "root"), "endpoint", "health")
    run(*etcdctl(cluster.endpoints, "root"), "put", "greeting", "hello")
    expect("holdfast reads what etcdctl wrote", run(lab.holdfast, "get", "greeting", "--print-value-only", *as_ann),
           "hello\n")
    run(lab.holdfast, "put", "answer", "42", *as_ann)
    expect("etcdctl reads what holdfast wrote", read(cluster.endpoints, "ann", "answer"), "42")
    curl = [*CURL, "--fail", *credentials("ann")]
    expect("curl reads /health", "true" in run(*curl, f"https://localhost:{first.port}/health"))
    expect("curl reads a key", "NDI=" in run(*curl, "-d", '{"key":"YW5zd2Vy"}', f"{first.url}/v3/kv/range"))

    expect("rejected: a client without TLS", fails(*CURL, f"http://{first.endpoint}/health"))
    expect("rejected: a client without a certificate", fails(*CURL, "--cacert", "clients.crt", f"{first.url}/health"))
    expect("rejected: a certificate of another CA", is_rejected(cluster, "mallory"))
    expect("rejected: a client at the peer port", fails(*CURL, "-k", *credentials("ann"), f"{first.peer_url}/"))
    expect("holdfast rejects a member of another CA",
           rejects_member(lab.holdfast, "get", "greeting", *endpoints, "--cacert", "strangers.crt"))


def check_members(cluster: Cluster) -> None:
    root = etcdctl(cluster.endpoints, "root")
    cluster[0].kill()
    cluster.leader()
    run(*root, "put", "greeting", "again")
    expect("a killed member returns, and has the write that it missed", read(cluster[0].start().url, "root"), "again")
    added = cluster.add()
    run(*root, "member", "add", added.name, "--peer-urls", added.peer_url)
    expect("a new member joins", read(added.start("--initial-cluster-state", "existing").url, "root"), "again")


def check_users(lab: Lab, cluster: Cluster) -> None:
    root = etcdctl(cluster.endpoints, "root")
    for words in ["user add root --no-password", "user grant-role root root", "user add ann --no-password",
                  "role add reader", "role grant-permission reader read greeting", "user grant-role ann reader",
                  "auth enable"]:
        run(*root, *words.split())
    expect("the name in a certificate is the user: ann may read", read(cluster.endpoints, "ann"), "again")
    expect("ann may not write", fails(*etcdctl(cluster.endpoints, "ann"), "put", "greeting", "mine"))
    run(*root, "put", "greeting", "by root")
    run(lab.holdfast, "snapshot", "save", "backup", "--endpoint", f"https://localhost:{cluster[1].port}",
        *credentials("root", "--cert-key"))
    run(lab.holdfast, "snapshot", "status", "backup")


def served_serial(member: Member) -> int:
    shown = attempt("openssl", "s_client", "-connect", member.endpoint).stdout
    return int(run("openssl", "x509", "-noout", "-serial", stdin=shown).removeprefix("serial="), 16)


def expect_reload(baseline: Baseline, what: str, condition: Callable[[], bool]) -> None:
    began = time.monotonic()
    wait_until(what, condition)
    baseline.expect_within(what, time.monotonic() - began, RELOAD_SECONDS)


def test_client_certificates(lab: Lab) -> None:
    clients, peers, strangers = (Authority(lab.folder, name) for name in ["clients", "peers", "strangers"])
    clients.issue("member")
    peers.issue("peer")
    root, ann = (clients.issue(user, usage="clientAuth") for user in ["root", "ann"])
    strangers.issue("mallory", "root", usage="clientAuth")
    revoke(clients, 31)
    cluster = lab.cluster(tls=clients.client_context(root), peer_scheme="https", flags=[
        *THREADS, "--cert-file", "member.crt", "--key-file", "member.key", "--trusted-ca-file", "clients.crt",
        "--client-cert-auth", "--client-crl-file", "revoked.crl", "--peer-cert-file", "peer.crt", "--peer-key-file",
        "peer.key", "--peer-trusted-ca-file", "peers.crt", "--peer-client-cert-auth", "--peer-cert-allowed-cn", "peer"])
    use_localhost(cluster[2])
    check_clients(lab, cluster.start())
    check_members(cluster)
    check_users(lab, cluster)

    with Baseline(lab, lab.holdfast) as baseline:
        renewed = clients.issue("member")
        expect_reload(baseline, "the new certificate is served", lambda: served_serial(cluster[0]) == renewed.serial)
        expect("clients read after the renewal", read(cluster.endpoints, "ann"), "by root")
        revoke(clients, ann.serial)
        expect_reload(baseline, "all members reject a revoked certificate",
                      lambda: all(fails(*CURL, *credentials("ann"), f"{member.url}/health") for member in cluster))
        guest = Authority(lab.folder, "guests")
        guest.issue("guest", usage="clientAuth")
        Path("both.crt").write_text(clients.file.read_text() + guest.file.read_text())
        Path("both.crt").replace(clients.file)
        expect_reload(baseline, "all members trust a new CA",
                      lambda: not any(fails(*CURL, *credentials("guest"), f"{one.url}/health") for one in cluster))
    expect("rejected: a revoked certificate", is_rejected(cluster, "ann"))
    expect("other certificates stay valid", read(cluster.endpoints, "root"), "by root")
    expect("two stop cleanly", {member.stop() for member in cluster.members[1:]}, {0})
    save = attempt(lab.holdfast, "snapshot", "save", "alone", "--endpoints", cluster[0].url, "--timeout", "60s",
                   "--rescue", *credentials("root"))
    expect("a certificate needs no quorum for a rescue", (save.returncode, "may lack" in save.stderr), (0, True))
    expect("the last stops cleanly", cluster[0].stop(), 0)


def test_auto_tls(lab: Lab) -> None:
    """etcd's test suites start their members like this."""
    unverified = ssl.create_default_context()
    unverified.check_hostname, unverified.verify_mode = False, ssl.CERT_NONE
    cluster = lab.cluster(tls=unverified, peer_scheme="https", flags=[*THREADS, "--auto-tls", "--peer-auto-tls"])
    for member in cluster:
        use_localhost(member)
        member.host = "localhost"
    cluster.start()
    for words in ["endpoint health", "put greeting hello"]:
        run("etcdctl", "--endpoints", cluster.endpoints, "--dial-timeout=60s", "--command-timeout=60s",
            "--insecure-transport=false", "--insecure-skip-tls-verify", *words.split())
    own, other = (f"{cluster[number].directory}/fixtures/client/cert.pem" for number in [1, 2])
    get = [lab.holdfast, "get", "greeting", "--print-value-only", "--endpoints", cluster[1].url]
    expect("holdfast accepts the member's own certificate", run(*get, "--cacert", own, "--timeout", "60s"), "hello\n")
    expect("curl accepts it", "true" in run(*CURL, "--fail", "--cacert", other, f"{cluster[2].url}/health"))
    expect("holdfast rejects a certificate that it does not trust", rejects_member(*get, "--cacert", other))
    # What Chrome and gRPC's C library offer.
    run("openssl", "s_client", "-connect", f"localhost:{cluster[1].port}", "-groups", "X25519:P-256:P-384",
        "-sigalgs", "ecdsa_secp256r1_sha256:ecdsa_secp384r1_sha384:rsa_pss_rsae_sha256")
    page = [*CURL, "-k", "-o", "/dev/null", "-w", "%{http_code}", "-H", "Host: any.example", f"{cluster[1].url}/"]
    for version in ["--http1.1", "--http2"]:
        expect(f"{version}: under TLS the page has any name, and no other origin",
               [run(*page, version, "-H", f"Origin: https://{name}.example") for name in ["any", "other"]],
               ["200", "403"])


def test_unix_socket(lab: Lab) -> None:
    """The certificate must be for the last part of the socket's path, without a port."""
    clients = Authority(lab.folder, "clients")
    Authority(lab.folder, "strangers")
    clients.issue("member")
    member = lab.cluster(1, tls=clients.client_context(clients.issue("root", usage="clientAuth")), flags=[
        "--cert-file", "member.crt", "--key-file", "member.key", "--trusted-ca-file", "clients.crt",
        "--client-cert-auth"])[0]
    relative, absolute, misnamed = "unixs://localhost:1", f"unixs://{lab.folder}/localhost", "unixs://other:1"
    member.start("--listen-client-urls", f"{member.url},{relative},{absolute},{misnamed}").put("greeting", "hello")
    reference = programs.etcd_3_5().client

    def compare(endpoint: str, words: str) -> None:
        flags = ["--endpoints", endpoint, "--dial-timeout=60s", "--command-timeout=60s", *credentials("root")]
        expect(f"{words} at {endpoint}", run(lab.holdfast, *flags, *words.split()),
               run(reference, *flags, *words.split()))

    for endpoint in [relative, absolute, relative.replace("//", ""), absolute.replace("//", "", 1)]:
        compare(endpoint, "get greeting")
    compare(relative.replace("unixs", "unix"), "get greeting")
    run(lab.holdfast, "snapshot", "save", "backup", "--endpoints", absolute, *credentials("root"))
    for words in ["put answer 42", "member list", "endpoint hashkv", "defrag"]:
        compare(relative, words)
    compare(misnamed, "get greeting --insecure-skip-tls-verify")

    def is_rejected_for(reason: str, *command: str) -> bool:
        # Both repeat a failed handshake until their timeout, which on a busy machine can end before the first.
        done = attempt(*command, "get", "greeting", "--command-timeout=1s")
        return done.returncode != 0 and re.search(reason, done.stderr) is not None

    for reason, endpoint, flags in [("not (for )?other", misnamed, credentials("root")),
                                    ("verify", relative, ["--cacert", "strangers.crt", *credentials("root")[2:]]),
                                    ("certificate required", relative, ["--cacert", "clients.crt"])]:
        for program in [lab.holdfast, reference]:
            wait_until(f"{program} prints {reason!r}",
                       partial(is_rejected_for, reason, program, "--endpoints", endpoint, *flags))


def test_open_peer_port(lab: Lab) -> None:
    """The peers' CA allows an http URL only during a change to TLS."""
    if not private_network():
        return skip("tls: an open peer port: no network namespace can be made")
    Authority(lab.folder, "peers").issue("peer")
    member = lab.member()
    secure = f"https://{member.host}:{free_port()}"
    flags = ["--peer-cert-file", "peer.crt", "--peer-key-file", "peer.key", "--peer-trusted-ca-file", "peers.crt",
             "--listen-peer-urls", f"{secure},http://0.0.0.0:{member.peer_port}"]

    def is_rejected() -> bool:
        process = member.launch(*flags).process
        return process.exit_code() == 2 and "--peer-trusted-ca-file: would have no effect" in process.output()

    expect("a new member is rejected, and writes nothing", (is_rejected(), member.directory.exists()), (True, False))
    member.start().stop()
    member.start(*flags)
    holdfast = [lab.holdfast, "--endpoints", member.endpoint, "--timeout", "60s", "member"]
    run(*holdfast, "update", run(*holdfast, "list").split(",")[0], "--peer-urls", secure)
    member.stop()
    expect("so is one that has changed", is_rejected())
