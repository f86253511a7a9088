"""A Kubernetes API server, and two clients for it."""

import contextlib
import http.client
import json
import ssl
from collections.abc import Iterable
from typing import Self

from .checks import DEADLINE_SECONDS, Failure, Word, run, wait_until
from .lab import Lab
from .ports import free_port
from .programs import from_conda

TOKEN = "secret"


def program(name: str) -> str:
    return from_conda("kubernetes", name)


class APIServer:
    """It keeps its state at the URLs in `store`. `config` is the kubeconfig file of its administrator."""

    def __init__(self, lab: Lab, store: Iterable[str]) -> None:
        self.lab, self.store, self.port = lab, ",".join(store), free_port()
        self.config, self.accounts_key = lab.folder / "kubeconfig", lab.folder / "accounts.key"
        # The server makes its own certificate.
        server = {"server": f"https://127.0.0.1:{self.port}", "insecure-skip-tls-verify": True}
        self.config.touch(0o600)
        self.config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "here",
            "clusters": [{"name": "here", "cluster": server}], "users": [{"name": "admin", "user": {"token": TOKEN}}],
            "contexts": [{"name": "here", "context": {"cluster": "here", "user": "admin"}}],
        }))

    def start(self, *flags: Word) -> Self:
        run("openssl", "genrsa", "-out", self.accounts_key, 2048)
        (self.lab.folder / "tokens.csv").write_text(f"{TOKEN},admin,admin,system:masters\n")
        self.process = self.lab.start(
            "apiserver", program("kube-apiserver"), f"--etcd-servers={self.store}", f"--secure-port={self.port}",
            "--bind-address=127.0.0.1", "--advertise-address=10.0.0.1", "--endpoint-reconciler-type=none",
            "--service-cluster-ip-range=10.96.0.0/16", "--cert-dir=served", "--token-auth-file=tokens.csv",
            "--service-account-issuer=https://kubernetes.default.svc",
            f"--service-account-key-file={self.accounts_key}",
            f"--service-account-signing-key-file={self.accounts_key}", *flags)
        wait_until("the API server is ready",
                   lambda: not self.process.is_running() or self.call("GET", "/readyz")[0] == 200)
        if not self.process.is_running():
            raise Failure(f"the API server ended with {self.process.returncode} before it was ready")
        return self

    def call(self, method: str, path: str, body: object = None) -> tuple[int, bytes]:
        """The status and the body of the response. The status is 0 if there is no response."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        headers = {"Authorization": f"Bearer {TOKEN}",
                   "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=DEADLINE_SECONDS, context=context)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, response.read()
        return 0, b""

    def kubectl(self, *words: Word) -> str:
        return run(program("kubectl"), "--kubeconfig", self.config, "--cache-dir", self.lab.folder / "cache", *words)
