"""A permission for a named thing allows its commands, and none for another name."""

import itertools
import json
import re
import shlex
import subprocess
from signal import SIGCONT, SIGSTOP

from harness import Lab, attempt, encode, expect, http2, rejection, run, wait_until
from harness.checks import DEADLINE_SECONDS

ACCESSES = ["read", "write", "readwrite"]
USES = {
    "topic": ["topic configure NAME", "topic publish NAME text",
              "topic subscribe NAME --at-most-once --consumer c --no-follow"],
    "lock": ["lock NAME true"],
    "namespace": ["unique claim NAME ann 1", "unique check NAME bob", "unique namespaces NAME"],
    "group": ["partition configure NAME --partitions 2", "partition table NAME"],
    "queue": ["queue put NAME item", "queue status NAME", "lock holdfast/queues/NAME true"],
    "feed": ["put holdfast/feeds/NAME position", "lock holdfast/feeds/NAME true"],
}


def test_named_things(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    member.enable_authentication("admin", "secret")
    at = ["--endpoints", member.endpoint, "--timeout", "60s"]

    def root(words: str) -> str:
        return run(lab.holdfast, *words.split(), *at, "--user", "root:secret")

    def denied(words: str, name: str) -> bool:
        done = attempt(lab.holdfast, *at, "--user", "app:secret", *words.replace("NAME", name).split())
        return "permission denied" in done.stderr if done.returncode else False

    for words in [
        "role add app",
        "user add app:secret",
        "user grant-role app app",
        "unique configure mail",
        "unique configure mail2",
    ]:
        root(words)
    for kind, uses in USES.items():
        root(f"role grant-permission app readwrite --{kind} mail")
        expect(
            "role get names it", root("role get app"), f"Role app\nKV Read:\n\t{kind} mail\nKV Write:\n\t{kind} mail\n"
        )
        for words in uses:
            run(lab.holdfast, *at, "--user", "app:secret", *words.replace("NAME", "mail").split())
            expect(f"{words}: only for its name", denied(words, "mail2"))
        expect("the rules of a namespace stay", denied("unique configure NAME --steps trim", "mail"))
        root(f"role revoke-permission app --{kind} mail")
        expect(
            "nothing is left",
            (root("role get app"), denied(uses[0], "mail")),
            ("Role app\nKV Read:\nKV Write:\n", True),
        )


def test_fence(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    member.enable_authentication("admin", "secret")
    for words in ["role add app", "user add app:secret", "user grant-role app app",
                  "role grant-permission app readwrite --fence disk"]:
        run(lab.holdfast, *words.split(), "--endpoints", member.endpoint, "--timeout", "60s", "--user", "root:secret")
    member.log_in("app", "secret")

    def advance(resource: str) -> object:
        return member.call("/holdfast/v1/fences/advance", resource=encode(resource), token=7)

    expect("its own fence", rejection(advance, "disk"), "accepted")
    expect("no other", "permission denied" in rejection(advance, "disk2"))


class Users:
    """A member with authentication, and the user `app` with a role of that name."""

    def __init__(self, lab: Lab, *preparation: str) -> None:
        member = lab.member("--bcrypt-cost", "4").start()
        member.enable_authentication("admin", "secret")
        self.holdfast = [str(lab.holdfast), "--endpoints", member.endpoint, "--timeout", "60s", "--user"]
        for words in ["role add app", "user add app:secret", "user grant-role app app", *preparation]:
            self.root(words)

    def root(self, words: str) -> str:
        return run(*self.holdfast, "root:secret", *shlex.split(words))

    def app(self, words: str, stdin: str = "") -> subprocess.CompletedProcess[str]:
        return attempt(*self.holdfast, "app:secret", *shlex.split(words), stdin=stdin)


def test_prefixes(lab: Lab) -> None:
    users = Users(lab, "unique configure mail2", "unique configure main")
    for kind, uses in USES.items():
        grants, title = [f"readwrite --{kind} mail --prefix"], f"{kind}s"
        if kind == "queue":
            done = attempt(*users.holdfast, "root:secret", "role", "grant-permission", "app", *grants[0].split())
            expect("no key is granted unasked", (done.returncode, users.app("get mailbox").returncode), (2, 1))
            grants, title = re.findall("`(readwrite .*?)`", done.stderr), "keys and queues"
        for grant in grants:
            users.root(f"role grant-permission app {grant}")
        expect("role get names it", users.root("role get app").count(f"\t{title} with prefix mail\n"), 2)
        for words in uses:
            codes = [users.app(words.replace("NAME", name)).returncode for name in ["mail2", "main"]]
            expect(f"{words}: only for names with the prefix", codes, [0, 1])
        users.root(f"role revoke-permission app --{kind} mail --prefix")
        expect("nothing is left", users.root("role get app"), "Role app\nKV Read:\nKV Write:\n")


def test_hidden_owner_names_the_grant(lab: Lab) -> None:
    users = Users(lab, "unique configure mail --hide-owners", "unique claim mail ann account-7",
                  "role grant-permission app read --namespace mail")
    users.root(users.app("unique get mail ann").stderr.partition(": holdfast ")[2].replace("ROLE", "app"))
    expect("the grant shows the owner", users.app("unique get mail ann").stdout, "account-7\n")


def test_advice(lab: Lab) -> None:
    """Each command works once the advice after its denials has been followed."""
    users = Users(lab, "unique configure mail", "topic configure old")
    for words in [
        *(words.replace("NAME", "mail") for kind in ["topic", "lock", "namespace", "group"] for words in USES[kind]),
        "topic subscribe old --from oldest --no-follow",
        "queue put 'my mail' item", "queue work 'my mail' --limit 1 -- true",
        "get a", "put a b", "get a", "del b/ --prefix", "get c d", "put --hex 00ff 00", "cas e f --missing",
        "elect boss one --lock-delay 1s -- true", "service register web one -- true", "lock --etcd old true",
        "lock --who other", "feed delete search", "unique configure more",
        "unique block more ann", "unique allocate numbers", "unique remove more --force", "user list",
    ]:
        # The advice for this one is the role root.
        if words == "user list":
            expect("no advice covers another namespace", users.app("unique remove mail --force").returncode, 1)
        for _ in range(3):
            done = users.app(words)
            if done.returncode == 0:
                break
            for advice in re.findall(r"^  holdfast (.*?)(?: &&)?$", done.stderr, re.MULTILINE):
                users.root(advice)
        expect(f"{words} works", (done.returncode, done.stderr), (0, ""))


def test_lists(lab: Lab) -> None:
    made = ["topic configure", "partition configure --partitions 1", "unique configure", "queue put"]
    names = ["hidden", "mine", "other", "own"]
    users = Users(lab, *(f"{words} {name}" + " item" * ("queue" in words) for words in made for name in names))
    for name in names:
        users.root(f"put holdfast/feeds/{name} '1 61 62'")
        lease = re.findall("[0-9a-f]{16}", users.root("lease grant 600"))[0]
        users.root(f"put {name}.taken/leased x --lease {lease}")
    for kind in ["topic", "group", "namespace", "feed", "queue"]:
        for name in ["mine", "own"]:
            users.root(f"role grant-permission app read --{kind} {name}")
    for words in ["topic list", "partition list", "unique namespaces", "feed list", "queue list"]:
        shown = users.app(words).stdout
        expect(f"{words} shows what the user may read", [name for name in names if name in shown], ["mine", "own"])
    expect("so does lease list", len(users.app("lease list").stdout.split()), 2)


def test_rate(lab: Lab) -> None:
    users = Users(lab, "topic configure events", *["queue put mail item"] * 12)
    for words in ["--queue mail", "--topic events"]:
        users.root(f"role grant-permission app readwrite {words}")
    users.root("quota set user app --writes 4")
    for words in ["queue retry mail", "queue discard mail"]:
        users.root("queue work mail --attempts 1 --limit 12 -- false")
        expect(f"{words} waits for the rate", users.app(words).returncode, 0)
    expect("so does publishing", users.app("topic publish events --lines", "line\n" * 12_000).returncode, 0)
    failed = users.app("topic publish events --lines", "line\n" * 1_000 + "x" * 2_000_000).stderr
    expect("an error says what was done", "first 1000 messages were published" in failed and "Nothing" not in failed)


def test_single_writes_at_the_rate(lab: Lab) -> None:
    users = Users(lab, "topic configure events", *["topic publish events text"] * 3)
    for words in ["--queue mail", "--topic events"]:
        users.root(f"role grant-permission app readwrite {words}")
    users.root("quota set user app --writes 1")
    codes = [users.app("queue put mail item --request-id first").returncode for _ in range(2)]
    expect("an item is added once", (codes, users.root("queue status mail")[:9]), ([0, 0], "1 waiting"))
    runs = [users.app(f"topic subscribe events --at-most-once --consumer c {flags}") for flags in ["--limit 3",
                                                                                                   "--no-follow"]]
    expect("a consumer stores its position", [(done.returncode, len(done.stdout.split())) for done in runs],
           [(0, 3), (0, 0)])


def test_wait_ends_at_the_rate(lab: Lab) -> None:
    """Other commands of the user compete for its rate, so that a lock seldom gets its writes within `--wait`."""
    users = Users(lab, "role grant-permission app readwrite --lock '' --prefix", "quota set user app --writes 1")
    for number in range(12):
        lab.start(f"other-{number}", *users.holdfast, "app:secret", "lock", f"other-{number}", "--", "true")
    hurried = ["1s" if word == "60s" else word for word in users.holdfast]
    tries = (attempt(*hurried, "app:secret", "lock", "job", "--wait", "1s", "--", "echo", "ran") for _ in range(5))
    expect("it gives up, and names the quota",
           any(done.returncode == 1 and not done.stdout and "writes per second" in done.stderr for done in tries))


def test_shared_ranges(lab: Lab) -> None:
    """The permission for a resource takes nothing from a role that has some of its keys for another reason."""
    users = Users(lab)
    for (first, second), access, other in itertools.product([
        ("mail/ --prefix", "--queue mail"),
        ("--topic events", "--topic events/ --prefix"),
        ("holdfast/feeds/search", "--feed search"),
    ], ACCESSES, ACCESSES):
        users.root(f"role grant-permission app {access} {first}")
        before = users.root("role get app")
        expect("what was not granted cannot be revoked",
               attempt(*users.holdfast, "root:secret", *f"role revoke-permission app {second}".split()).returncode, 1)
        users.root(f"role grant-permission app {other} {second}")
        expect("both are shown as they were granted", len(users.root("role get app").splitlines()) <= 7)
        users.root(f"role revoke-permission app {second}")
        expect(f"{first} outlasts {second}", users.root("role get app"), before)
        users.root(f"role revoke-permission app {first}")
    for access in ["readwrite", "read"]:
        users.root(f"role grant-permission app {access} --queue jobs")
    expect("its own permissions can be lowered", users.app("queue put jobs item").returncode, 1)


def test_nested_queue(lab: Lab) -> None:
    users = Users(lab, "queue put mail/urgent secret", "put mail/password secret")
    # As 0.3.0 granted it.
    for keys in ["--lock holdfast/queues/mail",
                 *(f"mail{part}/ --prefix" for part in ["", ".taken", ".attempts", ".failed"])]:
        users.root(f"role grant-permission app readwrite {keys}")
    users.root("role grant-permission app readwrite --queue mail")
    expect("a new grant replaces the old one", users.root("role get app").count("\t"), 2)
    for words in ["queue status mail/urgent", "queue put mail/urgent item", "get mail/password",
                  "queue work mail --own-ids -- true"]:
        expect(f"{words} is denied", "permission denied" in users.app(words).stderr)
    worker = lab.start("worker", *users.holdfast, "app:secret", "queue", "work", "mail", "--attempts", "1", "--",
                       "false")
    wait_until("the worker is idle", lambda: users.root("queue list mail -w json").count('"idle_workers":1'))
    for words, status in [("put mail item", "1 failed"), ("retry mail", "1 failed"), ("discard mail", "0 failed")]:
        expect(f"queue {words} works", users.app(f"queue {words}").returncode, 0)
        wait_until(status,
                   lambda status=status: f"0 waiting, 0 taken, {status}" in users.app("queue status mail").stdout)
    expect("it has found no other item", "secret" in worker.output(), False)


def test_nested_topic(lab: Lab) -> None:
    users = Users(lab, "topic configure orders", "topic configure orders/eu")
    take = "lock holdfast/consumers/orders/eu/mailer -- true"
    for kind in ["topic", "consume"]:
        users.root(f"role grant-permission app readwrite --{kind} orders")
        expect("it cannot keep another topic's consumer waiting", "permission denied" in users.app(take).stderr)
    holder = lab.start("holder", *users.holdfast, "root:secret", "lock", "holdfast/consumers/orders/eu/mailer")
    holder.wait_for_output("[0-9]")
    expect("nor see it", "mailer" in users.app("lock --list holdfast/").stdout, False)
    revoke = f"lease revoke {users.root('lease list').strip()}"
    expect("nor end that consumer's lease", "permission denied" in users.app(revoke).stderr)
    users.root(revoke)
    users.root("role grant-permission app readwrite --consume orders/eu")
    expect("that topic's own permission allows it", users.app(take).returncode, 0)


def test_denial_comes_early(lab: Lab) -> None:
    users = Users(lab, "role grant-permission app readwrite boss/ --prefix")
    expect("a lock that may not be read is not called free", users.app("lock --who boss/job").returncode, 1)
    users.root("role grant-permission app readwrite --lock boss")
    users.root("role revoke-permission app boss/ --prefix")
    expect("a delay that may not be read is not called cleared", users.app("lock --clear boss").returncode, 1)
    lab.start("leader", *users.holdfast, "root:secret", "elect", "boss", "one").wait_for_output("[0-9]")
    standby = users.app("elect boss two --lock-delay 1s -- true").stderr
    expect("a standby learns what it lacks before the failover", "readwrite boss/ --prefix" in standby)
    users.root("role grant-permission app readwrite chief/ --prefix")
    expect("a delay needs no further permission", users.app("elect chief one --lock-delay 1s -- true").returncode, 0)


def test_keepalive_outlasts_a_new_password(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", "4").start()
    member.enable_authentication("ann", "secret")
    member.call("lease/grant", ID=7, TTL=3600)
    wire = http2.Wire(member.endpoint, timeout=DEADLINE_SECONDS)
    block = http2.request_block("/etcdserverpb.Lease/LeaseKeepAlive", [("token", member.token)])
    wire.send(http2.frame(http2.HEADERS, http2.END_HEADERS, 1, block))

    def renews() -> bool:
        wire.send(http2.frame(http2.DATA, 0, 1, http2.message(b"\x08\x07")))
        for kind, flags, stream, payload in wire.frames(DEADLINE_SECONDS):
            if stream == 1 and (kind in (http2.DATA, http2.RESET) or flags & http2.END_STREAM):
                # The response ends with the ID and the TTL.
                return bool(payload.endswith(b"\x10\x07\x18\x90\x1c"))
        return False

    def root(words: str) -> None:
        run(lab.holdfast, *words.split(), "--endpoints", member.endpoint, "--timeout", "60s", "--user", "root:secret")

    expect("the stream renews the lease", renews())
    root("user passwd ann --new-user-password changed")
    expect("a new password ends the token", "invalid auth token" in rejection(member.put, "key"))
    expect("the stream still renews the lease", [renews(), renews()], [True, True])
    root("user delete ann")
    expect("it ends when its user is deleted", renews(), False)
    wire.close()


def test_holder_ends_with_its_password(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--bcrypt-cost", "4"]).start()
    cluster[0].enable_authentication("ann", "secret")
    at = ["--endpoints", cluster.endpoints, "--timeout", "60s", "--user"]
    run(lab.holdfast, *at, "root:secret", "user", "grant-role", "ann", "root")
    holder = lab.start("holder", lab.holdfast, *at, "ann:secret", "lock", "job", "--ttl", "9s", "--", "sh", "-c",
                       "echo started; exec sleep 600")
    holder.wait_for_output("started")
    # A holder that cannot begin to watch its entry stops.
    wait_until("it watches", lambda: any(one.metrics()["etcd_debugging_mvcc_watcher_total"] for one in cluster))

    def root(words: str) -> None:
        run(lab.holdfast, *at, "root:secret", *words.split())

    def renewals() -> float:
        return cluster[0].metrics()["etcd_debugging_lease_renewed_total"]

    for words in ["user add cy:secret", "user passwd cy --new-user-password changed", "quota clear tokens cy"]:
        root(words)
    before = renewals()
    wait_until("it renews its lease, or ends", lambda: renewals() >= before + 4 or not holder.is_running())
    expect("neither the password nor the tokens of another user end a holder", holder.is_running())
    root("user passwd ann --new-user-password changed")
    expect("its own new password does", holder.exit_code(), 1)
    expect("it names the cause", "the password has changed" in holder.output())


def test_consume(lab: Lab) -> None:
    users = Users(lab, "topic configure mail", "topic configure mail2", "topic publish mail text")
    advice = "role grant-permission app readwrite --consume mail"
    expect("a denial names the permission", advice in users.app("topic consume mail c -- true").stderr)
    users.root(advice)
    expect("role get names it", users.root("role get app").count("\tconsumers of topic mail\n"), 2)
    # The two grants share no range.
    for words in ["grant-permission app read --topic mail", "revoke-permission app --topic mail"]:
        users.root(f"role {words}")
    consumer = lab.start("consumer", *users.holdfast, "app:secret", "topic", "consume", "mail", "c", "--", "cat")
    wait_until("it commits", lambda: "consumer c: next offset 2" in users.root("topic info mail"))
    consumer.stop()
    for words in ["publish mail text", "configure mail --messages 1", "delete mail", "consume mail2 c -- true"]:
        expect(f"topic {words} is denied", "permission denied" in users.app(f"topic {words}").stderr)
    users.root("role revoke-permission app --consume mail")
    expect("nothing is left", users.root("role get app"), "Role app\nKV Read:\nKV Write:\n")


def test_deleted_user_at_a_member_that_lags(lab: Lab) -> None:
    cluster = lab.cluster(flags=["--bcrypt-cost", 4, "--snapshot-count", 10, "--memory-limit", 256 << 20]).start()
    leader = cluster.leader()
    follower = next(member for member in cluster if member is not leader)
    leader.enable_authentication("admin", "secret")
    at = ["--endpoints", leader.endpoint, "--timeout", "60s", "--user", "root:secret"]

    def root(*lines: str, value: str = "") -> None:
        for words in lines:
            run(lab.holdfast, *words.split(), *at, stdin=value)

    root("user add ann:0", "user grant-role ann root")
    # With the large values the follower needs a snapshot.
    for password, size in enumerate([1, 1 << 20]):
        follower.log_in("ann", str(password))
        watch = follower.request("POST", "/v3/watch", json.dumps({"create_request": {"key": encode("a")}}))
        response = watch.getresponse()
        expect("the watch is created", b"canceled" in response.readline(), False)
        follower.process.send_signal(SIGSTOP)
        root(*["put other"] * 30, value="x" * size)
        root("user delete ann", f"user add ann:{password + 1}", "user grant-role ann root", "put a secret")
        root(*["put other"] * 20, value="x" * size)
        follower.process.send_signal(SIGCONT)
        last = response.readline()
        expect(f"the watch gets no event: {last!r}", b"events" in last, False)
        expect("its stream ends", response.read().strip(), b"")
        watch.close()


def test_user_deleted_while_authentication_is_off(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", 4).start()
    member.enable_authentication("ann", "secret")
    member.log_in("ann", "secret")
    watch = member.request("POST", "/v3/watch", json.dumps({"create_request": {"key": encode("a")}}))
    response = watch.getresponse()
    expect("the watch is created", b"canceled" in response.readline(), False)
    for words in ["auth disable", "user delete ann", "user add ann:new", "user grant-role ann root", "auth enable",
                  "put a secret"]:
        run(lab.holdfast, *words.split(), "--endpoints", member.endpoint, "--timeout=60s", "--user=root:secret")
    expect("the old watch has ended", b"log in again" in response.readline())
    watch.close()


def test_subscription_when_authentication_begins(lab: Lab) -> None:
    member = lab.member("--bcrypt-cost", 4).start()
    at = ["--endpoints", member.endpoint, "--timeout=60s", "--user=root:secret"]
    for words in ["topic configure news", "topic publish news first"]:
        run(lab.holdfast, *words.split(), *at)
    reader = lab.start("reader", lab.holdfast, "topic", "subscribe", "news", "--from=oldest", *at)
    reader.wait_for_output("first")
    member.enable_authentication("ann", "secret")
    run(lab.holdfast, "topic", "publish", "news", "second", *at)
    reader.wait_for_output("second")
    expect("no message is repeated", reader.output().count("first"), 1)
