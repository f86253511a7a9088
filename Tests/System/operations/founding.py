"""A cluster is founded once: first starts by `holdfast setup` and by etcd's flags, and what follows a lost disk."""

import json
import shutil
import subprocess
import time
from pathlib import Path

from harness import Lab, Member, attempt, expect, free_port, programs, run, wait_until
from harness.processes import Process

OWN_CLUSTER = "would be a cluster of its own"


class Site:
    """A directory of `setup --in-place`. Its members have the same ports, each on a loopback address of its own."""

    def __init__(self, lab: Lab, names: str = "a") -> None:
        self.lab, self.port = lab, free_port()
        self.running: dict[str, Process] = {}
        self.setup("--in-place", "--members", ",".join(map(self.address, names)))

    def address(self, name: str) -> str:
        return f"{name}=127.0.77.{ord(name)}:{self.port}"

    def setup(self, *words: str) -> str:
        return run(self.lab.holdfast, "setup", "prod", *words)

    def data(self, name: str) -> Path:
        return Path(f"prod/members/{name}/data")

    def start(self, name: str) -> Process:
        self.running[name] = self.lab.start(name, self.lab.holdfast, "serve", "--config-file",
                                            f"prod/members/{name}/holdfast.yaml")
        return self.running[name]

    def stop(self) -> None:
        for process in self.running.values():
            process.kill()
            process.exit_code()

    def attempt(self, *words: str) -> subprocess.CompletedProcess[str]:
        return attempt("bash", "-c", '. prod/operator/env && "$@" --timeout 60s', "-", self.lab.holdfast, *words)

    def call(self, *words: str) -> str:
        done = self.attempt(*words)
        expect(f"{' '.join(words)} {done.stderr}", done.returncode, 0)
        return done.stdout

    def put(self) -> tuple[int, int]:
        """Returns the cluster ID and the revision."""
        header = json.loads(self.call("put", "key", "value", "-w", "json"))["header"]
        return header["cluster_id"], header["revision"]

    def copy_from(self, source: Member, *command: str) -> list[str]:
        """The command that copies an open cluster into this one."""
        return [self.lab.holdfast, *command, "--from", source.endpoint, "--timeout", "60s", *self.as_destination()]

    def as_destination(self) -> list[str]:
        return ["--to", f"https://{self.address('a')[2:]}", "--dest-cacert", "prod/operator/client-ca.crt",
                "--dest-cert", "prod/operator/user.crt", "--dest-key", "prod/operator/user.key"]


def expect_end(process: Process, text: str) -> None:
    code = process.exit_code()
    expect(process.output().splitlines()[-1], (code, text in process.output().splitlines()[-1]), (1, True))
    expect("it has opened no port for clients", "ready to serve" in process.output(), False)


def test_founded_once(lab: Lab) -> None:
    site, began = Site(lab), time.time()
    file = site.data("a") / "new-cluster"
    founding = file.read_text()
    site.start("a")
    cluster, revision = site.put()
    expect("revisions begin at the time of day", began * 1e6 < revision < time.time() * 1e6 + 10)
    site.stop()
    site.setup()
    expect("neither the first start nor a renewal leaves the file", file.exists(), False)

    file.write_text(founding)
    site.start("a")
    expect("a first start that was interrupted continues",
           (site.put(), file.exists()), ((cluster, revision + 1), False))
    site.stop()
    for text, error in [("token other\n", "asks for a new cluster"), ("", "is not a file that"),
                        ("token other\nmembers b=https://b:1\n", "is not a file that")]:
        file.write_text(text)
        expect_end(site.start("a"), error)
    file.unlink()
    expect("no data is replaced", "Nothing was changed" in attempt(lab.holdfast, "setup", "prod", "--rebuild").stderr)

    shutil.rmtree(site.data("a") / "member")
    expect_end(site.start("a"), "has no data, and no file new-cluster")


def test_rebuild_of_a_grown_cluster(lab: Lab) -> None:
    site = Site(lab)
    site.start("a")
    cluster, revision = site.put()
    site.setup("--members", site.address("b"))
    site.call("member", "add", "b", "--peer-urls", f"https://127.0.77.{ord('b')}:{site.port + 1}")
    site.start("b").wait_for_output("ready to serve client requests")
    site.stop()
    for name in "ab":
        shutil.rmtree(site.data(name))
    for process in [site.start(name) for name in "ab"]:
        expect_end(process, "cannot join")

    for name in "ab":
        shutil.rmtree(site.data(name))
    site.setup("--rebuild")
    for name in "ab":
        site.start(name)
    expect("the new cluster is empty", site.call("get", "key"), "")
    new_cluster, new_revision = site.put()
    expect("it has another ID and higher revisions", (new_cluster != cluster, new_revision > revision), (True, True))
    expect("and both members", len(site.call("member", "list").splitlines()), 2)


def test_folder_of_0_3_0(lab: Lab) -> None:
    site = Site(lab)
    shutil.rmtree(site.data("a"))
    settings = Path("prod/members/a/holdfast.yaml")
    current = settings.read_text()
    settings.write_text(current.replace("state: existing", "state: new"))
    site.start("a")
    cluster, revision = site.put()
    expect("it founds a cluster as etcd's flags do", revision, 2)
    site.stop()
    settings.write_text(current)
    site.start("a")
    expect("which goes on with `existing`", site.put(), (cluster, 3))


def test_restore_in_place_of_the_first_start(lab: Lab) -> None:
    source = lab.member().start()
    source.put("old", "data")
    site = Site(lab)
    peer_url = f"https://127.0.77.{ord('a')}:{site.port + 1}"
    run(lab.holdfast, "snapshot", "restore", source.cluster.save_backup(), "--name", "a", "--data-dir", site.data("a"),
        "--initial-cluster", f"a={peer_url}", "--initial-advertise-peer-urls", peer_url)
    site.start("a")
    expect("the member serves the backup", site.call("get", "old").split(), ["old", "data"])


def test_target_of_a_move(lab: Lab) -> None:
    etcd = lab.member(server=programs.etcd_3_5()).start()
    moved = etcd.put("old", "data")
    site = Site(lab, "abc")
    for name in "abc":
        site.start(name)
    site.call("get", "old")
    run(*site.copy_from(etcd, "migrate"))
    expect("the keys have moved", site.call("get", "old").split(), ["old", "data"])
    expect("the revisions of etcd go on", site.put()[1], moved + 1)


def test_target_of_a_mirror(lab: Lab) -> None:
    source, site = lab.member().start(), Site(lab)
    source.put("old", "data")
    site.start("a")
    empty = json.loads(site.call("get", "key", "-w", "json"))["header"]["revision"]
    for _ in range(2):
        mirror = lab.start("mirror", *site.copy_from(source, "mirror", "start"))
        wait_until("the mirror runs",
                   lambda: attempt(lab.holdfast, "mirror", "status", *site.as_destination()).returncode == 0)
        mirror.stop()
        run(lab.holdfast, "mirror", "drop", *site.as_destination())
    expect("a dropped copy leaves revisions by the time of day", site.put()[1] > empty)
    expect("after a write it is no target",
           "has been written to" in attempt(*site.copy_from(source, "mirror", "start")).stderr)


def grow(lab: Lab) -> list[Member]:
    """A cluster of three, whose first member has begun alone with etcd's flags."""
    cluster = lab.cluster(1).start()
    for _ in range(2):
        member = cluster.add()
        wait_until("a member is added", lambda new=member: attempt(
            lab.holdfast, "member", "add", new.name, "--peer-urls", new.peer_url, "--endpoints", cluster[0].url
        ).returncode == 0)
        member.start("--initial-cluster-state", "existing")
        wait_until("it votes", lambda: attempt(lab.holdfast, "check", "--endpoints", cluster[0].url).returncode == 0)
    cluster[0].put("key", "kept")
    return cluster.members


def test_first_member_loses_its_disk(lab: Lab) -> None:
    first, *others = grow(lab)
    first.kill()
    shutil.rmtree(first.directory)
    # On a busy machine the peers may call too late. They then reject the member.
    expect("it ends", first.launch(among=[first]).process.exit_code(), 1)
    for member in others:
        member.kill()
    expect_end(first.launch(among=[first]).process, OWN_CLUSTER)

    for member in others:
        member.launch()
    for words in [["remove", first.name], ["add", first.name, "--peer-urls", first.peer_url]]:
        wait_until(f"member {words[0]}", lambda line=words: attempt(
            lab.holdfast, "member", *line, "--endpoints", others[0].url).returncode == 0)
    shutil.rmtree(first.directory)
    expect("its replacement has the data", first.start("--initial-cluster-state", "existing").get("key"), "kept")


def test_former_peers_return_later(lab: Lab) -> None:
    first, *others = members = grow(lab)
    for member in members:
        member.kill()
    shutil.rmtree(first.directory)
    first.launch(among=[first]).wait_until_ready().put("key", "apart")
    for member in others:
        member.launch()
    expect("they stop it", first.process.exit_code(), 1)
    for member in others:
        member.kill()
    expect_end(first.launch(among=[first]).process, OWN_CLUSTER)
    (first.files / "former-peers").unlink()
    expect("its data is intact", first.launch(among=[first]).wait_until_ready().get("key"), "apart")


def test_relative_directory(lab: Lab) -> None:
    member = lab.member()
    relative = ["--data-dir", "data", "--listen-client-urls", f"http://0.0.0.0:{member.port}"]
    expect_end(member.launch(*relative).process, f"for a new cluster here {lab.folder.resolve()}/data")
    expect("nothing was created", Path("data").exists(), False)
    member.start("--data-dir", "data").put("key", "kept")
    member.stop()
    expect("a directory with data may be relative", member.start(*relative).get("key"), "kept")
