"""One attempt with one program: members it starts, in a folder of its own, on free ports of 127.0.0.1."""

import contextlib
import http.client
import itertools
import json
import os
import ssl
import subprocess

from harness import Endpoint, Failure, Lab, wait_until
from harness import encode as b64

# Only a failure takes this long: nothing here depends on how busy the machine is.
START_SECONDS = 60
# The /etc/hosts of this process and its children, where facts.py could make one.
HOSTS = None
HOST_NUMBERS = itertools.count(1)
# Certificates are not what is looked at here.
UNVERIFIED = ssl._create_unverified_context()


class NotTried(Exception):
    """This machine lacks what the attempt needs."""


def waits_for(condition):
    """The first true result, or False at the deadline: that is a result for the table, too."""
    with contextlib.suppress(Failure):
        return wait_until("", condition, START_SECONDS)
    return False


def flags_of(member):
    """As a dictionary, which a fact changes, or turns into variables or a file."""
    words = member.identity() + member.listeners()
    return {name.removeprefix("--"): value for name, value in zip(words[::2], words[1::2])}


class Trial:
    """Used as a context: what was started ends with it."""

    def __init__(self, program):
        self.program, self.lab = program, Lab()

    def __enter__(self):
        self.directory = self.lab.__enter__().folder
        return self

    def __exit__(self, *error):
        self.lab.__exit__(*error)

    def path(self, name):
        return f"{self.directory}/{name}"

    def host(self, *addresses):
        """A new name with these addresses, or with none yet."""
        if not HOSTS:
            raise NotTried("needs a mount namespace")
        name = f"n{next(HOST_NUMBERS)}.facts.test"
        self.move(name, *addresses)
        return name

    def move(self, name, *addresses):
        """Gives a name other addresses."""
        HOSTS.set(name, *addresses)

    def flags(self, name="m0", scheme="http"):
        """Those of a cluster of one."""
        member = self.lab.cluster(1, tls=UNVERIFIED if scheme == "https" else None)[0]
        member.name, member.directory = name, self.directory / name
        return flags_of(member)

    def three(self, hosts=(), peer_scheme="http"):
        """The flags of each member of a cluster of three. With host names they listen at 127.0.0.11, 12 and 13."""
        cluster = self.lab.cluster(3, peer_scheme=peer_scheme)
        for number, (member, host) in enumerate(zip(cluster, hosts), 11):
            member.host, member.listen_address = host, f"127.0.0.{number}"
            member.peer_url = f"{peer_scheme}://{host}:{member.peer_port}"
        return [flags_of(member) for member in cluster]

    def environment(self, changes=None):
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("ETCD", "HOLDFAST"))}
        return {**inherited, **(changes or {})}

    def use(self, endpoint, *arguments, text="", seconds=60, **variables):
        """Runs a command of etcdctl's, or of ours: the finished process, with its output as text."""
        variables = {"ETCDCTL_ENDPOINTS": endpoint, **variables}
        return subprocess.run([self.program.client, *arguments], input=text, capture_output=True, text=True, timeout=seconds,
                              cwd=self.directory, env=self.environment(variables))

    def start(self, flags=None, environment=None, log="log"):
        words = [f"--{name}={value}" for name, value in (flags or {}).items()]
        return self.lab.start(log, *self.program.command, *words, environment=environment)

    def said(self, log="log"):
        with open(self.path(f"{log}.log"), errors="replace") as text:
            return text.read()

    def outcome(self, process, url):
        """`serves`, or how it ended."""
        return self.outcome_by(process, lambda: is_healthy(url))

    def outcome_by(self, process, serves):
        return waits_for(lambda: "does not start" if process.poll() is not None else serves() and "serves") or "does not serve"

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


def is_healthy(url):
    scheme, host, port = url.replace("//", "").split(":")
    return Endpoint(int(port), host, UNVERIFIED if scheme == "https" else None).is_healthy()


def ask(address, path, body=None, token=None, timeout=START_SECONDS):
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
