"""Topics, consumers and queues, on three members with authentication."""

import json
import re
import shutil
from contextlib import suppress
from signal import SIGCONT, SIGSTOP, SIGTERM

from holdfast_client import Client, Conflict, Settings
from shell import Shell

from harness import Lab, expect

GROUP = "holdfast topic consume t g --group --partitions 2 -- cat"


def start(lab: Lab, *flags: str) -> Shell:
    """The topic `t` has the messages 1 to 4."""
    cluster = lab.cluster(3, flags=["--bcrypt-cost", "4", *flags]).start()
    sh = Shell(cluster[0])
    sh.log_in_as_root()
    sh.variables["HOLDFAST_ENDPOINTS"] = cluster.endpoints
    sh("holdfast topic configure t; seq 4 | holdfast topic publish t --lines")
    return sh


def relay_line(sh: Shell) -> str:
    return f"holdfast relay t --into u --to {sh.member.cluster.endpoints} --dest-user root:pw"


def save_and_restore(sh: Shell) -> None:
    sh("holdfast snapshot save backup.db")
    restore(sh, "backup.db")


def restore(sh: Shell, backup: str) -> None:
    cluster = sh.member.cluster
    cluster.kill()
    for member in cluster:
        shutil.rmtree(member.directory)
    cluster.restore(backup).start()


def test_outcome_of_printed_ids_after_restore(lab: Lab) -> None:
    sh = start(lab)
    save_and_restore(sh)
    sh("holdfast put a b --request-id pay")
    for printed in ["u/pay", "u/pay;expires=1"]:
        expect(printed, sh(f"holdfast outcome '{printed}'").split()[0], "applied")
    sh.member.log_in("root", "pw")
    client = sh.member.call("/holdfast/v1/operations/open")["client"]
    expect("it may be a name from before the restore", sh(f"! holdfast outcome c/{client}/1"), "unknown")


def test_retry_with_another_expiry(lab: Lab) -> None:
    """The command of 0.3.0 takes another expiry every six hours."""
    sh = start(lab, "--quota-backend-bytes", "2000000")
    sh.wait_for_history()
    retry = (f"curl -sS -H 'Authorization: {sh.member.token}' {sh.member.url}/v3/kv/put -d @large.json "
             "-H 'Grpc-Metadata-Holdfast-Request-Id: u/pay;expires=86400000'")
    (lab.folder / "large.json").write_text(json.dumps({"key": "YQ==", "value": "A" * 600_000}))
    sh("holdfast put a paid --request-id pay; for n in 1 2 3; do holdfast put $n <large.json; done")
    sh.member.get("a")
    expect("a full store names the mismatch", "OPID_MISMATCH" in sh(retry))
    sh("holdfast del 1 4; holdfast quota clear request-ids")
    (lab.folder / "large.json").write_text(json.dumps({"key": "YQ=="}))
    expect("the outcome of a removed ID", sh("! holdfast outcome pay"), "unknown")
    sh.member.get("a")
    expect("it is not executed again", ("OPID_FORGOTTEN" in sh(retry), sh.member.get("a")), (True, "paid"))


def test_lines_with_a_low_request_limit(lab: Lab) -> None:
    sh = start(lab, "--max-request-bytes", "100000")
    sh("seq -f %0500g 2000 >lines; holdfast topic publish t --lines <lines")
    expect("each line once", sh("holdfast topic subscribe t --from 5 --no-follow") == sh("cat lines"))


def test_interrupted_lines(lab: Lab) -> None:
    sh = start(lab)
    publisher = sh.start("publisher", "holdfast topic publish t --lines < <(seq 100000000)")
    sh.until("! holdfast topic info t | grep -q '^4 messages'")
    publisher.stop()
    numbers = [int(text) for text in re.findall(r"the (?:first|next) (\d+)", publisher.output())]
    expect("it says how far it came", int(sh("holdfast topic info t").split()[0]) - 4 in [numbers[0], sum(numbers)])


def test_consumers_in_a_full_store(lab: Lab) -> None:
    sh = start(lab, "--quota-backend-bytes", "2000000")
    sh.wait_for_history()
    group = sh.start("group", GROUP)
    group.wait_for_output("4")
    group.stop()
    sh.fails("for _ in $(seq 300); do seq -f %01000g 10 | holdfast topic publish t --lines; done", "space exceeded")
    sh.until("holdfast alarm list | grep NOSPACE")
    sh.start("group", GROUP.replace("-- cat", "--batch 10 -- wc"))
    sh.start("new", "holdfast topic consume t new --batch 10 -- wc")
    sh.until("test $(holdfast topic info t | grep -c ' 0 behind') = 3")
    sh.fails("holdfast topic publish t more", "space exceeded")


def test_busy_consumer_of_a_deleted_topic(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    line = "holdfast topic consume t c -- sh -c 'echo got $(cat); until test -e go; do sleep 0.1; done'"
    consumer = sh.start("old", line)
    consumer.wait_for_output("got 1")
    sh("holdfast topic delete t; holdfast topic configure t; holdfast topic publish t new; touch go")
    expect("it ends at its next commit", (consumer.exit_code(), "got 2" in consumer.output()), (1, False))
    sh.start("new", line).wait_for_output("got new")


def test_attempts_of_a_replaced_item(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast put q/1 old; holdfast queue work q --own-ids --limit 1 --retry-delay 0s -- false || true")
    worker = sh.start("worker",
                      "holdfast queue work q --own-ids --finish 0s -- sh -c 'holdfast put q/1 new; exec sleep 600'")
    worker.wait_for_output("OK")
    worker.stop()
    expect("the new item", sh("holdfast queue work q --own-ids --limit 1 -- sh -c 'cat; echo $HOLDFAST_ATTEMPT'"),
           "new1")


def test_item_with_a_long_id(lab: Lab) -> None:
    sh = start(lab)
    sh.member.put("q/" + "a" * 400_000)
    output = sh("holdfast queue put q good; holdfast queue work q --own-ids --limit 1 -- cat 2>&1")
    expect("the queue goes on", ("good" in output, "workers skip" in output), (True, True))


def test_failing_partition_passes_other_messages(lab: Lab) -> None:
    sh = start(lab)
    sh.start("group", GROUP.replace("cat", "false"))
    sh.until("holdfast topic info t | grep 'g/0-of-2: next offset 2'")
    expect("no own message is passed", "g/1-of-2: next offset 2" in sh("holdfast topic info t"), False)


def test_records_of_deleted_items(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast put q/1 x; holdfast queue work q --own-ids --limit 1 --retry-delay 1h -- false")
    sh("holdfast put q/2 x; holdfast queue work q --own-ids --limit 1 --retry-delay 0s -- false")
    sh("holdfast del q/ --prefix; holdfast put q/3 x")
    expect("the status", sh("holdfast queue status q --own-ids"), "1 waiting, 0 taken, 0 failed")
    sh("holdfast del q.taken/1; holdfast queue discard q --own-ids")
    expect("only the item is left", sh("holdfast get q --prefix --keys-only"), "q/3")


def test_empty_names(lab: Lab) -> None:
    sh = start(lab)
    for line in ["info ''", "subscribe '' --from oldest --no-follow", "consume '' g --group -- cat"]:
        sh.fails(f"holdfast topic {line}", "is empty")


def test_reset_of_a_group_with_missing_positions(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast topic subscribe t --at-most-once --consumer g/0-of-2 --limit 1; holdfast topic reset t g --to next")
    expect("both partitions", sh("holdfast topic info t").count("-of-2: next offset 5"), 2)


def test_stopped_subscriber_commits(lab: Lab) -> None:
    sh, line = start(lab), "holdfast topic subscribe t --consumer c"
    sh(f"{line} --no-follow >/dev/full || true")
    expect("a failed output leaves a position", "c: next offset 1," in sh("holdfast topic info t"))
    sh("seq 5 200000 | holdfast topic publish t --lines")
    subscriber = sh.start("subscriber", line)
    subscriber.wait_for_output("\n100\n")
    subscriber.stop()
    expect("the position", f"c: next offset {int(subscriber.output().split()[-1]) + 1}," in sh("holdfast topic info t"))


def test_subscribers_of_one_consumer_take_turns(lab: Lab) -> None:
    sh, line = start(lab), "holdfast topic subscribe t --consumer c --user app:pw"
    sh.add_user("app", "readwrite --consume t")
    first = sh.start("first", line)
    sh.until("holdfast topic info t | grep 'c: next offset 5'")
    second = sh.start("second", line)
    second.wait_for_output("waiting for the lock")
    sh("holdfast topic publish t early")
    first.wait_for_output("early")
    first.stop()
    sh("holdfast topic publish t late")
    second.wait_for_output("late")
    expect("each message is printed once", "early" in second.output(), False)
    second.stop()
    sh.member.log_in("root", "pw")
    commit = sh.member.call("/holdfast/v1/topics/commit", topic="t", consumer="c", offset=7)
    expect("a program without a lock can continue", commit["offset"], "7")


def test_subscriber_that_has_lost_its_lock(lab: Lab) -> None:
    sh, line = start(lab), "holdfast topic subscribe t --at-most-once --consumer c"
    first = sh.start("first", line)
    first.wait_for_output("4\n")
    sh("holdfast lease revoke --now $(holdfast lease list | tail -1)")
    sh.until("holdfast lock --list holdfast/ | grep consumers/t/c")
    sh("holdfast topic publish t alone")
    first.wait_for_output("alone")
    expect("it continues where it was", first.output().splitlines().count("4"), 1)
    first.send_signal(SIGSTOP)
    sh("holdfast topic publish t other")
    expect("the next reader waits for the lease", sh(f"{line} --no-follow"), "other")
    first.send_signal(SIGCONT)
    expect("the former reader ends", (first.exit_code(), "other" in first.output().splitlines()), (1, False))


def test_partition_passes_deleted_messages_of_others(lab: Lab) -> None:
    sh = start(lab)
    for number in range(2):
        sh(f"holdfast topic subscribe t --at-most-once --consumer g/{number}-of-2 --limit 1")
    sh("holdfast topic configure t --messages 2")
    group = sh.start("group", GROUP)
    group.wait_for_output("partition 0 waits")
    sh.until("holdfast topic info t | grep 'g/1-of-2: next offset 5'")


def test_partition_passes_a_deleted_message_before_a_gap(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast topic subscribe t --at-most-once --consumer g/1-of-2 --limit 3")
    save_and_restore(sh)
    sh("holdfast topic publish t a; holdfast topic publish t b; holdfast topic configure t --messages 2")
    sh.start("group", GROUP)
    sh.until("holdfast topic info t | grep 'g/1-of-2: .* 0 behind'")


def test_names_and_number_of_consumers(lab: Lab) -> None:
    sh = start(lab)
    for name in ["\u00e9", "e\u0301"]:
        sh(f"holdfast topic subscribe t --at-most-once --consumer {name} --limit 1")
    sh.fails(GROUP.replace(" 2 ", " 1024 "), "room for 1022")
    expect("both are listed, and no other", sh("holdfast topic info t").count("consumer "), 2)
    sh("holdfast topic subscribe t --at-most-once --consumer g/0-of-1022 --limit 1; holdfast topic reset t g --to next")
    sh.start("relay", relay_line(sh)).wait_for_output("do not show the lag")


def test_write_whose_output_fails(lab: Lab) -> None:
    sh = start(lab)
    sh.fails("holdfast topic publish t x >/dev/full", "may have been applied")
    for line in ["cas a b --expect c -w json", "outcome unused"]:
        expect(f"{line} keeps its exit code without a reader",
               sh(f"exec 3> >(true); wait $!; holdfast {line} >&3 || echo $?"), "1")


def test_consumers_with_similar_names_have_their_own_locks(lab: Lab) -> None:
    sh = start(lab)
    for number, name in enumerate(["a/b", "a%2Fb", "a%252Fb"]):
        sh.start(f"consumer{number}", f"holdfast topic consume t {name} -- true")
        sh.until(f"holdfast topic info t | grep '{name}: next offset 5'")


def test_consumers_that_look_like_a_group(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast topic subscribe t --at-most-once --consumer year/2026 --limit 1")
    sh.fails("holdfast topic reset t year --to next", "has no consumer or group")
    sh.start("group", GROUP.replace(" g ", " year "))
    sh.until("holdfast topic info t | grep 'year/0-of-2: next offset 5'")


def test_consumer_leaves_an_idle_partition_group_alone(lab: Lab) -> None:
    sh, join = start(lab), "holdfast partition join g worker --rejoin 0s -- sh -c 'echo owns; exec sleep 600'"
    sh("holdfast partition configure g --partitions 2; holdfast partition configure unused --partitions 2")
    worker = sh.start("worker", join)
    worker.wait_for_output("owns")
    worker.stop()
    sh.fails(GROUP, "other workers have used")
    sh.start("again", join).wait_for_output("owns")
    sh.start("consumer", GROUP.replace(" g ", " unused ")).wait_for_output("4")


def test_positions_of_a_group_that_has_another_topic_now(lab: Lab) -> None:
    sh = start(lab)
    group = sh.start("old", GROUP)
    sh.until("test $(holdfast topic info t | grep -c 'next offset 5') = 2")
    group.stop()
    expect("the positions are named", sh("holdfast partition remove g").endswith(": holdfast topic reset t g --forget"))
    sh("holdfast topic configure new")
    sh.start("new", GROUP.replace(" t ", " new "))
    sh.until("test $(holdfast topic info new | grep -c 'next offset 1') = 2")
    sh("holdfast topic reset t g --forget")
    sh.fails("holdfast topic reset new g --forget", "a process runs")


def test_lags_after_a_restore(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    feed = sh.start("feed", "holdfast feed follow f key -- true")
    sh.until("holdfast feed list | grep key")
    feed.stop()
    sh("holdfast topic subscribe t --at-most-once --consumer lost --limit 1; "
       "holdfast topic subscribe t --at-most-once --consumer done --limit 4")
    save_and_restore(sh)
    sh.until("holdfast feed list | grep 'another history'")
    sh("holdfast topic publish t 5; holdfast topic configure t --messages 1")
    expect("only the overtaken consumer is marked", sh("holdfast topic info t").splitlines()[-2:],
           ["consumer done: next offset 5, 1 behind",
            "consumer lost: next offset 2, 1 behind (its next message was deleted)"])


def test_queue_with_a_long_name_can_be_cleared(lab: Lab) -> None:
    sh, name = start(lab), "q" * 5_000
    sh.fails(f"holdfast queue put {name} item", "4,096 bytes", code=2)
    sh(f"holdfast put {name}.failed/t19{'0' * 30} item")
    expect("it is counted", sh(f"holdfast queue status {name} | head -1"), "0 waiting, 0 taken, 1 failed")
    sh(f"holdfast queue retry {name}; holdfast queue discard {name}")
    expect("nothing is left to do", sh("holdfast queue retry other"), "Queue other has no failed items")
    sh.fails("holdfast queue status holdfast/relays", "those of relays")
    expect("it is back", sh(f"holdfast queue status {name}"), "1 waiting, 0 taken, 0 failed")


def test_signal_ends_a_subscriber_whose_output_blocks(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast topic configure large; head -c 200000 /dev/zero | holdfast topic publish large; mkfifo pipe")
    subscriber = sh.start("subscriber", "holdfast topic subscribe large --at-most-once --consumer c >pipe")
    with (lab.folder / "pipe").open("rb", buffering=0) as pipe:
        pipe.read(1)
        subscriber.send_signal(SIGTERM)
        expect("one signal is enough", subscriber.exit_code() in (-SIGTERM, 128 + SIGTERM))


def test_signal_that_comes_twice(lab: Lab) -> None:
    """`timeout` sends it to its child, and then to the group."""
    sh = start(lab)
    sh.fails("holdfast topic publish 'my topic' x", "topic configure 'my topic'")
    relay = sh.start("relay", relay_line(sh))
    sh(f"holdfast topic publish t 5; {relay_line(sh)} --wait-for 5")
    sh(f"kill {relay.pid}; sleep 0.001; kill {relay.pid} || true")
    relay.exit_code()
    expect("the relay has made its last report", "next offset 6," in sh("holdfast topic info t | grep relay/u@"))


def test_advice_for_ids_and_tokens(lab: Lab) -> None:
    sh, other = start(lab), lab.member().start()
    sh.add_user("app", "readwrite k")
    for line in ["put other v", "queue put q v", "topic publish t v"]:
        sh.fails(f"holdfast {line} --request-id denied --user app:pw", "This attempt was rejected")
    sh("holdfast put k v --request-id pay --user app:pw")
    sh.fails("holdfast outcome pay", "the IDs of user root")
    sh("holdfast quota set prefix q/ --keys 1; holdfast queue put q first")
    sh.fails("holdfast queue put q second --request-id full", "This attempt was rejected")
    sh("holdfast role grant-permission app readwrite --feed f")
    sh.fails("holdfast feed follow f d/ --prefix --user app:pw -- true", "read d/ --prefix")
    line = "holdfast topic subscribe t --from oldest --no-follow --user new:pw"
    sh(f"holdfast user add new:pw; {line} 2>&1 | tail -3 | bash -e; {line}")
    sh.fails(f"holdfast lock job -- env -u HOLDFAST_USER holdfast put k v --endpoints {other.endpoint}",
             "For a write to another cluster, unset that variable")
    fence = sh("holdfast lock job -- printenv HOLDFAST_FENCE | tail -1")
    late = sh(f"holdfast lock job -- env HOLDFAST_FENCE='{fence}' holdfast put k v 2>&1 || true")
    expect("a holder that was replaced is told to stop", "the program must stop" in late)


def test_unknown_outcome_of_lines(lab: Lab) -> None:
    sh = start(lab)
    script = "(echo a; until [ -e go ]; do sleep 0.01; done; echo b) | holdfast topic publish t --lines --timeout 5s"
    publisher = sh.start("publisher", f"bash -c '{script}'")
    sh.until("holdfast topic info t | grep -q 'next 6'")
    leader = sh.member.cluster.leader()
    followers = [member for member in sh.member.cluster if member is not leader]
    for member in followers:
        member.process.send_signal(SIGSTOP)
    (lab.folder / "go").touch()
    expect("it fails without a quorum", publisher.exit_code(), 1)
    for member in followers:
        member.process.send_signal(SIGCONT)
    sh.until("holdfast topic publish t c --request-id c")
    text = publisher.output()
    doubted = re.findall(r"messages 2 to 2.*\n.*`holdfast outcome (c/\S+)`", text)
    expect("an unknown write has its lines and its ID", len(doubted), text.count("may have been"))
    says_applied = any(sh(f"holdfast outcome {one} || true").startswith("applied") for one in doubted)
    expect("the outcome is true", says_applied, "b" in sh("holdfast topic subscribe t --from 5 --no-follow").split())


def test_nothing_is_repeated_unasked(lab: Lab) -> None:
    sh = start(lab)
    sh.add_user("owner", "readwrite --topic t")
    single = sh.start("single", "holdfast topic consume t g -- cat")
    sh.until("holdfast topic info t | grep -q 'g: next offset 5'")
    single.stop()
    sh.fails(GROUP, "holdfast topic reset t g --forget")
    sh("holdfast topic reset t g --forget")
    group = sh.start("group", GROUP)
    sh.until("[ $(holdfast topic info t | grep -c 'g/.-of-2: next offset 5') = 2 ]")
    sh.fails("holdfast topic consume t g -- cat", "share no position")
    sh.fails("holdfast topic subscribe t --consumer g --no-follow >/dev/null", "share no position")
    client = Client(Settings(sh.member.endpoint, user="root", password="pw"))
    with client, suppress(Conflict), client.consume("t", "g"):
        raise AssertionError("a consumer has started beside the group of its name")
    sh.fails("holdfast topic reset t g --forget", "stop it first")
    sh.fails("HOLDFAST_USER=owner:pw holdfast topic reset t g --forget", "read --group g")
    group.stop()
    sh("holdfast topic delete t; holdfast topic configure new")
    sh.fails(GROUP.replace(" t ", " new "), "holdfast partition remove")
