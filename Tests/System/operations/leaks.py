"""The drill of leaked-key.md: keys and a password leak in turn, each with a connection open. Then the CAs change."""

import json
import re
import shlex
import shutil
import socket
import ssl
import subprocess
from pathlib import Path

from harness import ROOT, Lab, attempt, expect, free_port, run, wait_until
from harness.examples import example
from harness.processes import Process

PAGE = ROOT / "Sources/Manual/tasks/operate/leaked-key.md"
OPERATOR = "prod/operator"
# It ends at its first error.
APPLICATION = 'while [ ! -e done ]; do "$0" put other/key 1 --timeout 60s || exit; sleep 0.1; done'


class Drill:
    """A directory of `setup --in-place`: the members m1 to m3, and the site west with w4."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.port = lab, free_port()
        for flags, names in [(["--in-place"], ["m1", "m2", "m3"]), (["--site", "west"], ["w4"])]:
            members = ",".join(f"{name}={self.host(name)}:{self.port}" for name in names)
            self.printed = run(lab.holdfast, "setup", "prod", *flags, "--members", members)
        self.members = {name: self.serve(name) for name in ["m1", "m2", "m3", "w4"]}
        self.call(OPERATOR, "auth enable --add-root")
        for user in ["shop", "other"]:
            self.call(OPERATOR, f"cert issue prod {user} --grant {user}/")

    def host(self, name: str) -> str:
        return f"127.0.78.{name[1]}"

    def serve(self, name: str) -> Process:
        return self.lab.start(name, self.lab.holdfast, "serve", "--config-file", f"prod/members/{name}/holdfast.yaml")

    def line(self, folder: str, words: str, env: str = "env") -> list[str]:
        return ["bash", "-c", f'. {folder}/{env} && exec "$@"', "-", self.lab.holdfast, *shlex.split(words)]

    def attempt(self, folder: str, words: str, env: str = "env",
                password: str = "new") -> subprocess.CompletedProcess[str]:
        return attempt(*self.line(folder, words, env), stdin=f"{password}\n")

    def call(self, folder: str, words: str, env: str = "env", password: str = "new") -> str:
        done = self.attempt(folder, f"{words} --timeout 60s", env, password)
        expect(f"{words} {done.stderr}", done.returncode, 0)
        return done.stdout

    def answer(self, leak: str) -> None:
        """Runs the command of that row of the manual."""
        self.call(OPERATOR, re.findall(rf"^\| {leak} \| `holdfast (.*?)`", PAGE.read_text(), re.MULTILINE)[0])

    def watch(self, folder: str, flags: str = "") -> Process:
        watch = self.lab.start("watch", *self.line(folder, f"watch shop/ --prefix {flags}"))
        wait_until("the watch is open", lambda: self.call(OPERATOR, "put shop/key open") and "open" in watch.output())
        return watch

    def reads(self, folder: str, flags: str = "", env: str = "env") -> bool:
        return self.attempt(folder, f"get shop/key --timeout 3s {flags}", env).returncode == 0

    def is_peer(self, folder: str, name: str) -> bool:
        """Whether the member accepts the certificate for peers in this folder. It then waits for a greeting."""
        context = ssl.create_default_context(cafile="prod/authority/peer-ca.crt")
        context.load_cert_chain(f"{folder}/peer.crt", f"{folder}/peer.key")
        with socket.create_connection((self.host(name), self.port + 1)) as plain:
            try:
                with context.wrap_socket(plain, server_hostname=self.host(name)) as secure:
                    secure.settimeout(2)
                    secure.recv(1)
            except TimeoutError:
                pass
            except (ssl.SSLError, ConnectionError):
                return False
        return True

    def renew(self, words: list[str]) -> None:
        """Runs `setup`, and waits until each member presents its new certificate."""
        run(self.lab.holdfast, *words)
        wait_until("the members have read their folders", lambda: all(
            ssl.get_server_certificate((self.host(name), self.port))
            == Path(f"prod/members/{name}/server.crt").read_text() for name in self.members))

    def start_application(self) -> Process:
        return self.lab.start("other", *self.line("prod/users/other", "lock other/lock --"), "sh", "-c", APPLICATION,
                              self.lab.holdfast)

    def expect_closed(self, when: str, env: str = "env") -> None:
        self.call("prod/users/shop", "get shop/key", env)
        found = [self.reads(folder, flags, env) for folder, flags in [
            ("leaked/user", ""), ("prod/users/other", "--user shop:leaked"), ("leaked/operator", ""),
            ("prod/users/other", "--user shop:new"), (OPERATOR, "")]]
        expect(f"{when}, only the new credentials read", found, [False, False, False, True, True])


def end_application(application: Process) -> None:
    Path("done").touch()
    expect("the other application has seen no error",
           (application.exit_code(), set(application.output().split())), (0, {"OK"}))


def leak_member_key(drill: Drill) -> None:
    """The member m3 goes on with the old key, as its thief would."""
    shutil.copytree("prod/members/m3", "leaked/member", ignore=shutil.ignore_patterns("data", "backups"))
    expect("the key is that of a peer", drill.is_peer("leaked/member", "m1"))
    drill.members["m3"].stop()
    settings = Path("prod/members/m3/holdfast.yaml").read_text()
    Path("thief.yaml").write_text(settings.replace("prod/members/m3/peer.", "leaked/member/peer."))
    thief = drill.lab.start("thief", drill.lab.holdfast, "serve", "--config-file", "thief.yaml")
    local = f"get shop/member --consistency s --timeout 2s --endpoints https://{drill.host('m3')}:{drill.port}"
    drill.call(OPERATOR, "put shop/member before")
    wait_until("the thief gets writes", lambda: "before" in drill.attempt(OPERATOR, local).stdout)
    drill.answer("a member's key")
    for name in ["m1", "m2"]:
        drill.members[name].wait_for_output("no longer trusted")
    drill.call(OPERATOR, "put shop/member marlin")
    expect("the old key is rejected", [drill.is_peer("leaked/member", name) for name in ["m1", "m2"]], [False, False])
    thief.stop()
    files = [file for file in Path("prod/members/m3/data").rglob("*") if file.is_file()]
    expect("the thief has no later write", [file for file in files if b"marlin" in file.read_bytes()], [])
    drill.members["m3"] = drill.serve("m3")
    wait_until("the member gets it with its new key", lambda: "marlin" in drill.attempt(OPERATOR, local).stdout)


def test_leaks(lab: Lab) -> None:
    drill = Drill(lab)
    mirroring = re.findall(r"holdfast (mirror start .*)", drill.printed)[0]
    mirror = lab.start("mirror", *drill.line(OPERATOR, mirroring))
    application = drill.start_application()
    drill.call(OPERATOR, "user passwd shop", password="leaked")
    drill.members["m1"].wait_for_output("backup verified")
    before = json.loads(drill.call(OPERATOR, "put shop/key early -w json"))["header"]["revision"]
    for folder, copy in [("prod/users/shop", "leaked/user"), (OPERATOR, "leaked/operator")]:
        shutil.copytree(folder, copy)
    for leak, folder, flags in [("a user's key", "leaked/user", ""), ("the operator's key", "leaked/operator", ""),
                                ("a password", "prod/users/other", "--user shop:leaked")]:
        watch = drill.watch(folder, flags)
        drill.answer(leak)
        drill.call(OPERATOR, "put shop/key swordfish")
        expect(f"{leak} reads nothing", drill.reads(folder, flags), False)
        watch.stop()
        expect("its watch has no later write", "swordfish" in watch.output(), False)
    leak_member_key(drill)
    drill.expect_closed("after the commands")
    end_application(application)
    expect("the audit log has them", drill.call(OPERATOR, "audit --access").count("revoked the certificate"), 3)

    last = json.loads(drill.call(OPERATOR, "put shop/key last -w json"))["header"]["revision"]
    second = mirroring[mirroring.index("--to"):]
    wait_until("the mirror has it", lambda: f"revision {last}" in drill.call(OPERATOR, f"mirror status {second}"))
    for process in [mirror, *(drill.members[name] for name in ["m3", "m2", "m1"])]:
        process.stop()
    drill.call(OPERATOR, f"mirror takeover --force {second}")
    drill.expect_closed("after a takeover", "env-west")

    shutil.copytree("prod/members/m1/backups", "backups")
    for name in ["m1", "m2", "m3"]:
        shutil.rmtree(f"prod/members/{name}/data/member")
        run(lab.holdfast, "snapshot", "restore", "backups", "--to-revision", before, "--identity",
            "prod/authority/backup.key", "--config-file", f"prod/members/{name}/holdfast.yaml")
        drill.serve(name)
    drill.expect_closed("after a restore")
    expect("the member's old key is still rejected", drill.is_peer("leaked/member", "m1"), False)


def test_revocations_without_a_mirror(lab: Lab) -> None:
    drill = Drill(lab)
    for name, words in [("folder", "cert revoke prod/operator"), ("file", "cert revoke file/user.crt")]:
        shutil.copytree(OPERATOR, name)
        drill.call(OPERATOR, "cert issue prod root")
        drill.call(OPERATOR, words)
        expect(f"{words} counts at both sites",
               [drill.reads(name, env=env) for env in ["env", "env-west"]], [False] * 2)
    expect("the members' folders list both",
           Path("prod/members/w4/client-ca.crt").read_text().count("BEGIN X509 CRL"), 2)
    drill.call(OPERATOR, "user delete shop")
    drill.call(OPERATOR, "role delete shop")
    drill.call(OPERATOR, "cert issue prod shop --grant shop/")
    wait_until("a new user of a deleted name can renew its certificate",
               lambda: drill.call(OPERATOR, "cert issue prod shop") and drill.reads("prod/users/shop"))


def test_replacement_of_cas(lab: Lab) -> None:
    drill = Drill(lab)
    shutil.copytree("prod/users/shop", "old")
    application, watch = drill.start_application(), drill.watch("old")
    expect("no step is skipped", "--replace-ca 1" in drill.attempt(OPERATOR, "setup prod --replace-ca 2").stderr)
    for step, line in enumerate(example(PAGE, "text", "--replace-ca 1").splitlines(), 1):
        shutil.copytree("prod/users/shop", f"before-{step}")
        drill.renew(line.split()[1:])
        expect(f"the folders before and after step {step} work",
               [drill.reads(folder) for folder in [f"before-{step}", "prod/users/shop"]], [True, True])
    # It trusts the new CA, so only the members can reject it.
    shutil.copy("prod/users/shop/client-ca.crt", "old")
    wait_until("the old CA counts no longer", lambda: not drill.reads("old"))
    wait_until("its watch has ended", lambda: drill.call(OPERATOR, f"put shop/key {len(watch.output())}x")
               and not drill.reads("old") and "x" not in watch.output().splitlines()[-1])
    end_application(application)
