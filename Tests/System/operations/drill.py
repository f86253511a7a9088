"""The manual's commands for disasters, one after the other, with TLS, authentication and mounted data directories.

The machines are addresses of a network namespace, so the commands run as they are printed. Clients take a lock all the
time, and write its token down.
"""

import contextlib
import itertools
import shlex
import shutil
import threading
from collections.abc import Iterator
from pathlib import Path

from harness import Cluster, Lab, Member, attempt, expect, rejection, run, skip, wait_until
from harness.certificates import Authority
from harness.examples import example, task_page
from harness.namespaces import private_network

SITES = {"first": "10.0.0", "second": "10.1.0"}
ADDRESSES = [f"{network}.{number}" for network in SITES.values() for number in (1, 2, 3)]
VARIABLES = {"HOLDFAST_CACERT": "ca.crt", "HOLDFAST_USER": "root", "HOLDFAST_PASSWORD": "secret",
             "HOLDFAST_TIMEOUT": "20s"}


def commands(lab: Lab, page: str, containing: str, member: Member | None = None) -> Iterator[list[str]]:
    """The commands of an example. They are printed for m1, and adapted to `member`."""
    text: str = example(task_page(page), "text", containing)  # type: ignore[no-untyped-call]
    if member:
        text = text.replace("/var/lib/holdfast", str(member.directory)).replace("--name m1", f"--name {member.name}")
        text = text.replace("peer-urls https://10.0.0.1:2380", f"peer-urls {member.peer_url}")
    for line in text.replace("\\\n", "").splitlines():
        yield [lab.holdfast if word == "holdfast" else word for word in shlex.split(line)]


def site(lab: Lab, name: str, authority: Authority, disks: contextlib.ExitStack) -> Cluster:
    files = ["--cert-file=member.crt", "--key-file=member.key", "--peer-cert-file=member.crt",
             "--peer-key-file=member.key", "--peer-trusted-ca-file=ca.crt", "--bcrypt-cost=4"]
    cluster = lab.cluster(name="etcd-cluster", flags=files, tls=authority.client_context(), peer_scheme="https")
    for number, member in enumerate(cluster, 1):
        member.name, member.port, member.peer_port = f"m{number}", 2379, 2380
        member.host = member.listen_address = f"{SITES[name]}.{number}"
        member.peer_url, member.directory = f"https://{member.host}:2380", lab.folder / f"{name}-{number}"
        disk = member.directory.name
        expect(f"{disk} is a mount point", disks.enter_context(lab.small_disk(disk, "1g")))
    return cluster


class Holders:
    def __init__(self, lab: Lab, cluster: Cluster) -> None:
        self.lab, self.cluster, self.stop = lab, cluster, threading.Event()
        self.in_use = [cluster, cluster]
        Path("tokens").touch()
        for number in range(2):
            threading.Thread(target=self.hold, args=[number], daemon=True).start()

    def hold(self, number: int) -> None:
        while not self.stop.wait(0.05):
            cluster = self.in_use[number] = self.cluster
            line = [self.lab.holdfast, "lock", "job", "--ttl", "3s", "--endpoints", cluster.endpoints,
                    "--", "sh", "-c", "echo $HOLDFAST_LOCK_TOKEN >> tokens; sleep 0.1"]
            process = self.lab.start(f"holder-{number}", *line, environment={**VARIABLES, "HOLDFAST_TIMEOUT": "3s"})
            while process.is_running() and self.cluster is cluster and not self.stop.wait(0.02):
                pass
            # It must follow the change of the site.
            process.stop()

    @staticmethod
    def tokens() -> list[int]:
        return [int(line) for line in Path("tokens").read_text(encoding="utf-8").split()]

    def check(self, step: str, cluster: Cluster) -> None:
        self.cluster, count = cluster, len(self.tokens())
        wait_until(f"{step}: no client uses the other site", lambda: all(used is cluster for used in self.in_use))
        wait_until(f"{step}: the lock is taken", lambda: len(self.tokens()) > count + 10)
        cluster[0].token = None
        expect(f"{step}: clients must log in", "user name is empty" in rejection(cluster[0].get, "kept"))
        cluster[0].log_in("root", "secret")
        expect(f"{step}: the data is there", cluster[0].get("kept"), "value")
        expect(f"{step}: all {len(self.tokens())} tokens rise",
               [pair for pair in itertools.pairwise(self.tokens()) if pair[0] >= pair[1]], [])


def lose_quorum(lab: Lab, cluster: Cluster) -> None:
    cluster.kill()
    survivor = cluster[0].start("--force-new-cluster")
    for count, member in enumerate(cluster.members[1:], 2):
        shutil.rmtree(member.files)
        add = ["member", "add", member.name, "--peer-urls", member.peer_url, "--endpoints", survivor.url]
        run(lab.holdfast, *add, environment=VARIABLES)
        member.launch("--initial-cluster-state", "existing", among=cluster.members[:count]).wait_until_ready()


def restore(lab: Lab, cluster: Cluster) -> None:
    cluster.kill()
    for member in cluster:
        shutil.rmtree(member.directory / "member.old", ignore_errors=True)
        # These members are started with flags.
        for containing in ["member.old", "restore backup.db --name m1 --data-dir /var/lib/holdfast"]:
            run(*next(commands(lab, "restore.md", containing, member)))
    cluster.start()


def move(lab: Lab, source: Cluster, target: Cluster, is_back: bool) -> None:
    def command(containing: str) -> list[str]:
        (words,) = commands(lab, "second-site.md", containing)
        swap = {"10.0.0": "10.1.0", "10.1.0": "10.0.0"}
        return [",".join(swap.get(part[:6], part[:6]) + part[6:] for part in word.split(",")) if is_back else word
                for word in words]

    name = "mirror-back" if is_back else "mirror"
    lab.start(name, *command("holdfast mirror start"), environment=VARIABLES).wait_for_output("and following")
    takeover = command("holdfast mirror takeover")
    expect("no takeover while the site runs", "responds" in attempt(*takeover, environment=VARIABLES).stderr)
    source.kill()
    print(run(*takeover, environment=VARIABLES), end="")
    target[0].wait_until_ready()


def test_drill(lab: Lab) -> None:
    if not private_network():
        return skip("no network namespace can be made")
    for address in ADDRESSES:
        run("ip", "address", "add", f"{address}/32", "dev", "lo")
    authority = Authority(lab.folder, "ca")
    authority.issue("member", addresses=ADDRESSES)
    with contextlib.ExitStack() as disks:
        first, second = (site(lab, name, authority, disks).start() for name in SITES)
        first[0].put("kept")
        for words in ["user add root:secret", "auth enable", "snapshot save backup.db"]:
            run(lab.holdfast, *words.split(), "--endpoints", first.endpoints, environment=VARIABLES)
        holders = Holders(lab, first)
        disks.callback(holders.stop.set)
        holders.check("at first", first)
        lose_quorum(lab, first)
        holders.check("after the loss of the quorum", first)
        for step in ["after a restore", "after a second restore of the same backup"]:
            restore(lab, first)
            holders.check(step, first)
        move(lab, first, second, is_back=False)
        holders.check("after the takeover", second)
        for member in first:
            shutil.rmtree(member.files)
        for member in first:
            member.token = None
        move(lab, second, first.start(), is_back=True)
        holders.check("back at the first site", first)
    return None
