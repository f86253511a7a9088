"""What a command holds for its program, and when the program's work counts as done."""

from shell import Shell

from harness import Lab, expect

LOCK = "holdfast lock --ttl 600"


def test_name_with_a_comma(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    both = f"{LOCK} a --and Doe,John --and c --"
    for name in ["Doe,John", "c"]:
        sh.fails(f"{both} env -u HOLDFAST_FENCE {LOCK} {name} --wait 0s -- true", "held by another", 75)
    expect("its token is valid", sh(f"{both} holdfast put key value"), "OK")
    sh.fails(f"{LOCK} a --and b --and '' -- true", "--and", 2)
