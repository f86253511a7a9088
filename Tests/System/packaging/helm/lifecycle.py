"""Installs, resizes, damages, backs up and restores releases of the chart while a client writes.

Usage: lifecycle.py HOLDFAST SCRATCH. The directory has the rendered manifests and the secrets.
"""

import itertools
import json
import os
import shutil
import subprocess
import sys
import threading
import time
from pathlib import Path

from harness import Endpoint, Lab, attempt, programs, run, wait_until
from pods import TIMEOUT, Manifest, Node, Release

binary, scratch = sys.argv[1], Path(sys.argv[2])
password = (scratch / "secrets/root/password").read_text()
began = time.monotonic()


def manifest(name):
    return Manifest(scratch / f"{name}.json")


def passed(text):
    print(f"{time.monotonic() - began:5.1f} s  {text}", flush=True)


class Client:
    def __init__(self, release, scheme, *flags):
        self.release, self.scheme, self.flags = release, scheme, flags
        self.acknowledged = set()
        self.numbers = itertools.count()

    def call(self, *arguments, ordinals=(0, 1, 2)):
        """Returns the output; None after an error."""
        endpoints = ",".join(f"{self.scheme}://{self.release.host(ordinal)}:2379" for ordinal in ordinals)
        done = subprocess.run([binary, *arguments, "--endpoints", endpoints, *self.flags], capture_output=True, text=True, timeout=TIMEOUT)
        if done.returncode == 0:
            return done.stdout
        with open(scratch / "client.log", "a") as log:
            log.write(done.stderr)
        return None

    def retry(self, *arguments, **options):
        return wait_until(" ".join(arguments), lambda: self.call(*arguments, **options))

    def write(self):
        key = f"key/{next(self.numbers)}"
        if self.call("put", key, "value") is None:
            return False
        self.acknowledged.add(key)
        return True

    def members(self, ordinal=0):
        """The IDs by name, as of a linearizable read."""
        self.retry("get", "key/", "--prefix", "--count-only", "-w", "json", ordinals=[ordinal])
        rows = [line.split(", ") for line in self.retry("member", "list", ordinals=[ordinal]).splitlines()]
        return {row[2] or row[0]: row[0] for row in rows}

    def verify(self, size):
        """The cluster has this size, accepts writes, and each member has all acknowledged writes."""
        assert sorted(self.members()) == [f"{self.release.name}-{ordinal}" for ordinal in range(size)], self.members()
        wait_until("a write succeeds", self.write)
        expected = set(self.acknowledged)
        for ordinal in range(size):
            missing = expected - set(self.retry("get", "key/", "--prefix", "--keys-only", ordinals=[ordinal]).split())
            assert not missing, f"member {ordinal} lacks acknowledged writes: {sorted(missing)}"


def waits_without_data(release, ordinal, other):
    """The pod has decided to wait for the other one."""
    pod = release.pods[ordinal]
    wait_until(f"{pod.name} waits for pod {other}", lambda: f"{release.name}-{other} has data or does not respond" in pod.log("prepare"))
    assert not (release.volume(ordinal) / "data").exists(), f"{pod.name} has started a member"


def first_start(store, client):
    store.create(0, 1)
    for ordinal in (0, 1):
        waits_without_data(store, ordinal, 2)
        assert not store.pods[ordinal].passes("readinessProbe")
    code, log = store.hook(manifest("impatient"), "post-install")
    assert code == 1 and "have not formed a cluster" in log, log
    store.create(2)
    store.wait_until_ready()
    client.verify(3)
    wait_until("holdfast check in a pod", lambda: store.pods[0].execute("holdfast", "check").returncode == 0)
    anonymous = Client(store, "https", *client.flags[:2], "--timeout", "1s")
    assert anonymous.call("get", "key/0") is None, "a client without a certificate was accepted"
    wait_until("user root exists", lambda: client.call("user", "add", "root", "--new-user-password", password) or client.call("user", "get", "root"))
    client.retry("auth", "enable")
    passed("three pods form a cluster with TLS, and not before all are there")


def growth(store, client):
    before = client.members()
    store.upgrade(manifest("five"))
    client.verify(5)
    assert before.items() <= client.members().items()
    for ordinal in (3, 4):
        assert "added this member" not in store.pods[ordinal].log("holdfast"), "the main container started before its member was added"
    passed("3 to 5 members: they are added before their containers start")


def growth_with_old_volumes(store, client):
    # Pod 3 starts without a quorum, and cannot know that its member was removed. Pod 4 can.
    store.kill_all()
    store.apply(manifest("five"))
    store.create(3)
    wait_until("pod 3 starts with its old data", lambda: store.pods[3].log("holdfast"))
    store.create(0, 1, 2)
    store.wait_until_ready()
    store.create(4)
    store.wait_until_ready()
    client.verify(5)
    for ordinal in (3, 4):
        count = len(list(store.volume(ordinal).glob("removed-*/data/member/identity")))
        # Pod 4 was also removed and added again during the shrink.
        assert count >= {3: 1, 4: 2}[ordinal], "the data of a removed member was deleted"
    passed("3 to 5 members with the old volumes, whose data is kept")


def rejected_shrink(store, client):
    store.delete(1)
    code, log = store.hook(manifest("impatient"), "pre-upgrade")
    assert code == 1 and "timeout after 1 s" in log, log
    assert len(client.members()) == 5, "a member was removed while one that remains was down"
    store.create(1)
    store.wait_until_ready()
    passed("no member is removed while one that remains is down")


def shrink(store, client):
    def between():
        for ordinal in (3, 4):
            pod = store.pods[ordinal]
            wait_until(f"{pod.name} restarts as a removed member", lambda: pod.log("holdfast").count("removed from the cluster permanently") >= 2)
        assert len(client.members()) == 3, "a removed member came back"
        # This pod does not know of the shrink, and adds its member again. The hook after the upgrade must remove it.
        store.delete(4)
        store.create(4)
        wait_until("pod 4 is a member again", lambda: store.pods[4].passes("readinessProbe"))

    store.upgrade(manifest("three"), between)
    client.verify(3)
    passed("5 to 3 members: they are removed before their pods")


def lost_volume(store, client):
    before = client.members()
    store.delete(0)
    store.lose_volume(0)
    store.create(0)
    store.wait_until_ready()
    client.verify(3)
    assert [name for name, _ in client.members().items() - before.items()] == [f"{store.name}-0"]
    passed("a pod that lost its volume is removed and added again")


def restart_of_all(store, client):
    before = client.members()
    store.kill_all()
    store.create(0, 1, 2)
    store.wait_until_ready()
    client.verify(3)
    assert client.members() == before
    passed("all pods are killed, and start at new addresses")

    store.kill_all()
    store.lose_volume(2)
    store.create(0)
    wait_until("pod 0 is live without a quorum", lambda: store.pods[0].passes("livenessProbe"))
    store.create(2)
    waits_without_data(store, 2, 0)
    assert store.hook(store.manifest, "pre-upgrade")[0] == 0, "an upgrade without a quorum is blocked"
    store.create(1)
    store.wait_until_ready()
    client.verify(3)
    passed("a pod without data waits for the quorum, and then joins")


def backups(store, client):
    """Returns the keys that the newest backup must have."""
    job = store.manifest.one("CronJob")["spec"]["jobTemplate"]["spec"]["template"]
    directory = store.node.claim(store.manifest.one("PersistentVolumeClaim")["metadata"]["name"])
    of_lost_cluster, oldest, older = (f"{store.name}-2001010{day}T000000Z-r{revision}.db" for day, revision in ((1, 2**41), (2, 1), (3, 2)))
    for name in (of_lost_cluster, oldest, older, "other.db"):
        (directory / name).touch()
    keys = set(client.acknowledged)
    # As the backoffLimit of the job allows.
    assert any(store.job("backup", job)[0] == 0 for _ in range(3)), "the backup job failed"
    names = {file.name for file in directory.iterdir()}
    kept = {of_lost_cluster, older, "other.db"}
    assert kept <= names and oldest not in names, names
    (saved,) = names - kept
    assert saved.endswith(".db.age") and (directory / saved).read_bytes().startswith(b"age-encryption.org/v1\n"), saved
    shutil.copyfile(directory / saved, directory / "chosen.db")
    passed("the backup job saves a backup, and deletes only the oldest of this cluster")
    return keys


def lost_majority(store, client):
    store.kill_all()
    for ordinal in (0, 1, 2):
        store.lose_volume(ordinal)
    store.create(0, 1, 2)
    for ordinal in (0, 1, 2):
        waits_without_data(store, ordinal, 3)
    store.delete(0, 1, 2)
    store.create(3)
    client.retry("snapshot", "save", "--rescue", str(scratch / "rescue.db"), ordinals=[3])
    store.delete(3)
    passed("the three initial pods form no second cluster while two others have data, which can be saved")


def restore(node, keys):
    copy = Release(node, manifest("restored"))
    client = Client(copy, "http", "--user", "root", "--password", password)
    client.acknowledged, client.numbers = keys, itertools.count(10**6)
    # As in a release that has lost all volumes.
    node.store([item for item in copy.manifest.hooks("post-install") if item["kind"] == "ConfigMap"])
    copy.create(0, 1, 2)
    copy.wait_until_ready()
    client.verify(3)
    # Neither pod may go back to the backup.
    copy.delete(0, 1)
    copy.lose_volume(1)
    copy.create(0, 1)
    copy.wait_until_ready()
    client.verify(3)
    copy.kill_all()
    passed("a new release starts from the backup, once")


def one_member(node):
    release = Release(node, manifest("plain-one"))
    client = Client(release, "http")
    release.create(0)
    release.wait_until_ready()
    client.verify(1)
    for name, size in (("plain-three", 3), ("plain-one", 1)):
        release.upgrade(manifest(name))
        client.verify(size)
    release.kill_all()
    passed("1 to 3 members and back, without TLS")


def lost_all_volumes(node):
    release = Release(node, manifest("plain-lost"))
    release.create(0, 1, 2)
    assert release.hook(release.manifest, "post-install")[0] == 0, "the hook after the installation failed"
    release.kill_all()
    for ordinal in (0, 1, 2):
        release.lose_volume(ordinal)
    release.create(0, 1, 2)
    for ordinal, pod in release.pods.items():
        wait_until(f"{pod.name} names the way out", lambda: f"delete configmap {release.name}-formed" in pod.log("prepare"))
        assert not (release.volume(ordinal) / "data").exists(), f"{pod.name} has started a member"
    assert release.hook(release.manifest, "post-upgrade")[0] == 0, "an upgrade without a cluster is blocked"
    (scratch / "config-maps" / f"{release.name}-formed" / "formed").unlink()
    release.wait_until_ready()
    Client(release, "http").verify(3)
    release.kill_all()
    passed("after the loss of all volumes the pods form an empty cluster only on request")


def protect(*flags):
    for words in (["user", "add", "root", "--new-user-password", password], ["auth", "enable"]):
        run(binary, *words, *flags, "--timeout", "60s")


def is_ready_but_closed(release):
    """Each pod passes its probes, and is closed to clients because of the copy."""
    for pod in release.pods.values():
        wait_until(f"{pod.name} is closed", lambda: "no clients are served" in Endpoint(2381, pod.address).fetch("/readyz")[1])
    release.wait_until_ready()


def as_target(node, lab, name, server, follow, finish):
    """`follow` copies from a member of `server` until it is stopped. `finish` opens the release to clients."""
    release = Release(node, manifest(name))
    login = ["--user", "root", "--password", password]
    client = Client(release, "http", *login)
    release.create(0, 1, 2)
    release.wait_until_ready()
    # One address, as a service has. It leads to a pod that is not replaced below.
    service = f"{release.pods[2].address}:2379"
    protect("--endpoints", service)
    source = lab.member(server=server).start()
    protect("--endpoints", source.url)
    source.log_in("root", password)
    first, second = ["--from", source.url, *login], ["--to", service, "--dest-user", f"root:{password}", "--timeout", "60s"]

    def write():
        key = f"key/{next(client.numbers)}"
        client.acknowledged.add(key)
        return source.put(key)

    write()
    following = lab.start(name, binary, *follow, *first, *second)
    is_ready_but_closed(release)
    assert client.call("get", "key/0") is None, "a client was served during the copy"
    for ordinal in (0, 1):
        release.delete(ordinal)
        if ordinal == 1:
            release.lose_volume(ordinal)
        release.create(ordinal)
        release.wait_until_ready()
        is_ready_but_closed(release)
    job = release.manifest.one("CronJob")["spec"]["jobTemplate"]["spec"]["template"]
    assert release.job("backup", job)[0] != 0, "the backup job saved an unfinished copy"
    assert following.is_running(), following.output()
    finish(following, first, second, write())
    release.wait_until_ready()
    client.verify(3)
    assert any(release.job("backup", job)[0] == 0 for _ in range(3)), "the backup job failed"
    release.kill_all()
    source.kill()
    passed(f"as the target of `{name}` the pods are ready, also new ones and one that lost its volume")


def take_over(following, _first, second, revision):
    status = [binary, "mirror", "status", *second, "-w", "json"]
    wait_until("the mirror is level", lambda: json.loads(attempt(*status).stdout or "{}").get("revision", 0) >= revision)
    following.stop()
    run(binary, "mirror", "takeover", "--force", *second)


def switch_over(following, first, second, _revision):
    following.stop()
    run(binary, "migrate", *first, *second)


def default_values(node):
    """The chart's own certificates, with authentication and without a password for its scripts."""
    release = Release(node, manifest("default"))
    release.create(0, 1, 2)
    release.wait_until_ready()
    secret = scratch / "secrets/shop-holdfast-client-tls"
    client = Client(release, "https", "--cacert", secret / "ca.crt", "--cert", secret / "tls.crt", "--key", secret / "tls.key")
    client.verify(3)
    assert Client(release, "https", *client.flags[:2], "--timeout", "1s").call("get", "key/0") is None, "a client without a certificate was accepted"
    for words in (["user", "add", "root:secret"], ["auth", "enable"]):
        done = release.pods[0].execute("holdfast", *words, "--timeout", "60s")
        assert done.returncode == 0, done.stderr
    assert client.call("get", "key/0") is None, "the applications' certificate has permissions"
    (claim,) = [item for item in release.manifest.all("Job") if Manifest.events(item) == [None]]
    assert release.job("claim", claim["spec"]["template"])[0] == 0, "the job that mounts the claim failed"
    job = release.manifest.one("CronJob")["spec"]["jobTemplate"]["spec"]["template"]
    assert release.job("backup", job)[0] == 0, "the backup job failed"
    release.kill_all()
    passed("with the default values only clients with the chart's certificate are served")


def main():
    os.umask(0o022)
    node = Node(binary, scratch)
    store = Release(node, manifest("three"))
    tester = scratch / "secrets/tester"
    client = Client(store, "https", "--cacert", tester / "ca.crt", "--cert", tester / "tls.crt", "--key", tester / "tls.key")
    first_start(store, client)

    stop = threading.Event()

    def write():
        while not stop.wait(0.2):
            client.write()

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    growth(store, client)
    rejected_shrink(store, client)
    shrink(store, client)
    lost_volume(store, client)
    restart_of_all(store, client)
    growth_with_old_volumes(store, client)
    keys = backups(store, client)
    stop.set()
    writer.join(TIMEOUT)
    client.verify(5)
    passed(f"each member has all {len(client.acknowledged)} acknowledged writes")
    lost_majority(store, client)
    restore(node, keys)
    one_member(node)
    lost_all_volumes(node)
    default_values(node)
    with Lab() as lab:
        as_target(node, lab, "mirror", programs.holdfast(), ["mirror", "start"], take_over)
        as_target(node, lab, "migrate", programs.etcd_3_5(), ["migrate", "--follow-only"], switch_over)


main()
