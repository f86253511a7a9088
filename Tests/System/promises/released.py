"""Copies that the program of 0.3.0 has begun go on with this one."""

from make_mirror import arrives, keys
from relays import CIRCLE, copy_through, messages, opposite
from shell import Shell
from topics import relay_line, start

from harness import Lab, expect, programs


def test_make_mirror_continues_at_the_rev(lab: Lab) -> None:
    sh, there = Shell(lab.member().start()), Shell(lab.member().start())
    words = f"make-mirror {there.member.endpoint} --prefix k/"
    older = sh.start("older", f"{programs.released('681333c0')} {words}")
    for key in ["k/deleted", "k/followed"]:
        arrives(sh, there, key)
    older.stop()
    start = older.wait_for_output("--rev [^.]*")[0]
    Shell(lab.member().start()).fails(f"holdfast {words} {start}", "is another cluster")
    sh("holdfast del k/deleted")
    sh.start("copy", f"holdfast {words} {start}")
    arrives(sh, there, "k/last")
    expect("no change is left out", keys(there), ["k/followed", "k/last"])


def test_relay_continues_at_the_position(lab: Lab) -> None:
    sh = start(lab)
    older = sh.start("older", (line := relay_line(sh)).replace("holdfast", programs.released("681333c0"), 1))
    sh.until("holdfast topic info t | grep 'relay/u: next offset 5'")
    older.stop()
    sh(f"{(back := opposite(line))} --reset next")
    copy_through(sh, line, sh("holdfast topic publish t 5"))
    expect("each message once", messages(sh, "u"), "1 2 3 4 5")
    expect("the source shows the lag", "next offset 6," in sh("holdfast topic info t | grep relay/u@"))
    sh("holdfast topic reset t relay/u --forget")
    sh.fails(back, CIRCLE)
