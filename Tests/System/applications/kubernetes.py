"""Kubernetes stores its state in a cluster of three, over TLS and with the flags that kubeadm gives etcd."""

import json
import re

from harness import Lab, attempt, expect, wait_until
from harness.certificates import Authority
from harness.checks import DEADLINE_SECONDS
from harness.kubernetes import APIServer, program


def test_kubernetes_does_not_notice_killed_members(lab: Lab) -> None:
    """An unmodified API server and controller manager make the pods of a deployment while each member is killed."""
    authority = Authority(lab.folder, "authority")
    own, client = authority.issue("member"), authority.issue("client", "kube-apiserver-etcd-client", "clientAuth")
    cluster = lab.cluster(tls=authority.client_context(client), peer_scheme="https", flags=[
        "--cert-file", own.file, "--key-file", own.key, "--trusted-ca-file", authority.file, "--client-cert-auth=true",
        "--peer-cert-file", own.file, "--peer-key-file", own.key, "--peer-trusted-ca-file", authority.file,
        "--peer-client-cert-auth=true", "--snapshot-count=10000", "--feature-gates=InitialCorruptCheck=true",
        "--watch-progress-notify-interval=5s",
    ]).start()
    server = APIServer(lab, [member.url for member in cluster]).start(
        "--etcd-cafile", authority.file, "--etcd-certfile", client.file, "--etcd-keyfile", client.key,
        "--authorization-mode=RBAC")
    # The controller manager exits if it cannot renew its lease, by default within 10 s.
    lab.start("controllers", program("kube-controller-manager"), "--kubeconfig", server.config, "--secure-port=0",
              "--service-account-private-key-file", server.accounts_key,
              f"--leader-elect-renew-deadline={DEADLINE_SECONDS}s",
              f"--leader-elect-lease-duration={2 * DEADLINE_SECONDS}s")

    def wait_for_pods(count: int) -> None:
        def has_pods() -> bool:
            status, body = server.call("GET", "/api/v1/namespaces/shop/pods")
            return status == 200 and len(json.loads(body)["items"]) == count

        wait_until(f"the deployment has {count} pods", has_pods)

    def have_one_hash() -> bool:
        done = attempt("etcdctl", "--endpoints", cluster.endpoints, "--cacert", authority.file, "--cert", client.file,
                       "--key", client.key, "endpoint", "hashkv")
        return done.returncode == 0 and len({line.split(", ")[-1] for line in done.stdout.splitlines()}) == 1

    server.kubectl("create", "namespace", "shop")
    server.kubectl("create", "deployment", "web", "-n", "shop", "--image=nginx", "--replicas=5")
    wait_for_pods(5)
    for replicas, member in enumerate(cluster, start=6):
        member.kill()
        server.kubectl("scale", "deployment", "web", "-n", "shop", f"--replicas={replicas}")
        wait_for_pods(replicas)
        member.start()
        wait_until(f"{member.name} is ready again", lambda member=member: member.fetch("/readyz")[0] == 200)
    errors = re.findall(".*(?:watch chan error|etcdserver:).*", server.process.output())
    # The outcome of a write that a leader has when it is killed is unknown. That is the right response.
    expect("the API server logs no other error of the store",
           [line for line in errors if "possibly due to previous leader failure" not in line], [])
    server.kubectl("delete", "namespace", "shop", f"--timeout={DEADLINE_SECONDS}s")
    wait_until("the members have the same hash", have_one_hash)
