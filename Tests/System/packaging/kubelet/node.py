"""A Kubernetes cluster with one node. The node is a guest of QEMU, because a kubelet changes the kernel's settings.

The control plane and CoreDNS run outside it, in a private network. From there services and pods can be reached by name.
"""

import hashlib
import json
import shutil
from pathlib import Path
from typing import Any

from harness import ROOT, Lab, expect, run, wait_until
from harness.checks import Word
from harness.kubernetes import APIServer, program
from harness.programs import from_conda
from harness.tools import GUEST

# The file `init` has these too.
OUTSIDE, NODE, PODS, VOLUMES = "10.9.0.254", "10.9.0.1", "10.244.0.0/24", 16
# Without KVM the guest is emulated, and more than ten times slower.
STEP_SECONDS = 900

CONTAINERD = """version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:1"
disable_apparmor = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "/node/cni"}
"""
BRIDGE = {"type": "bridge", "isDefaultGateway": True, "hairpinMode": True,
          "ipam": {"type": "host-local", "subnet": PODS}}
KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "clusterDNS": [OUTSIDE], "clusterDomain": "cluster.local",
    "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
    "authorization": {"mode": "AlwaysAllow"},
}
# As in a cluster of kubeadm, a response can be 30 seconds old.
COREFILE = """. {
    kubernetes cluster.local in-addr.arpa {
        kubeconfig kubeconfig here
        ttl 30
    }
    cache 30
}
"""


def write_pause_image(folder: Path, archive: Path) -> None:
    """The container that holds a pod's namespaces, in the format of `docker save`."""
    folder.mkdir()
    run("tar", "-cf", folder / "layer.tar", "-C", "/bin", "busybox")
    layer = hashlib.sha256((folder / "layer.tar").read_bytes()).hexdigest()
    config = {"os": "linux", "architecture": "amd64", "config": {"Entrypoint": ["/busybox", "sleep", "86400"]},
              "rootfs": {"type": "layers", "diff_ids": [f"sha256:{layer}"]}}
    (folder / "config.json").write_text(json.dumps(config))
    manifest = [{"Config": "config.json", "RepoTags": ["pause:1"], "Layers": ["layer.tar"]}]
    (folder / "manifest.json").write_text(json.dumps(manifest))
    run("tar", "-cf", archive, "-C", folder, "layer.tar", "config.json", "manifest.json")


class Kubernetes:
    """Enter a private network with a private resolver first."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        for words in ["tuntap add guest mode tap", f"address add {OUTSIDE}/24 dev guest", "link set guest up",
                      f"route add {PODS} via {NODE}", f"route add 10.96.0.0/16 via {NODE}"]:
            run("ip", *words.split())
        self._start_control_plane()
        self._make_disk()
        self._boot()
        self._add_volumes()

    def kubectl(self, *words: Word) -> str:
        return self.server.kubectl(*words)

    def helm(self, *words: Word) -> str:
        return run(from_conda("helm", "helm"), *words, "--kubeconfig", self.server.config, "--wait",
                   f"--timeout={STEP_SECONDS}s", seconds=3 * STEP_SECONDS, environment={"HOME": str(self.lab.folder)})

    def pods(self) -> dict[str, Any]:
        pods = json.loads(self.server.call("GET", "/api/v1/pods")[1])["items"]
        return {pod["metadata"]["name"]: pod for pod in pods}

    def _start_control_plane(self) -> None:
        lab = self.lab
        self.server = APIServer(lab, [lab.member().start().url]).start(
            "--bind-address=0.0.0.0", "--kubelet-preferred-address-types=InternalIP")
        flags = ["--kubeconfig", self.server.config, "--secure-port=0", "--leader-elect=false"]
        lab.start("controllers", program("kube-controller-manager"), *flags)
        lab.start("scheduler", program("kube-scheduler"), *flags)
        (lab.folder / "Corefile").write_text(COREFILE)
        lab.start("coredns", from_conda("neighbours", "coredns"))
        self.kubectl("label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")

    def _make_disk(self) -> None:
        folder = self.lab.folder
        run("cp", "--archive", GUEST, folder / "root")
        files = folder / "root/node"
        (files / "cni").mkdir(parents=True)
        run(ROOT / ".ci/package", environment={"PACKAGE_PROGRAMS": str(Path(self.lab.holdfast).parent),
                                               "PACKAGE_OUTPUT": str(folder / "packages"), "PACKAGE_COMPRESSION": "1"})
        for file in [*folder.glob("packages/*.oci.tar"), program("kubelet"), program("kube-proxy"),
                     Path(__file__).with_name("init")]:
            shutil.copy(file, files)
        write_pause_image(folder / "pause", files / "pause.tar")
        for name, text in {
            "containerd.toml": CONTAINERD,
            "cni/pods.conflist": json.dumps({"cniVersion": "1.0.0", "name": "pods", "plugins": [BRIDGE]}),
            "kubelet.json": json.dumps(KUBELET),
            "kubeconfig": self.server.config.read_text().replace("127.0.0.1", OUTSIDE),
        }.items():
            (files / name).write_text(text)
        run("mke2fs", "-q", "-t", "ext4", "-d", folder / "root", folder / "disk", "20G")
        shutil.rmtree(folder / "root")

    def _boot(self) -> None:
        guest = self.lab.start(
            "guest", "qemu-system-x86_64", "-accel", "kvm", "-accel", "tcg", "-cpu", "Westmere", "-smp", 2, "-m", "6G",
            "-nodefaults", "-no-reboot", "-display", "none", "-serial", "stdio", "-device", "virtio-rng",
            "-drive", "file=disk,format=raw,if=virtio,cache=unsafe",
            "-nic", "tap,ifname=guest,script=no,downscript=no,model=virtio-net-pci",
            "-kernel", GUEST / "vmlinuz", "-initrd", GUEST / "initrd.img",
            "-append", "root=/dev/vda rw init=/node/init console=ttyS0 quiet panic=-1 net.ifnames=0 mitigations=off")
        wait_until("the node is ready",
                   lambda: not guest.is_running() or b'"KubeletReady"' in self.server.call("GET", "/api/v1/nodes")[1],
                   STEP_SECONDS)
        expect("the node runs", guest.is_running())

    def _add_volumes(self) -> None:
        on_node = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": ["node"]}]}
        statuses = {
            self.server.call("POST", "/api/v1/persistentvolumes", {
                "metadata": {"name": f"volume-{number}"},
                "spec": {"capacity": {"storage": "40Gi"}, "accessModes": ["ReadWriteOnce"],
                         "local": {"path": f"/volumes/{number}"},
                         "nodeAffinity": {"required": {"nodeSelectorTerms": [on_node]}}},
            })[0] for number in range(VOLUMES)
        }
        expect("it has volumes", statuses, {201})
