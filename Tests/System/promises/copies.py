"""Mirrors, relays, restores and migrations whose two sides no longer fit together."""

import json
import shutil
import signal
from functools import partial
from pathlib import Path

from holdfast_client import Client, WrongCluster
from shell import Shell

from harness import Lab, Member, expect, programs, rejection, wait_until
from harness.api import ALL_KEYS, encode


def rebuild(member: Member) -> None:
    member.kill()
    shutil.rmtree(member.directory)
    member.start()


def test_mirror_of_rebuilt_etcd(lab: Lab) -> None:
    first, sh = lab.member(server=programs.etcd_3_5()).start(), Shell(lab.member().start())
    line = f"holdfast mirror start --from {first.endpoint} --to {sh.member.endpoint}"
    first.put("old")
    mirror = sh.start("mirror", line)
    mirror.wait_for_output("and following")
    rebuild(first)
    mirror.wait_for_output("does not continue the copy")
    for _ in range(3):
        first.put("new")
    sh.fails(line, "does not continue the copy")


def test_mirror_without_root(lab: Lab) -> None:
    sh, second = Shell(lab.member("--bcrypt-cost", "4").start()), lab.member().start()
    sh.log_in_as_root()
    line = f"holdfast mirror start --from {sh.member.endpoint} --to {second.endpoint} --prefix app/"
    mirror = sh.start("mirror", line)
    mirror.wait_for_output("and following")
    mirror.stop()
    sh.fails(f"{line} --user admin:pw", "outdated permissions")


def test_mirror_without_root_into_a_protected_site(lab: Lab) -> None:
    sh, second = (Shell(lab.member("--bcrypt-cost", "4").start()) for _ in range(2))
    for site in [sh, second]:
        site.log_in_as_root()
    line = f"holdfast mirror start --from {sh.member.endpoint} --to {second.member.endpoint} --prefix app/"
    sh.fails(line := f"{line} --user admin:pw --dest-user root:pw", "grant-role USER root")
    sh.start("mirror", f"{line} --allow-no-auth").wait_for_output("and following")


def test_make_mirror(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    for flags in ["", "--prefix app/ --no-dest-prefix"]:
        sh.fails(f"holdfast make-mirror {sh.member.endpoint} {flags}", "the same cluster")
    sh.member.put("app/")
    copy = sh.start("copy", line := f"holdfast make-mirror {second.endpoint} --prefix app/ --no-dest-prefix")
    for key in ["copied", "followed"]:
        sh.member.put(f"app/{key}")
        wait_until("it arrives", lambda key=key: second.get(key))
    rebuild(sh.member)
    expect("it ends", copy.exit_code(), 1)
    for flag in ["", "--rev 5"]:
        sh.fails(f"{line} {flag}", "was rebuilt")


def test_relay(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    line = f"holdfast relay t --to {second.endpoint} --name site"
    fill = "holdfast topic configure t; seq 3 | holdfast topic publish t --lines"
    sh(fill)
    relay = sh.start("relay", line)
    sh(f"{line} --wait-for 3")
    relay.stop()
    sh.fails(f"HOLDFAST_FENCE=held/a=1 {line} --reset next", "STALE_TOKEN")
    for flag in ["--wait-for 2", "--reset oldest"]:
        sh.fails(f"{line} --into other {flag}", "another name")
    rebuild(sh.member)
    sh(fill)
    sh.fails(f"{line} --reset continue", "was set back or rebuilt")
    sh("holdfast snapshot save other.db")
    sh.member.kill()
    shutil.rmtree(sh.member.directory)
    url = f"http://127.0.0.1:{sh.member.peer_port}"
    flags = f"--name {sh.member.name} --initial-cluster {sh.member.name}={url} --initial-advertise-peer-urls {url}"
    sh(f"holdfast snapshot restore other.db --data-dir {sh.member.directory} {flags}")
    sh.member.start()
    sh.fails(f"{line} --reset continue", "was set back or rebuilt")
    sh(f"{line} --reset next")
    sh.fails(f"{line} --wait-for 1", "may have skipped")


def test_restore_of_earlier_moment(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4", "--backup-directory", lab.folder / "backups").start())
    sh.member.process.wait_for_output("backup verified")
    sh.log_in_as_root()
    revision = sh.member.put("key")
    sh("holdfast user delete admin; holdfast del key")
    restore = "holdfast snapshot restore backups --single-member --to-revision"
    sh.until(f"{restore} {revision + 1} --data-dir latest")
    sh.fails(f"{restore} {revision} --data-dir kept --keep-revisions", "fencing tokens twice")
    oldest = sh("holdfast snapshot restore $(ls backups/*/*.backup | head -1) --single-member")
    expect("an earlier backup gets authentication", "authentication is enabled" in oldest)
    expect("it names deleted users", "admin" in sh(f"{restore} {revision} --data-dir earlier | grep 'stays away'"))


def test_alarm_after_migration(lab: Lab) -> None:
    etcd, sh = lab.member(server=programs.etcd_3_5()).start(), Shell(lab.member().start())
    line = f"holdfast migrate --from {etcd.endpoint} --to"
    etcd.put("key")
    expect("the summary", sh(f"{line} {sh.member.endpoint}").split(" at ")[0], "Migrated 1 key, 0 leases and 0 users")
    sh.fails(f"{line} {lab.member().start().endpoint} --abort", "CORRUPT alarm")
    sh(f"holdfast alarm disarm --force --endpoints {etcd.endpoint}")
    sh.fails(f"{line} {sh.member.endpoint}", "both clusters accept writes")


def test_streams_of_rebuilt_cluster(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    fill = "holdfast topic configure t; holdfast topic publish t first; holdfast put a first"
    sh(fill)
    lines = {"watch": "holdfast watch a --rev 1", "subscribe": "holdfast topic subscribe t --from oldest"}
    readers = [sh.start(name, line) for name, line in lines.items()]
    with Client(sh.member.endpoint) as client, client.watch("a") as events, client.subscribe("t") as messages:
        for reader in readers:
            reader.wait_for_output("first")
            reader.send_signal(signal.SIGSTOP)
        rebuild(sh.member)
        sh(f"{fill}; {fill}")
        for stream in [events, messages]:
            try:
                result = str(stream.next(60))
            except WrongCluster:
                result = "another cluster"
            expect("Python notices it", result, "another cluster")
    for reader in readers:
        reader.send_signal(signal.SIGCONT)
        reader.wait_for_output("was rebuilt")


def test_mirror_keeps_its_copy(lab: Lab) -> None:
    sh, second = Shell(lab.member("--max-request-bytes", "8000000").start()), lab.member().start()
    line = f"holdfast mirror start --from {sh.member.endpoint} --to {second.endpoint}"
    sh.member.put("old", "kept")
    mirror = sh.start("mirror", line)
    mirror.wait_for_output("and following")
    mirror.stop()
    sh.member.put("large", "v" * 4_000_000)
    sh(f"holdfast compaction {sh.member.put('new')}")
    sh.fails(line, "--max-request-bytes")
    sh(f"holdfast mirror takeover --force --to {second.endpoint}")
    expect("the old copy has stayed", second.get("old"), "kept")


def test_deleted_backup(lab: Lab) -> None:
    sh = Shell(lab.member("--backup-directory", lab.folder / "backups").start())
    sh.member.process.wait_for_output("backup verified")
    sh("rm backups/*/*.backup")
    sh.until("holdfast check | grep 'no longer in --backup-directory'")


def test_make_mirror_into_rebuilt_cluster(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    copy = sh.start("copy", line := f"holdfast make-mirror {second.endpoint}")
    sh.member.put("first")
    wait_until("it arrives", lambda: second.get("first"))
    rebuild(second)
    expect("it ends", copy.exit_code(), 1)
    sh.start("again", line)
    wait_until("a new run copies all keys", lambda: second.get("first"))


def test_deleted_log(lab: Lab) -> None:
    sh = Shell(lab.member("--backup-directory", lab.folder / "backups", "--backup-log-interval", "1s").start())
    sh.member.process.wait_for_output("backup verified")
    sh.until(f"holdfast snapshot restore backups --single-member --to-revision {sh.member.put('a')} --data-dir copy")
    sh("rm backups/*/*.log; holdfast put a b")
    sh.member.process.wait_for_output("a file of the log is no longer")


def test_backlog_of_old_etcd(lab: Lab) -> None:
    first, sh = lab.member(server=programs.etcd_3_4()).start(), Shell(lab.member().start())
    line = f"holdfast mirror start --from {first.endpoint} --to {sh.member.endpoint} --prefix k/"
    first.put("k/first")
    mirror = sh.start("mirror", line)
    mirror.wait_for_output("and following")
    mirror.stop()
    for number in range(2200):
        first.put(f"k/{number}")
    revision = first.put("other")
    mirror = sh.start("again", line)
    sh.until(f"holdfast mirror status --to {sh.member.endpoint} | grep 'At revision {revision}'")
    mirror.stop()
    sh(f"holdfast mirror takeover --force --to {sh.member.endpoint}")
    expect("it has the keys with the prefix", len(sh.member.keys()), 2201)


def test_mirror_with_small_limits(lab: Lab) -> None:
    flags = ["--max-request-bytes", "131072", "--quota-backend-bytes", "1000000"]
    sh, second = Shell(lab.member(*flags).start()), lab.member(*flags).start()
    for number in range(90):
        sh.member.put(f"{number:010000}")
    mirror = sh.start("mirror", f"holdfast mirror start --from {sh.member.endpoint} --to {second.endpoint}")
    mirror.wait_for_output("and following")
    sh("holdfast del 0 --prefix")
    # The deletion is revision 92. A compaction of the nearly full source can follow it.
    sh.until(f"holdfast mirror status --to {second.endpoint} | grep -E 'At revision 9[23] '")


def test_make_mirror_splits_a_large_transaction(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member("--max-request-bytes", "131072").start()
    for number in range(8):
        sh.member.put(f"{number}", "x" * 50_000)
    sh.start("copy", f"holdfast make-mirror {second.endpoint}")
    wait_until("all keys arrive", lambda: all(second.get(f"{number}") for number in range(8)))


def test_relay_of_the_largest_message(lab: Lab) -> None:
    flags = ["--max-request-bytes", "131072"]
    sh, second = Shell(lab.member(*flags).start()), lab.member(*flags).start()
    sh("holdfast topic configure t")
    sh("for n in $(seq 131072 -8 130000); do head -c $n /dev/zero | holdfast topic publish t && exit; done; false")
    relay = f"holdfast relay t --from {sh.member.endpoint} --to {second.endpoint}"
    sh.start("relay", relay)
    sh(f"timeout 60 {relay} --wait-for 1")


def test_login_at_mirror(lab: Lab) -> None:
    sh, second = (Shell(lab.member("--bcrypt-cost", "4").start()) for _ in range(2))
    for site in [sh, second]:
        site.log_in_as_root()
    sh.add_user("app", "readwrite a")
    line = f"holdfast mirror start --from {sh.member.endpoint} --to {second.member.endpoint} --dest-user root"
    sh.variables["HOLDFAST_DEST_PASSWORD"] = "pw"
    sh.start("mirror", line).wait_for_output("and following")
    for _ in range(8):
        sh(f"holdfast put a b --user app:pw --endpoints {second.member.endpoint},{sh.member.endpoint}")
    second.fails("holdfast endpoint status --user root:wrong", "invalid user ID or password")


def test_outcome_after_takeover(lab: Lab) -> None:
    first, sh = Shell(lab.member().start()), Shell(lab.member().start())
    first("holdfast put a once --request-id order-1")
    mirror = sh.start("mirror", f"holdfast mirror start --from {first.member.endpoint} --to {sh.member.endpoint}")
    mirror.wait_for_output("and following")
    mirror.stop()
    sh(f"holdfast mirror takeover --force --to {sh.member.endpoint}; holdfast put b once --request-id order-2")
    expect("it does not deny the write", (sh.member.get("a"), sh("! holdfast outcome order-1")), ("once", "unknown"))
    expect("it knows its own", sh("holdfast outcome order-2").split()[0], "applied")


def test_migrate_after_return_to_etcd(lab: Lab) -> None:
    sh, etcd, new = Shell(lab.member().start()), lab.member(server=programs.etcd_3_5()), lab.member().start()
    sh("holdfast unique configure n; holdfast unique claim n ann first; holdfast snapshot save holdfast.db")
    etcd.restore("holdfast.db")
    etcd.start()
    etcd.put("key")
    sh.fails(line := f"holdfast migrate --from {etcd.endpoint} --to {new.endpoint}", "--keep-registries")
    expect("both sides stay open", (etcd.put("key") > 0, new.get("key")), (True, None))
    sh(f"{line} --drop-registries")
    expect("the flag accepts the loss", new.get("key"), "value")


def test_folder_is_listed_a_few_times(lab: Lab) -> None:
    """A bucket has thousands of log files for each day, so one listing for each backup takes quadratic time."""
    sh = Shell(lab.member("--backup-directory", lab.folder / "backups", "--backup-log-interval", "1s").start())
    sh.member.process.wait_for_output("backup verified")
    sh.member.stop()
    backup = next(Path("backups").glob("*/*.backup"))
    for day in range(1, 29):
        backup.with_name(f"2020-01-{day:02}{backup.name[10:]}").hardlink_to(backup)
    sh("strace -f -y -o calls -e trace=getdents64 holdfast snapshot list backups")
    expect("fewer listings than backups", int(sh(f"grep -c '{backup.parent.name}.*= 0$' calls")) < 10)


def test_revision_after_a_restore(lab: Lab) -> None:
    sh = Shell(lab.member("--backup-directory", lab.folder / "backups").start())
    sh.member.process.wait_for_output("backup verified")
    old = sh.member.put("old")
    sh("holdfast snapshot save old.db")
    sh.member.stop()
    shutil.rmtree(sh.member.directory)
    sh.member.restore("old.db")
    sh.member.start()
    sh.until("[ $(ls backups/*/*.backup | cut -d/ -f2 | uniq | wc -l) = 2 ]")
    for revision in [sh.member.put("new"), old]:
        sh.until(f"holdfast snapshot restore backups --to-revision {revision} --single-member --data-dir {revision}")


def test_last_listed_time(lab: Lab) -> None:
    sh = Shell(lab.member("--backup-directory", lab.folder / "backups").start())
    sh.member.process.wait_for_output("backup verified")
    sh.until("holdfast snapshot list backups | grep 'Z, or revision'")
    revision = sh.member.put("last")
    sh.member.stop()
    row = json.loads(sh("holdfast snapshot list backups -w json"))[-1]
    restored = lab.member()
    restored.restore("backups", "--to-time", row["last_time"])
    expect("the time restores its row", (row["last_revision"], restored.start().get("last")), (revision, "value"))


def test_make_mirror_of_a_key_twice_in_a_revision(lab: Lab) -> None:
    etcd, sh = lab.member(server=programs.etcd_3_5()).start(), Shell(lab.member().start())
    copy = sh.start("copy", f"holdfast make-mirror {sh.member.endpoint} --endpoints {etcd.endpoint}")
    etcd.put("a", "old")
    wait_until("it arrives", lambda: sh.member.get("a"))
    put = {"key": encode("a"), "value": encode("new")}
    etcd.call("kv/txn", success=[{"request_delete_range": ALL_KEYS}, {"request_put": put}])
    wait_until("it copies or ends", lambda: sh.member.get("a") == "new" or not copy.is_running())
    expect("it has the new value", sh.member.get("a"), "new")


def test_make_mirror_at_a_compacted_deletion(lab: Lab) -> None:
    first, sh = lab.member(server=programs.etcd_3_4()).start(), Shell(lab.member().start())
    sh.variables["HOLDFAST_ENDPOINTS"] = first.endpoint
    line = f"holdfast make-mirror {sh.member.endpoint}"
    copy = sh.start("copy", line)
    for key in ["revoked", "last"]:
        first.put(key)
    wait_until("they arrive", lambda: sh.member.get("last"))
    first.put("followed")
    wait_until("it follows", lambda: sh.member.get("followed"))
    copy.stop()
    sh(f"holdfast del revoked; holdfast compaction --physical {first.revision() + 1}")
    first.put("later")
    again = sh.start("again", line)
    wait_until("it copies or ends", lambda: sh.member.get("later") or not again.is_running())
    expect("it says that changes are lost", "are lost" in again.output())


def test_watch_resumes_at_a_compacted_deletion(lab: Lab) -> None:
    etcd = lab.member(server=programs.etcd_3_4()).start()
    sh = Shell(etcd)
    etcd.put("k/revoked")
    watch = sh.start("watch", "holdfast watch k/ --prefix --rev 2")
    watch.wait_for_output("k/revoked")
    watch.send_signal(signal.SIGSTOP)
    etcd.kill()
    etcd.start()
    sh("holdfast del k/revoked; holdfast compaction --physical 3; holdfast put k/later 1")
    watch.send_signal(signal.SIGCONT)
    wait_until("it goes on or ends", lambda: "k/later" in watch.output() or not watch.is_running())
    expect("it shows the deletion, or fails", "DELETE" in watch.output() or not watch.is_running())


def test_make_mirror_of_a_quiet_prefix_of_etcd(lab: Lab) -> None:
    etcd, sh = lab.member(server=programs.etcd_3_5()).start(), Shell(lab.member().start())
    copy = sh.start("copy", f"holdfast make-mirror {sh.member.endpoint} --prefix config/ --endpoints {etcd.endpoint}")
    # The first key may come from the initial read. A compaction may end a watch that has not caught up yet.
    for key in ["config/first", "config/a"]:
        etcd.put(key)
        wait_until("it arrives", partial(sh.member.get, key))
    sh(f"holdfast compaction {[etcd.put('other') for _ in range(5)][-1]} --endpoints {etcd.endpoint}")

    def responses() -> float:
        return sum(count for name, count in etcd.metrics().items() if "msg_sent" in name and '"Watch"' in name)

    before = responses()
    wait_until("it has asked for progress", lambda: responses() >= before + 3)
    etcd.kill()
    etcd.start().put("config/b")
    wait_until("it copies or ends", lambda: sh.member.get("config/b") or not copy.is_running())
    expect("it continues", sh.member.get("config/b"), "value")


def test_migrate_follows_the_compactions_of_large_values(lab: Lab) -> None:
    etcd = lab.member(server=programs.etcd_3_5()).start()
    sh = Shell(lab.member("--quota-backend-bytes", "8000000").start())
    line = f"holdfast migrate --from {etcd.endpoint} --to {sh.member.endpoint}"
    follow = sh.start("follow", f"{line} --follow-only")

    def has_copied(revision: int) -> bool:
        return not follow.is_running() or sh.member.metrics()["etcd_debugging_mvcc_current_revision"] >= revision

    for _ in range(12):
        revision = [etcd.put("large", "v" * 300_000) for _ in range(3)][-1]
        wait_until("it is copied", partial(has_copied, revision))
        etcd.call("kv/compaction", revision=revision)
    expect("it still follows", follow.is_running())
    follow.stop()
    sh(line)


def test_make_mirror_under_a_lock(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    sh.member.put("key")
    copy = sh.start("copy", f"holdfast lock --ttl 600 copy -- holdfast make-mirror {second.endpoint}")
    wait_until("it copies or ends", lambda: second.get("key") or not copy.is_running())
    expect("it has copied the key", second.get("key"), "value")


def test_users_of_a_later_history(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4", "--backup-directory", lab.folder / "backups").start())
    restore = "holdfast snapshot restore backups --single-member --to-revision"
    sh.member.process.wait_for_output("backup verified")
    old = sh.member.put("old")
    sh.until(f"{restore} {old} --data-dir before")
    sh.member.kill()
    sh.member.start("--force-new-cluster").process.wait_for_output("backup verified")
    sh.log_in_as_root()
    sh.until(f"{restore} {sh.member.put('new')} --data-dir latest")
    sh(f"{restore} {old} --data-dir protected | grep 'authentication is enabled'")


def test_errors_name_the_site(lab: Lab) -> None:
    sh, second = (Shell(lab.member("--bcrypt-cost", "4").start()) for _ in range(2))
    for site in [sh, second]:
        site.log_in_as_root()
    mirror = f"mirror start --from {sh.member.endpoint} --to {second.member.endpoint}"
    for words, source, target in [(mirror, "first site", "second site"),
                                  (f"make-mirror {second.member.endpoint}", "source", "destination")]:
        sh.fails(f"holdfast {words} --user root:bad --dest-user root:pw", f"(at the {source})")
        sh.fails(f"holdfast {words} --dest-user root:bad", f"(at the {target})")


def test_mirror_waits_through_an_alarm(lab: Lab) -> None:
    sh, second = Shell(lab.member().start()), lab.member().start()
    mirror = sh.start("mirror", f"holdfast mirror start --from {sh.member.endpoint} --to {second.endpoint}")
    mirror.wait_for_output("and following")
    sh.member.call("maintenance/alarm", action="ACTIVATE", alarm="CORRUPT")
    mirror.wait_for_output("trying again.*at the first site")
    sh("holdfast alarm disarm --force; holdfast put a b")
    sh.until(f"holdfast mirror status --to {second.endpoint} | grep 'At revision 2'")


def test_mirror_of_a_full_queue(lab: Lab) -> None:
    sh, second = (Shell(lab.member("--quota-backend-bytes", 2_000_000).start()) for _ in range(2))
    mirror = sh.start("mirror", f"holdfast mirror start --from {sh.member.endpoint} --to {second.member.endpoint}")
    mirror.wait_for_output("and following")
    sh("holdfast put k v --request-id first")
    for number in range(110):
        rejection(sh.member.put, f"q/{number:03}", "x" * 20_000)
    sh("holdfast queue work q --own-ids --attempts 1 --limit 2 -- false || true")
    sh("holdfast queue work q --own-ids --limit 10 -- true")
    revision, status = sh.member.revision(), f"holdfast mirror status --to {second.member.endpoint} -w json"
    wait_until("the mirror is level", lambda: json.loads(second(status))["revision"] >= revision)
    second(f"holdfast mirror takeover --force --to {second.member.endpoint}")
    second.member.stop()
    second.member.start("--force-new-cluster")
    expect("no later history denies a write", "not applied" in second("holdfast outcome first 2>&1 || true"), False)


def test_leases_of_an_older_etcd_backup(lab: Lab) -> None:
    sh = Shell(lab.member(server=programs.etcd_3_5()).start())
    for lease, seconds in [(7, 3600), (8, 15)]:
        sh.member.call("lease/grant", ID=lease, TTL=seconds)
        sh.member.put(f"lease/{lease}", "value", lease)
    sh("holdfast snapshot save etcd.db")
    Shell(lab.cluster(1).restore("etcd.db", "--keep-revisions").start()[0])("holdfast lease keep-alive --once 7")
    sh = Shell(lab.cluster(1).restore("etcd.db").start()[0])
    # Its client may have taken a lock after the backup.
    sh.fails("holdfast lease keep-alive --once 7", "expired or revoked")
    wait_until("a key ends with its TTL", lambda: sh.member.get("lease/8") is None)
    expect("and not before", sh.member.get("lease/7"), "value")
