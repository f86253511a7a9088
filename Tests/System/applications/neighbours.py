"""Unmodified programs that keep their state in etcd, on a cluster whose members are killed meanwhile."""

import contextlib
import json
import signal
import socket
import struct
from collections.abc import Iterator
from pathlib import Path

from harness import Cluster, Endpoint, Lab, Member, attempt, expect, free_port, run, wait_until
from harness.checks import DEADLINE_SECONDS
from harness.programs import from_conda

TIMEOUT = f"{DEADLINE_SECONDS}s"


def each_down(cluster: Cluster) -> Iterator[Member]:
    """Yields each member while it is killed."""
    for member in cluster:
        member.kill()
        yield member
        member.start()
        wait_until(f"{member.name} is ready again", lambda member=member: member.fetch("/readyz")[0] == 200)


def put(cluster: Cluster, key: str, value: str) -> None:
    run("etcdctl", "--endpoints", cluster.endpoints, "--dial-timeout", TIMEOUT, "--command-timeout", TIMEOUT,
        "put", key, value)


def look_up(port: int) -> str | None:
    """The address of web.example.org."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client, contextlib.suppress(OSError):
        client.settimeout(2)
        query = struct.pack(">6H", 7, 0x100, 1, 0, 0, 0) + b"\3web\7example\3org\0" + struct.pack(">2H", 1, 1)
        client.sendto(query, ("127.0.0.1", port))
        return socket.inet_ntoa(client.recv(512)[-4:])
    return None


def test_coredns_serves_changes(lab: Lab) -> None:
    cluster, port = lab.cluster().start(), free_port()
    Path("Corefile").write_text(f"""example.org:{port} {{
        bind 127.0.0.1
        etcd {{
            path /skydns
            endpoint {" ".join(member.url for member in cluster)}
        }}
    }}""")
    lab.start("coredns", from_conda("neighbours", "coredns"), "-conf", "Corefile")

    def publish(address: str) -> None:
        put(cluster, "/skydns/org/example/web", json.dumps({"host": address, "ttl": 60}))
        wait_until(f"CoreDNS responds with {address}", lambda: look_up(port) == address)

    publish("10.1.2.3")
    for number, _ in enumerate(each_down(cluster)):
        publish(f"10.1.2.{number}")


def test_traefik_receives_changes(lab: Lab) -> None:
    cluster, api = lab.cluster().start(), Endpoint(free_port())

    def add_router(name: str) -> None:
        put(cluster, f"traefik/http/routers/{name}/rule", f"Host(`{name}.example`)")
        put(cluster, f"traefik/http/routers/{name}/service", "shop")

    def wait_for_router(name: str) -> None:
        wait_until(f"Traefik has the router {name}",
                   lambda: f"{name}@etcd" in attempt("curl", "-sS", f"{api.url}/api/http/routers").stdout)

    put(cluster, "traefik/http/services/shop/loadbalancer/servers/0/url", f"http://127.0.0.1:{free_port()}")
    add_router("first")
    lab.start("traefik", from_conda("neighbours", "traefik"), f"--providers.etcd.endpoints={cluster.endpoints}",
              "--global.checknewversion=false", "--api.insecure=true", f"--entrypoints.traefik.address={api.endpoint}",
              f"--entrypoints.web.address=127.0.0.1:{free_port()}")
    wait_for_router("first")
    for member in each_down(cluster):
        add_router(member.name)
        wait_for_router(member.name)


def test_seaweedfs_keeps_files(lab: Lab) -> None:
    cluster, filer = lab.cluster().start(), Endpoint(free_port())
    Path("filer.toml").write_text(f'[etcd]\nenabled = true\nservers = "{cluster.endpoints}"\ntimeout = "{TIMEOUT}"\n')
    Path("files").mkdir()
    # By default its gRPC ports are 10,000 above the others, where they are not reserved.
    ports = ["master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port.grpc"]
    lab.start("weed", from_conda("neighbours", "weed"), "server", "-dir=files", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
              "-metricsPort=0", "-filer", f"-filer.port={filer.port}", *(f"-{name}={free_port()}" for name in ports))

    def write(name: str) -> None:
        upload = ["curl", "-fsS", "-m", 30, "-F", f"file=@-;filename={name}", f"{filer.url}/shelf/"]
        wait_until(f"SeaweedFS writes the file {name}", lambda: attempt(*upload, stdin=name).returncode == 0)

    write("first")
    for member in each_down(cluster):
        write(member.name)
    expect("SeaweedFS has kept a file", filer.fetch("/shelf/m1"), (200, "m1"))


class Vault:
    def __init__(self, cluster: Cluster, name: str) -> None:
        address, peer_address = f"127.0.0.1:{free_port()}", f"127.0.0.1:{free_port()}"
        store = ",".join(member.url for member in cluster)
        Path(f"{name}.json").write_text(json.dumps({
            "storage": {"etcd": {"address": store, "etcd_api": "v3", "ha_enabled": "true", "request_timeout": TIMEOUT}},
            "listener": [{"tcp": {"address": address, "cluster_address": peer_address, "tls_disable": 1}}],
            "api_addr": f"http://{address}", "cluster_addr": f"https://{peer_address}", "disable_mlock": True,
        }))
        self.program, self.environment = from_conda("neighbours", "vault"), {"VAULT_ADDR": f"http://{address}"}
        self.process = cluster.lab.start(name, self.program, "server", "-config", f"{name}.json")
        self.process.wait_for_output("Vault server started")

    def run(self, *words: str) -> str:
        return run(self.program, *words, environment=self.environment)

    def attempt(self, *words: str) -> str:
        return attempt(self.program, *words, environment=self.environment).stdout

    def unseal(self, secrets: dict) -> None:
        self.environment["VAULT_TOKEN"] = secrets["root_token"]
        self.run("operator", "unseal", secrets["unseal_keys_hex"][0])


def test_second_vault_takes_over(lab: Lab) -> None:
    cluster = lab.cluster().start()
    first, second = Vault(cluster, "first"), Vault(cluster, "second")
    secrets = json.loads(first.run("operator", "init", "-key-shares=1", "-key-threshold=1", "-format=json"))
    first.unseal(secrets)
    wait_until("the first Vault is active", lambda: "Success" in first.attempt("secrets", "enable", "-path=kv", "kv"))
    second.unseal(secrets)
    for member in each_down(cluster):
        first.run("kv", "put", "kv/last", f"value={member.name}")
    first.process.stop(signal.SIGKILL)
    wait_until("the second Vault takes over", lambda: second.attempt("kv", "get", "-field=value", "kv/last") == "m2")
