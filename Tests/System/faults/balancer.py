"""Follows "One name for all members" of one-address.md: a secure cluster behind HAProxy, whose members fail in turn."""

import json
import os
import re
import signal
from pathlib import Path

from holdfast_client import Client

from harness import Endpoint, Lab, Process, attempt, expect, programs, run, skip, wait_until
from harness.examples import example, task_page
from harness.namespaces import Network, private_hosts, private_network

NAME, PROBE_PORT = "store.example", 2381
# Long enough for a slow machine. The locks outlast it only if their renewals pass the balancer.
TTL_SECONDS = 20


def block(containing: str, page: str = "one-address.md") -> str:
    return str(example(task_page(page), "text", containing))


def as_operator(text: str) -> str:
    return run("bash", "-ec", f". prod/operator/env\n{text}", stdin="secret\n", environment={"HOLDFAST_TIMEOUT": "60s"})


class Machines:
    """The members of the page, and HAProxy on the machine of the test."""

    def __init__(self, lab: Lab) -> None:
        self.lab, self.network = lab, Network()
        self.addresses = {name: self.network.add_machine() for name in ["m1", "m2", "m3"]}
        run("bash", "-ec", block("m1=", "setup.md").strip() + " --in-place")
        self.members = {name: self.start(name) for name in self.addresses}
        as_operator(block("auth enable", "setup.md") + block("cert issue", "setup.md")
                    + "holdfast user passwd shop <<< secret")
        as_operator(block("--balancer"))
        for name in self.addresses:
            self.members[name].stop()
            self.members[name] = self.start(name)
            as_operator(f"holdfast get key --endpoints https://{self.addresses[name]}:2379")
        Path("haproxy.cfg").write_text(block("listen holdfast"))
        self.haproxy = lab.start("haproxy", programs.haproxy(), "-db", "-f", "haproxy.cfg")

    def start(self, name: str) -> Process:
        return self.lab.start(name, *self.network.inside(self.addresses[name]), self.lab.holdfast, "serve",
                              "--config-file", f"prod/members/{name}/holdfast.yaml")

    def wait_until_used(self, *names: str) -> None:
        """Waits until HAProxy uses these members, and no others."""
        def used() -> set[str]:
            states = dict(re.findall(r"Server holdfast/(\w+) is (UP|DOWN)", self.haproxy.output()))
            return {name for name in self.members if states.get(name, "UP") == "UP"}

        wait_until(f"HAProxy uses {names}", lambda: used() == set(names))


def become_application() -> None:
    variables = run("bash", "-ec", f". prod/users/shop/env\n{block('export HOLDFAST_ENDPOINTS')}env")
    os.environ.update(re.findall(r"^(HOLDFAST_\w+)=(.*)", variables, re.MULTILINE), HOLDFAST_TIMEOUT="60s")
    for ours, theirs in {"ENDPOINTS": "ENDPOINTS", "CACERT": "CACERT", "CERT": "CERT", "CERT_KEY": "KEY"}.items():
        os.environ[f"ETCDCTL_{theirs}"] = os.environ[f"HOLDFAST_{ours}"]


def python_client() -> Client:
    os.environ["HOLDFAST_USER"] = "shop:secret"
    client = Client()
    del os.environ["HOLDFAST_USER"]
    return client


def test_page(lab: Lab) -> None:
    if os.geteuid() != 0 or not private_network() or not (hosts := private_hosts()):
        return skip("balancer: it needs root and namespaces")
    os.environ["PATH"] = f"{Path(lab.holdfast).parent}:{os.environ['PATH']}"
    machines, etcdctl = Machines(lab), programs.etcd_3_5().client
    wait_until("`check` finds no problem",
               lambda: attempt("bash", "-c", ". prod/operator/env; holdfast check").returncode == 0)
    become_application()

    hosts.set(NAME, *machines.addresses.values())
    for program in [lab.holdfast, etcdctl]:
        run(program, "put", "shop/hidden-key", "hidden-value", "--command-timeout", "60s")
    probes = Endpoint(PROBE_PORT, machines.addresses["m1"])
    expect("the port for probes shows no key", "hidden" in probes.fetch("/metrics")[1], False)
    expect("and has neither the API nor the page", [probes.fetch("/v3/kv/range", "{}")[0], probes.fetch("/")[0]],
           [404, 404])

    hosts.set(NAME, "10.9.0.254")
    tools = {"holdfast": lab.holdfast, "etcdctl": etcdctl}
    first = json.loads(run(lab.holdfast, "get", "shop/step", "-w", "json"))["header"]["revision"] + 1
    watches = [lab.start(f"{name}-watch", program, "watch", "shop/step", "--rev", first)
               for name, program in tools.items()]
    holders = [lab.start(f"{name}-lock", program, "lock", f"shop/{name}", "--ttl", ttl)
               for (name, program), ttl in zip(tools.items(), [f"{TTL_SECONDS}s", f"{TTL_SECONDS}"], strict=True)]
    for holder in holders:
        holder.wait_for_output(r"^(\d+|shop/\S+)\n")
    written: list[str] = []

    with (python_client() as python, python.lock("shop/python", ttl=TTL_SECONDS),
          python.watch("shop/step", after=python.get_prefix("shop/step")) as events):
        def expect_service(state: str, *healthy: str) -> None:
            new = [f"{state}: {client}" for client in ["holdfast", "Python", "etcdctl"]]
            run(lab.holdfast, "put", "shop/step", new[0])
            python.put("shop/step", new[1])
            # etcdctl does not retry a write that has gone to a sick member.
            machines.wait_until_used(*healthy)
            run(etcdctl, "put", "shop/step", new[2], "--command-timeout", "60s", "--dial-timeout", "60s")
            written.extend(new)
            expect(f"{state}: Python watches", [next(events).value.decode() for _ in new], new)
            for watch in watches:
                watch.wait_for_output(new[-1])
                expect(f"{watch.log.stem} has each event once", re.findall(r"shop/step\n(.*)", watch.output()), written)

        expect_service("all are healthy", *machines.members)
        # One of them leads, and each stream is at one of them.
        for name, member in machines.members.items():
            member.send_signal(signal.SIGSTOP)
            expect_service(f"{name} is frozen", *machines.members.keys() - {name})
            member.send_signal(signal.SIGCONT)
            machines.wait_until_used(*machines.members)
        machines.members["m1"].stop(signal.SIGKILL)
        expect_service("m1 is killed", "m2", "m3")

        lease = run(lab.holdfast, "lease", "grant", TTL_SECONDS).split()[1]
        wait_until("a lease without renewals expires", lambda: lease not in as_operator("holdfast lease list"))
        expect_service("after a TTL", "m2", "m3")
        expect("the commands still hold", [holder.is_running() for holder in holders], [True, True])
        expect("all locks are taken", [attempt(lab.holdfast, "lock", f"shop/{name}", "--wait", "0s", "--", "true")
                                       .returncode for name in [*tools, "python"]], [75] * 3)
    return None
