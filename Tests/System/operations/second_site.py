"""What a mirror copies beside keys, when a takeover is refused, and a first copy beside busy registries."""

import json
import signal
import subprocess
import threading

from harness import Lab, Member, Process, attempt, encode, expect, programs, rejection, run, wait_until
from harness.certificates import Authority

TIMEOUT = ["--timeout", "60s"]


def holdfast(member: Member, words: str) -> str:
    return run(programs.built("holdfast"), *words.split(), "--endpoints", member.url, *TIMEOUT)


def mirror(lab: Lab, first: Member, second: Member, *flags: str) -> Process:
    return lab.start("mirror", lab.holdfast, "mirror", "start", "--from", first.url, "--to", second.url,
                     *TIMEOUT, *flags)


def at_second(second: Member, *words: str) -> subprocess.CompletedProcess[str]:
    return attempt(programs.built("holdfast"), "mirror", *words, "--to", second.url)


def wait_for_revision(second: Member, revision: int) -> None:
    def is_level() -> bool:
        return bool(json.loads(at_second(second, "status", "-w", "json").stdout or "{}").get("revision", 0) >= revision)

    wait_until("the mirror is level", is_level)


def protect(member: Member, password: str) -> None:
    member.call("auth/user/add", name="root", password=password)
    member.call("auth/role/add", name="root")
    member.call("auth/user/grant", user="root", role="root")
    member.call("auth/enable")
    member.log_in("root", password)


def test_users_are_mirrored(lab: Lab) -> None:
    for server in [programs.holdfast(), programs.etcd_3_5()]:
        first, second = lab.member(server=server).start(), lab.member().start()
        protect(first, "secret")
        following = mirror(lab, first, second, "--user", "root:secret")
        wait_for_revision(second, first.put("key"))
        if not server.is_etcd:
            holdfast(first, "user add ann:hers --user root:secret")
            holdfast(first, "quota set prefix tenant/ --keys 1 --user root:secret")
            first.log_in("root", "secret")
            wait_for_revision(second, first.put("tenant/a"))
        following.stop()
        first.kill()
        second.kill()
        second.launch("--force-new-cluster").process.wait_for_output("keeps its copy")
        done = at_second(second, "takeover", "--force", *TIMEOUT)
        expect("the takeover says that clients must log in", "Authentication is enabled" in done.stdout)
        expect("nobody else can read", "user name is empty" in rejection(second.get, "key"))
        second.log_in("root", "secret")
        expect("root can", second.get("key"), "value")
        if not server.is_etcd:
            expect("the quota holds", "the quota of" in rejection(second.put, "tenant/b"))
            second.log_in("ann", "hers")


def test_users_that_cannot_be_read(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    for words in ["role add reader", "role grant-permission reader read a/ --prefix", "user add ann:hers",
                  "user grant-role ann reader"]:
        holdfast(first, words)
    protect(first, "secret")
    flags = ["--user", "ann:hers", "--prefix", "a/"]
    refused = mirror(lab, first, second, *flags)
    expect("it is refused", (refused.exit_code(), "--allow-no-auth" in refused.output()), (1, True))
    expect("the second site is open", second.get("a/1"), None)
    mirror(lab, first, second, *flags, "--allow-no-auth")
    wait_for_revision(second, first.put("a/1"))


def test_second_site_keeps_its_authentication(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    holdfast(first, "user add root:known")
    protect(second, "own")
    mirror(lab, first, second, "--dest-user", "root:own")
    wait_for_revision(second, first.put("key"))
    expect("it takes over", at_second(second, "takeover", "--force", "--dest-user", "root:own", *TIMEOUT).returncode, 0)
    expect("with its own users", "failed" in rejection(second.log_in, "root", "known"))
    second.log_in("root", "own")
    expect("and the keys", second.get("key"), "value")


def test_whatever_accepts_a_connection_is_alive(lab: Lab) -> None:
    authority = Authority(lab.folder, "ca")
    own = authority.issue("member")
    first = lab.cluster(1, tls=authority.client_context(), flags=["--cert-file", own.file, "--key-file", own.key])[0]
    second = lab.member().start()
    mirror(lab, first.start(), second, "--cacert", str(authority.file))
    wait_for_revision(second, first.put("key"))
    takeover = ["takeover", "--from", first.endpoint]
    expect("a first site with TLS", "first site responds" in at_second(second, *takeover).stderr)
    first.process.send_signal(signal.SIGSTOP)
    expect("a paused one", "first site responds" in at_second(second, *takeover).stderr)
    first.kill()
    expect("a killed one", at_second(second, *takeover).returncode, 0)


def test_first_copy_beside_changes(lab: Lab) -> None:
    first, second = lab.member("--max-txn-ops", 2000).start(), lab.member().start()
    for start in range(0, 100_000, 2000):
        first.put_all((f"key/{number}", "v" * 64) for number in range(start, start + 2000))
    holdfast(first, "topic configure events --messages 1000")
    stop = threading.Event()

    def change() -> None:
        number = 0
        while not stop.wait(0.05):
            number = (number + 7919) % 100_000
            first.call("/holdfast/v1/topics/publish", topic="events", payloads=["eA=="] * 100)
            first.put(f"key/{number}", "changed")
            first.call("kv/deleterange", key=encode(f"key/{number + 1}"))

    changing = threading.Thread(target=change, daemon=True)
    changing.start()
    mirror(lab, first, second).wait_for_output("and following")
    stop.set()
    changing.join()
    wait_for_revision(second, first.revision())
    expect("it takes over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
    expect("with the same keys", second.keys(), first.keys())
    restored = lab.member(server=programs.etcd_3_5())
    restored.restore(second.cluster.save_backup())
    expect("of which etcd can restore a backup", restored.start().keys(), first.keys())
