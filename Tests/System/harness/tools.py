"""Installs the tools that parts need: from Debian, PyPI and conda-forge, the latter two with pinned versions."""

import os
import shutil
import sys
from collections.abc import Callable, Iterable
from pathlib import Path
from subprocess import TimeoutExpired

from .checks import Failure, run
from .programs import GO_PACKAGES, ROOT, TOOLS

REQUIREMENTS = ROOT / "Tests/System/requirements.txt"
VENV = TOOLS / "python"

# The Debian package of each command or path.
DEBIAN = {
    "adduser": "adduser", "busybox": "busybox-static", "chromium": "chromium", "curl": "curl",
    "dpkg-shlibdeps": "dpkg-dev", "etcd": "etcd-server", "etcdctl": "etcd-client", "fish": "fish", "go": "golang-go",
    "groff": "groff-base", "h2load": "nghttp2-client", "ip": "iproute2", "nghttp": "nghttp2-client",
    "openssl": "openssl", "prometheus": "prometheus", "protoc": "protobuf-compiler", "skopeo": "skopeo",
    "strace": "strace", "strip": "binutils", "systemd-analyze": "systemd", "valgrind": "valgrind", "zsh": "zsh",
    # It brings the sources of gRPC and protoc-gen-go, too.
    "clientv3": "golang-etcd-server-dev",
    "unicode-data": "unicode-data", "icu": "libicu72", "bzcat": "bzip2", "postgresql": "postgresql",
    "age": "age", "rclone": "rclone", "rsync": "rsync", "zookeeper": "zookeeper",
    "debootstrap": "debootstrap", "mke2fs": "e2fsprogs", "qemu-system-x86_64": "qemu-system-x86",
}
PATHS = {
    "zookeeper": Path("/usr/share/java/zookeeper.jar"),
    "postgresql": Path("/usr/lib/postgresql/15/bin/postgres"),
    "clientv3": GO_PACKAGES / "src/go.etcd.io/etcd/clientv3",
    "unicode-data": Path("/usr/share/unicode/UnicodeData.txt"),
    "icu": Path(f"/usr/lib/{os.uname().machine}-linux-gnu/libicui18n.so.72"),
}

CONDA = {
    "helm": ["kubernetes-helm=4.2.0"],
    "kubernetes": ["kubernetes-server=1.34.3", "kubernetes-client=1.34.3"],
    "minio": ["minio-server=2025.01.20.14.49.07"],
    "mysql": ["mysql-server=9.6.0"],
    "neighbours": ["coredns=1.8.4", "traefik=3.7.1", "vault=2.0.1", "seaweedfs=4.18"],
    "python-oldest": ["python=3.10.22"],
    "python-newest": ["python=3.15.0=*_cp315"],
    "python-free-threaded": ["python=3.14.7=*_cp314t"],
}

# The root file system of a Kubernetes node, which runs in QEMU.
GUEST = TOOLS / "guest"
GUEST_PACKAGES = "linux-image-cloud-amd64,containerd,runc,containernetworking-plugins,iptables,iproute2,kmod"

# Unpacks a Debian package into a folder, and installs only what it depends on. Its own scripts would start a service.
UNPACK = """
apt() { DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=120 "$@"; }
mkdir -p "$2"
cd "$2"
apt update
apt download "$1"
apt satisfy -y --no-remove --no-install-recommends "$(dpkg-deb --field ./*.deb Depends)"
dpkg-deb --extract ./*.deb .
"""


def install(tools: Iterable[str]) -> dict[str, str]:
    """Installs those that are missing. Returns the reason for each that cannot be installed."""
    wanted = sorted(set(tools))
    missing = [tool for tool in wanted if tool in DEBIAN and not _is_installed(tool)]
    reason = _reason(_install_debian, *missing) if missing else None
    reasons = {tool: reason or f"{DEBIAN[tool]} does not provide it" for tool in missing if not _is_installed(tool)}
    for tool in wanted:
        if tool not in DEBIAN and (reason := _reason(_install_other, tool)):
            reasons[tool] = reason
    return reasons


def _reason(installer: Callable[..., None], *tools: str) -> str | None:
    try:
        installer(*tools)
    except (Failure, OSError, TimeoutExpired) as error:
        return str(error).strip()[-600:]
    return None


def _is_installed(tool: str) -> bool:
    return PATHS[tool].exists() if tool in PATHS else shutil.which(tool) is not None


def _install_debian(*tools: str) -> None:
    packages = sorted({DEBIAN[tool] for tool in tools})
    if os.geteuid() != 0:
        raise Failure(f"installing {' '.join(packages)} needs root")
    print(f"installing {' '.join(packages)}", flush=True)
    apt = ["apt-get", "-qq", "-o", "DPkg::Lock::Timeout=120"]
    run(*apt, "update")
    # The recommended packages are a desktop and several services.
    run(*apt, "install", "-y", "--no-remove", "--no-install-recommends", *packages,
        environment={"DEBIAN_FRONTEND": "noninteractive"})


def _install_other(tool: str) -> None:
    if tool == "etcd-3.5":
        run(Path(__file__).with_name("etcd-3.5"))
    elif tool == "python":
        _install_once(VENV, REQUIREMENTS.read_text(), [sys.executable, "-m", "venv", str(VENV)],
                      [str(VENV / "bin/pip"), "install", "-q", "--disable-pip-version-check", "-r", str(REQUIREMENTS)])
    elif tool == "haproxy":
        _install_once(TOOLS / tool, tool, ["bash", "-ec", UNPACK, "-", tool, str(TOOLS / tool)])
    elif tool == "guest":
        # In namespaces, so that none of its mounts and processes outlast it.
        _install_once(GUEST, GUEST_PACKAGES,
                      ["unshare", "--mount", "--pid", "--fork", "--kill-child", "debootstrap", "--variant=minbase",
                       f"--include={GUEST_PACKAGES}", "bookworm", str(GUEST)])
    else:
        _install_once(TOOLS / tool, " ".join(CONDA[tool]),
                      ["micromamba", "create", "-y", "-q", "-p", str(TOOLS / tool), "-c", "conda-forge", *CONDA[tool]])


def _install_once(folder: Path, versions: str, *commands: list[str]) -> None:
    """Makes the folder anew unless it is complete and has these versions."""
    stamp = folder / "versions"
    if stamp.exists() and stamp.read_text() == versions:
        return
    print(f"installing {folder.name}", flush=True)
    shutil.rmtree(folder, ignore_errors=True)
    for command in commands:
        run(*command)
    stamp.write_text(versions)
