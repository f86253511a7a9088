"""One attempt with one program: members it starts, in a folder of its own, on free ports of 127.0.0.1."""

import base64
import http.client
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import tempfile
import threading
import time

# Only a failure takes this long: nothing here depends on how busy the machine is.
START_SECONDS = 60
# The /etc/hosts of this process and its children, where the script that started it could make one.
HOSTS = os.environ.get("FACTS_HOSTS")


# etcd 3.5, for rows that need both; None where it is not there.
ETCD = None


class NotTried(Exception):
    """This machine lacks what the attempt needs."""


def b64(text):
    return base64.b64encode(text.encode()).decode()


class Program:
    def __init__(self, name, binary, is_etcd):
        self.name, self.binary, self.is_etcd = name, os.path.abspath(binary), is_etcd
        # The command for users.
        self.client = os.path.join(os.path.dirname(self.binary), "etcdctl") if is_etcd else self.binary


class Trial:
    """Used as a context: what was started ends with it."""

    def __init__(self, program):
        self.program, self.processes = program, []

    def __enter__(self):
        self.directory = tempfile.mkdtemp(prefix="facts-")
        return self

    def __exit__(self, *_):
        for process in self.processes:
            if process.poll() is None:
                process.kill()
                process.wait()
        shutil.rmtree(self.directory, ignore_errors=True)

    def port(self):
        """One that is free now. The kernel does not give it to others soon."""
        with socket.socket() as probe:
            probe.bind(("127.0.0.1", 0))
            return probe.getsockname()[1]

    def path(self, name):
        return f"{self.directory}/{name}"

    def host(self, *addresses):
        """A new name with these addresses, or with none yet."""
        if not HOSTS:
            raise NotTried("needs a mount namespace")
        with Trial.names_lock:
            Trial.names_made += 1
            name = f"n{Trial.names_made}.facts.test"
        self.move(name, *addresses)
        return name

    names_lock, names_made, names = threading.Lock(), 0, {}

    def move(self, name, *addresses):
        """Gives a name other addresses."""
        with Trial.names_lock:
            Trial.names[name] = addresses
            text = "127.0.0.1 localhost\n" + "".join(f"{one} {known}\n" for known, all in Trial.names.items() for one in all)
            # In place: a new file would not be the one that is mounted.
            with open(HOSTS, "r+") as file:
                file.write(text)
                file.truncate()

    def flags(self, name="m0", host="127.0.0.1", scheme="http", address=None):
        """Those of a cluster of one, which listens at an address where the host is a name."""
        client, peer = self.port(), self.port()
        own, other = f"{scheme}://{host}:{client}", f"http://{host}:{peer}"
        return {"name": name, "data-dir": self.path(name), "listen-client-urls": f"{scheme}://{address or host}:{client}",
                "advertise-client-urls": own, "listen-peer-urls": f"http://{address or host}:{peer}",
                "initial-advertise-peer-urls": other, "initial-cluster": f"{name}={other}"}

    def environment(self, changes=None):
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("ETCD", "HOLDFAST"))}
        return {**inherited, **(changes or {})}

    def use(self, endpoint, *arguments, text="", seconds=60, **variables):
        """Runs a command of etcdctl's, or of ours: the finished process, with its output as text."""
        variables = {"ETCDCTL_ENDPOINTS": endpoint, **variables}
        return subprocess.run([self.program.client, *arguments], input=text, capture_output=True, text=True, timeout=seconds,
                              cwd=self.directory, env=self.environment(variables))

    def start(self, flags=None, environment=None, log="log"):
        command = [self.program.binary] + ([] if self.program.is_etcd else ["serve"])
        command += [f"--{name}={value}" for name, value in (flags or {}).items()]
        with open(self.path(log), "ab") as output:
            process = subprocess.Popen(command, stdout=output, stderr=output, cwd=self.directory, env=self.environment(environment))
        self.processes.append(process)
        return process

    def stop(self, process):
        process.send_signal(signal.SIGTERM)
        return process.wait(START_SECONDS)

    def said(self, log="log"):
        with open(self.path(log), errors="replace") as text:
            return text.read()

    def outcome(self, process, url):
        """`serves`, or how it ended."""
        deadline = time.monotonic() + START_SECONDS
        while time.monotonic() < deadline:
            if process.poll() is not None:
                return "does not start"
            if is_healthy(url):
                return "serves"
            time.sleep(0.1)
        return "does not serve"

    def serve(self, flags=None, **options):
        """Starts a member and gives `(outcome, its client URL)`."""
        flags = flags or self.flags()
        url = flags["listen-client-urls"]
        return self.outcome(self.start(flags, **options), url), url

    def member(self, **more):
        """The address of a member of one that serves."""
        outcome, url = self.serve({**self.flags(), **more})
        assert outcome == "serves", (outcome, self.said()[-500:])
        return url.split("//")[1]


def connection_to(url, timeout=2):
    scheme, _, address = url.partition("://")
    if scheme == "https":
        # Certificates are not what is looked at here, unless a context says so.
        return http.client.HTTPSConnection(address, timeout=timeout, context=ssl._create_unverified_context())
    return http.client.HTTPConnection(address, timeout=timeout)


def is_healthy(url):
    try:
        connection = connection_to(url)
        connection.request("GET", "/health")
        return json.loads(connection.getresponse().read()).get("health") == "true"
    except (OSError, http.client.HTTPException, ValueError):
        return False


def ask(address, path, body=None, token=None, timeout=20):
    """`(status, response)` of a call as JSON."""
    connection = http.client.HTTPConnection(address, timeout=timeout)
    fields = {"Authorization": token} if token else {}
    connection.request("GET" if body is None else "POST", path, None if body is None else json.dumps(body), fields)
    response = connection.getresponse()
    text = response.read().decode(errors="replace")
    connection.close()
    try:
        return response.status, json.loads(text)
    except ValueError:
        return response.status, text


def with_users(trial):
    """A member with authentication on: its address, and the tokens of root and of a user `u` who may write `own/`."""
    address = trial.member(**{"bcrypt-cost": 4})
    for path, body in (("user/add", {"name": "root", "password": "r"}), ("user/grant", {"user": "root", "role": "root"}),
                       ("user/add", {"name": "u", "password": "u"}), ("role/add", {"name": "own"}),
                       ("role/grant", {"name": "own", "perm": {"permType": "READWRITE", "key": b64("own/"), "range_end": b64("own0")}}),
                       ("user/grant", {"user": "u", "role": "own"}), ("enable", {})):
        status, answer = ask(address, f"/v3/auth/{path}", body)
        assert status == 200, answer
    tokens = [ask(address, "/v3/auth/authenticate", {"name": name, "password": name[0]})[1]["token"] for name in ("root", "u")]
    return address, *tokens
