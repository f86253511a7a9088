"""The relay, on three members with authentication."""

import signal

from shell import Shell
from topics import relay_line, restore, save_and_restore, start

from harness import Cluster, Lab, expect


def start_and_copy(lab: Lab) -> tuple[Shell, str]:
    """A cluster in which a relay has copied four messages and has stopped, and the relay's command line."""
    sh = start(lab)
    sh.wait_for_history()
    process = sh.start("first-run", line := relay_line(sh))
    sh(f"{line} --wait-for 4")
    process.stop()
    return sh, line


def resets_that_warn(sh: Shell, relay: str) -> list[bool]:
    return ["reset the relay again" in sh(f"{relay} --reset continue 2>&1") for _ in range(2)]


def test_relay_whose_position_was_deleted(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    relay = sh.start("relay", line := relay_line(sh))
    sh.until("holdfast topic info t | grep 'relay/u: next offset 5'")
    sh("holdfast del holdfast/relays/u")
    expect("it ends", relay.exit_code(), 1)
    for words in [f"{line} --reset continue", line]:
        sh.fails(words, "reset it to the first offset that the destination lacks")
    sh(f"{line} --reset 5; holdfast topic publish t 5")
    sh.start("again", line)
    sh(f"{line} --wait-for 5")
    expect("each message once", sh("holdfast topic subscribe u --from oldest --no-follow"), sh("seq 5"))


def test_position_deleted_before_the_first_report(lab: Lab) -> None:
    sh = start(lab)
    relay = sh.start("relay", line := relay_line(sh))
    sh(f"{line} --wait-for 4")
    relay.stop()
    sh.fails("holdfast topic reset t relay/u --to 1", "holdfast relay --reset")
    sh("holdfast topic reset t relay/u --forget; holdfast del holdfast/relays/u")
    sh.member.call("/holdfast/v1/topics/commit", topic="t", consumer="relay/u", offset=1)
    for words in [f"{line} --reset continue", line]:
        sh.fails(words, "reset it to the first offset that the destination lacks")


def test_reset_for_another_target_repeats_nothing(lab: Lab) -> None:
    sh = start(lab)
    relay = sh.start("relay", line := f"{relay_line(sh)} --name r")
    sh.until("holdfast topic info t | grep 'relay/r: next offset 5'")
    relay.stop()
    sh("holdfast del holdfast/relays/r")
    for flag in ["--into other", ""]:
        sh(f"{line.replace('--into u', flag)} --reset continue")
        sh.fails(line, "last reported offset 5, but the destination has messages in topic u")
    sh(f"holdfast topic delete u; {line} --reset continue")
    expect("the source shows the lag", "relay/r: next offset 1, 4 behind" in sh("holdfast topic info t"))
    sh.start("again", line)
    sh(f"{line} --wait-for 4")
    expect("each message once", sh("holdfast topic subscribe u --from oldest --no-follow"), sh("seq 4"))


def test_destination_restored_to_before_the_first_copy(lab: Lab) -> None:
    sh, there = start(lab), start(lab)
    line = f"holdfast relay t --to {there.member.cluster.endpoints} --dest-user root:pw"
    there("holdfast topic configure empty")
    sh(f"{line} --into t --reset continue")
    targets = {"empty": "seq 4", "t": "seq 4; seq 4"}
    there("holdfast snapshot save before.db")
    for target in targets:
        relay = sh.start(target, f"{line} --into {target}")
        sh(f"{line} --into {target} --wait-for 4")
        relay.stop()
    restore(there, "before.db")
    for target, messages in targets.items():
        sh.start(f"{target}-again", f"{line} --into {target}")
        sh(f"timeout 170 {line} --into {target} --wait-for 4")
        expect(f"{target} gets the lost copies",
               there(f"holdfast topic subscribe {target} --from oldest --no-follow"), sh(messages))


def test_reset_that_is_repeated(lab: Lab) -> None:
    sh = start(lab)
    line = relay_line(sh)
    sh("holdfast topic configure t --messages 1000; seq 5 1000 | holdfast topic publish t --lines")
    sh(f"{line} --reset continue; {line} --reset continue; seq 1001 1700 | holdfast topic publish t --lines")
    sh.start("relay", line).wait_for_output("the oldest messages were deleted before a relay could begin")
    expect("it copies the rest", sh(f"{line} --wait-for 1700"), "")


def test_start_that_the_source_does_not_store(lab: Lab) -> None:
    sh = start(lab)
    sh.fails(f"{relay_line(sh)} --name {'n' * 190}", "See --name")
    expect("nothing is created", sh("holdfast get holdfast/relays/ --prefix; holdfast topic list | grep -w u || :"), "")


def test_destination_restored_to_before_the_first_reset(lab: Lab) -> None:
    sh, there = start(lab), start(lab)
    there("holdfast snapshot save before.db")
    line = f"holdfast relay t --to {there.member.cluster.endpoints} --dest-user root:pw"
    sh(f"{line} --reset 5; holdfast topic publish t 5")
    relay = sh.start("relay", line)
    sh.until("holdfast topic info t | grep 'relay/t: next offset 6'")
    restore(there, "before.db")
    expect("it ends", (relay.exit_code(), "first offset that the destination lacks" in relay.output()), (1, True))
    expect("and repeats nothing", there("holdfast topic subscribe t --from oldest --no-follow"), sh("seq 4"))


def test_relays_of_one_name_to_two_destinations(lab: Lab) -> None:
    sh, other, third = start(lab), Shell(lab.member().start()), lab.member().start()
    for side in [sh, other, Shell(third)]:
        side.wait_for_history()
    sh.start("first", relay_line(sh))
    sh.until("holdfast topic info t | grep 'relay/u: next offset 5'")
    expect("a first reset warns too",
           "another destination" in sh(f"holdfast relay t --into v --name u --to {third.endpoint} --reset next 2>&1"))
    sh.start("second", f"holdfast relay t --into u --to {other.member.endpoint}").wait_for_output("another destination")


def test_relay_without_login(lab: Lab) -> None:
    sh = start(lab)
    for login in ["", "--dest-user root:wrong"]:
        sh.fails(relay_line(sh).replace("--dest-user root:pw", login), "to the destination with --dest-user")
    sh.start("wait", f"{relay_line(sh)} --wait-for 1").wait_for_output("has no position here yet")


def test_first_start_that_fails(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    sh.add_user("few", "readwrite holdfast/relays/few")
    line = relay_line(sh)
    sh.fails(line.replace("--into u", "--into t"), "copy into another topic")
    expect("a relay that needs another target leaves no consumer", "relay" in sh("holdfast topic info t"), False)
    for name, login in {"few": "few:pw", "wrong": "root:wrong"}.items():
        sh.fails(f"{line.replace('root:pw', login)} --name {name}", "destination cluster")
    sh("seq 5 12 | holdfast topic publish t --lines; holdfast topic configure t --messages 4")
    for name in ["few", "wrong"]:
        sh.fails(f"{line} --name {name}", "OFFSET_GONE")


def test_oldest_messages_deleted_after_a_first_start_that_failed(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    wrong = (line := relay_line(sh)).replace("root:pw", "root:wrong")
    expect("nothing is deleted yet", ["oldest" in sh(f"! {wrong} 2>&1") for _ in range(2)], [False, False])
    sh("holdfast topic publish t 5; holdfast topic configure t --messages 3")
    sh.start("relay", line).wait_for_output("deleted its oldest messages.*offset=3")
    sh(f"{line} --wait-for 5")
    expect("it copies the others", sh("holdfast topic subscribe u --from oldest --no-follow").split(), ["3", "4", "5"])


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
    sh.start("relay", line := f"holdfast relay t --to {there.endpoints}")
    sh(f"{line} --wait-for 1")


def test_source_restored_before_a_new_relay_reaches_the_destination(lab: Lab) -> None:
    sh, there = start(lab), lab.member().start()
    sh.wait_for_history()
    there.kill()
    relay = sh.start("relay", f"holdfast relay t --to {there.endpoint}")
    sh.until("holdfast topic info t | grep relay-start/t")
    sh("seq 5 12 | holdfast topic publish t --lines; holdfast topic configure t --messages 4")
    save_and_restore(sh)
    there.start()
    expect("it skips nothing", (relay.exit_code(), "OFFSET_GONE" in relay.output()), (1, True))


def test_reset_that_a_restore_has_lost(lab: Lab) -> None:
    sh, there = start(lab), start(lab)
    there("holdfast snapshot save before.db")
    line = relay_line(there)
    sh(f"{line} --reset oldest; seq 5 12 | holdfast topic publish t --lines; holdfast topic configure t --messages 4")
    restore(there, "before.db")
    sh.fails(line, "OFFSET_GONE")


def test_name_of_another_relay_leaves_no_start(lab: Lab) -> None:
    (sh, line), other = start_and_copy(lab), start(lab)
    other.wait_for_history()
    other.fails(line, "another --name")
    sh("holdfast topic configure s")
    second = line.replace("relay t", "relay s")
    sh.fails(second.replace("root:pw", "root:wrong"), "destination cluster")
    sh.fails(second, "another name")
    expect("no consumer stays", "relay" in other("holdfast topic info t") + sh("holdfast topic info s"), False)
    expect("a reset says whose position it takes", "from another" in other(f"{line} --reset next 2>&1"))


def test_relay_needs_the_permissions_of_the_manual(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    sh.add_user("reader", "read --topic t")
    sh.add_user("writer", "readwrite holdfast/relays/u", "readwrite --topic u")
    line = relay_line(sh).replace("root:pw", "writer:pw") + " --user reader:pw"
    for flags in ["--reset next", ""]:
        sh.fails(f"{line} {flags}", "readwrite --consume t")
    expect("nothing is created", sh("holdfast get holdfast/relays/u; holdfast topic list | grep -w u || true"), "")
    sh("holdfast role revoke-permission reader --topic t; holdfast role grant-permission reader readwrite --consume t")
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
    copies = [int(word) for word in sh("holdfast topic subscribe u --from oldest --no-follow").split()]
    expect("no message comes twice", copies, sorted(set(copies)))


def test_reset_backwards_forgets_the_later_copies(lab: Lab) -> None:
    """The source could lose them unnoticed, and use their offsets again."""
    sh, line = start_and_copy(lab)
    sh(f"{line} --reset 3; {line} --reset next; {line} --wait-for 2")
    sh.fails(f"{line} --wait-for 3", "may have skipped")


def test_source_shows_a_position_that_has_gone_back(lab: Lab) -> None:
    sh, there = start(lab), start(lab)
    line = relay_line(there)
    sh(f"{line} --reset 1")
    there("holdfast snapshot save before.db")
    sh(f"{line} --reset next; holdfast topic configure t --messages 1")
    restore(there, "before.db")
    sh.fails(line, "OFFSET_GONE")
    expect("the consumer is marked", "its next message was deleted" in sh("holdfast topic info t"))


def test_only_a_message_that_is_rejected_gets_the_blame(lab: Lab) -> None:
    sh, small = start(lab), lab.member("--max-request-bytes", "100000").start()
    sh.add_user("writer", "readwrite --topic u", "readwrite holdfast/relays/u")
    relay = sh.start("relay", line := relay_line(sh).replace("root:pw", "writer:pw"))
    sh(f"{line} --wait-for 4; echo new | holdfast user passwd writer --interactive=false")
    sh("head -c 1400000 /dev/zero | holdfast topic publish t")
    expect("the advice is to log in", (relay.exit_code(), "--dest-user" in relay.output()), (1, True))
    sh.fails(f"holdfast relay t --to {small.endpoint}", "Raise --max-request-bytes")


def test_reset_warns_of_deleted_copies(lab: Lab) -> None:
    sh, relay = start_and_copy(lab)
    sh("holdfast topic publish t 5; holdfast topic configure t --messages 1; holdfast topic delete u")
    expect("it warns", "copies was deleted" in sh(f"{relay} --reset continue 2>&1"))


def test_copies_deleted_after_a_restore_and_a_reset(lab: Lab) -> None:
    sh, relay = start_and_copy(lab)
    save_and_restore(sh)
    sh(f"{relay} --reset next; holdfast topic delete u")
    sh.start("relay", relay).wait_for_output("copies was deleted")


def test_empty_topic_restored_after_a_failed_start(lab: Lab) -> None:
    sh = start(lab)
    sh("holdfast topic configure empty")
    relay = relay_line(sh).replace("relay t", "relay empty")
    sh.fails(relay.replace("root:pw", "root:wrong"), "destination cluster")
    save_and_restore(sh)
    sh.start("relay", relay)
    sh.until("holdfast topic info empty | grep relay/u")
    sh("holdfast topic publish empty 1")
    sh.until("holdfast topic info u | grep '^1 message'")


def test_first_reset_of_a_relay_that_starts_at_the_oldest(lab: Lab) -> None:
    sh = start(lab)
    relay = relay_line(sh)
    sh(f"holdfast topic configure t --messages 4; {relay} --reset oldest")
    sh("seq 5 12 | holdfast topic publish t --lines; holdfast topic configure t --messages 3")
    save_and_restore(sh)
    expect("it names the deleted messages", "reset the relay again" in sh(f"{relay} --reset continue 2>&1"))
    sh.fails(relay, "OFFSET_GONE")


def test_wait_for_copied_message_after_restore(lab: Lab) -> None:
    sh, relay = start_and_copy(lab)
    save_and_restore(sh)
    sh(f"{relay} --reset continue")
    sh.fails(f"{relay} --wait-for 5", "has no message at offset 5")
    sh("holdfast topic publish t 5")
    sh.start("relay", relay)
    sh.until("holdfast topic info u | grep -q '^5 messages'")
    sh(f"{relay} --wait-for 4")
    sh.fails(f"{relay} --wait-for 5", "may have skipped")


def test_wait_after_the_copies_were_deleted(lab: Lab) -> None:
    sh = start(lab)
    relay = relay_line(sh)
    process = sh.start("relay", relay)
    sh(f"{relay} --wait-for 4")
    sh("holdfast topic delete u; holdfast topic configure u; holdfast topic publish t 5")
    sh(f"{relay} --wait-for 5")
    sh.fails(f"{relay} --wait-for 4", "may have skipped")
    process.wait_for_output("copies was deleted")
    process.stop()
    sh("holdfast topic delete u; holdfast topic configure u; seq 9 | holdfast topic publish u --lines")
    sh.fails(f"{relay} --wait-for 5", "was deleted")
    sh(f"holdfast topic delete u; {relay} --reset oldest")
    process = sh.start("again", relay)
    sh(f"{relay} --wait-for 5")
    expect("no warning after the reset", "was deleted" in process.output(), False)


def test_reset_after_restore_of_a_topic_that_was_created_again(lab: Lab) -> None:
    sh, relay = start_and_copy(lab)
    sh("holdfast topic publish t 5; holdfast topic delete t; holdfast topic configure t")
    save_and_restore(sh)
    expect("only the first reset warns", resets_that_warn(sh, relay), [True, False])


def test_reset_after_restore_and_retention(lab: Lab) -> None:
    sh, relay = start_and_copy(lab)
    sh("holdfast topic configure t --messages 10; for _ in 1 2 3; do seq 20 | holdfast topic publish t --lines; done")
    save_and_restore(sh)
    expect("only the first reset warns", resets_that_warn(sh, relay), [True, False])
    sh.member.cluster.kill()
    sh.fails(f"{relay} --reset continue --timeout 1s", "destination cluster")


def test_make_mirror_copies_no_positions(lab: Lab) -> None:
    sh, new = start(lab), Shell(lab.member().start())
    old = lab.member().start()
    sh.start("old", f"holdfast relay t --to {old.endpoint}")
    sh(f"holdfast relay t --to {old.endpoint} --wait-for 4")
    old.put("holdfast/feeds/search")
    old.put("last")
    copy = Shell(old).start("copy", f"holdfast make-mirror {new.member.endpoint}")
    new.until("holdfast get last | grep value")
    copy.stop()
    expect("only the data arrives", new("holdfast get '' --prefix --keys-only"), "last")
    new.member.put("holdfast/relays/t", old.get("holdfast/relays/t"))
    sh.fails(f"holdfast relay t --to {new.member.endpoint} --wait-for 4", "the position was copied without it")
