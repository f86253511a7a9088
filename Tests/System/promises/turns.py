"""Opposite relays: no copy comes back, and no relay is rejected without a reason."""

import signal

from relays import start_and_copy
from shell import Shell
from topics import relay_line, restore, save_and_restore, start

from harness import Lab, Process, expect


def test_relay_that_is_turned_around(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    forth, back = relay_line(sh), relay_line(sh).replace("t --into u", "u --into t")
    relay = sh.start("forth", forth)
    sh(f"{forth} --wait-for 4; holdfast topic publish t 5; {forth} --wait-for 5")
    relay.stop()
    expect("a stopped relay has no false lag", "relay/u: next offset 6," in sh("holdfast topic info t"))
    sh("holdfast topic reset t relay/u --forget; holdfast topic publish u 6")
    for line in [back, f"{back} --reset continue; {back}"]:
        sh.fails(line, "first offset after the last copy")
    sh(f"{back} --reset 6")
    relay = sh.start("back", back)
    sh(f"{back} --wait-for 6")
    expect("each message once", sh("holdfast topic subscribe t --from oldest --no-follow"), sh("seq 6"))
    relay.stop()
    sh.fails(f"holdfast topic reset u relay/t --forget; {forth}", "first offset after the last copy")
    sh(f"{forth} --reset 6")
    sh.start("on-purpose", forth)
    sh(f"{forth} --wait-for 6")


def test_turn_around_with_few_permissions_after_a_restore(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    sh.add_user("back", "readwrite --consume u", "read holdfast/relays/u", "readwrite --topic t",
                "readwrite holdfast/relays/t")
    forth = relay_line(sh)
    back = forth.replace("t --into u", "u --into t --user back:pw").replace("root:pw", "back:pw")
    sh(f"holdfast topic configure u; {back} --reset continue")
    save_and_restore(sh)
    sh(f"{back} --reset continue")
    relay = sh.start("forth", forth)
    sh(f"{forth} --wait-for 4")
    relay.stop()
    sh.fails(f"holdfast topic reset t relay/u --forget; {back}", "first offset after the last copy")


def test_relay_that_was_overlooked_in_a_turn(lab: Lab) -> None:
    sh = start(lab)
    sh.wait_for_history()
    forth, back = relay_line(sh), relay_line(sh).replace("t --into u", "u --into t")
    relay = sh.start("forth", forth)
    sh.until("holdfast topic info t | grep 'relay/u: next offset 5'")
    sh(f"holdfast topic reset t relay/u --forget; {back} --reset next; holdfast topic publish u 5")
    sh.start("back", back)
    expect("the old relay ends", relay.exit_code(), 1)
    expect("each message once", sh("holdfast topic subscribe u --from oldest --no-follow"), sh("seq 5"))


def test_turn_around_after_a_restore_and_a_reset(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    save_and_restore(sh)
    sh(f"{forth} --reset next; holdfast topic reset t relay/u --forget")
    sh.fails(forth.replace("t --into u", "u --into t"), "first offset after the last copy")


def test_position_that_was_lost_and_reset(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    sh(f"holdfast topic reset t relay/u --forget; holdfast del holdfast/relays/u; {forth} --reset 5")
    relay = sh.start("idle", forth)
    sh.until("holdfast get holdfast/relays/u | grep into-start")
    relay.stop()
    sh("holdfast topic reset t relay/u --forget")
    sh.fails(forth.replace("t --into u", "u --into t"), "first offset after the last copy")
    sh("holdfast topic delete u")
    sh.start("again", forth).wait_for_output("copies was deleted")


def test_deleted_topic_is_filled_again_after_a_turn(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    back = forth.replace("t --into u", "u --into t")
    sh(f"holdfast topic reset t relay/u --forget; {back} --reset next; holdfast topic publish u 5")
    relay = sh.start("back", back)
    sh(f"{back} --wait-for 5")
    relay.stop()
    sh.fails(f"holdfast topic delete t; {back} --reset oldest; {back}", "or to 1 if the destination lacks all")
    sh("holdfast topic delete t")
    expect("no advice against that reset", sh(f"{back} --reset 1 2>&1"), "relay t: next offset 1")
    sh.start("again", back)
    sh.until("holdfast topic info t | grep '^5 messages'")


def test_only_the_last_reset_accepts_copies(lab: Lab) -> None:
    """The revision of an earlier one may be from a source that has since been rebuilt."""
    sh, forth = start_and_copy(lab)
    back = forth.replace("t --into u", "u --into t")
    sh(f"holdfast topic reset t relay/u --forget; {back} --reset 1; {back} --reset continue")
    sh.fails(back, "first offset after the last copy")


def pause_during_a_turn(lab: Lab) -> tuple[Shell, Process, Process]:
    """Returns a paused process of the first relay, and the opposite relay, which has copied message 6."""
    sh, forth = start_and_copy(lab)
    back = forth.replace("t --into u", "u --into t")
    paused = sh.start("paused", forth)
    sh(f"holdfast topic publish t 5; {forth} --wait-for 5")
    paused.send_signal(signal.SIGSTOP)
    sh(f"{back} --reset next; holdfast topic reset t relay/u --forget; holdfast topic publish u 6")
    relay = sh.start("back", back)
    sh(f"{back} --wait-for 6")
    return sh, paused, relay


def test_process_that_wakes_up_after_two_turns(lab: Lab) -> None:
    sh, paused, back = pause_during_a_turn(lab)
    back.stop()
    sh(f"{relay_line(sh)} --reset continue; holdfast topic reset u relay/t --forget")
    expect("it ends", (paused.stop(signal.SIGCONT), "may have copies" in paused.output()), (1, True))
    expect("each message once", sh("holdfast topic subscribe u --from oldest --no-follow"), sh("seq 6"))


def test_process_that_was_stopped_during_its_pause(lab: Lab) -> None:
    sh, paused, _ = pause_during_a_turn(lab)
    paused.terminate()
    paused.stop(signal.SIGCONT)
    expect("its consumer stays deleted", "relay/u" in sh("holdfast topic info t"), False)


def test_early_reset_of_the_opposite_relay_is_no_copy(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    back = forth.replace("t --into u", "u --into t")
    sh(f"{back} --reset next; holdfast topic reset t relay/u --forget; holdfast topic publish u 5")
    sh(f"{forth} --reset next; {forth} --reset next")
    sh.start("back", back)
    sh.until("holdfast topic info t | grep '^5 messages'")


def test_chain_into_a_cluster_that_was_restored_from_the_first(lab: Lab) -> None:
    first, second, third = start(lab), start(lab), start(lab)
    first.wait_for_history()
    first("holdfast snapshot save first.db")
    restore(third, "first.db")
    third.member.log_in("root", "pw")
    third.wait_for_history()
    inward, onward = relay_line(second), relay_line(third).replace("t --into u", "u --into t")
    first.start("inward", inward)
    first(f"{inward} --wait-for 4")
    second(f"{onward} --reset 5")
    first(f"holdfast topic publish t 5; {inward} --wait-for 5")
    second.start("onward", onward)
    third.until("holdfast topic info t | grep '^5 messages'")


def test_reset_of_another_relay_rejects_none(lab: Lab) -> None:
    sh, forth = start_and_copy(lab)
    sh(f"holdfast topic publish t 5; {forth.replace('t --into u', 'u --into archive')} --reset next")
    sh.start("again", forth)
    sh.until("holdfast topic info u | grep '^5 messages'")
