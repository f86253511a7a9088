"""Arguments, variables and input reach a command unchanged, or it fails."""

import json
import os
import random
import re
import shutil
import subprocess
from pathlib import Path

from shell import Shell

from harness import Lab, attempt, expect, run, skip
from harness.programs import etcd_3_5


def test_without_proc(lab: Lab) -> None:
    if os.geteuid() != 0:
        skip("chroot needs root")
    member = lab.member().start()
    for library in re.findall(r"\s(/\S+)", run("ldd", lab.holdfast)):
        Path(f"root{library}").parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(library, f"root{library}")
    shutil.copy(lab.holdfast, "root/holdfast")
    sh = Shell(member)
    sh("for run in $(seq 20); do chroot root /holdfast put key value; done")
    expect("arguments and variables count", member.get("key"), "value")
    sh.fails("chroot root /holdfast lock job /holdfast version", "mount /proc")


def test_endless_input(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast topic configure t")
    for words in ["put k", "queue put q", "topic publish t", "topic publish t --lines --request-id r", "txn",
                  "txn /dev/zero", "txn -i", "watch -i", "user add ann --interactive=false"]:
        sh.fails(f"prlimit --data=500000000 holdfast {words} </dev/zero", "more than the limit")


def test_scripts_as_etcdctl_reads_them(lab: Lab) -> None:
    """A script stores what it stores with etcdctl, or is rejected and changes nothing."""
    member, draw = lab.member().start(), random.Random(1)
    (lab.folder / "etcdctl").symlink_to(lab.holdfast)
    pieces = [*"ab\"'\\ \t{}:=()`#-", "\\n", "\\x41", "\\101", '\\"', "\\\\", "ä", "\u0301", "\u00a0b", "\ufeff"]
    variables = {"ETCDCTL_ENDPOINTS": member.endpoint, "ETCDCTL_COMMAND_TIMEOUT": "60s"}

    def word() -> str:
        quote = draw.choice(["", "", '"', '"', "'"])
        return quote + "".join(draw.choices(pieces, k=draw.randint(1, 4))) + quote

    def effect(program: str | Path, script: str) -> tuple[bool, list[tuple[str, str | None]]]:
        done = subprocess.run([program, "txn"], input=script.encode(), env=variables, capture_output=True, timeout=120)
        deleted = json.loads(attempt(lab.holdfast, "del", "", "--prefix", "--prev-kv", "-w=json",
                                     environment=variables).stdout)
        return done.returncode == 0, [(pair["key"], pair.get("value")) for pair in deleted.get("prev_kvs", [])]

    alike = 0
    for _ in range(120):
        script = f"\nput {word()} {word()}\n\n\n"
        if draw.random() < 0.3:
            value = word()
            member.put("k", value.strip("\"'") or "a")
            script = f'value("k") = {value}\n\nput r same\n\nput r other\n\n'
        before = member.get("k")
        theirs = effect(etcd_3_5().client, script)
        for program in [lab.holdfast, lab.folder / "etcdctl"]:
            if before is not None:
                member.put("k", before)
            is_done, keys = effect(program, script)
            if not is_done:
                expect(f"{script!r} changes nothing", len(keys), int(before is not None))
            elif theirs[0]:
                expect(f"{script!r} has the same effect", keys, theirs[1])
                alike += 1
    expect("most scripts are accepted by both", alike > 60)


def test_script_ends_before_its_writer(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    with subprocess.Popen([lab.holdfast, "txn", "-i"], stdin=subprocess.PIPE, env=sh.variables) as command:
        command.stdin.write(b"\nput a b\n\n\n")
        command.stdin.flush()
        expect("it runs while its input is open", (command.wait(120), sh.member.get("a")), (0, "b"))
    sh.fails(r"printf '\nput c d\n\n\nput e f\n' >script; holdfast txn -i <script", "has ended the transaction", 2)


def test_names_in_messages(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh(r"holdfast queue put $'q\nforged\e[31m' item")
    errors = sh(r"holdfast queue work $'q\nforged\e[31m' --limit 1 --attempts 1 -- false 2>&1 || true")
    expect("a name stays in its line of the log", (r"q\nforged\x1b" in errors, "\nforged" in errors), (True, False))
