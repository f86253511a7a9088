"""Members that know each other only by host names, in an /etc/hosts or at a DNS server of their own."""

from signal import SIGCONT, SIGSTOP

from harness import Lab, Member, attempt, dns, expect, run, skip, wait_until
from harness.namespaces import private_hosts, private_resolver
from harness.writer import FAILOVER_SECONDS, Baseline, Writer


def place(member: Member, address: str) -> None:
    """Each member listens at an address of its own, and all on the same ports."""
    member.port, member.peer_port = member.cluster[0].port, member.cluster[0].peer_port
    member.host, member.listen_address = member.name, address
    member.peer_url = f"http://{member.name}:{member.peer_port}"


def test_members_find_each_other_by_name(lab: Lab) -> None:
    if not (hosts := private_hosts()):
        return skip("names: this machine allows no mount namespaces")

    def holdfast(endpoints: str, *words: str) -> str:
        return run(lab.holdfast, *words, "--endpoints", endpoints, "--timeout", "60s")

    def greeting(host: str) -> str:
        return holdfast(f"{host}:{first.port}", "get", "greeting", "--print-value-only").strip()

    cluster = lab.cluster()
    first, second, third = cluster
    hosts.set(first.name, "127.0.0.11")
    hosts.set(second.name, "127.0.0.12")
    for number, member in enumerate(cluster):
        place(member, f"127.0.0.{11 + number}")
    for member in cluster:
        member.launch()
    first.process.wait_for_output(f"cannot look up {third.name}")
    # Nothing listens at the first of the two addresses.
    hosts.set(third.name, "127.0.0.93", "127.0.0.13")
    for member in cluster:
        member.wait_until_ready()
    holdfast(cluster.endpoints, "put", "greeting", "hello")

    hosts.set("any", "127.0.0.11", "127.0.0.12", "127.0.0.13")
    name = f"any:{first.port}"
    expect("a command about members visits each address", len(holdfast(name, "endpoint", "status").splitlines()), 3)
    wait_until("check finds nothing", lambda: attempt(lab.holdfast, "check", "--endpoints", name).returncode == 0)
    closed = attempt(lab.holdfast, "check", "--endpoints", f"{first.endpoint},127.0.0.93:1", "--timeout", "2s")
    expect("it names an endpoint that fails", closed.returncode != 0 and "127.0.0.93:1" in closed.stdout)
    first.process.send_signal(SIGSTOP)
    expect("a client leaves an address that accepts connections and never responds", greeting("any"), "hello")
    first.process.send_signal(SIGCONT)
    first.wait_until_ready()

    with Baseline(lab, lab.holdfast) as baseline, Writer(lab.holdfast, cluster.endpoints) as writer:
        writer.wait_for_writes()
        added = cluster.add()
        place(added, "127.0.0.14")
        hosts.set(added.name, "127.0.0.14")
        holdfast(writer.endpoints, "member", "add", added.name, "--peer-urls", added.peer_url)
        added.start("--initial-cluster-state", "existing")
        expect("a new member finds the others, and itself, by name", greeting(added.name), "hello")

        first.kill()
        place(first, "127.0.0.21")
        hosts.set(first.name, "127.0.0.21")
        first.launch(among=[first, second, third]).wait_until_ready()
        expect("a member returns at another address of its name", greeting("127.0.0.21"), "hello")
        writer.wait_for_writes()
        baseline.expect_within("the longest wait of a write", writer.longest_wait(), FAILOVER_SECONDS)
    expect("no write failed", writer.errors, [])
    expect("the others needed no restart", second.is_running() and third.is_running())


def test_discovery_uses_the_search_list(lab: Lab) -> None:
    # As in a pod of Kubernetes. The first domain has no records.
    if not private_resolver("search other.test shop.test\noptions ndots:5 timeout:30"):
        return skip("names: this machine allows no network and mount namespaces")
    cluster, records = lab.cluster(), {}
    for number, member in enumerate(cluster):
        place(member, f"127.0.0.{11 + number}")
        member.host = f"{member.name}.store.shop.test"
        member.peer_url = f"http://{member.host}:{member.peer_port}"
        records[member.host, dns.A] = [dns.address(member.listen_address)]
    for service, port in [("server", cluster[0].peer_port), ("client", cluster[0].port)]:
        records[f"_etcd-{service}._tcp.store.shop.test", dns.SRV] = [dns.service(one.host, port) for one in cluster]

    with dns.serving(records):
        for member in cluster:
            member.launch("--initial-cluster", "", "--discovery-srv", "store")
        for member in cluster:
            member.wait_until_ready()
        put = [lab.holdfast, "put", "greeting", "hello", "--timeout", "60s", "--discovery-srv"]
        for domain in ["store", "store.shop.test", "store.shop.test."]:
            expect(f"a client finds {domain}", run(*put, domain), "OK\n")
        expect("the members are one cluster", {member.get("greeting") for member in cluster}, {"hello"})
        for domain in ["store.", "absent"]:
            expect(f"a client does not find {domain}", "--discovery-srv: " in attempt(*put, domain).stderr)
    return None
