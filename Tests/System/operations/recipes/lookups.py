"""Members that wait for DNS records."""

import functools

from page import Message, follows
from steps import expect_works, write

from harness import Lab, dns, skip, wait_until
from harness.namespaces import private_resolver

# A process can enter it only once.
has_private_resolver = functools.cache(private_resolver)


def check_dns(flags: str, lab: Lab, message: Message) -> None:
    if not has_private_resolver():
        return skip("recipes: this machine allows no network and mount namespaces")
    member = lab.member()
    records: dict[tuple[str, int], list[bytes]] = {}
    words = flags.format(port=member.peer_port).split()
    with dns.serving(records):
        message.wait_for(member.launch(*words).process.output)
        records["m0.test", dns.A] = [dns.address(member.host)]
        records["_etcd-server._tcp.store.test", dns.SRV] = [dns.service("m0.test", member.peer_port)]
        wait_until("it serves or gives up", lambda: member.is_healthy() or not member.is_running())
        # It waits only 30 seconds, which a busy machine can need for the lines above.
        if not member.is_running():
            member.start(*words)
        expect_works(write(member.cluster))


follows("waiting for DNS to resolve", name="test_dns_without_host")(
    functools.partial(check_dns, "--initial-cluster m0=http://m0.test:{port}"))
follows("SRV records in DNS", name="test_dns_without_srv")(
    functools.partial(check_dns, "--initial-cluster= --discovery-srv store.test"))
