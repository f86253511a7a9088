"""`holdfast setup` and `holdfast cert`, and what members say about their certificates."""

import json
import shutil
import ssl
import subprocess
from pathlib import Path

from harness import ROOT, Lab, attempt, expect, run, skip, wait_until
from harness.api import Endpoint, rejection
from harness.certificates import Authority
from harness.examples import example
from harness.namespaces import private_network

MEMBERS = "m1=127.0.0.1,m2=localhost:4001,root=[::1]:4003"
EXPIRY = "holdfast_certificate_expiry_timestamp_seconds"


def contents(folder: str) -> dict[str, bytes]:
    """Without the lock file, which has the ID of the last process."""
    files = [file for file in Path(folder).rglob("*") if file.is_file() and file.name != ".lock"]
    return {str(file.relative_to(folder)): file.read_bytes() for file in files}


def verifies(ca: str, file: str, purpose: str) -> bool:
    return attempt("openssl", "verify", "-x509_strict", "-purpose", purpose, "-CAfile", f"prod/authority/{ca}.crt",
                   f"prod/{file}.crt").returncode == 0


def test_files(lab: Lab) -> None:
    run(lab.holdfast, "setup", "prod", "--members", MEMBERS)
    run(lab.holdfast, "cert", "issue", "prod", "shop", "--days", 5)
    expect("only the owner can read them", {file.stat().st_mode & 0o077 for file in Path("prod").rglob("*")}, {0})
    uses = {(ca, file, purpose) for ca in ["client-ca", "peer-ca"] for purpose in ["sslserver", "sslclient"]
            for file in ["members/root/server", "members/root/peer", "users/shop/user"] if verifies(ca, file, purpose)}
    expect("no member is a user, and no user a member", uses, {
        ("client-ca", "members/root/server", "sslserver"), ("client-ca", "users/shop/user", "sslclient"),
        ("peer-ca", "members/root/peer", "sslserver"), ("peer-ca", "members/root/peer", "sslclient")})
    for file, texts in [("users/shop/user.crt", ["for a client", "CN=shop", "in 5 days"]),
                        ("members/m2/server.crt", ["for a server", "DNS:localhost", "in 730 days"]),
                        ("authority/peer-ca.crt", ["of a CA"]), ("authority/peer-ca.key", ["a private key"]),
                        ("authority/backup.key", [run("age-keygen", "-y", "prod/authority/backup.key")])]:
        shown = run(lab.holdfast, "cert", "show", f"prod/{file}")
        expect(f"cert show {file}", [text for text in texts if text not in shown], [])

    with open("prod/members/m1/holdfast.yaml", "a", encoding="utf-8") as settings:
        settings.write("log-level: warn\n")
    before = contents("prod")
    run(lab.holdfast, "setup", "prod", "--members", MEMBERS)
    renewed = contents("prod")
    expect("a second run changes only the certificates and their keys",
           {name for name in before if renewed[name] != before[name]},
           {name for name in before if Path(name).stem in ("server", "peer", "user")})
    expect("a short certificate stays short", "5 days" in run(lab.holdfast, "cert", "show", "prod/users/shop/user.crt"))
    for words in ["--members m1=10.0.0.9", "--members m4=127.0.0.1:2380", "--members ../m4=10.0.0.4", "--remove m9",
                  "--members m4=0.0.0.0", "--members m4", "--remove m1,m2,root", "--in-place"]:
        done = attempt(lab.holdfast, "setup", "prod", *words.split())
        expect(f"rejected: {done.stderr.splitlines()[0]}", done.returncode != 0 and contents("prod") == renewed)
    expect("a new member's operator learns of changed settings",
           "yaml:\n  log-level: warn\n\n" in run(lab.holdfast, "setup", "prod", "--members", "m4=10.0.0.4"))
    for damage in [lambda: shutil.copy("prod/authority/client-ca.key", "prod/authority/peer-ca.key"),
                   Path("prod/authority/peer-ca.key").unlink, lambda: shutil.rmtree("prod/authority")]:
        damage()
        damaged, done = contents("prod"), attempt(lab.holdfast, "setup", "prod", "--members", MEMBERS)
        expect(f"no CA is replaced: {done.stderr.strip()}", done.returncode == 1 and contents("prod") == damaged)


def test_later_runs(lab: Lab) -> None:
    def holdfast(words: str) -> str:
        return run(lab.holdfast, *words.split())

    for words in ["setup prod --members m1=127.0.0.1", "cert issue prod brief --days 5", "cert issue prod brief",
                  "cert issue prod shop", "setup prod --days 3", "setup prod"]:
        holdfast(words)
    for user, days in [("brief", 5), ("shop", 730)]:
        expect(f"{user} keeps its days", f"in {days} days" in holdfast(f"cert show prod/users/{user}/user.crt"))
    expect("so do members", "in 3 days" in holdfast("cert show prod/members/m1/peer.crt"))
    shutil.move("prod/users/shop", "moved")
    Path("prod/authority/backup.key").unlink()
    expect("a moved folder and a missing backup key are named", holdfast("setup prod").count("warning: "), 2)
    shutil.move("prod/members", "lost")
    expect("no configuration is written again", "is missing" in attempt(lab.holdfast, "setup", "prod").stderr)
    shutil.move("lost", "prod/members")
    further = Authority(lab.folder, "further").file.read_text()
    for folder, code in [("members/m1", 1), ("authority", 0)]:
        with open(f"prod/{folder}/client-ca.crt", "a", encoding="utf-8") as file:
            file.write(further)
        expect(f"a further CA in {folder}", attempt(lab.holdfast, "setup", "prod").returncode, code)
        expect("the member keeps it", further in Path("prod/members/m1/client-ca.crt").read_text())
    expect("all the operator's certificates are kept", len(list(Path("prod").glob("*/issued/operator/*"))), 5)
    holdfast("setup stage --members m1=127.0.0.1")
    Path("both.crt").write_text(further + Path("stage/authority/client-ca.crt").read_text())
    grant = attempt(lab.holdfast, "cert", "issue", "stage", "ann", "--grant=a/", "--cacert=both.crt")
    expect("--grant changes no cluster that only trusts the CA", "this cluster's operator" in grant.stderr)
    shutil.copy("prod/operator/user.crt", "prod/leaked.crt")
    recipe = example(ROOT / "Sources/Manual/tasks/operate/leaked-key.md", "text", "--replace-ca 1")
    run("bash", "-ec", f'holdfast() {{ "$0" "$@"; }}\n{recipe}', lab.holdfast)
    expect("after the replacement of the CAs only new certificates count",
           [verifies("../members/m1/client-ca", file, "sslclient") for file in ["leaked", "operator/user"]],
           [False, True])
    with open("prod/authority/client-ca.crt", "a", encoding="utf-8") as file:
        file.write(Path("further.key").read_text())
    expect("no key of a CA is handed out", "has a private key" in attempt(lab.holdfast, "setup", "prod").stderr)


def test_folders_that_do_not_match(lab: Lab) -> None:
    def holdfast(words: str) -> str:
        return run(lab.holdfast, *words.split())

    def expect_refusal(words: str, cause: str) -> None:
        before, done = contents("prod"), attempt(lab.holdfast, *words.split())
        expect(f"{words}: {done.stderr}", (done.returncode, cause in done.stderr, contents("prod") == before),
               (1, True, True))

    def replace(folder: str, source: str) -> None:
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(source, folder)

    holdfast("setup prod --members m1=10.0.0.1")
    replace("first", "prod")
    holdfast("setup prod --members m2=10.0.0.2")
    holdfast("cert issue prod brief --days 5")
    for source, copy, cause in [("members/m1", "members/m3", "no such member"), ("users/brief", "users/b", "CN=brief")]:
        replace(f"prod/{copy}", f"prod/{source}")
        expect_refusal("setup prod --members m3=10.0.0.3", cause)
        shutil.rmtree(f"prod/{copy}")

    replace("prod/authority", "first/authority")
    for words in ["setup prod", "cert issue prod shop", "setup prod --recover --members m1=10.0.0.1"]:
        expect_refusal(words, "an old copy")
    recover = "setup prod --recover --members m1=10.0.0.1,m2=10.0.0.2"
    expect_refusal(recover + "2", "does not advertise")
    bundle, dropped = Path("prod/authority/client-ca.crt"), Authority(lab.folder, "dropped").file.read_text()
    own = bundle.read_text()
    for text, cause in [(dropped, "no longer trusts"), (dropped[:200], "END line")]:
        bundle.write_text(own + text)
        expect_refusal(recover, cause)
    bundle.write_text(own)
    expect("a recovered member is not added", "member add" in holdfast(recover), False)
    expect("a recovered user keeps its days", "in 5 days" in holdfast("cert show prod/users/brief/user.crt"))

    replace("second", "prod")
    holdfast("setup fresh --members unused=127.0.0.1")
    run("bash", "-c", "cp fresh/authority/client-ca.* prod/authority")
    expect("a new CA ends connections", "Copy all folders now" in holdfast("setup prod"))
    replace("prod/members/m1", "first/members/m1")
    holdfast("setup prod")
    expect("an old folder does not bring the old CA back", contents("prod")["members/m1/client-ca.crt"],
           contents("fresh")["authority/client-ca.crt"])
    shutil.copytree("second/authority", "prod/authority", dirs_exist_ok=True)
    expect_refusal("setup prod", "a CA that was replaced")
    replace("prod/authority", "second/authority")
    expect_refusal(recover, "from another CA")
    holdfast("setup again --members unused=127.0.0.1")
    run("bash", "-c", "cp again/authority/client-ca.* prod/authority")
    expect("it goes on with another new CA", "was replaced" in holdfast(recover))


def test_plain_backups(lab: Lab) -> None:
    printed = run(lab.holdfast, "setup", "prod", "--plain-backups", "--members=a=10.0.0.1")
    added = attempt(lab.holdfast, "setup", "prod", "--members=b=10.0.0.2")
    expect("a later run needs no flag", added.returncode, 0)
    expect("no run speaks of a backup key", "backup.key" in printed + added.stdout + added.stderr, False)
    expect("no file has one", [name for name, data in contents("prod").items()
                               if name.endswith("backup.key") or b"backup-recipient" in data], [])
    run(lab.holdfast, "setup", "other", "--members=a=10.0.0.1")
    expect("the flag is an error where backups are encrypted",
           "made without --plain-backups" in attempt(lab.holdfast, "setup", "other", "--plain-backups").stderr)


def test_edited_files(lab: Lab) -> None:
    def setup(*words: str) -> str:
        done = attempt(lab.holdfast, "setup", "prod", *words)
        return done.stdout + done.stderr

    def edit(member: str, old: str, new: str) -> None:
        file = Path(f"prod/members/{member}/holdfast.yaml")
        file.write_text(file.read_text().replace(old, new))

    setup("--members=a=10.0.0.1,b=10.0.0.2")
    run("age-keygen", "-o", "new.key")
    old, new = (run("age-keygen", "-y", file).strip() for file in ["prod/authority/backup.key", "new.key"])
    edit("a", f"'{old}'", f"# {old}\n  - {new}")
    expect("a member with another backup key is named", "backup-recipient of a does" in setup())
    expect("no key is guessed for a new member", "members differ" in setup("--members=c=10.0.0.3"))
    edit("b", f" '{old}'", f" [{new}]")
    shutil.copy("new.key", "prod/authority/backup.key")
    expect("the new key causes no warning", "warning" in setup("--members=c=10.0.0.3"), False)
    expect("a new member gets it", [key in Path("prod/members/c/holdfast.yaml").read_text() for key in [old, new]],
           [False, True])

    edit("c", "10.0.0.3", "10.0.0.9")
    expect("no certificate for an old address", "does not advertise" in setup())
    setup("--recover", "--members=a=10.0.0.1,b=10.0.0.2,c=10.0.0.9")
    expect("a member can move", "10.0.0.9" in run(lab.holdfast, "cert", "show", "prod/members/c/peer.crt"))
    edit("a", "10.0.0.1:2379", "10.0.0.1:2379,https://store.example:443")
    edit("a", "10.0.0.1:2380", "10.7.0.1:2380")
    setup()
    for file, host in [("server", "store.example"), ("peer", "10.7.0.1")]:
        expect(f"{file}.crt covers {host}", host in run(lab.holdfast, "cert", "show", f"prod/members/a/{file}.crt"))

    bundle = Path("prod/authority/client-ca.crt")
    own = bundle.read_text()
    for further in [Authority(lab.folder, "further").file.read_text(), ""]:
        bundle.write_text(own + further)
        expect("only the removal of a CA ends connections", "Copy all folders now" in setup(), not further)
    Path("linked").symlink_to("prod/operator/env")
    expect("env works through a link", attempt("bash", "-c", '. ./linked; test -e "$HOLDFAST_CERT"').returncode, 0)


def test_balancer(lab: Lab) -> None:
    def setup(*words: str) -> str:
        return run(lab.holdfast, "setup", "prod", *words)

    def expect_rejection(cause: str, *words: str) -> None:
        before, done = contents("prod"), attempt(lab.holdfast, "setup", "prod", *words)
        expect(f"{words}: {done.stderr}", (done.returncode != 0, cause in done.stderr, contents("prod") == before),
               (True, True, True))

    def having(text: str, file: str = "server.crt") -> str:
        """The members that have the text in this file."""
        return "".join(path.parent.name for path in sorted(Path("prod/members").glob(f"*/{file}")) if text in (
            run(lab.holdfast, "cert", "show", path) if path.suffix == ".crt" else path.read_text()))

    setup("--members=a=10.0.0.1,b=b.example")
    shutil.copytree("prod/authority", "old")
    for cause, flag in [("without a port", "--balancer=store:2379"), ("no host name", "--balancer=0.0.0.0"),
                        ("for clients or peers", "--probe-port=2380")]:
        expect_rejection(cause, flag)
    setup("--balancer=Store.example.,fd00::9")
    expect("a name opens no port", (having("DNS:store.example"), having("metrics", "holdfast.yaml")), ("ab", ""))
    expect("peers do not get it", having("store.example", "peer.crt"), "")
    settings = Path("prod/members/a/holdfast.yaml").read_text()
    printed = setup("--probe-port=2381")
    expect("the port needs a restart", ("next start of a, b" in printed, "No member needs" in printed), (True, False))
    expect("the other settings stay as they are", Path("prod/members/a/holdfast.yaml").read_text().startswith(settings))
    expect("but only once", "next start" in setup("--probe-port=2381"), False)
    expect_rejection("has listen-metrics-urls already", "--probe-port=2382")
    expect_rejection("share a host", "--members=c=10.0.0.1:4001")
    expect("the port is no setting to copy", "Other members have" in setup("--members=c=10.0.0.3"), False)
    expect("each member listens at its own address",
           [having(f"\nlisten-metrics-urls: http://{host}:2381\n", "holdfast.yaml")
            for host in ["10.0.0.1", "0.0.0.0", "10.0.0.3"]], ["a", "b", "c"])
    recover = ["--recover", "--members=a=10.0.0.1,b=b.example,c=10.0.0.3"]
    for words in [[], recover]:
        setup(*words)
        expect(f"the names outlast {words}", (having("DNS:store.example"), having("fd00:")), ("abc", "abc"))

    shutil.rmtree("prod/authority")
    shutil.copytree("old", "prod/authority")
    expect_rejection("is also for fd00::9, store.example", *recover)
    setup(*recover, "--balancer=store.example")
    expect("the flag replaces the names", (having("DNS:store.example"), having("fd00:")), ("abc", ""))
    setup("--balancer", "")
    expect("or removes them", having("store.example"), "")

    shutil.rmtree("prod")
    setup("--members=a=10.0.0.1", "--balancer=store.example", "--probe-port=2381")
    expect("a new cluster gets both", (having("store.example"), having(":2381", "holdfast.yaml")), ("a", "a"))


def test_shared_ca_and_its_expiry(lab: Lab) -> None:
    clients, peers = Authority(lab.folder, "clients"), Authority(lab.folder, "peers")
    own = clients.issue("member")
    ending = run("openssl", "req", "-x509", "-key", peers.key, "-subj", "/CN=ending", "-days", 3)
    for peer_cas, is_bad in [(peers.file.read_text(), False), (ending + clients.file.read_text(), True)]:
        Path("bundle.crt").write_text(peer_cas)
        member = lab.cluster(1, tls=clients.client_context(own), peer_scheme="https", flags=[
            "--cert-file", own.file, "--key-file", own.key, "--trusted-ca-file", clients.file,
            "--peer-cert-file", own.file, "--peer-key-file", own.key, "--peer-trusted-ca-file", "bundle.crt"])[0]
        member.start()
        expect(f"a warning of a shared CA: {is_bad}", "have the same CA" in member.process.output(), is_bad)
        check = attempt(lab.holdfast, "check", "--endpoints", member.url, "--timeout", "60s", "--cacert", clients.file,
                        "--cert", own.file, "--cert-key", own.key)
        expect(f"`check` warns of the CA: {is_bad}", "a CA in bundle.crt expires" in check.stdout, is_bad)
        end = run("openssl", "x509", "-enddate", "-noout", "-in", "bundle.crt").strip().removeprefix("notAfter=")
        expect("the metric has its end", member.metrics()[f'{EXPIRY}{{file="bundle.crt",kind="ca"}}'],
               ssl.cert_time_to_seconds(end))


def test_users_and_renewal(lab: Lab) -> None:
    if not private_network():
        return skip("certificates: this machine allows no network namespaces")
    folder = "it's $ours"

    def call(user: str, *words: str) -> subprocess.CompletedProcess[str]:
        return attempt("bash", "-c", '. "$1/env" && "${@:2}" --timeout 60s', "-", user, lab.holdfast, *words,
                       stdin="secret\n")

    run(lab.holdfast, "setup", folder, "--members", "m1=127.0.0.1", "--in-place", "--days", 3)
    lab.start("m1", lab.holdfast, "serve", "--config-file", f"{folder}/members/m1/holdfast.yaml")
    operator = f"{folder}/operator"
    for words in 2 * [["auth", "enable", "--add-root"], ["cert", "issue", folder, "shop", "--grant", "shop/"]]:
        done = call(operator, *words)
        expect(f"{words[0]} {words[1]} {done.stderr}", done.returncode, 0)
    for words in ["role add team", "user grant-role shop team"]:
        call(operator, *words.split())
    expect("no other user gets a grant",
           "shop has the role" in call(operator, "cert", "issue", folder, "team", "--grant", "other").stderr)
    for prefix in ["hold", "holdfast/feeds/"]:
        done = call(operator, "cert", "issue", folder, "holdings", "--grant", prefix)
        expect("no grant includes the shared names", (done.returncode, "holdfast/ or $" in done.stderr), (2, True))
    expect("that leaves no certificate", Path(folder, "users/team").exists(), False)
    certificate = Path(folder, "users/shop/user.crt").read_text()
    done = call(operator, "cert", "issue", folder, "shop", "--grant", "other")
    expect("a user with another role gets no grant", (done.returncode, "has the role team" in done.stderr), (1, True))
    expect("and no certificate", Path(folder, "users/shop/user.crt").read_text(), certificate)
    shutil.move(f"{folder}/users/shop", "moved")
    expect("the user may write only its keys",
           [call("moved", "put", key, "1").returncode for key in ["shop/a", "other"]], [0, 1])

    context = ssl.create_default_context(cafile="moved/client-ca.crt")
    context.load_cert_chain("moved/user.crt", "moved/user.key")
    api = Endpoint(2379, tls=context)
    expect("the JSON API asks for a token", "needs a token" in rejection(api.get, "shop/a"))
    watch = api.request("POST", "/v3/watch", json.dumps({"create_request": {"key": "YQ=="}}))
    expect("so does a watch", b"needs a token" in watch.getresponse().readline())
    watch.close()
    call(operator, "user", "passwd", "shop")
    api.log_in("shop", "secret")
    expect("with a password it serves the user", api.get("shop/a"), "1")

    for kind in ["user", "role"]:
        call(operator, kind, "delete", "shop")
    call(operator, "cert", "issue", folder, "shop", "--grant", "new/")
    expect("a deleted user's key gets no new permissions",
           [call(user, "put", "new/a", "1").returncode == 0 for user in ["moved", f"{folder}/users/shop"]],
           [False, True])

    check = call(operator, "check")
    expect("`check` warns of both certificates", (check.returncode, check.stdout.count(".crt expires on")), (1, 2))
    expect("and of those of users", "a certificate of the user" in check.stdout)
    shown = call(f"{folder}/users/shop", "check").stdout
    expect("only root sees their names", ["a user's certificate" in shown, "of the user" in shown], [True, False])
    call(operator, "user", "passwd", "shop")
    context.load_cert_chain(f"{folder}/users/shop/user.crt", f"{folder}/users/shop/user.key")
    api = Endpoint(2379, tls=context)
    api.log_in("shop", "secret")
    overview = json.dumps(api.call("/holdfast/v1/inspect/cluster"))
    expect("no other field has them", "of the user" in overview, False)
    run(lab.holdfast, "setup", folder, "--days", 730)
    for user, own in [("root", operator), ("shop", f"{folder}/users/shop")]:
        run(lab.holdfast, "cert", "issue", folder, user, "--days", 730)
        expect("the renewed certificate works", call(own, "get", "new/a").stderr, "")
    wait_until("a renewal ends the warning", lambda: call(operator, "check").returncode == 0)
    run(lab.holdfast, "setup", folder, "--members", "m2=127.0.0.2")
    expect("a running member keeps its folder", "in use" in call(operator, "setup", folder, "--remove", "m1").stderr)
