"""Facts about starting a member. Each function tries one thing with one program and says in a few words what came of it."""

import http.client
import json
import os
import pathlib
import socket
import ssl
import subprocess
import sys
import time

from facts_list import fact
from harness import free_port
from trials import START_SECONDS, NotTried, ask, b64, is_healthy, waits_for


def variables(flags, prefix="ETCD_"):
    return {prefix + name.upper().replace("-", "_"): str(value) for name, value in flags.items()}


def members_seen(trial, address, wanted):
    """How many members a member lists, once that is what is wanted or the time is over."""
    def count():
        try:
            return len(ask(address, "/v3/cluster/member/list", {}, timeout=3)[1].get("members", []))
        except (OSError, http.client.HTTPException, AttributeError):
            return 0
    return wanted if waits_for(lambda: count() == wanted) else count()


@fact("ETCD_ variables instead of flags", "serves")
def from_variables(trial):
    flags = trial.flags()
    return trial.outcome(trial.start(environment=variables(flags)), flags["listen-client-urls"])


def client_address(flags):
    return flags["listen-client-urls"].split("//")[1]


@fact("three members from ETCD_ variables with host names", "a cluster of 3")
def cluster_from_variables(trial):
    members = trial.three([trial.host(f"127.0.0.{n + 11}") for n in range(3)])
    for one in members:
        trial.start(environment=variables(one))
    return f"a cluster of {members_seen(trial, client_address(members[0]), 3)}"


@fact("a host name that DNS has only after three seconds", "a cluster of 3")
def late_name(trial):
    hosts = [trial.host("127.0.0.11"), trial.host("127.0.0.12"), trial.host()]
    members = trial.three(hosts)
    for one in members:
        trial.start(one, log=one["name"])
    time.sleep(3)
    trial.move(hosts[2], "127.0.0.13")
    return f"a cluster of {members_seen(trial, client_address(members[0]), 3)}"


@fact("a member that comes back at another address of its name", "found by the others")
def moved_name(trial):
    hosts = [trial.host(f"127.0.0.{n + 11}") for n in range(3)]
    members = trial.three(hosts)
    processes = [trial.start(one) for one in members]
    for one in members:
        if members_seen(trial, client_address(one), 3) != 3:
            return "no cluster begins"
    processes[0].stop()
    trial.move(hosts[0], "127.0.0.31")
    back = {name: value.replace("127.0.0.11", "127.0.0.31") for name, value in members[0].items()}
    trial.start(back)
    # Only with another member can it read the newest state.
    return "found by the others" if members_seen(trial, client_address(back), 3) == 3 else "alone"


@fact("HOLDFAST_ variables instead of flags", "serves", alone=True)
def from_own_variables(trial):
    flags = trial.flags()
    return trial.outcome(trial.start(environment=variables(flags, "HOLDFAST_")), flags["listen-client-urls"])


@fact("ETCD_SNAPSHOT_COUNT=many", "does not start, names it")
def wrong_variable(trial):
    outcome, _ = trial.serve(environment={"ETCD_SNAPSHOT_COUNT": "many"})
    return outcome + (", names it" if "snapshot-count" in trial.said().lower().replace("_", "-") else "")


def named(trial, url, *words):
    """Which name a member that serves has, and whether its log has all these words."""
    name = ask(url.split("//")[1], "/v3/cluster/member/list", {})[1]["members"][0].get("name")
    return f"{name} counts" + (", warns" if all(word in trial.said() for word in words) else "")


@fact("--name=flag and ETCD_NAME=variable", "flag counts, warns")
def both(trial):
    outcome, url = trial.serve(trial.flags("flag"), environment={"ETCD_NAME": "variable"})
    return named(trial, url, "ETCD_NAME") if outcome == "serves" else outcome


@fact("HOLDFAST_NAME=ours and ETCD_NAME=theirs", "ours counts, warns", alone=True)
def two_variables(trial):
    flags = trial.flags("ours")
    del flags["name"]
    outcome, url = trial.serve(flags, environment={"HOLDFAST_NAME": "ours", "ETCD_NAME": "theirs"})
    return named(trial, url, "HOLDFAST_NAME", "ETCD_NAME") if outcome == "serves" else outcome


@fact("ETCD_PORT=tcp://…, as Kubernetes sets for a service", "serves, warns")
def kubernetes_variable(trial):
    outcome, _ = trial.serve(environment={"ETCD_PORT": "tcp://10.0.0.1:2379", "ETCD_SERVICE_HOST": "10.0.0.1"})
    return outcome + (", warns" if "ETCD_PORT" in trial.said() else "")


@fact("ETCD_ variables that lead away from data in ./default.holdfast", "does not start, names both", alone=True)
def two_directories(trial):
    flags = trial.flags("default")
    first = trial.start({**flags, "data-dir": "default.holdfast"})
    assert trial.outcome(first, flags["listen-client-urls"]) == "serves"
    first.stop()
    outcome = trial.outcome(trial.start(environment=variables({**flags, "data-dir": "new"}), log="second"), flags["listen-client-urls"])
    return outcome + (", names both" if " new," in trial.said("second") and "default.holdfast" in trial.said("second") else "")


def yaml(flags):
    return "".join(f"{name}: {json.dumps(value)}\n" for name, value in flags.items())


@fact("--config-file with YAML", "serves")
def yaml_file(trial):
    flags = trial.flags()
    with open(trial.path("member.yaml"), "w") as file:
        file.write("# Of one member.\n" + yaml(flags))
    return trial.outcome(trial.start({"config-file": trial.path("member.yaml")}), flags["listen-client-urls"])


@fact("ETCD_CONFIG_FILE with JSON", "serves")
def json_file(trial):
    flags = trial.flags()
    with open(trial.path("member.json"), "w") as file:
        json.dump(flags, file)
    return trial.outcome(trial.start(environment={"ETCD_CONFIG_FILE": trial.path("member.json")}), flags["listen-client-urls"])


def with_file(trial, lines, **options):
    with open(trial.path("member.yaml"), "w") as file:
        file.write(lines)
    return trial.start({"config-file": trial.path("member.yaml"), **options})


@fact("a flag beside that file", "file counts, warns")
def flag_beside_file(trial):
    flags = trial.flags("file")
    outcome = trial.outcome(with_file(trial, yaml(flags), name="flag"), flags["listen-client-urls"])
    return named(trial, flags["listen-client-urls"], "ignored") if outcome == "serves" else outcome


@fact("client-transport-security in that file", "serves")
def nested_keys(trial):
    self_signed(trial)
    flags = trial.flags(scheme="https")
    section = "client-transport-security:\n  cert-file: a.crt\n  key-file: a.key\n"
    return trial.outcome(with_file(trial, yaml(flags) + section), flags["listen-client-urls"])


@fact("a misspelt key in that file", "serves, names its line")
def misspelt(trial):
    flags = trial.flags()
    outcome = trial.outcome(with_file(trial, yaml(flags) + "snapshot-cuont: 5\n"), flags["listen-client-urls"])
    return outcome + (", names its line" if "snapshot-cuont" in trial.said() and f"line {len(flags) + 1}" in trial.said() else "")


def again(trial, **changed):
    """A member that is started, stopped, and started with something changed."""
    flags = trial.flags()
    first = trial.start(flags)
    assert trial.outcome(first, flags["listen-client-urls"]) == "serves"
    first.stop()
    return trial.serve({**flags, **changed})[0]


@fact("started again with another --initial-cluster", "serves")
def other_list(trial):
    peer = f"http://127.0.0.1:{free_port()}"
    return again(trial, **{"initial-cluster": f"m0={peer},m1=http://127.0.0.1:{free_port()}", "initial-advertise-peer-urls": peer})


@fact("started again at another peer address", "serves, says how to tell the others")
def other_address(trial):
    peer = f"http://127.0.0.1:{free_port()}"
    outcome = again(trial, **{"listen-peer-urls": peer, "initial-advertise-peer-urls": peer, "initial-cluster": f"m0={peer}"})
    return outcome + (", says how to tell the others" if "member update" in trial.said() else "")


@fact("started again with --initial-cluster-state=existing", "serves")
def other_state(trial):
    return again(trial, **{"initial-cluster-state": "existing"})


@fact("0.0.0.0 as advertised address of a cluster of one", "serves")
def any_address(trial):
    flags = trial.flags()
    client, peer = (flags[name].replace("127.0.0.1", "0.0.0.0") for name in ("advertise-client-urls", "initial-advertise-peer-urls"))
    return trial.serve({**flags, "advertise-client-urls": client, "initial-advertise-peer-urls": peer, "initial-cluster": f"m0={peer}"})[0]


@fact("0.0.0.0 as peer URL in a cluster of three", "does not start, says so")
def any_address_of_three(trial):
    members = trial.three()
    peer = members[0]["initial-advertise-peer-urls"]
    members = [{name: value.replace(peer, peer.replace("127.0.0.1", "0.0.0.0")) for name, value in one.items()} for one in members]
    processes = [trial.start(one) for one in members]
    outcome = trial.outcome(processes[0], members[0]["listen-client-urls"])
    return outcome + (", says so" if "0.0.0.0" in trial.said() and outcome != "serves" else "")


class UnixConnection(http.client.HTTPConnection):
    def __init__(self, path):
        super().__init__("localhost", timeout=2)
        self.path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(2)
        self.sock.connect(self.path)


class SecureUnixConnection(UnixConnection):
    def connect(self):
        super().connect()
        self.sock = ssl._create_unverified_context().wrap_socket(self.sock)


@fact("clients at a unix:// URL", "serves")
def unix_socket(trial):
    return serves_at_path(trial, "unix", UnixConnection)


@fact("clients at a unixs:// URL", "serves")
def secure_unix_socket(trial):
    self_signed(trial)
    return serves_at_path(trial, "unixs", SecureUnixConnection, **{"cert-file": "a.crt", "key-file": "a.key"})


def serves_at_path(trial, scheme, kind, **more):
    path = trial.path("client.sock")
    process = trial.start({**trial.flags(), "listen-client-urls": f"{scheme}://{path}", **more})

    def serves():
        try:
            connection = kind(path)
            connection.request("GET", "/health")
            return b"true" in connection.getresponse().read()
        except (OSError, http.client.HTTPException):
            return False
    return trial.outcome_by(process, serves)


@fact("--max-request-bytes of 10 MiB, and a value of 9 MiB", "stored")
def large_requests(trial):
    outcome, url = trial.serve({**trial.flags(), "max-request-bytes": 10 << 20})
    if outcome != "serves":
        return outcome
    return "stored" if ask(url.split("//")[1], "/v3/kv/put", {"key": b64("a"), "value": b64("x" * (9 << 20))})[0] == 200 else "refused"


@fact("--max-request-bytes of 1 GiB", "serves, names the limit", alone=True)
def huge_requests(trial):
    outcome, _ = trial.serve({**trial.flags(), "max-request-bytes": 1 << 30})
    return outcome + (", names the limit" if "max-request-bytes" in trial.said() else "")


@fact("--enable-pprof", "serves")
def profiling(trial):
    return trial.serve({**trial.flags(), "enable-pprof": "true"})[0]


def with_records(trial, **variables):
    if os.geteuid() != 0:
        raise NotTried("needs root")
    script = pathlib.Path(__file__).with_name("srv_records.py")
    done = subprocess.run(["unshare", "--net", "--mount", sys.executable, script, trial.program.path], capture_output=True, text=True, timeout=120,
                          env=trial.environment(variables))
    return done.stdout.strip() or done.stderr.strip().split("\n")[-1]


@fact("--discovery-srv", "serves")
def discovery(trial):
    return with_records(trial)


class ServiceManager:
    """What systemd receives from a unit."""

    def __init__(self, trial):
        self.listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.listener.bind(trial.path("notify"))
        self.listener.settimeout(1)
        self.variables = {"NOTIFY_SOCKET": trial.path("notify")}

    def hears(self, word, process, is_over):
        """Whether the word comes before three seconds in which nothing came and it was over."""
        patience, deadline = 3, time.monotonic() + START_SECONDS
        while patience and time.monotonic() < deadline:
            try:
                if word.encode() in self.listener.recv(4096):
                    return word
            except TimeoutError:
                patience -= process.poll() is not None or is_over()
        return "nothing"


@fact("systemd hears from a unit of Type=notify", "READY=1")
def notify(trial):
    manager, flags = ServiceManager(trial), trial.flags()
    return manager.hears("READY=1", trial.start(flags, environment=manager.variables), lambda: is_healthy(flags["listen-client-urls"]))


@fact("…when it stops", "STOPPING=1")
def notify_stop(trial):
    manager, flags = ServiceManager(trial), trial.flags()
    process = trial.start(flags, environment=manager.variables)
    if trial.outcome(process, flags["listen-client-urls"]) != "serves":
        return "does not serve"
    process.terminate()
    return manager.hears("STOPPING=1", process, lambda: False)


@fact("…with WatchdogSec=2", "WATCHDOG=1")
def notify_watchdog(trial):
    manager, flags = ServiceManager(trial), trial.flags()
    process = trial.start(flags, environment={**manager.variables, "WATCHDOG_USEC": "2000000"})
    if trial.outcome(process, flags["listen-client-urls"]) != "serves":
        return "does not serve"
    return manager.hears("WATCHDOG=1", process, lambda: True)


@fact("…while it waits for the other members", "EXTEND_TIMEOUT_USEC")
def notify_waiting(trial):
    manager, members = ServiceManager(trial), trial.three()
    return manager.hears("EXTEND_TIMEOUT_USEC", trial.start(members[0], environment=manager.variables), lambda: True)


# Quick to make.
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1")


def openssl(trial, *arguments):
    subprocess.run(["openssl", *arguments], check=True, capture_output=True, cwd=trial.directory, timeout=30)


def self_signed(trial):
    """Makes a.crt and a.key."""
    openssl(trial, "req", "-x509", *NEW_KEY, "-nodes", "-days", "2", "-subj", "/CN=localhost", "-keyout", "a.key", "-out", "a.crt")


@fact("a key file with a passphrase", "does not start, says how to remove it")
def passphrase(trial):
    openssl(trial, "req", "-x509", *NEW_KEY, "-passout", "pass:secret", "-days", "2", "-subj", "/CN=localhost",
            "-keyout", "a.key", "-out", "a.crt")
    outcome, _ = trial.serve({**trial.flags(scheme="https"), "cert-file": "a.crt", "key-file": "a.key"})
    words = trial.said().lower()
    return outcome + (", says how to remove it" if "passphrase" in words and "openssl" in words else "")


@fact("--auto-tls", "serves")
def auto_tls(trial):
    return trial.serve({**trial.flags(scheme="https"), "auto-tls": "true"})[0]


@fact("three members with --peer-auto-tls", "a cluster of 3")
def peer_auto_tls(trial):
    members = trial.three(peer_scheme="https")
    for one in members:
        trial.start({**one, "peer-auto-tls": "true"})
    return f"a cluster of {members_seen(trial, client_address(members[0]), 3)}"


REVOKING = """[ca]
default_ca = here
[here]
database = index
default_md = sha256
default_crl_days = 2
unique_subject = no
"""


def certificates(trial):
    """An authority, and certificates of it for a server and for two clients, `good` and `bad`."""
    openssl(trial, "req", "-x509", *NEW_KEY, "-nodes", "-days", "2", "-subj", "/CN=ca", "-keyout", "ca.key", "-out", "ca.crt")
    for serial, (name, usage) in enumerate((("server", "serverAuth"), ("good", "clientAuth"), ("bad", "clientAuth")), 2):
        openssl(trial, "req", *NEW_KEY, "-nodes", "-subj", f"/CN={name}", "-keyout", f"{name}.key", "-out", f"{name}.csr")
        with open(trial.path("extensions"), "w") as file:
            file.write(f"subjectAltName=IP:127.0.0.1,DNS:{name}.test\nextendedKeyUsage={usage}\n")
        openssl(trial, "x509", "-req", "-in", f"{name}.csr", "-CA", "ca.crt", "-CAkey", "ca.key", "-set_serial", str(serial), "-days", "2",
                "-extfile", "extensions", "-out", f"{name}.crt")


def lets_in_bad(trial, **more):
    """Whether a member that lets `good` in lets `bad` in as well."""
    flags = trial.flags(scheme="https")
    process = trial.start({**flags, "cert-file": "server.crt", "key-file": "server.key", "trusted-ca-file": "ca.crt",
                           "client-cert-auth": "true", **more})

    def is_let_in(name):
        command = ["curl", "-fsS", "-m", "10", "--cacert", "ca.crt", "--cert", f"{name}.crt", "--key", f"{name}.key",
                   flags["listen-client-urls"] + "/health"]
        return subprocess.run(command, capture_output=True, cwd=trial.directory, timeout=20).returncode == 0

    outcome = trial.outcome_by(process, lambda: is_let_in("good"))
    if outcome != "serves":
        return outcome
    return "let in" if is_let_in("bad") else "kept out"


@fact("a client whose certificate --client-crl-file revokes", "kept out")
def revoked(trial):
    certificates(trial)
    open(trial.path("index"), "w").close()
    with open(trial.path("revoking"), "w") as file:
        file.write(REVOKING)
    ca = ["ca", "-config", "revoking", "-keyfile", "ca.key", "-cert", "ca.crt"]
    openssl(trial, *ca, "-revoke", "bad.crt")
    openssl(trial, *ca, "-gencrl", "-out", "crl.pem")
    return lets_in_bad(trial, **{"client-crl-file": "crl.pem"})


@fact("a client whom --client-cert-allowed-hostname does not name", "kept out")
def not_allowed(trial):
    certificates(trial)
    return lets_in_bad(trial, **{"client-cert-allowed-hostname": "good.test"})


@fact("incomplete data of an etcd", "does not start, says how to copy the keys", alone=True)
def data_of_etcd(trial):
    os.makedirs(trial.path("m0") + "/member/snap")
    open(trial.path("m0") + "/member/snap/db", "w").close()
    outcome, _ = trial.serve()
    return outcome + (", says how to copy the keys" if "snapshot restore" in trial.said() else "")
