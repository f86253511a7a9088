"""Follows kubernetes.md with the real image on a real kubelet, while clients use the service."""

import contextlib
import json
import os
import re
import time
from collections.abc import Callable
from pathlib import Path

from node import STEP_SECONDS, Kubernetes

from harness import ROOT, Failure, Lab, expect, run, skip, wait_until
from harness.certificates import Authority
from harness.namespaces import private_resolver
from harness.writer import Writer

CHART = ROOT / "cluster/helm/holdfast"
DOMAIN = "default.svc.cluster.local"
SERVICE = f"store-holdfast.{DOMAIN}:2379"


def is_ready(pod: dict) -> bool:
    conditions = {each["type"]: each["status"] for each in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


class Release:
    """The release `store`."""

    def __init__(self, lab: Lab, kubernetes: Kubernetes) -> None:
        self.lab, self.kubernetes, self.kubectl = lab, kubernetes, kubernetes.kubectl
        self.backup = ""

    def holdfast(self, *words: str) -> str:
        return run(self.lab.holdfast, *words, "--endpoints", SERVICE, "--timeout", "60s")

    def members(self) -> dict[str, str]:
        """The ID of each."""
        return {line.split(", ")[2]: line.split(", ")[0] for line in self.holdfast("member", "list").splitlines()}

    def pods(self) -> dict[str, dict]:
        return {name: pod for name, pod in self.kubernetes.pods().items() if re.fullmatch(r"store-holdfast-\d", name)}

    def containers(self) -> set[str]:
        return {pod["status"]["containerStatuses"][0]["containerID"] for pod in self.pods().values()}

    def leader(self) -> str:
        leader = json.loads(self.holdfast("endpoint", "status", "-w", "json"))[0]["Status"]["leader"]
        return next(name for name, member in self.members().items() if int(member, 16) == leader)

    def wait_for(self, size: int) -> None:
        wait_until(f"{size} pods are ready", lambda: list(map(is_ready, self.pods().values())) == [True] * size,
                   STEP_SECONDS)
        expect(f"the {size} pods are the members", sorted(self.members()), sorted(self.pods()))
        expect("no container was restarted",
               {name: count for name, pod in self.pods().items()
                if (count := sum(each["restartCount"] for kind in ["initContainerStatuses", "containerStatuses"]
                                 for each in pod["status"][kind]))}, {})

    def upgrade(self, setting: str) -> None:
        self.kubernetes.helm("upgrade", "store", CHART, "--reuse-values", "--set", setting)

    def install(self) -> None:
        run("age-keygen", "-o", "backup.key")
        recipient = run("age-keygen", "-y", "backup.key").strip()
        self.kubernetes.helm("install", "store", CHART, "--set",
                             f"insecure=true,backup.enabled=true,backup.recipients={{{recipient}}},resources.limits.memory=512Mi")
        self.wait_for(3)
        self.kubectl("exec", "store-holdfast-0", "-c", "holdfast", "--", "holdfast", "check")

    def lose_pod(self) -> None:
        before = self.members()
        self.kubectl("delete", "pod", self.leader(), "--now")
        self.wait_for(3)
        expect("the member has its ID", self.members(), before)

    def evict(self) -> None:
        def evict(name: str) -> int:
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
            return self.kubernetes.server.call("POST", f"/api/v1/namespaces/default/pods/{name}/eviction", eviction)[0]

        wait_until("one eviction is accepted", lambda: evict("store-holdfast-0") == 201)
        expect("a second one is not", evict("store-holdfast-1"), 429)
        self.wait_for(3)

    def lose_volume(self) -> None:
        before = self.members()
        self.kubectl("delete", "pvc", "data-store-holdfast-1", "--wait=false")
        self.kubectl("delete", "pod", "store-holdfast-1")
        self.wait_for(3)
        expect("one member is new", [name for name, _ in self.members().items() - before.items()], ["store-holdfast-1"])

    def rolling_upgrade(self) -> None:
        before = self.containers()
        self.upgrade("image.tag=next")
        self.wait_for(3)
        expect("all containers are new", self.containers() & before, set())

    def grow(self) -> None:
        before = self.containers()
        self.upgrade("replicaCount=5")
        self.wait_for(5)
        expect("the first three still run", before < self.containers())

    def shrink(self) -> None:
        self.upgrade("replicaCount=3")
        self.wait_for(3)

    def back_up(self) -> None:
        self.kubectl("create", "job", "backup-now", "--from=cronjob/store-holdfast-backup")
        self.kubectl("wait", "job/backup-now", "--for=condition=complete", "--timeout=9m")
        self.backup = re.findall(r"chart: saved (\S+)", self.kubectl("logs", "job/backup-now"))[0]

    def restore(self) -> None:
        """Into a release with TLS."""
        for name in ["peer", "client"]:
            authority = Authority(self.lab.folder, f"{name}-ca")
            issued = authority.issue(name, hosts=[f"*.copy-holdfast-members.{DOMAIN}", f"copy-holdfast.{DOMAIN}"])
            self.kubectl("create", "secret", "generic", name,
                         f"--from-file=tls.crt={issued.file},tls.key={issued.key},ca.crt={authority.file}")
        self.kubectl("create", "secret", "generic", "backup-key", "--from-file=identity=backup.key")
        self.kubernetes.helm("install", "copy", CHART, "--set", "tls.peer.secretName=peer,tls.client.secretName=client",
                             "--set", f"restore.existingClaim=store-holdfast-backup,restore.file={self.backup}",
                             "--set", "restore.identitySecretName=backup-key")


def print_state(kubernetes: Kubernetes) -> None:
    print(kubernetes.kubectl("get", "pods,pvc", "-o", "wide"))
    print(kubernetes.kubectl("events", "--types=Warning"))
    for name in kubernetes.pods():
        for flags in [["-c", "prepare"], ["--previous"], []]:
            with contextlib.suppress(Failure):
                print(f"{name} {flags}:\n{kubernetes.kubectl('logs', name, '--tail=15', *flags)}")


def follow_page(lab: Lab, release: Release) -> None:
    def take(step: Callable[[], None]) -> None:
        began = time.monotonic()
        step()
        print(f"  {step.__name__}: {time.monotonic() - began:.0f} s", flush=True)

    take(release.install)
    # An emulated node stalls for seconds while pods start, so only the longer TTL is certain to last.
    holder, impatient = (lab.start(ttl, lab.holdfast, "lock", ttl, "--ttl", ttl, "--endpoints", SERVICE, "sleep", "1d")
                         for ttl in ["60s", "10s"])
    watcher = lab.start("watcher", lab.holdfast, "watch", "key/", "--prefix", "--rev=1", "--endpoints", SERVICE)
    with Writer(lab.holdfast, SERVICE, pause=0.3) as writer:
        for step in [release.lose_pod, release.evict, release.lose_volume, release.rolling_upgrade, release.grow,
                     release.shrink, release.back_up]:
            before_step = set(writer.acknowledged)
            take(step)
            print(f"  the longest wait of a write so far: {writer.longest_wait():.1f} s;",
                  f"the lock with a TTL of 10 s is {'held' if impatient.is_running() else 'lost'}", flush=True)
            expect("no write has failed", [error for error in writer.errors if "exit code 0" not in error], [])
            expect("the lock is still held", holder.is_running())
        take(release.restore)
    for name, pod in release.pods().items():
        expect(f"{name} has all {len(writer.acknowledged)} writes",
               writer.missing_at(f"{pod['status']['podIP']}:2379"), set())
    watcher.wait_for_output(f"{writer.acknowledged[-1]}\n")
    expect("the watch has each write once", re.findall(r"key/\d+", watcher.output()), writer.acknowledged)
    restored = run(lab.holdfast, "get", "key/", "--prefix", "--keys-only", "--timeout=60s", "--cacert=client-ca.crt",
                   "--cert=client.crt", "--key=client.key", f"--endpoints=https://copy-holdfast.{DOMAIN}:2379")
    expect("the restored cluster has the writes before the backup", before_step - set(restored.split()), set())


def test_chart(lab: Lab) -> None:
    if os.uname().machine != "x86_64" or not Path("/dev/net/tun").exists() or not private_resolver():
        return skip("the chart on a kubelet: it needs x86-64, /dev/net/tun and network namespaces")
    kubernetes = Kubernetes(lab)
    try:
        follow_page(lab, Release(lab, kubernetes))
    except Failure:
        print_state(kubernetes)
        raise
