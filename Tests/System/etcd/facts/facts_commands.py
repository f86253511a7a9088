"""Facts about the command for users, against a member of the same program: etcdctl beside `holdfast`. What only a Swift program sees of our
library is tested in Tests/Client/HoldfastTests."""

import concurrent.futures
import os
import pty
import re
import subprocess

import grpc

from facts_list import fact
from facts_starting import with_records
from harness.programs import etcd_3_5
from resetting import ResettingProxy
from trials import Trial, ask, b64, waits_for


def done(process, word="done"):
    """The word, or what the command printed instead of doing it."""
    return word if process.returncode == 0 else (process.stderr.strip() or process.stdout.strip()).split("\n")[0][:100]


# MARK: Where the cluster is


@fact("a command with ETCDCTL_ENDPOINTS", "uses them")
def variable(trial):
    return done(trial.use(trial.member(), "put", "a", "b"), "uses them")


@fact("a command with --discovery-srv", "OK")
def discovered(trial):
    return with_records(trial, CLIENT=trial.program.client)


def through_name(trial, *command, first="127.0.0.93"):
    """A command at a name with two addresses; a member is at the second."""
    port = trial.member().split(":")[1]
    return trial.use(f"{trial.host(first, '127.0.0.1')}:{port}", *command)


@fact("a name with two addresses, and nobody at the first", "read")
def two_addresses(trial):
    return done(through_name(trial, "get", "a"), "read")


@fact("…for snapshot save", "saved")
def two_addresses_for_backup(trial):
    return done(through_name(trial, "snapshot", "save", trial.path("backup")), "saved")


class Listener(grpc.GenericRpcHandler):
    """Responds to everything with an empty message, and records by which name it was called."""

    def __init__(self):
        self.names = []

    def service(self, call):
        def answer(_, context):
            self.names.append(context._rpc_event.call_details.host.decode())
            return b""
        return grpc.unary_unary_rpc_method_handler(answer)


@fact("the :authority that proxies route by", "the name that was given")
def authority(trial):
    listener, server = Listener(), grpc.server(concurrent.futures.ThreadPoolExecutor(2))
    server.add_generic_rpc_handlers([listener])
    port, host = server.add_insecure_port("127.0.0.1:0"), trial.host("127.0.0.1")
    server.start()
    trial.use(f"{host}:{port}", "get", "a")
    server.stop(None)
    return "the name that was given" if listener.names and set(listener.names) == {f"{host}:{port}"} else str(set(listener.names))


def printed(trial, endpoint, file, *command):
    """Runs a command that goes on; its output comes into a file."""
    return trial.lab.start(file, trial.program.client, *command, environment={"ETCDCTL_ENDPOINTS": endpoint})


@fact("make-mirror to another member", "follows changes")
def mirror(trial):
    here = trial.member()
    outcome, url = trial.serve(trial.flags("other"))
    assert outcome == "serves"
    there = url.split("//")[1]
    ask(here, "/v3/kv/put", {"key": b64("a/1"), "value": b64("1")})
    process = printed(trial, here, "mirror", "make-mirror", "--prefix", "a/", "--dest-prefix", "b/", there)

    def has(key):
        return process.poll() is not None or "kvs" in ask(there, "/v3/kv/range", {"key": b64(key)})[1]
    waits_for(lambda: has("b/1"))
    ask(here, "/v3/kv/put", {"key": b64("a/2"), "value": b64("2")})
    waits_for(lambda: has("b/2"))
    return "follows changes" if process.poll() is None else trial.said("mirror").split("\n")[0][:100]


@fact("check datascale", "10,000 keys measured")
def data_scale(trial):
    process = trial.use(trial.member(), "check", "datascale", seconds=180)
    return done(process, "10,000 keys measured" if "PASS: Approximate system memory used : " in process.stdout else "nothing measured")


@fact("a watch whose idle stream a proxy resets", "goes on")
def reset_watch(trial):
    address = trial.member()
    proxy = ResettingProxy(address)
    process = printed(trial, proxy.address, "watch", "watch", "a")
    if not waits_for(lambda: proxy.resets > 1 or process.poll() is not None):
        return "is not reset"
    ask(address, "/v3/kv/put", {"key": b64("a"), "value": b64("seen")})
    waits_for(lambda: "seen" in trial.said("watch") or process.poll() is not None)
    return "goes on" if "seen" in trial.said("watch") else "ends" if process.poll() is not None else "is told nothing"


@fact("a waiting lock whose idle stream a proxy resets", "goes on")
def reset_lock(trial):
    address = trial.member()
    printed(trial, address, "holder", "lock", "l", "--", "sh", "-c", "echo held; while [ ! -e go ]; do sleep 0.1; done")
    if not waits_for(lambda: "held" in trial.said("holder")):
        return "nobody gets the lock"
    proxy = ResettingProxy(address)
    process = printed(trial, proxy.address, "waiter", "lock", "l", "echo", "mine")
    if not waits_for(lambda: proxy.resets > 1 or process.poll() is not None):
        return "is not reset"
    open(trial.path("go"), "w").close()
    waits_for(lambda: process.poll() is not None)
    return "goes on" if "mine" in trial.said("waiter") else "ends without the lock"


# MARK: What is typed and printed


@fact("commands and flags of etcdctl that are missing", "none", alone=True)
def missing(trial):
    def run(*command):
        return subprocess.run(command, capture_output=True, text=True, timeout=30, stdin=subprocess.DEVNULL, env=trial.environment())
    listed = re.search(r"COMMANDS:\n(.*?)\n\n", run(etcd_3_5().client, "--help").stdout, re.S)[1]
    lacking = []
    for command in (line.split("\t")[1] for line in listed.splitlines()):
        if command == "help" or command.startswith("completion"):
            continue
        words = command.split(" ")
        flags = set(re.findall(r"(--[a-z][a-z-]+)[=\[]", run(etcd_3_5().client, *words, "--help").stdout)) - {"--help"}
        # A wrong value is no unknown flag.
        said = run(trial.program.client, *words, *(f"{flag}=1" for flag in sorted(flags)), "file" if words[0] == "snapshot" else "--help").stderr
        if "unknown" in said or "is not a flag" in said:
            lacking.append(said.split("\n")[0])
    return lacking[0] if lacking else "none"


@fact("put KEY </dev/null", "refused")
def put_nothing(trial):
    address = trial.member()
    refused = trial.use(address, "put", "a").returncode != 0
    return "refused" if refused and "kvs" not in ask(address, "/v3/kv/range", {"key": b64("a")})[1] else "stores nothing"


@fact("txn with Windows line ends", "understood")
def windows_lines(trial):
    text = 'version("a") = "0"\r\n\r\nput a b\r\n\r\n\r\n'
    process = trial.use(trial.member(), "txn", text=text)
    return "understood" if process.stdout.startswith("SUCCESS") else done(process)


def on_terminal(trial, *keys):
    """What a terminal gets to show for these keys."""
    address = trial.member()
    for key in keys:
        ask(address, "/v3/kv/put", {"key": b64(key)})
    ours, theirs = pty.openpty()
    process = subprocess.run([trial.program.client, "get", "", "--prefix", "--keys-only"], stdout=theirs, stderr=theirs, timeout=60,
                             env=trial.environment({"ETCDCTL_ENDPOINTS": address}))
    os.close(theirs)
    assert process.returncode == 0
    shown = os.read(ours, 65536).decode()
    os.close(ours)
    return shown


@fact("a key that clears the screen, on a terminal", "is text")
def control_sequences(trial):
    return "is text" if "\x1b" not in on_terminal(trial, "\x1b[2J") else "clears it"


@fact("two keys, one with a zero-width space, on a terminal", "differ")
def alike(trial):
    lines = [line.replace("\u200b", "").strip() for line in on_terminal(trial, "a", "a\u200b").split("\n")]
    return "differ" if len({line for line in lines if line}) == 2 else "look the same"


@fact("snapshot restore without --initial-cluster", "refused, says why")
def restore_alone(trial):
    assert trial.use(trial.member(), "snapshot", "save", trial.path("backup")).returncode == 0
    process = trial.use("", "snapshot", "restore", trial.path("backup"), "--data-dir", trial.path("new"))
    return "refused, says why" if process.returncode and "--initial-cluster" in process.stderr else "makes a cluster of one"


@fact("exit codes of a busy lock, and of a program that fails", "75 and 7", alone=True)
def lock_codes(trial):
    address = trial.member()
    inner = f"{trial.program.client} lock l --wait 0s true; echo $?; exit 7"
    process = trial.use(address, "lock", "l", "--", "sh", "-c", inner, HOLDFAST_ENDPOINTS=address)
    return f"{process.stdout.strip().split()[-1]} and {process.returncode}"


@fact("a namespace of unique names that is configured again", "done", alone=True)
def configured_again(trial):
    address = trial.member()
    return done([trial.use(address, "unique", "configure", "users") for _ in range(2)][1])


@fact("locks of holdfast on an etcd cluster", "exclude", alone=True)
def locks_on_etcd(trial):
    with Trial(etcd_3_5()) as other:
        address = other.member()
        inner = f"{trial.program.client} lock l --wait 0s true; echo $?"
        process = trial.use(address, "lock", "l", "--", "sh", "-c", inner, HOLDFAST_ENDPOINTS=address)
    return "exclude" if process.stdout.strip().endswith("75") else done(process, "do not exclude")
