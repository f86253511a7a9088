"""Follows setup.md with the Debian package. Each machine is a network namespace and an overlay of this one's files.

`ssh` enters a machine, and `systemctl enable` runs the unit's command, with the unit's user and writable paths.
"""

import json
import os
import re
import shutil
from pathlib import Path

from harness import ROOT, Lab, attempt, expect, run, skip, wait_until
from harness.examples import example, task_page
from harness.namespaces import Network, private_hosts, private_network

UNIT = "/usr/lib/systemd/system/holdfast.service"
# rsync calls it as `ssh -l root HOST COMMAND`.
SSH = """#!/bin/sh
if [ "$1" = -l ]; then shift 2; fi
root=$MACHINES/${1#root@}/root
shift
exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin chroot "$root" sh -c "$*"
"""
SYSTEMCTL = """#!/bin/sh
if [ "$*" = "enable --now --no-block holdfast" ]; then touch /tmp/enabled; fi
"""
# The arguments are the machine's root and the unit.
SERVICE = r"""
for _ in $(seq 3000); do if [ -e "$1/tmp/enabled" ]; then break; fi; sleep 0.2; done
for path in $(sed -n 's|^StateDirectory=|/var/lib/|p; s/^ReadWritePaths=-\?//p' "$1$2"); do
    mount --bind "$1$path" "$1$path"
done
mount -t proc proc "$1/proc"
mount -o remount,bind,ro "$1"
exec chroot "$1" /usr/bin/python3 /tmp/run_unit.py "$2"
"""


def write_program(path: Path, text: str) -> None:
    path.unlink(missing_ok=True)
    path.write_text(text)
    path.chmod(0o755)


def add_machine(lab: Lab, network: Network) -> None:
    address = network.add_machine()
    upper, work, root = (lab.folder / "machines" / address / name for name in ["upper", "work", "root"])
    for folder in [upper, work, root]:
        folder.mkdir(parents=True)
    run("mount", "-t", "overlay", "-o", f"lowerdir=/,upperdir={upper},workdir={work}", "overlay", root)
    for empty in ["dev", "run", "tmp", "var/lib/apt/lists"]:
        run("mount", "-t", "tmpfs", "empty", root / empty)
    for device in ["dev/null", "dev/urandom"]:
        (root / device).touch()
        run("mount", "--bind", f"/{device}", root / device)
    # The index of all man pages takes long to update.
    (root / "var/lib/man-db/auto-update").unlink(missing_ok=True)
    write_program(root / "usr/bin/systemctl", SYSTEMCTL)
    shutil.copy(ROOT / "cluster/package/check/run_unit.py", root / "tmp")
    lab.start(address, *network.inside(address), "unshare", "--mount", "--pid", "--fork", "--kill-child",
              "bash", "-ec", SERVICE, "-", root, UNIT)


def shell(text: str, user: str | None = "operator") -> str:
    return run("bash", "-ec", f". prod/{user}/env\n{text}" if user else text, stdin="secret\n",
               environment={"HOLDFAST_TIMEOUT": "60s"})


def block(containing: str, page: str = "setup.md") -> str:
    return str(example(task_page(page), "text", containing))


def is_healthy() -> bool:
    return attempt("bash", "-c", ". prod/operator/env; holdfast check").returncode == 0


def fetch_backups() -> list[Path]:
    shell("for i in 1 2 3; do rsync -a --exclude '*.tmp' root@10.9.0.$i:/var/backups/holdfast/ fetched; done")
    return list(Path("fetched").rglob("*.backup.age"))


def follow_page() -> None:
    steps = [block(text) for text in ["m1=", "apt install", "new-cluster", "auth enable", "cert issue"]]
    for step in steps:
        shell(step, "operator" if "cert issue" in step else None)
    commands = re.findall(r"^ *(?:ssh \S+ )?(?!rsync|for |done|\. )(\w+ \w+)", "".join(steps), re.MULTILINE)
    expect(f"five commands: {', '.join(commands)}", len(commands), 5)
    shell("holdfast lock shop/nightly -- holdfast put shop/key 'a secret value'", "users/shop")
    expect("the user has no other keys", "permission denied" in shell("! holdfast get other 2>&1", "users/shop"))
    wait_until("`check` finds no problem", is_healthy)
    expect("no file is left with which a member would found a cluster",
           [*Path("prod/new-cluster").iterdir(), *Path("machines").glob("*/root/var/lib/holdfast/new-cluster")], [])

    # No revision before the first backup can be restored.
    wait_until("the first scheduled backup", fetch_backups)
    revision = json.loads(shell("holdfast get shop/key -w json"))["header"]["revision"]
    shell("holdfast put shop/key later")

    def restores() -> bool:
        fetch_backups()
        return attempt("holdfast", "snapshot", "restore", "fetched", "--to-revision", revision, "--single-member",
                       "--identity", "prod/authority/backup.key").returncode == 0

    wait_until("the scheduled backups restore the write", restores)
    expect("only the restored directory has the value in plain text",
           [attempt("grep", "-r", "a secret value", path).returncode for path in ["default.holdfast", "fetched"]],
           [0, 1])

    shell(block("cert show", "renew-certificates.md"))
    for number in [1, 2, 3]:
        renewed = Path(f"prod/members/m{number}/server.crt").read_text()
        connect = f": | openssl s_client -connect 10.9.0.{number}:2379 -cert $HOLDFAST_CERT -key $HOLDFAST_CERT_KEY"
        wait_until(f"m{number} uses its new certificate", lambda text=renewed, call=connect: text in shell(call))

    shell(block("m4=", "members.md"))
    shell(block("apt install").replace("1 2 3", "4"))
    shell("ssh root@10.9.0.4 systemctl enable --now --no-block holdfast")
    expect("a further member serves",
           shell("holdfast get shop/key --endpoints https://10.9.0.4:2379").split()[1], "later")
    wait_until("`check` finds no problem with four members", is_healthy)


def test_page(lab: Lab) -> None:
    programs = Path(lab.holdfast).parent
    run(ROOT / ".ci/package", environment={"PACKAGE_PROGRAMS": str(programs), "PACKAGE_COMPRESSION": "1",
                                           "PACKAGE_OUTPUT": str(lab.folder / "packages")})
    shutil.copy(next(Path("packages").glob("*.deb")), ".")
    if os.geteuid() != 0 or not private_network() or not private_hosts():
        return skip("secure-cluster: it needs root and namespaces")
    write_program(lab.folder / "ssh", SSH)
    os.environ.update(PATH=f"{lab.folder}:{programs}:{os.environ['PATH']}", MACHINES=str(lab.folder / "machines"))
    with lab.small_disk("machines", "8g"):
        network = Network()
        for _ in range(4):
            add_machine(lab, network)
        follow_page()
