"""The program `cluster`, as the README starts it: on its default ports, until Ctrl-C."""

from pathlib import Path
from signal import SIGINT

from harness import ROOT, Endpoint, Lab, Process, expect, programs, run, skip, wait_until
from harness.namespaces import private_network

FIRST = Endpoint(2379)
ETCDCTL = ["etcdctl", "--endpoints", FIRST.endpoint, "--dial-timeout=60s", "--command-timeout=60s"]


def as_in_readme(program: str) -> list[str]:
    """`swift run` finds only the programs of .build/release."""
    if Path(programs.built(program)).parent.resolve() != (ROOT / ".build/release").resolve():
        return [programs.built(program)]
    return ["env", "--chdir", str(ROOT), "swift", "run", "-c", "release", "--skip-build", program]


def start(lab: Lab, *command: str) -> Process:
    cluster = lab.start("cluster", *command, "--data", lab.folder / "data")
    wait_until("the cluster serves", lambda: not cluster.is_running() or FIRST.is_healthy())
    expect(f"{' '.join(command)} serves", cluster.is_running())
    return cluster


def read(key: str) -> str:
    return run(*ETCDCTL, "get", key, "--print-value-only").strip()


def test_restart_keeps_keys(lab: Lab) -> None:
    if not private_network():
        return skip("cluster: this machine allows no network namespaces")
    cluster = start(lab, *as_in_readme("cluster"))
    run(*ETCDCTL, "put", "color", "red")
    run(*as_in_readme("holdfast"), "put", "greeting", "hello", "--timeout", "60s",
        environment={"HOLDFAST_ENDPOINTS": FIRST.endpoint})
    expect("etcdctl and holdfast write", (read("color"), read("greeting")), ("red", "hello"))
    expect("Ctrl-C stops it", cluster.stop(SIGINT), 0)

    cluster = start(lab, programs.built("cluster"))
    expect("it has kept the key", read("color"), "red")
    run(*ETCDCTL, "put", "color", "blue")
    expect("it accepts new writes", read("color"), "blue")
    expect("Ctrl-C stops it", cluster.stop(SIGINT), 0)
