"""Host names and a network that only this process and its later children see. Enter them before starting threads."""

import ctypes
import os
import subprocess
import tempfile
import threading
from collections.abc import Mapping
from pathlib import Path

from .checks import attempt, run

CLONE_NEWNS, CLONE_NEWUSER, CLONE_NEWNET = 0x00020000, 0x10000000, 0x40000000


def _unshare(flag: int) -> bool:
    user, group = os.geteuid(), os.getegid()
    if ctypes.CDLL(None).unshare(flag if user == 0 else flag | CLONE_NEWUSER) != 0:
        return False
    if user != 0:
        for name, text in [("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")]:
            Path("/proc/self", name).write_text(text)
    return True


def private_network() -> bool:
    """Enters a network with only a loopback device, where all ports are free. False where that is not permitted."""
    return _unshare(CLONE_NEWNET) and attempt("ip", "link", "set", "lo", "up").returncode == 0


class Network:
    """A private network with a bridge. This process has the address 10.9.0.254, and each machine a namespace."""

    def __init__(self) -> None:
        self._holders: dict[str, subprocess.Popen[bytes]] = {}
        for words in ["link add hub type bridge", "address add 10.9.0.254/24 dev hub", "link set hub up"]:
            run("ip", *words.split())

    def add_machine(self) -> str:
        """Returns its address. It lasts until this process ends."""
        number = len(self._holders) + 1
        address = f"10.9.0.{number}"
        # The namespace lives as long as a process in it, which ends when its input is closed.
        holder = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE,
                                  stdout=subprocess.PIPE)
        assert holder.stdout
        holder.stdout.readline()
        self._holders[address] = holder
        run("ip", "link", "add", f"port{number}", "type", "veth", "peer", "name", "eth0", "netns", holder.pid)
        run("ip", "link", "set", f"port{number}", "master", "hub", "up")
        for words in [f"address add {address}/24 dev eth0", "link set eth0 up", "link set lo up"]:
            run(*self.inside(address), "ip", *words.split())
        return address

    def inside(self, address: str) -> tuple[str, ...]:
        """The words before a command that runs on this machine."""
        return ("nsenter", "--net", "--target", str(self._holders[address].pid))

    def drop(self, sender: str, receiver: str) -> None:
        """Packets in this direction go to a hardware address that nobody has, so they vanish without an error."""
        run(*self.inside(sender), "ip", "neighbour", "replace", receiver, "lladdr", "02:00:00:00:00:99", "dev", "eth0",
            "nud", "permanent")


class Hosts:
    """The /etc/hosts of a mount namespace."""

    def __init__(self) -> None:
        self._addresses = {"localhost": ["127.0.0.1"]}
        self._lock = threading.Lock()

    def set(self, name: str, *addresses: str) -> None:
        """Replaces the addresses of a name. Without any, the name cannot be looked up."""
        # In place and without truncating first: a lookup meanwhile must find the other names.
        with self._lock, open("/etc/hosts", "r+", encoding="ascii") as file:
            self._addresses[name] = list(addresses)
            file.write("".join(f"{one} {known}\n" for known, its in self._addresses.items() for one in its))
            file.truncate()


def _private_files(texts: Mapping[str, str]) -> bool:
    """Enters a mount namespace in which these files have these texts."""
    if not _unshare(CLONE_NEWNS) or attempt("mount", "--make-rprivate", "/").returncode != 0:
        return False
    for path, text in texts.items():
        with tempfile.NamedTemporaryFile() as file:
            Path(file.name).write_text(text)
            if attempt("mount", "--bind", file.name, path).returncode != 0:
                return False
    return True


def private_hosts() -> Hosts | None:
    """Enters a mount namespace with its own /etc/hosts. None where that is not permitted."""
    if not _private_files({"/etc/hosts": ""}):
        return None
    hosts = Hosts()
    hosts.set("localhost", "127.0.0.1")
    return hosts


def private_resolver(settings: str = "") -> bool:
    """Enters a private network whose DNS server is 127.0.0.1. `settings` are more lines of resolv.conf."""
    return private_network() and _private_files({"/etc/resolv.conf": f"nameserver 127.0.0.1\n{settings}\n",
                                                 "/etc/nsswitch.conf": "hosts: files dns\n"})
