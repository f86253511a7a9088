"""The three rules of the relay, on three members with authentication."""

import signal

from shell import Shell
from topics import relay_line, restore, save_and_restore, start

from harness import Cluster, Lab, expect, wait_until

NEEDS_START = "it has no position"
CIRCLE = "would be copied without end"


def start_and_copy(lab: Lab) -> tuple[Shell, str]:
    """A cluster in which a relay has copied four messages and has stopped, and the relay's command line."""
    sh = start(lab)
    process = sh.start("first-run", line := relay_line(sh))
    sh(f"{line} --wait-for 4")
    process.stop()
    return sh, line


def opposite(line: str) -> str:
    return line.replace("t --into u", "u --into t")


def messages(sh: Shell, topic: str) -> str:
    return " ".join(sh(f"holdfast topic subscribe {topic} --from oldest --no-follow").split())


def copy_through(sh: Shell, line: str, offset: int | str) -> None:
    """Runs the relay until the message has arrived."""
    process = sh.start(f"through-{offset}", line)
    sh(f"{line} --wait-for {offset}")
    process.stop()


# The first rule: a cursor that does not continue, or a message that is gone, stops the relay.


def test_each_reset_accepts_one_reason(lab: Lab) -> None:
    sh, line = start_and_copy(lab)
    sh("seq 5 12 | holdfast topic publish t --lines; holdfast topic configure t --messages 2; holdfast topic delete u")
    save_and_restore(sh)
    for reason in ["its source was restored", "from offset 5 on were deleted", "its copies was deleted"]:
        sh.fails(line, reason)
        sh(f"{line} --reset continue")
    copy_through(sh, line, 12)
    expect("it copies what is left", messages(sh, "u"), "11 12")


def test_oldest_message_deleted_after_a_reset(lab: Lab) -> None:
    sh = start(lab)
    sh(f"{(line := relay_line(sh))} --reset oldest; holdfast topic configure t --messages 3")
    sh.fails(line, "OFFSET_GONE")
    expect("the consumer is marked", "its next message was deleted" in sh("holdfast topic info t"))


def test_deleted_target(lab: Lab) -> None:
    sh = start(lab)
    relay = sh.start("relay", line := relay_line(sh))
    sh(f"{line} --wait-for 4; holdfast topic delete u; holdfast topic configure u; holdfast topic publish t 5")
    expect("it stops", (relay.exit_code(), "its copies was deleted" in relay.output()), (1, True))
    for flag in ["", "--wait-for 4"]:
        sh.fails(f"{line} {flag}", "its copies was deleted")
    sh(f"{line} --reset oldest")
    copy_through(sh, line, 5)
    expect("each message once", messages(sh, "u"), "1 2 3 4 5")


def test_wait_after_a_restore(lab: Lab) -> None:
    sh, line = start_and_copy(lab)
    save_and_restore(sh)
    sh.fails(f"{line} --wait-for 4", "was restored")
    sh(f"{line} --reset continue; {line} --wait-for 4")
    sh.fails(f"{line} --wait-for 5", "has no message at offset 5")
    copy_through(sh, line, sh("holdfast topic publish t 5"))
    sh.fails(f"{line} --wait-for 5", "may have skipped")


def test_source_shows_a_position_that_has_gone_back(lab: Lab) -> None:
    sh, there = start(lab), start(lab)
    line = relay_line(there)
    sh(f"{line} --reset 1")
    there("holdfast snapshot save before.db")
    sh(f"{line} --reset next; holdfast topic configure t --messages 1")
    restore(there, "before.db")
    sh.fails(line, "OFFSET_GONE")
    expect("the consumer is marked", "its next message was deleted" in sh("holdfast topic info t"))
    expect("a restored destination keeps its consumer", sh("holdfast topic info t | grep -c relay/"), "1")


def test_each_destination_has_its_own_consumer(lab: Lab) -> None:
    sh = start(lab)
    stopped, running = (f"holdfast relay t --to {lab.member().start().endpoint}" for _ in range(2))
    copy_through(sh, stopped, 4)
    copy_through(sh, running, sh("holdfast topic publish t 5"))
    expect("the lag of each", sh("holdfast topic info t | grep -o '[0-9]* behind' | sort").splitlines(),
           ["0 behind", "1 behind"])


# The second rule: without a position, a target that has messages needs an explicit start.


def test_relay_whose_position_was_deleted(lab: Lab) -> None:
    sh = start(lab)
    relay = sh.start("relay", line := relay_line(sh))
    sh.until("holdfast topic info t | grep 'relay/u@.*: next offset 5'")
    sh("holdfast del holdfast/relays/u")
    expect("it ends", relay.exit_code(), 1)
    consumer = sh("holdfast topic info t | grep -o 'relay/u@[^:]*'")
    sh.fails(f"holdfast topic reset t {consumer} --to 1", "holdfast relay --reset")
    sh(f"holdfast topic reset t {consumer} --forget")
    for words in [f"{line} --reset continue", line]:
        sh.fails(words, NEEDS_START)
    sh(f"{line} --reset 5; holdfast topic publish t 5")
    copy_through(sh, line, 5)
    expect("each message once", messages(sh, "u"), "1 2 3 4 5")


def test_destination_restored_to_before_the_first_copy(lab: Lab) -> None:
    sh, there = start(lab), start(lab)
    line = f"holdfast relay t --to {there.member.cluster.endpoints} --dest-user root:pw --into"
    there("holdfast snapshot save before.db")
    sh(f"{line} t --reset 5; holdfast topic publish t 5")
    relays = {target: sh.start(target, f"{line} {target}") for target in ["new", "t"]}
    sh(f"{line} new --wait-for 5; {line} t --wait-for 5")
    restore(there, "before.db")
    expect("a target with messages stops it", (relays["t"].exit_code(), NEEDS_START in relays["t"].output()), (1, True))
    sh(f"{line} new --wait-for 5")
    expect("each message once", [messages(there, target) for target in relays], ["1 2 3 4 5", "1 2 3 4"])


# The third rule: a relay into a topic that its messages have come through is rejected.


def test_circle_of_three(lab: Lab) -> None:
    sites = [Shell(lab.member().start()) for _ in range(3)]
    lines = [f"holdfast relay t --to {sites[(number + 1) % 3].member.endpoint}" for number in range(3)]
    for site in sites:
        site("holdfast topic configure t")
    relays = [site.start(f"relay{number}", lines[number]) for number, site in enumerate(sites)]
    for site in sites:
        site.until("holdfast get holdfast/relays/t | grep next")
    sites[0]("holdfast topic publish t one")
    expect("the last relay stops", (relays[2].exit_code(), CIRCLE in relays[2].output()), (1, True))
    expect("each site has the message once", [messages(site, "t") for site in sites], ["one"] * 3)
    expect("the others go on", [relay.is_running() for relay in relays[:2]], [True, True])


def test_relay_that_is_turned_around(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    expect("a stopped relay has no false lag", "next offset 5," in sh("holdfast topic info t | grep relay/u@"))
    sh.fails(back := opposite(forth), NEEDS_START)
    expect("the reset reports no mistake", sh(f"{back} --reset next 2>&1").startswith("created relay "))
    copy_through(sh, back, sh("holdfast topic publish u 5"))
    save_and_restore(sh)
    sh(f"{forth} --reset continue")
    sh.fails(forth, CIRCLE)
    sh(f"{forth} --reset next")
    copy_through(sh, forth, sh("holdfast topic publish t 6"))
    expect("each message once", [messages(sh, topic) for topic in "tu"], ["1 2 3 4 5 6"] * 2)


def test_process_that_has_missed_a_turn(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    paused = sh.start("paused", forth)
    sh(f"holdfast topic publish t 5; {forth} --wait-for 5")
    paused.send_signal(signal.SIGSTOP)
    sh(f"{opposite(forth)} --reset next")
    copy_through(sh, opposite(forth), sh("holdfast topic publish u 6"))
    expect("it ends", (paused.stop(signal.SIGCONT), CIRCLE in paused.output()), (1, True))
    expect("each message once", messages(sh, "u"), "1 2 3 4 5 6")


def test_copies_fill_a_deleted_topic_again(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    sh.fails(f"holdfast topic delete t; {(back := opposite(forth))}", CIRCLE)
    sh(f"{back} --reset oldest")
    copy_through(sh, back, 4)
    expect("each message once", messages(sh, "t"), "1 2 3 4")


def test_chain_into_a_cluster_that_was_restored_from_the_first(lab: Lab) -> None:
    first, second, third = start(lab), start(lab), start(lab)
    first("holdfast snapshot save first.db")
    restore(third, "first.db")
    third.member.log_in("root", "pw")
    inward, onward = relay_line(second), opposite(relay_line(third))
    first.start("inward", inward)
    first(f"{inward} --wait-for 4")
    second(f"{onward} --reset 5")
    first(f"holdfast topic publish t 5; {inward} --wait-for 5")
    second.start("onward", onward)
    third.until("holdfast topic info t | grep '^5 messages'")


# Names and permissions.


def test_rejected_relays_leave_nothing(lab: Lab) -> None:
    (sh, line), other = start_and_copy(lab), start(lab)
    other.fails(line, "another --name")
    sh("holdfast topic configure s")
    sh.fails(line.replace("relay t", "relay s"), "another name")
    other.fails(relay_line(other).replace("--into u", "--into t"), CIRCLE)
    other.fails(f"{relay_line(other)} --name {'n' * 200}", "invalid")
    for login in ["", "--dest-user root:wrong"]:
        other.fails(relay_line(other).replace("--dest-user root:pw", login), "to the destination with --dest-user")
    expect("no consumer stays", "relay" in other("holdfast topic info t") + sh("holdfast topic info s"), False)
    created = other("holdfast get holdfast/relays/ --prefix; holdfast topic list | grep -w u || :")
    expect("nothing is created", created, "")
    other.start("wait", f"{relay_line(other)} --wait-for 1").wait_for_output("has no position here yet")


def test_second_name_for_one_relay(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())

    def check_one_copies(topic: str, resets: bool) -> None:
        lines = [f"holdfast relay {topic} --to {there.member.endpoint} --name {topic}-{host}" for host in "ab"]
        sh(f"holdfast topic configure {topic}")
        for line in lines if resets else []:
            sh(f"{line} --reset oldest")
        relays = [sh.start(line.split()[-1], line) for line in lines]
        wait_until("one ends", lambda: not all(relay.is_running() for relay in relays))
        loser = int(relays[0].is_running())
        expect("it names the other", "already copies" in relays[loser].output())
        sh(f"holdfast topic publish {topic} 1; {lines[1 - loser]} --wait-for 1")
        sh.fails(lines[loser], "already copies")
        expect("each message once", messages(there, topic), "1")

    check_one_copies("t", resets=False)
    check_one_copies("u", resets=True)
    line = f"holdfast relay t --into t --to {there.member.endpoint} --name third --reset next"
    sh.fails(line, "already copies")
    expect("nothing is created", there("holdfast get holdfast/relays/third"), "")
    other = Shell(lab.member().start())
    other(f"holdfast topic configure t; {line}")
    copy_through(other, line.removesuffix(" --reset next"), other("holdfast topic publish t 2"))
    expect("another source may share the target", messages(there, "t"), "1 2")


def test_relay_needs_the_permissions_of_the_manual(lab: Lab) -> None:
    sh = start(lab)
    sh.add_user("reader", "read --topic t")
    sh.add_user("writer", "readwrite holdfast/relays/u", "readwrite --topic u")
    line = relay_line(sh).replace("root:pw", "writer:pw") + " --user reader:pw"
    sh.fails(f"{line} --reset next", "readwrite --consume t")
    sh("holdfast role revoke-permission reader --topic t; holdfast role grant-permission reader readwrite --consume t")
    sh.fails(line, "read holdfast/relays/ --prefix")
    expect("nothing is created", sh("holdfast get holdfast/relays/u; holdfast topic list | grep -w u || true"), "")
    sh("holdfast role grant-permission reader read holdfast/relays/ --prefix")
    relay = sh.start("relay", line)
    expect("they suffice", sh(f"{line} --wait-for 4; {line} --reset continue"), "relay u: next offset 5")
    sh("holdfast role grant-permission reader read --consume t; holdfast topic publish t 5")
    expect("it ends without them", (relay.exit_code(), "readwrite --consume t" in relay.output()), (1, True))


def test_resets_of_a_running_relay_repeat_nothing(lab: Lab) -> None:
    sh, line = start_and_copy(lab)
    sh.start("relay", line)
    publish = "for n in $(seq 5 400); do echo $n; sleep 0.005; done | holdfast topic publish t --lines"
    publisher = sh.start("publisher", f"bash -c '{publish}'")
    for _ in range(8):
        sh(f"{line} --reset next; {line} --reset continue")
    expect("all are published", publisher.exit_code(), 0)
    sh(f"holdfast topic publish t 401; {line} --wait-for 401")
    copies = [int(word) for word in messages(sh, "u").split()]
    expect("no message comes twice", copies, sorted(set(copies)))


def test_only_a_message_that_is_rejected_gets_the_blame(lab: Lab) -> None:
    sh, small = start(lab), lab.member("--max-request-bytes", "100000").start()
    sh.add_user("writer", "readwrite --topic u", "readwrite holdfast/relays/u")
    relay = sh.start("relay", line := relay_line(sh).replace("root:pw", "writer:pw"))
    sh(f"{line} --wait-for 4; echo new | holdfast user passwd writer --interactive=false")
    sh("head -c 1400000 /dev/zero | holdfast topic publish t")
    expect("the advice is to log in", (relay.exit_code(), "--dest-user" in relay.output()), (1, True))
    sh.fails(f"holdfast relay t --to {small.endpoint}", "skip the message with --reset 6")


def start_without_third_member(cluster: Cluster) -> None:
    """The third member is seen by the others, but dies before the first election."""
    first, second, third = cluster
    third.launch()
    first.launch().process.wait_for_output(rf"missing={second.name}\n")
    first.process.send_signal(signal.SIGSTOP)
    second.launch().process.wait_for_output(rf"missing={first.name}\n")
    third.kill()
    first.process.send_signal(signal.SIGCONT)
    cluster.leader()


def test_destination_whose_third_member_was_never_recorded(lab: Lab) -> None:
    sh, there = start(lab), lab.cluster(3)
    start_without_third_member(there)
    sh(f"holdfast topic publish t 1; holdfast relay t --to {there.endpoints} --reset oldest")
    copy_through(sh, f"holdfast relay t --to {there.endpoints}", 1)


def test_make_mirror_copies_no_positions(lab: Lab) -> None:
    sh, new = start(lab), Shell(lab.member().start())
    old = lab.member().start()
    copy_through(sh, f"holdfast relay t --to {old.endpoint}", 4)
    old.put("holdfast/feeds/search")
    old.put("last")
    copy = Shell(old).start("copy", f"holdfast make-mirror {new.member.endpoint}")
    wait_until("it has copied", lambda: new.member.get("last"))
    copy.stop()
    expect("only the data arrives", new("holdfast get '' --prefix --keys-only | grep -v ^holdfast/mirrors/"), "last")
    new.member.put("holdfast/relays/t", old.get("holdfast/relays/t"))
    sh.fails(f"holdfast relay t --to {new.member.endpoint} --wait-for 4", "its copies was deleted")
