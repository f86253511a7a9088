"""Passwords, certificates and limits: none gives more than the operator meant."""

import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path
from unittest import mock

from holdfast_client import Client, LockLost, Settings
from shell import Shell

from harness import Lab, encode, expect, rejection, run, wait_until
from harness.api import Endpoint
from harness.certificates import Authority

HASH_OF_NEW = "$2a$04$abcdefghijklmnopqrstuusf96eeUQLgQWR72RBesvIE8CjOJNM9O"


def test_passwords(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    for path, name in [("add", "ann"), ("changepw", "admin")]:
        sh.member.call(f"auth/user/{path}", name=name, hashedPassword=encode(HASH_OF_NEW))
        results = [rejection(Endpoint(sh.member.port).log_in, name, text) == "accepted" for text in ["new", ""]]
        expect(f"{path} uses the hash", results, [True, False])
    sh("holdfast user add cy --no-password")
    sh.fails("holdfast user passwd cy --new-user-password new", "without a password")
    for name, hashed, cause in [("cy", HASH_OF_NEW, "without a"), ("ann", HASH_OF_NEW.replace("$04", "$30"), "cost")]:
        error = rejection(partial(sh.member.call, "auth/user/changepw", name=name, hashedPassword=encode(hashed)))
        expect("a hash is checked", cause in error)
    sh.fails("holdfast user add bob:", "empty")
    sh.fails("holdfast user passwd ann --new-user-password ''", "empty")
    sh.fails(r"printf '\xe9\n' | holdfast user passwd ann", "UTF-8")


def test_password_that_is_left_out(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    for path, name, fields in [("add", "ann", {"password": ""}), ("add", "bob", {"no_password": True}),
                               ("changepw", "root", {"new_password": "better"})]:
        error = rejection(partial(sh.member.call, f"auth/user/{path}", name=name, **fields))
        expect(f"{path} with {fields} is rejected: {error}", "password is empty" in error)
        expect("the name alone does not log in", rejection(Endpoint(sh.member.port).log_in, name, "") != "accepted")
    expect("nothing has changed", sh("holdfast user list").split(), ["admin", "root"])


def test_tokens_that_are_not_stored(lab: Lab) -> None:
    run("sh", "-c", "umask 077; openssl rand -hex 32 >key")
    sh = Shell(lab.member("--auth-token", "jwt,sign-method=HS256,priv-key=key").start())
    sh.fails("holdfast quota clear tokens ann", "replace the signing key")


def test_web_token_from_before_a_restore(lab: Lab) -> None:
    run("sh", "-c", "umask 077; openssl rand -hex 32 >key")
    sh = Shell(lab.member("--bcrypt-cost", "4", "--auth-token", "jwt,sign-method=HS256,priv-key=key,ttl=1h").start())
    sh.log_in_as_root()
    sh("holdfast snapshot save backup.db")
    sh.member.kill()
    shutil.rmtree(sh.member.directory)
    sh.member.cluster.restore("backup.db").start()
    expect("it cannot disable authentication", "invalid auth token" in rejection(sh.member.call, "auth/disable"))


def test_large_write_raises_no_alarm(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4", "--quota-backend-bytes", "4000000").start())
    sh.log_in_as_root()
    for key in "abc":
        sh.member.put(key, "v" * 900_000)
    user = Endpoint(sh.member.port)
    user.log_in("admin", "pw")
    for client in [user, Endpoint(sh.member.port)]:
        expect("it is rejected", rejection(client.put, "d", "v" * 1_400_000) != "accepted")
        expect("others write", rejection(sh.member.put, "e"), "accepted")


def test_inner_audit_range(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("holdfast audit configure a/ --values; holdfast audit configure a/secret/")
    expect("the outer range takes over", "with their values" in sh("holdfast audit disable a/secret/"))


def test_certificates(lab: Lab) -> None:
    first, second = Authority(lab.folder, "first"), Authority(lab.folder, "second")
    server = first.issue("server")
    first.issue("nested", "root/CN=admin")
    second.issue("revoked", "admin")
    Path("ca.cnf").write_text("[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=9\n")
    run("sh", "-ec", """
        ca() { openssl ca -config ca.cnf -cert $1.crt -keyfile $1.key $2; }
        touch index; cat first.crt second.crt >both.crt
        ca first -gencrl | openssl crl -outform DER >lists
        ca second "-revoke revoked.crt"
        ca second -gencrl | openssl crl -outform DER >>lists""")
    flags = ["--cert-file", server.file, "--key-file", server.key, "--trusted-ca-file", "both.crt",
             "--client-cert-auth", "--client-crl-file", "lists", "--bcrypt-cost", "4"]
    sh = Shell(lab.cluster(1, flags=flags, tls=first.client_context(server)).start()[0])
    sh.member.enable_authentication("admin", "pw")
    holdfast = f"holdfast --endpoints {sh.member.url} --cacert first.crt"
    sh(f"{holdfast} --cert nested.crt --key nested.key put a b")
    sh.fails(f"{holdfast} --cert nested.crt --key nested.key user list", "permission denied")
    sh.fails(f"{holdfast} --cert revoked.crt --key revoked.key put a b --timeout 2s", "no member can be reached")


def test_start_during_a_renewal(lab: Lab) -> None:
    """The key is a pipe at first, so that the renewal comes exactly between the reads of the two files."""
    authority = Authority(lab.folder, "ca")
    server = authority.issue("server")
    flags = ["--cert-file", server.file, "--key-file", server.key, "--trusted-ca-file", authority.file]
    sh = Shell(lab.cluster(1, flags=flags, tls=authority.client_context(server)).start()[0])
    sh.variables |= {"HOLDFAST_ENDPOINTS": sh.member.url, "HOLDFAST_CACERT": str(authority.file),
                     "HOLDFAST_CERT": "user.crt", "HOLDFAST_CERT_KEY": "user.key"}
    old, new = authority.issue("user"), authority.issue("new", "user")
    sh.fails(f"HOLDFAST_CERT_KEY={new.key} holdfast put a b --timeout 10s", "does not belong")
    old.key.unlink()
    os.mkfifo(old.key)
    command = sh.start("command", "holdfast put a b")
    with old.key.open("w") as pipe:
        pipe.write(new.key.read_text())
        new.key.rename(old.key)
        new.file.rename(old.file)
    expect("a command reads the files again", command.exit_code(), 0)

    authority.issue("new", "user").key.rename(old.key)
    settings = Settings(sh.member.url, 60, cacert=str(authority.file), cert=str(old.file), cert_key=str(old.key))
    with suppress(ValueError), Client(settings):
        raise AssertionError("Python has accepted a key of another certificate")
    clock = mock.Mock(monotonic=lambda: 0, sleep=lambda _: new.file.rename(old.file))
    with mock.patch("holdfast_client._settings.time", clock), Client(settings) as client:
        expect("Python waits for the second file", client.put("a", "c") > 0)


def test_advice_spares_shared_roles(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh("holdfast role add everyone; holdfast user add ann:pw; holdfast user grant-role ann everyone")
    sh.fails("holdfast get salary --user ann:pw", "grant-permission ann read")


def test_expired_certificate_is_not_loaded(lab: Lab) -> None:
    authority = Authority(lab.folder, "ca")
    server = authority.issue("server")
    flags = ["--cert-file", server.file, "--key-file", server.key]
    member = lab.cluster(1, flags=flags, tls=authority.client_context()).start()[0]
    request = run("openssl", "req", "-new", "-key", server.key, "-subj", "/CN=server")
    run("openssl", "x509", "-req", "-CA", "ca.crt", "-CAkey", "ca.key", "-days", "-1", "-out", "old.crt", stdin=request)
    Path("old.crt").replace(server.file)
    member.process.wait_for_output("has expired")
    expect("the valid one stays", member.is_healthy())


def test_unlock_beyond_rate(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh.member.call("lease/grant", ID=7, TTL=600)
    keys = [sh.member.call("lock/lock", name=encode(f"app/{number}"), lease=7)["key"] for number in range(8)]
    sh("holdfast quota set prefix app/ --writes 1")
    for key in keys:
        sh.member.call("lock/unlock", key=key)
    expect("all are released", sh.member.keys(), [])


def test_signed_token_ends_with_its_password(lab: Lab) -> None:
    run("sh", "-c", "umask 077; openssl rand -hex 32 >key")
    sh = Shell(lab.member("--bcrypt-cost", "4", "--auth-token", "jwt,sign-method=HS256,priv-key=key").start())
    sh.log_in_as_root()
    for change in ["user passwd admin --new-user-password pw", "user delete admin; holdfast user add admin:pw"]:
        user = Endpoint(sh.member.port)
        user.log_in("admin", "pw")
        sh(f"holdfast {change}; holdfast user grant-role admin root")
        expect(change, "invalid auth token" in rejection(user.call, "auth/user/list"))


def test_audit_ranges_beside_each_other(lab: Lab) -> None:
    sh = Shell(lab.member("--quota-backend-bytes", "40000000").start())
    sh("holdfast audit configure typo/; holdfast audit disable typo/; holdfast audit configure a/ --keep 90d")
    sh("holdfast audit configure a/b/ --size 100000")
    expect("an inner range keeps records as long", sh("holdfast audit ranges -w json").count("7776000000"), 2)


def test_lease_of_another_tenant(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("ann", "readwrite --lock a")
    sh.add_user("bob", "readwrite --lock b")
    sh.member.call("lease/grant", ID=7, TTL=600)
    sh.member.call("/holdfast/v1/locks/acquire", name="a", lease=7)
    sh("holdfast lease keep-alive --once 7 --user ann:pw")
    sh.fails("holdfast lease keep-alive --once 7 --user bob:pw", "permission denied")


def test_concurrent_audit_ranges(lab: Lab) -> None:
    sh = Shell(lab.member("--quota-backend-bytes", "8000000").start())
    sh("holdfast put a b; for n in 1 2 3 4 5 6; do holdfast audit configure $n --size 3900000 & done; wait")
    sh("[ $(holdfast audit ranges | grep -c 'without values') = 1 ]")


def test_gap_in_audit(lab: Lab) -> None:
    sh = Shell(lab.member().start())
    sh("for verb in configure disable configure; do holdfast audit $verb a/; holdfast put a/key $verb; done")
    sh("holdfast audit a/key --exact 2>&1 | grep 'writes may be missing'")


def test_reads_of_a_nearly_full_store(lab: Lab) -> None:
    sh = Shell(lab.member("--memory-limit", "128Mi").start())
    for number in range(95):
        wait_until("it fits", lambda key=f"a/{number}": rejection(sh.member.put, key, "v" * 400_000) == "accepted")
    error = sh("holdfast get a/ --prefix 2>&1 >all || true")
    expect(f"a large read succeeds, or is told to read less: {error}", not error or "exhausted" in error)
    sh.start("feed", "holdfast feed follow f a/ --prefix --ttl 600 -- sh -c 'cut -c1-60 >>seen'")
    sh.until(f"grep {encode('a/94')} seen")


def test_password_beside_certificate_when_authentication_begins(lab: Lab) -> None:
    authority = Authority(lab.folder, "ca")
    server = authority.issue("server")
    authority.issue("root")
    flags = ["--cert-file", server.file, "--key-file", server.key, "--trusted-ca-file", authority.file,
             "--client-cert-auth", "--bcrypt-cost", "4"]
    sh = Shell(lab.cluster(1, flags=flags, tls=authority.client_context(server)).start()[0])
    sh.variables |= {"HOLDFAST_CACERT": "ca.crt", "HOLDFAST_CERT": "root.crt", "HOLDFAST_CERT_KEY": "root.key"}
    sh("holdfast lock a --ttl 600 -- sh -c 'cd /; holdfast put the-program finds-the-certificates'")
    sh.add_user("ann")
    sh("holdfast topic configure t; mkfifo lines")
    publisher = sh.start("publisher", "holdfast topic publish t --lines --user ann:pw <lines")
    with open("lines", "w", encoding="utf-8") as lines:
        print("first", file=lines, flush=True)
        sh.until("holdfast topic subscribe t --from oldest --no-follow | grep first")
        sh("echo pw | holdfast auth enable --add-root")
        print("second", file=lines)
    expect("it acts as ann", (publisher.exit_code(), "permission denied" in publisher.output()), (1, True))


def test_mistakes_with_users(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    expect("a quota for a typing error", "no user has the name" in sh("holdfast quota set user typo --writes 5"))
    sh.fails("holdfast user add ann --no-password --new-user-password pw", "--no-password", 2)
    sh("holdfast user add root:pw; holdfast user grant-role root root")
    expect("the role root need not be added", "Roles: root" in sh("holdfast user get root --detail"))


def test_standby_outlives_its_tokens(lab: Lab) -> None:
    run("sh", "-c", "umask 077; openssl rand -hex 32 >key")
    sh = Shell(lab.member("--bcrypt-cost", "4", "--auth-token", "jwt,sign-method=HS256,priv-key=key,ttl=2s").start())
    sh.log_in_as_root()
    settings = Settings(sh.member.endpoint, user="root", password="pw", timeout=60)

    def stand_by() -> int:
        with Client(settings).lock("job", ttl=300) as lock:
            return lock.token

    with ThreadPoolExecutor() as threads, Client(settings).lock("job", ttl=300) as first:
        standby, command = threads.submit(stand_by), sh.start("lock", "holdfast lock job --ttl 300 -- true")
        for _ in range(13):
            sh("sleep 3")
            sh.member.stop()
            sh.member.start()
    expect("both take over", (standby.result() > first.token, command.exit_code()), (True, 0))


def test_colon_in_a_name(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh("holdfast user add team:ann --new-user-password pw; holdfast user add system:bob --no-password")
    expect("the users", {"system:bob", "team:ann"} <= set(sh("holdfast user list").split()))
    sh("holdfast --user team:ann --password pw user get team:ann")


def test_advice_grants_no_existing_role(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh("holdfast role add deploy; holdfast role grant-permission deploy readwrite prod/ --prefix")
    sh("holdfast user add deploy:pw")
    sh("(HOLDFAST_USER=deploy:pw holdfast get test/a 2>&1 || true) | grep '^  holdfast' >advice; ! bash advice")
    sh.fails("HOLDFAST_USER=deploy:pw holdfast put prod/a b", "permission denied")


def test_leader_ends_when_it_may_no_longer_read(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("app", "readwrite app/ --prefix")
    with suppress(LockLost), Client(Settings(sh.member.endpoint, user="app", password="pw")).leadership(
        "app/e", "first", ttl=600
    ) as leader:
        wait_until("it watches", lambda: sh.member.metrics()["etcd_debugging_mvcc_watcher_total"] == 1)
        sh("holdfast role grant-permission app write app/ --prefix")
        wait_until("it has lost", lambda: not leader.valid)


def test_service_that_may_not_read_does_not_start(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4").start())
    sh.log_in_as_root()
    sh.add_user("app", "write services/web/ --prefix")
    for flag in ["", "--keep-running"]:
        sh.fails(f"holdfast service register web one --user app:pw {flag} -- touch ran", "readwrite services/web/")
    expect("nothing has happened", sh("holdfast get services/ --prefix; test ! -e ran"), "")


def test_check_names_topics_only_for_root(lab: Lab) -> None:
    sh = Shell(lab.member("--bcrypt-cost", "4", "--quota-backend-bytes", "4000000").start())
    sh.log_in_as_root()
    sh.add_user("guest")
    sh("holdfast topic configure merger; while head -c 100000 /dev/zero | holdfast topic publish merger; do :; done")
    sh.until("holdfast check | grep merger")
    for command in ["check", "top --once -w json"]:
        shown = sh(f"HOLDFAST_USER=guest:pw holdfast {command} || true")
        expect(f"{command} has the problem without the name", ["taken by" in shown, "merger" in shown], [True, False])
