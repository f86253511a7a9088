"""What etcd starts with, a member starts with: each flag of etcd's help, with a value other than its default."""

import re
import shutil
from pathlib import Path

from harness import Lab, Member, Server, attempt, expect, free_port, programs, rejection, run, wait_until
from harness.certificates import Authority

# A member refuses these, because ignoring them would be less safe or less durable than what they ask for.
REFUSED = {"client-cert-auth", "peer-client-cert-auth", "cert-file", "key-file", "trusted-ca-file", "peer-cert-file",
           "peer-key-file", "peer-trusted-ca-file", "peer-client-cert-file", "peer-client-key-file",
           "force-new-cluster", "auto-tls", "peer-auto-tls", "client-crl-file", "peer-crl-file",
           "client-cert-allowed-hostname", "peer-cert-allowed-hostname", "peer-cert-allowed-cn"}
# The harness sets these for every member, and the others make etcd something else than a member.
LEFT_OUT = {"name", "data-dir", "listen-client-urls", "advertise-client-urls", "listen-peer-urls", "initial-cluster",
            "initial-advertise-peer-urls", "initial-cluster-token", "initial-cluster-state", "config-file", "help",
            "version", "proxy", "discovery", "discovery-srv"}
TEXTS = {
    "auth-token": "simple,ttl=5m", "auto-compaction-mode": "revision", "auto-compaction-retention": "1",
    "backend-bbolt-freelist-type": "array", "cipher-suites": "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
    "cors": "http://a.example:80", "host-whitelist": "127.0.0.1",
    "discovery-fallback": "exit", "log-format": "console", "log-level": "INFO", "log-outputs": "stdout,member.log",
    "logger": "zap", "metrics": "extensive", "tls-min-version": "TLS1.3", "tls-max-version": "TLS1.3",
    "v2-deprecation": "write-only", "election-timeout": "2000", "heartbeat-interval": "20",
    "log-rotation-config-json": '{"maxsize": 1}', "log-package-levels": "etcdmain=DEBUG",
    "max-request-bytes": "100000000",
}


def flags_of(etcd: Server) -> dict[str, str]:
    """With their defaults."""
    done = attempt(etcd.path, "--help")
    return dict(re.findall(r"^ +--([a-z0-9-]+)(?: '([^']*)')?", done.stdout + done.stderr, re.MULTILINE))


def values(name: str, default: str) -> list[str]:
    """Candidates. The help does not tell the type of a flag without a default."""
    if name in TEXTS:
        return [TEXTS[name]]
    if name.endswith("-urls"):
        return [f"http://127.0.0.1:{free_port()}"]
    if default in ("true", "false"):
        return [str(default == "false").lower()]
    if default.isdigit():
        return [str(int(default) + 1), "7s"]
    return ["7s", "7", "true"] if default else ["other", "7s", "7", "true"]


def starts(member: Member, flag: str, port: int) -> bool:
    shutil.rmtree(member.directory, ignore_errors=True)
    member.launch("--heartbeat-interval=10", "--election-timeout=100", flag)
    probe = Member(member.cluster, "probe")
    probe.port = port
    wait_until(f"{flag} starts or ends", lambda: not member.is_running() or probe.is_healthy())
    is_up = member.is_running()
    member.kill()
    return is_up


def check_flags(lab: Lab, etcd: Server) -> None:
    theirs, ours = lab.member(server=etcd), lab.member()
    flags, tried, refused = flags_of(etcd), 0, set()
    for name in sorted(flags.keys() - LEFT_OUT):
        for value in values(name, flags[name]):
            flag = f"--{name}={value}"
            http = int(value.split(":")[-1]) if name == "listen-client-http-urls" else 0
            if starts(theirs, flag, http or theirs.port):
                tried += 1
                if not starts(ours, flag, http or ours.port):
                    refused.add(name)
                break
        else:
            print(f"      etcd does not start with --{name} alone")
    expect(f"etcd starts with most of its {len(flags)} flags: {tried}", tried > len(flags) * 0.7)
    expect("so does a member", refused - REFUSED, set())


def test_flags_of_3_4(lab: Lab) -> None:
    check_flags(lab, programs.etcd_3_4())


def test_flags_of_3_5(lab: Lab) -> None:
    check_flags(lab, programs.etcd_3_5())


def test_flags_with_effect(lab: Lab) -> None:
    authority = Authority(lab.folder, "ca")
    own, port = authority.issue("member"), free_port()
    run("openssl", "genpkey", "-algorithm", "ed25519", "-out", "token.key")
    member = lab.cluster(1, tls=authority.client_context(), flags=[
        "--cert-file", own.file, "--key-file", own.key, "--max-learners=2", "--log-outputs=own.log",
        "--cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
        "--auth-token=jwt,sign-method=EdDSA,priv-key=token.key", f"--listen-client-http-urls=https://127.0.0.1:{port}",
    ])[0].start()
    expect("the log is in its file", "3DES_EDE_CBC_SHA has no effect" in Path("own.log").read_text(encoding="utf-8"))
    tls = ["--cacert", str(authority.file), "--timeout", "60s"]
    for words in ["user add root:secret", "auth enable", "put key value --user root:secret"]:
        run(lab.holdfast, *words.split(), "--endpoints", member.url, *tls)
    member.log_in("root", "secret")
    added = [rejection(lambda: member.call("cluster/member/add", isLearner=True,
                                           peerURLs=[f"http://127.0.0.1:{free_port()}"])) for _ in range(3)]
    expect("two learners are allowed", [*added[:2], "too many learner" in added[2]], ["accepted", "accepted", True])
    member.port = port
    member.log_in("root", "secret")
    expect("the port for HTTP accepts a token that is signed with Ed25519", member.get("key"), "value")
    member.token = f"{member.token}"[:-8] + "AAAAAAAA"
    expect("and no other signature", "invalid auth token" in rejection(member.get, "key"))
    done = attempt(lab.holdfast, "get", "key", "--user", "root:secret", "--endpoints", member.url, *tls)
    expect("it serves no gRPC", done.returncode != 0)
