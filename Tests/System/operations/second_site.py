"""What a mirror copies beside keys, when a takeover is refused, first copies, and the operation of a second site."""

import contextlib
import json
import signal
import socket
import sqlite3
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path

from harness import ALL_KEYS, Lab, Member, Process, attempt, encode, expect, programs, rejection, run, wait_until
from harness.certificates import Authority
from harness.examples import example, task_page
from harness.ports import free_port

TIMEOUT = ["--timeout", "60s"]


def holdfast(member: Member, words: str) -> str:
    return run(programs.built("holdfast"), "--endpoints", member.url, *TIMEOUT, *words.split())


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
        if not server.is_etcd:
            holdfast(second, "user passwd ann --new-user-password new --user root:secret")
        expect("it needs a login", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 1)
        done = at_second(second, "takeover", "--force", "--user", "root:secret", *TIMEOUT)
        expect("the takeover says that clients must log in", "Authentication is enabled" in done.stdout)
        expect("nobody else can read", "user name is empty" in rejection(second.get, "key"))
        second.log_in("root", "secret")
        expect("root can", second.get("key"), "value")
        if not server.is_etcd:
            expect("the quota holds", "the quota of" in rejection(second.put, "tenant/b"))
            second.log_in("ann", "new")


def test_new_password_of_the_mirror(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    protect(first, "old")
    following = mirror(lab, first, second, "--user", "root:old")
    wait_for_revision(second, first.put("key"))
    holdfast(first, "user passwd root --new-user-password new --user root:old")
    expect("it ends, and says what to do", (following.exit_code(), "set it there too" in following.output()), (1, True))
    holdfast(second, "user passwd root --new-user-password new --user root:old")
    mirror(lab, first, second, "--user", "root:new")
    first.log_in("root", "new")
    wait_for_revision(second, first.put("key"))
    expect("the old password has ended", "failed" in rejection(second.log_in, "root", "old"))


def hours_left(member: Member, lease: str) -> int:
    return round(int(member.call("lease/timetolive", ID=lease)["TTL"]) / 3600)


def test_keys_with_a_ttl_survive_a_takeover(lab: Lab) -> None:
    for flags in [[], ["--prefix", "a/"]]:
        first, second = lab.member().start(), lab.member().start()
        for key in ["a/early", "a/again", "a/permanent"]:
            holdfast(first, f"put {key} 1 --ttl 10h")
        following = mirror(lab, first, second, *flags)
        wait_for_revision(second, first.put("a/session", lease=first.call("lease/grant", TTL=36000)["ID"]))
        holdfast(first, "put a/again 2 --ttl 20h")
        holdfast(first, "put a/late 1 --ttl 30h")
        wait_for_revision(second, first.put("a/permanent"))
        following.stop()
        expect("it takes over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
        pairs = second.keys()
        left = [(pair["key"], hours_left(second, pair["lease"]) if "lease" in pair else None) for pair in pairs]
        expected = [("a/again", 20), ("a/early", 10), ("a/late", 30), ("a/permanent", None)]
        expect("the keys have the hours that they had left", left, [(encode(key), hours) for key, hours in expected])


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def skip_changes(second: Member, revision: int) -> None:
    """Claims the second site, and tells it that nothing has changed up to this revision."""

    def apply(action: int, *fields: int) -> int:
        command = bytes([22, 1, action]) + b"".join(map(varint, fields))
        return int(second.call("/holdfast/v1/migration/apply", command=encode(command))["attempt"])

    attempt_number = apply(1, int(second.call("/holdfast/v1/migration/status")["source"]))
    apply(9, attempt_number, 1, revision, 0)


def verdict(done: subprocess.CompletedProcess[str]) -> tuple[int, list[str]]:
    """The exit code of a `verify`, and its differences."""
    return done.returncode, [" ".join(line.split()) for line in done.stdout.splitlines()[:-1]]


def put_documents(member: Member) -> int:
    for start in range(0, 3000, 100):
        member.put_all((f"documents/{number:04}", f"text {number}") for number in range(start, start + 100))
    return member.put("documents/empty", "")


def test_planted_difference_in_a_mirror(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    verify = ["verify", "--from", first.url, *TIMEOUT]
    expect("no copy cannot be compared", verdict(at_second(second, *verify)), (1, []))
    following = mirror(lab, first, second)
    wait_for_revision(second, put_documents(first))
    following.stop()
    first.put("documents/0007", "changed")
    first.call("kv/deleterange", key=encode("documents/2500"))
    revision = first.put("documents/new")
    expect("a lag is no difference", verdict(at_second(second, *verify)), (0, []))
    skip_changes(second, revision)
    mirror(lab, first, second)
    wait_for_revision(second, first.put("documents/0008"))
    expect("skipped changes are", verdict(at_second(second, *verify)),
           (3, ["changed documents/0007", "extra documents/2500", "missing documents/new"]))


def test_planted_difference_in_the_index_of_the_manual(lab: Lab) -> None:
    member = lab.member().start()
    for name, word in [("index.py", "fts5"), ("list.py", "order by key")]:
        Path(name).write_text(example(task_page("feeds.md"), "python", word), encoding="utf-8")
    options = ["--endpoints", member.url, *TIMEOUT, "--"]

    def verify(*program: str) -> tuple[int, list[str]]:
        return verdict(attempt(lab.holdfast, "feed", "verify", "search", *options, *program))

    listing = [sys.executable, "list.py", "index.db"]
    expect("a feed without a position cannot be compared", verify(*listing), (1, []))
    for number in range(20):
        member.put(f"documents/{number:04}", f"text {number}" * 4000 * (number % 2))
    lab.start("feed", lab.holdfast, "feed", "follow", "search", "documents/", "--prefix", *options,
              sys.executable, "index.py", "index.db")
    wait_until("the feed has a position", lambda: member.get("holdfast/feeds/search") is not None)
    member.put("documents/0001", b"changed meanwhile, and not UTF-8: \xe9")
    expect("the index is right", verify(*listing), (0, []))
    expect("a program that fails is no difference", verify("sh", "-c", "exit 3"), (1, []))
    with contextlib.closing(sqlite3.connect("index.db", timeout=600)) as index, index:
        index.execute("update documents set revision = revision - 1 where key = ?", [b"documents/0007"])
        index.execute("delete from documents where key = ?", [b"documents/0012"])
        index.execute("insert into documents values (?, 1, '')", [b"documents/ghost"])
    emptied = f'{{"key": "{encode("documents/0003")}", "value": "", "mod_revision": %d}}'
    revision = int(member.call("kv/range", key=encode("documents/0003"))["kvs"][0]["mod_revision"])
    expect("a value that is listed counts", "changed documents/0003" in verify("echo", emptied % revision)[1])
    expect("planted differences are found", verify(*listing),
           (3, ["changed documents/0007", "missing documents/0012", "extra documents/ghost"]))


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


@contextlib.contextmanager
def slow_link(member: Member, bytes_per_second: int) -> Iterator[str]:
    """Yields an endpoint that forwards to the member with limited bandwidth."""

    def forward(source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(16384):
                time.sleep(len(data) / bytes_per_second)
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def serve() -> None:
        with contextlib.suppress(OSError):
            while True:
                ends = [listener.accept()[0], socket.create_connection((member.host, member.port))]
                for pair in [ends, ends[::-1]]:
                    threading.Thread(target=forward, args=pair, daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield f"127.0.0.1:{listener.getsockname()[1]}"


def test_no_takeover_while_a_backlog_is_copied(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    stopped = mirror(lab, first, second)
    wait_for_revision(second, copied := first.put("key"))
    stopped.stop()
    for number in range(600):
        first.put(str(number), "v" * 100_000)
    with slow_link(first, 1_000_000) as link:
        lab.start("again", lab.holdfast, "mirror", "start", "--from", link, "--to", second.url, *TIMEOUT)
        wait_for_revision(second, copied + 1)
        done = at_second(second, "takeover", "--from", f"127.0.0.1:{free_port()}")
    expect("a wrong --from does not open both sites", "still responds" in done.stderr)


def test_no_grant_is_ahead_of_its_keys(lab: Lab) -> None:
    first, second = lab.member("--bcrypt-cost", "4").start(), lab.member().start()
    protect(first, "secret")

    def as_root(*commands: str) -> None:
        for words in commands:
            holdfast(first, f"{words} --user root:secret")

    as_root("user add ann:old", "role add team", "user grant-role ann team", "role grant-permission team read kept",
            "role grant-permission team read revoked", "put deleted swordfish")
    stopped = mirror(lab, first, second, "--user", "root:secret")
    wait_for_revision(second, first.put("kept"))
    stopped.stop()
    for number in range(200):
        first.put(str(number), "v" * 100_000)
    as_root("del deleted", "role grant-permission team read deleted", "role revoke-permission team revoked",
            "user passwd ann --new-user-password new")
    with slow_link(first, 100_000) as link:
        lagging = lab.start("again", lab.holdfast, "mirror", "start", "--from", link, "--to", second.url,
                            "--user", "root:secret", *TIMEOUT)
        wait_until("the users have arrived", lambda: rejection(second.log_in, "ann", "new") == "accepted")
        lagging.stop()
    second.kill()
    second.launch("--force-new-cluster").process.wait_for_output("keeps its copy")
    expect("it takes over", at_second(second, "takeover", "--force", "--user", "root:secret", *TIMEOUT).returncode, 0)
    second.log_in("ann", "new")
    expect("the removal counts, and the grant does not",
           [rejection(second.get, key) == "accepted" for key in ["kept", "revoked", "deleted"]], [True, False, False])


def test_takeover_during_a_new_copy(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    following = mirror(lab, first, second)
    kept = first.put("old", "kept")
    wait_for_revision(second, kept)
    following.stop()
    for number in range(40):
        first.put(f"new/{number}", "x" * 1_000_000)
    holdfast(first, f"compaction {first.put('old', 'changed')}")
    with slow_link(first, 1_000_000) as link:
        again = lab.start("again", lab.holdfast, "mirror", "start", "--from", link, "--to", second.url, *TIMEOUT)
        wait_until("a new copy begins",
                   lambda: json.loads(at_second(second, "status", "-w", "json").stdout)["copies_again"])
        again.stop()
    first.kill()
    second.kill()
    second.launch()
    wait_for_revision(second, kept)
    done = json.loads(at_second(second, "takeover", "--force", "-w", "json").stdout)
    expect("it is the old copy", (done["kept_through"], second.get("old"), len(second.keys())), (kept, "kept", 1))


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


def test_first_copy_of_large_values_after_small_ones(lab: Lab) -> None:
    """A page that has grown with the small keys would have more large values than the first site may send at once."""
    first, second = lab.member("--memory-limit", "128MiB", "--max-txn-ops", 2000).start(), lab.member().start()
    for start in range(0, 40_000, 2000):
        first.put_all((f"a/{number:05}", "v" * 64) for number in range(start, start + 2000))
    for number in range(240):
        first.put(f"b/{number:03}", "v" * 100_000)
    mirror(lab, first, second).wait_for_output("and following")
    wait_for_revision(second, first.revision())
    expect("it takes over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
    expect("with all keys", second.call("kv/range", count_only=True, **ALL_KEYS)["count"], "40240")
    expect("and the last value", second.get("b/239"), "v" * 100_000)


def test_backups_begin_at_the_takeover(lab: Lab) -> None:
    first = lab.member().start()
    second = lab.member("--backup-directory", "backups", "--backup-interval", "1s", "--backup-keep", 2).start()

    def backups() -> list[dict[str, str]]:
        return list(json.loads(attempt(lab.holdfast, "snapshot", "list", "backups", "-w", "json").stdout or "[]"))

    wait_until("the empty second site has a backup", backups)
    following = mirror(lab, first, second)
    wait_for_revision(second, first.put("key"))
    # A backup is overdue after two intervals and 10 s.
    overdue_at = time.monotonic() + 15
    for _ in range(20):
        wait_for_revision(second, first.put("large", "x" * 500_000))
    wait_until("a backup would be overdue", lambda: time.monotonic() > overdue_at)
    wait_until("no backup is overdue", lambda: second.metrics()["holdfast_backup_overdue"] == 0)
    size = sum(file.stat().st_size for file in Path("backups").rglob("*"))
    expect(f"the backup directory has none of the mirrored values: {size} bytes", size < 500_000)
    following.stop()
    expect("it takes over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
    revision = second.put("later")
    wait_until("backups begin", lambda: any(int(backup["last_revision"]) >= revision for backup in backups()))
    second.stop()
    restored = lab.member()
    restored.restore("backups", "--to-revision", revision)
    expect("they have the keys of both sites", [restored.start().get("key"), restored.get("later")], ["value"] * 2)


def test_migrate_rejects_a_mirror(lab: Lab) -> None:
    first, second = lab.member(server=programs.etcd_3_5()).start(), lab.member().start()
    following = mirror(lab, first, second)
    wait_for_revision(second, first.put("key"))
    following.stop()
    for flags in [[], ["--abort"]]:
        done = attempt(lab.holdfast, "migrate", "--from", first.url, "--to", second.url, *flags, *TIMEOUT)
        expect(f"it is rejected with the flags {flags}", (done.returncode, "is a mirror" in done.stderr), (1, True))
        expect("it did not stop the writes of etcd", "stopping the writes" in done.stdout + done.stderr, False)
        expect("etcd accepts writes", rejection(first.put, "later"), "accepted")
    first.stop()
    expect("the mirror can take over", at_second(second, "takeover", "--force", *TIMEOUT).returncode, 0)
    expect("with its copy", second.get("key"), "value")


def test_check_of_a_healthy_mirror(lab: Lab) -> None:
    first, second = lab.member().start(), lab.member().start()
    mirror(lab, first, second)
    wait_for_revision(second, first.put("key", "x" * 100_000))
    check = [lab.holdfast, "check", "--endpoints", second.url, *TIMEOUT]
    wait_until("`check` exits with 0, and says that it is a mirror",
               lambda: (done := attempt(*check)).returncode == 0 and "a mirror that serves no clients" in done.stdout)
    status = json.loads(holdfast(second, "endpoint status -w json"))[0]["Status"]
    sizes = {**second.metrics(), **status}
    for name in ["dbSize", "dbSizeInUse", "etcd_mvcc_db_total_size_in_bytes", "holdfast_store_live_bytes"]:
        expect(f"{name} counts the copy", sizes[name] >= 100_000)
