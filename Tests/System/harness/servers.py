"""Members and clusters of etcd and of Holdfast, and a client for their JSON API."""

import base64
import contextlib
import http.client
import json
import os
import subprocess
import tempfile
import time


def encode(data):
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


ALL_KEYS = {"key": encode(b"\0"), "range_end": encode(b"\0")}


class Rejected(Exception):
    """The server responded with an error."""


class Lab:
    """A scratch directory, the programs, and the members that run in it."""

    def __init__(self, holdfast, etcd_folder, port):
        self.holdfast, self.port = holdfast, int(port)
        self.members = []
        if not etcd_folder:
            return
        self.etcd, self.etcdctl = f"{etcd_folder}/etcd", f"{etcd_folder}/etcdctl"
        # In etcd 3.4 etcdctl has the commands for files.
        self.etcdutl = f"{etcd_folder}/etcdutl" if os.path.exists(f"{etcd_folder}/etcdutl") else self.etcdctl
        self.version = run(self.etcd, "--version").split()[2]

    def __enter__(self):
        self.scratch = tempfile.TemporaryDirectory()
        os.chdir(self.scratch.name)
        return self

    def __exit__(self, error, *_):
        for member in self.members:
            member.kill()
        if error and self.members:
            print("the end of the last member's log:\n" + run("tail", "-n", "8", f"{self.members[-1].name}.log"))
        self.scratch.cleanup()

    def identity(self, name):
        """The flags that a restore and a start share. Only one member runs at a time."""
        url = f"http://127.0.0.1:{self.port + 1}"
        return ["--name", name, "--data-dir", name, "--initial-cluster", f"{name}={url}",
                "--initial-cluster-token", name, "--initial-advertise-peer-urls", url]

    def start_etcd(self, name, *flags):
        return self.start([self.etcd, "--bcrypt-cost", "4"], name, flags)

    def start_holdfast(self, name, *flags):
        return self.start([self.holdfast, "serve", "--bcrypt-cost", "4"], name, flags)

    def start(self, program, name, flags):
        client = f"http://127.0.0.1:{self.port}"
        urls = ["--listen-client-urls", client, "--advertise-client-urls", client,
                "--listen-peer-urls", f"http://127.0.0.1:{self.port + 1}"]
        self.members.append(Member(name, program + self.identity(name) + urls + list(flags), self.port))
        self.members[-1].wait_until_ready()
        return self.members[-1]


class Cluster:
    """Members with two ports each, from the lab's plus `offset` on."""

    def __init__(self, lab, token, program, offset=0, size=3):
        self.lab, self.token, self.program = lab, token, program
        self.members = [None] * size
        self.ports = [lab.port + offset + number for number in range(size)]
        self.peers = [f"http://127.0.0.1:{port + size}" for port in self.ports]

    @property
    def endpoints(self):
        return ",".join(f"127.0.0.1:{port}" for port in self.ports)

    def identity(self, number):
        return ["--name", f"m{number}", "--data-dir", f"{self.token}-{number}", "--initial-cluster-token", self.token,
                "--initial-cluster", ",".join(f"m{index}={url}" for index, url in enumerate(self.peers)),
                "--initial-advertise-peer-urls", self.peers[number]]

    def start_member(self, number):
        client = f"http://127.0.0.1:{self.ports[number]}"
        urls = ["--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", self.peers[number]]
        self.members[number] = Member(f"{self.token}-{number}", self.program + self.identity(number) + urls, self.ports[number])
        self.lab.members.append(self.members[number])

    def start(self):
        for number in range(len(self.members)):
            self.start_member(number)
        for member in self.members:
            member.wait_until_ready()
        return self

    def leader(self):
        """The number of the leader."""
        def leaders():
            return [number for number, member in enumerate(self.members)
                    if member.process.poll() is None and member.metrics()["etcd_server_is_leader"]]
        return wait_until("there is a leader", leaders)[0]

    def kill(self):
        for member in self.members:
            member.kill()


class Member:
    def __init__(self, name, command, port):
        self.name, self.port, self.token = name, port, None
        self.endpoint = f"127.0.0.1:{port}"
        with open(f"{name}.log", "ab") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def wait_until_ready(self):
        deadline = time.monotonic() + 120
        while time.monotonic() < deadline and self.process.poll() is None:
            with contextlib.suppress(OSError, http.client.HTTPException):
                with contextlib.closing(self.request("GET", "/health")) as connection:
                    if b'"true"' in connection.getresponse().read():
                        return
            time.sleep(0.05)
        raise SystemExit(f"{self.name} does not serve")

    def request(self, method, path, body=None):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        connection.request(method, path, body, {"Authorization": self.token} if self.token else {})
        return connection

    def call(self, path, **fields):
        """A path that does not begin with a slash is below /v3."""
        with contextlib.closing(self.request("POST", path if path[0] == "/" else f"/v3/{path}", json.dumps(fields))) as connection:
            response = connection.getresponse()
            body = response.read()
        if response.status != 200:
            raise Rejected(f"{self.name}: {path}: {body.decode()}")
        return json.loads(body)

    def metrics(self):
        with contextlib.closing(self.request("GET", "/metrics")) as connection:
            lines = connection.getresponse().read().decode().splitlines()
        return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines if line[0] != "#")}

    def log_in(self, user, password):
        self.token = None
        self.token = self.call("auth/authenticate", name=user, password=password)["token"]

    def put(self, key, value="value", lease=0):
        return int(self.call("kv/put", key=encode(key), value=encode(value), lease=lease)["header"]["revision"])

    def put_all(self, pairs):
        self.call("kv/txn", success=[{"request_put": {"key": encode(key), "value": encode(value)}} for key, value in pairs])

    def keys(self, revision=0):
        return self.call("kv/range", revision=revision, **ALL_KEYS).get("kvs", [])

    def revision(self):
        return int(self.call("kv/range", key=encode("none"))["header"]["revision"])

    def events(self, first, last):
        """The changes from one revision to another, at which a key must have changed."""
        events = []
        create = json.dumps({"create_request": {"start_revision": first, **ALL_KEYS}})
        with contextlib.closing(self.request("POST", "/v3/watch", create)) as connection:
            response = connection.getresponse()
            while not events or int(events[-1]["kv"]["mod_revision"]) < last:
                result = json.loads(response.readline())["result"]
                if result.get("canceled"):
                    raise Rejected(f"{self.name}: watch: {result}")
                events += result.get("events", [])
        return events

    def stop(self):
        self.process.terminate()
        self.process.wait(60)

    def kill(self):
        self.process.kill()
        self.process.wait(60)


def wait_until(what, condition):
    deadline = time.monotonic() + 180
    while not (found := condition()):
        if time.monotonic() > deadline:
            raise SystemExit(f"FAILED: {what}")
        time.sleep(0.2)
    return found


@contextlib.contextmanager
def small_disk(path, size):
    """Mounts a file system of this size. Yields False where that is not permitted."""
    os.mkdir(path)
    is_mounted = subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", path], capture_output=True, check=False).returncode == 0
    try:
        yield is_mounted
    finally:
        if is_mounted:
            run("umount", "--lazy", path)


def skip(what):
    """Lists something that was left out at the end of the gate's output."""
    print(f"  skipped: {what}")
    with open(os.environ.get("SKIPS_FILE", os.devnull), "a", encoding="utf-8") as skips:
        print(what, file=skips)


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    if done.returncode != 0:
        raise SystemExit(f"{' '.join(command)} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def expect(what, found, expected=True):
    if found != expected:
        raise SystemExit(f"FAILED: {what}\n   found: {str(found)[:600]}\nexpected: {str(expected)[:600]}")
    print(f"  ok  {what}", flush=True)


def rejection(call, *arguments):
    try:
        call(*arguments)
    except Rejected as error:
        return str(error)
    return "accepted"
