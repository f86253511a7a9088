"""The Python client rejects a revoked member, also beside packages that replace parts of the module `ssl`."""

import shutil
import sys

from harness import Lab, attempt, expect, free_port, run, wait_until

PATCHES = {
    "truststore": "import truststore; truststore.inject_into_ssl()",
    "eventlet": "import eventlet; eventlet.monkey_patch()",
    "gevent": "from gevent import monkey; monkey.patch_all()",
}
READ = "from holdfast_client import Client; Client().get('key')"
READ_IN_LOOP = "import asyncio; from holdfast_client import AsyncClient; asyncio.run(AsyncClient().get('key'))"
PROGRAMS = {name: f"{patch}; {READ}" for name, patch in PATCHES.items()}
PROGRAMS["truststore under asyncio"] = f"{PATCHES['truststore']}; {READ_IN_LOOP}"


def error_of(endpoint: str, timeout: str, *command: str) -> str:
    """The last line of the operator's command; empty if it succeeds."""
    script = f'. prod/operator/env && HOLDFAST_ENDPOINTS={endpoint} HOLDFAST_TIMEOUT={timeout} exec "$@"'
    done = attempt("bash", "-c", script, "-", *command)
    return done.stderr.strip().splitlines()[-1] if done.returncode else ""


def test_replaced_ssl(lab: Lab) -> None:
    port = free_port()
    run(lab.holdfast, "setup", "prod", "--in-place", "--members", f"m1=127.0.0.1:{port}")
    for file in ["server.crt", "server.key"]:
        shutil.copy(f"prod/members/m1/{file}", file)
    lab.start("m1", lab.holdfast, "serve", "--config-file", "prod/members/m1/holdfast.yaml")
    old = f"https://127.0.0.1:{free_port()}"
    flags = ["--listen-client-urls", old, "--listen-peer-urls", f"http://127.0.0.1:{free_port()}"]
    lab.start("old", lab.holdfast, "serve", *flags, "--cert-file", "server.crt", "--key-file", "server.key")
    for name, program in PROGRAMS.items():
        expect(f"with {name} it accepts a valid certificate", error_of(old, "60s", sys.executable, "-c", program), "")
    revoke = [lab.holdfast, "cert", "revoke", "prod/members/m1"]
    expect("the certificate is revoked", error_of(f"https://127.0.0.1:{port}", "60s", *revoke), "")
    for name, program in PROGRAMS.items():

        def result(program: str = program) -> str | None:
            """None if no handshake has ended in time."""
            error = error_of(old, "1s", sys.executable, "-c", program)
            return "rejected" if "certificate revoked" in error else None if error else "accepted"

        expect(f"with {name} it rejects the old one", wait_until("a handshake ends in time", result), "rejected")
