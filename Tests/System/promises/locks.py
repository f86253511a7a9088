"""Locks and their programs, with unusual neighbours and mistakes on the command line."""

import json
import shutil
import sys
from pathlib import Path

from holdfast_client import Client, LockLost, Settings
from shell import Shell

from harness import Lab, encode, expect, rejection, wait_until

LOCK = "holdfast lock --ttl 600"


def test_other_keys_of_etcd_locks(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.member.call("lease/grant", ID=-7, TTL=600)
    sh.member.call("lock/lock", name=encode("a"), lease=-7)
    sh.fails(f"{LOCK} --etcd a --wait 0s -- true", "held by another", 75)
    sh.member.put("b/leased", lease=-7)
    sh(f"for run in 1 2; do {LOCK} --etcd b -- holdfast put b/last $run; done")
    expect("data below the name does not make the token stale", sh.member.get("b/last"), "2")


def test_beside_etcdctl(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    etcdctl = f"etcdctl --endpoints {sh.member.endpoint} lock"
    program = "sh -c 'echo $0 >>order; until [ -e end ]; do sleep 0.1; done; echo $0 >>order'"
    takers = []
    for number, line in enumerate([LOCK, etcdctl, LOCK, etcdctl]):
        takers.append(sh.start(f"taker{number}", f"{line} a -- {program} {number}"))
        sh.until(f"test $(holdfast lock --who a | grep -cE 'holds|waits') = {number + 1}")
    listed = json.loads(sh("holdfast lock --list -w json"))["locks"]
    expect("it is listed as one lock", [lock["length"] for lock in listed], [4])
    Path("end").touch()
    expect("all get it", [taker.exit_code() for taker in takers], [0] * 4)
    expect("one after the other", sh("cat order").split(), list("00112233"))
    expect("no key stays", sh("holdfast get a/ --prefix"), "")


def test_put_keeps_a_key_in_its_queue(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh.member.call("lease/grant", ID=7, TTL=600)
    sh.member.put("e/7", "older than the winner")
    winner = sh.start("winner", "holdfast elect e first --ttl 600 -- sh -c 'echo leads; exec sleep 600'")
    winner.wait_for_output("leads")
    key = next(key for key in sh("holdfast get e/ --prefix --keys-only").split() if key != "e/7")
    for words in [f"{key} new", f"{key} new --lease 7", f"{key} new --ttl 600", "e/7 new --lease 7"]:
        sh.fails(f"holdfast put {words}", "cannot attach or detach")
    put = {"request_put": {"key": encode(key)}}
    expect("nor can a transaction", "EXISTS" in rejection(lambda: sh.member.call("kv/txn", success=[put])))
    sh.member.call("kv/txn", failure=[put])
    sh(f"holdfast put {key} second --ignore-lease")
    leader = sh.member.call("election/leader", name=encode("e"))["kv"]
    expect("the winner has a new value", (leader["key"], leader["value"]), (encode(key), encode("second")))


def test_holder_writes_to_its_key(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    sh.member.call("lease/grant", ID=7, TTL=600)
    sh.member.call("lock/lock", name=encode("a"), lease=7)
    sh("holdfast put a/7 owner=web-1 --ignore-lease; holdfast put a/7 owner=web-2 --lease 7")
    sh.fails(f"{LOCK} a --wait 0s -- true", "held by another", 75)
    sh("holdfast defrag")
    sh.member.kill()
    sh.member.start()
    sh.fails(f"{LOCK} a --wait 0s -- true", "held by another", 75)
    sh.member.call("lock/unlock", key=encode("a/7"))
    sh.member.put("a/7", "a candidate", lease=7)
    expect("a new key with a value is not of the lock", sh(f"{LOCK} a --wait 0s -- echo ran"), "ran")


def test_retry_of_take(lab: Lab) -> None:
    def take(request: str) -> dict[str, str]:
        header = f"Grpc-Metadata-Holdfast-Request-Id: u/{request}"
        body = json.dumps({"names": ["a"], "ttl_milliseconds": 600_000})
        response: dict[str, str] = json.loads(sh(f"curl -fsS -H '{header}' {locks}/take -d '{body}'"))
        return response

    sh = Shell(lab.member().start())
    sh.wait_for_history()
    locks = f"{sh.member.url}/holdfast/v1/locks"
    first, second = take("first"), take("second")
    expect("the first holds", [bool(take(request).get("held")) for request in ["first", "second"]], [True, False])
    sh.member.call("lease/revoke", ID=first["lease"])
    found = [(again["token"], bool(again.get("held"))) for again in map(take, ["first", "second"])]
    expect("now the second holds", found, [(first["token"], False), (second["token"], True)])


def test_deadlock(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    inner = "sh -c 'touch $0; until [ -e $1 ]; do sleep 0.1; done; exec holdfast lock $1 --ttl 600 -- true'"
    first, second = (sh.start(names[0], f"holdfast lock {names[0]} -- {inner} {names}") for names in ["a b", "b a"])
    first.wait_for_output("deadlock")
    for line in ["check || test $? = 1", "lock --list", "lock --who a"]:
        expect(f"{line} names it", "holdfast lock --break" in sh(f"holdfast {line}"))
    sh("holdfast lock --break a")
    expect("the other job goes on", (first.exit_code(), second.exit_code()), (1, 0))


def test_wait_after_a_restore(lab: Lab) -> None:
    sh = Shell(member := lab.member().start())
    sh(f"{LOCK} a -- holdfast snapshot save held.db")
    member.kill()
    shutil.rmtree(member.directory)
    expect("the restore names the wait", "wait for 600 s" in member.restore("held.db"))
    member.start()
    sh("holdfast put keys work")
    sh.fails(f"{LOCK} other --wait 0s -- true", "", 75)
    expect("so does check", "holdfast recovery finish" in sh("holdfast check || true"))
    sh("holdfast recovery finish")
    expect("locks are free", sh(f"{LOCK} a --wait 0s -- echo ran"), "ran")


def test_what_the_program_gets(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.fails(rf"{LOCK} a -- touch $'\xe9'", "not valid UTF-8", 2)
    sh.fails(f"{LOCK} a -- $UNSET", "missing program", 2)
    expect("a variable keeps its bytes", sh(rf"V=$'\xe9' {LOCK} a -- printenv V | od -An -tx1"), "e9 0a")
    expect("no input", sh(f"{LOCK} a -- readlink /proc/self/fd/0 <&-"), "/dev/null")
    expect("every word after its name", sh(f"{LOCK} a echo --shared -h -- b"), "--shared -h -- b")
    script = 'trap "echo got; exit" 37; kill -37 $(ps -o ppid= $PPID); for i in $(seq 600); do sleep 0.1; done'
    expect("a real-time signal", sh(f"{LOCK} a -- sh -c '{script}'"), "got")


def test_program_acts_as_the_user_of_its_command(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("ann", "readwrite --lock a")
    sh(f"{LOCK} a -- holdfast put secret by-root")
    sh.fails(f"{LOCK} a --user ann:pw -- holdfast put secret by-ann", "permission")
    expect("the key is unchanged", sh("holdfast get secret --print-value-only"), "by-root")


def test_minimum_time(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh("echo '#!/missing' >job; chmod +x job")
    sh(f"{LOCK} b --permits 2 --min-hold 1h -- true")
    for lock in ["a", "b --permits 2"]:
        sh.fails(f"{LOCK} {lock} --min-hold 1h -- ./job", "cannot start")
        expect("another machine runs the job", sh(f"{LOCK} {lock} --wait 0s -- echo ran"), "ran")
    sh(f"! {LOCK} b --wait 0s -- true")
    sh.log_in_as_root()
    sh.add_user("ann", "readwrite --lock a")
    sh(f"HOLDFAST_USER=ann:pw {LOCK} a --min-hold 1h -- holdfast lock --clear a")
    expect("its holder can clear it", sh(f"{LOCK} a --wait 0s -- echo ran"), "ran")


def test_clear_spares_a_running_holder(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.wait_for_history()
    job = f"{LOCK} a --permits 2 --wait 0s --min-hold 1h --"
    sh(f"{job} true")
    running = sh.start("running", f"{job} sh -c 'echo holds; until [ -e end ]; do sleep 0.1; done'")
    running.wait_for_output("holds")
    sh("holdfast lock --clear a; touch end")
    expect("it ends", running.exit_code(), 0)
    expect("the former holder's permit is free", sh(f"{job} echo ran"), "ran")
    sh.fails(f"{job} true", "held by another", 75)


def test_failed_release(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("ann", "readwrite --lock a")
    job = "env HOLDFAST_USER=root:pw holdfast user passwd ann --new-user-password new"
    # If the holder has not begun to watch its entry by then, it fails.
    expect("it is reported", "a release has failed" in sh(f"HOLDFAST_USER=ann:pw {LOCK} a -- {job} 2>&1 || true"))
    expect("the end of its session frees the lock", sh(f"{LOCK} a --wait 0s -- echo ran"), "ran")


def test_old_token_ends_only_its_session(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--bcrypt-cost", "4"]).start()
    sh = Shell(cluster[0])
    sh.log_in_as_root()
    sh.add_user("ann", "readwrite a")
    other = sh.member.call("lease/grant", TTL=600)["ID"]
    cluster[1].log_in("ann", "pw")
    cluster[1].call("lease/grant", TTL=600)
    with Client(Settings(cluster.endpoints, user="ann", password="pw")) as client, client.session(ttl=600) as session:
        client.put("a", "held", session=session)
        sh("holdfast user passwd ann --new-user-password new")
    sh.until('test -z "$(holdfast get a)"')
    expect("another lease stays", "invalid auth token" in rejection(lambda: cluster[1].call("lease/revoke", ID=other)))


def test_nested_locks(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    for outer, inner in [("", "--shared"), ("--permits 1", "--permits 1")]:
        sh.fails(f"{LOCK} a {outer} -- {LOCK} a {inner} -- true", "would wait for itself")
    waiter = f"env -u HOLDFAST_FENCE {LOCK} a -- true & until holdfast lock --who a | grep waits; do sleep 0.1; done"
    sh.fails(f"{LOCK} a --permits 3 -- sh -c '{waiter}; {LOCK} a --permits 3 -- true'", "would wait for itself")
    sh.fails(f"{LOCK} a -- env -u HOLDFAST_FENCE {LOCK} a --permits 2 --wait 0s -- true", "held by another", 75)
    fence = sh(f"{LOCK} a -- printenv HOLDFAST_FENCE")
    sh.fails(f"HOLDFAST_FENCE={fence} {LOCK} a --wait 1m -- true", "STALE_TOKEN")
    expect("two shared holds", sh(f"{LOCK} a --shared -- {LOCK} a --shared -- echo ran"), "ran")


def test_deletion_after_new_password(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    leader = sh.start("leader", "holdfast elect e value --ttl 600 --user admin:pw -- sleep 600")
    wait_until("it watches its key", lambda: sh.member.metrics()["etcd_debugging_mvcc_watcher_total"])
    sh("holdfast user passwd admin --new-user-password new; holdfast del e/ --prefix")
    expect("it stops", leader.exit_code(), 1)


def test_broken_watch_after_new_password(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    leader = sh.start("leader", "holdfast elect e value --ttl 600 --user admin:pw -- sleep 600")
    wait_until("it watches its key", lambda: sh.member.metrics()["etcd_debugging_mvcc_watcher_total"])
    sh("holdfast user passwd admin --new-user-password new")
    sh.member.kill()
    sh.member.start()
    expect("it stops", leader.exit_code(), 1)


def test_delay_after_loss(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    leader = sh.start("leader", "holdfast elect e value --ttl 600 --lock-delay 10m -- sh -c 'echo leads; sleep 600'")
    leader.wait_for_output("leads")
    sh("holdfast del e/ --prefix")
    expect("it stops", leader.exit_code(), 1)
    expect("the next one has to wait", "keeps e taken" in sh("holdfast lock --who e"))
    expect("the election is listed", "a delay, for" in sh("holdfast lock --list e"))
    sh.fails(f"{LOCK} sick --lock-delay 10m --health false --health-interval 100ms -- sleep 600", "gave up")
    service = "holdfast service register web a:1 --ttl 600 --"
    sh(f"! {LOCK} outer --lock-delay 10m -- {service} false")
    script = f"{LOCK} other --health false --health-interval 100ms -- sleep 600; true"
    sh(f"{LOCK} outer --wait 0s --lock-delay 10m -- sh -c '{script}'")
    outer = sh.start("outer", f"{service} {LOCK} inner --lock-delay 10m -- sh -c 'echo holds; sleep 600'")
    outer.wait_for_output("holds")
    outer.stop()
    for name in ["sick", "inner", "outer"]:
        sh.fails(f"{LOCK} {name} --wait 0s -- true", "held by another", 75)
        expect("it is listed", "a delay, for" in sh(f"holdfast lock --list {name}"))


def test_exit_after_loss(lab: Lab) -> None:
    with Client(lab.member().start().endpoint) as client:
        try:
            with client.lock("a", ttl=600, max_hold=0.1) as lock:
                lock.lost.wait()
                sys.exit(0)
        except (LockLost, SystemExit) as error:
            expect("it is no success", type(error), LockLost)


def test_delay_after_killed_child(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    Path("worker").write_text("trap '' TERM; echo holds; exec sleep 600\n")
    holder = sh.start("holder", f"{LOCK} printer --lock-delay 10m --grace 1s -- sh -c 'sh worker; echo done'")
    holder.wait_for_output("holds")
    holder.stop()
    sh.fails(f"{LOCK} printer --wait 0s -- true", "held by another", 75)


def test_failover_with_delay_in_full_store(lab: Lab) -> None:
    sh = Shell(lab.member("--quota-backend-bytes", "4000000").start())
    line = "holdfast elect e value --ttl 600 --lock-delay 1s -- sh -c 'echo leads; exec sleep 600'"
    leader = sh.start("leader", line)
    leader.wait_for_output("leads")
    standby = sh.start("standby", line)
    sh.until("holdfast lock --who e | grep waits")
    errors = (rejection(sh.member.put, f"big/{number}", "v" * 190_000) for number in range(30))
    expect("the store is full", any("space exceeded" in error for error in errors))
    sh.until("holdfast alarm list | grep NOSPACE")
    leader.stop()
    standby.wait_for_output("leads")


def test_who_beside_data(lab: Lab) -> None:
    def holders() -> list[str]:
        entries = json.loads(sh("holdfast lock --who report -w json"))["entries"]
        return [str(entry["token"]) for entry in entries if entry["held"]]

    sh = Shell(lab.member().start())
    sh(f"{LOCK} report -- holdfast put report/state final")
    expect("a free lock has no holder", (holders(), "is free" in sh("holdfast lock --who report")), ([], True))
    token = sh.start("holder", f"{LOCK} --etcd report").wait_for_output(r"(\d+)\n")[1]
    expect("it names the holder of etcd's lock", holders(), [token])


def test_release_in_an_outage(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    holder = sh.start("holder", f"{LOCK} a --timeout 5s -- sh -c 'echo holds; until [ -e end ]; do sleep 0.1; done'")
    holder.wait_for_output("holds")
    sh.member.kill()
    Path("end").touch()
    expect("it says that the lock stays", (holder.exit_code(), "until the TTL" in holder.output()), (0, True))


def test_program_that_is_not_executable(lab: Lab) -> None:
    Shell(lab.member().start()).fails(f"echo true >job; {LOCK} a -- ./job", "not an executable file")


def test_output_variable(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    expect("it runs", sh("ETCDCTL_WRITE_OUT=json holdfast service register web a:1 --ttl 600 -- echo ran"), "ran")


def test_who_without_permission(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("ann", "readwrite report/ --prefix", "readwrite --lock a")
    sh("holdfast put report/state final")
    sh.fails("holdfast lock --who report --user ann:pw", "permission denied")
    expect("it names what it cannot see", "may not read" in sh("holdfast lock --who a --user ann:pw 2>&1"))
