"""Clicks through the web page of a cluster, and kills the member that serves it. Screenshots are in .build/screenshots."""

import contextlib
import hashlib
import http.client
import json
import os
import signal
import socket
import sys

from browser import Browser
from harness import ROOT, Endpoint, Lab, Process, encode, expect, programs, run, skip, wait_until
from harness.certificates import Authority
from harness.namespaces import private_network

MARKUP = "<img src=x onerror=document.title=1>\"'&#?%41"
DOCUMENT = '{"region":"eu","limit":18446744073709551615,"replicas":%d,"zones":["a","b"]}'


def fill(lab, cluster):
    member = cluster.members[0]

    def holdfast(*words):
        return run(lab.holdfast, *words, "--endpoints", cluster.endpoints, "--timeout", "60s")

    holdfast("audit", "configure", "config/", "--values")
    holdfast("quota", "set", "prefix", "many/", "--keys", "300", "--writes", "1000")
    for first in range(0, 250, 50):
        member.put_all((f"many/{number:03}", f"value {number}") for number in range(first, first + 50))
    for replicas in [3, 5]:
        member.put("config/app", DOCUMENT % replicas)
    member.put("config/binary", bytes(range(256)))
    member.put(f"config/{MARKUP}", "<script>document.title=1</script>")
    member.put(b"config/\xff\n", "\u202etxet")
    for lease in range(1, 5):
        member.call("lease/grant", ID=lease, TTL=900)
    for lease, label in [(1, "backup.sh on db1"), (2, MARKUP)]:
        member.call("/holdfast/v1/locks/acquire", name="jobs/nightly", lease=lease, label=label)
    member.call("election/campaign", name=encode("scheduler"), lease=3, value=encode("node-7"))
    holdfast("topic", "configure", "orders")
    offset = int(member.call("/holdfast/v1/topics/publish", topic="orders", payloads=[encode("order")] * 50)["offset"])
    member.call("/holdfast/v1/topics/commit", topic="orders", consumer="billing", offset=offset + 13)
    for _ in range(3):
        holdfast("queue", "put", "work/mail", "hello")
    member.call("kv/put", key=encode("services/web/10.0.0.7:8080"), value=encode(MARKUP), lease=4)
    member.put("holdfast/feeds/search/eu", f"2 {b'config/'.hex()} {b'config0'.hex()}")
    holdfast("unique", "configure", "users")
    holdfast("unique", "claim", "users", "ann", "account-1")
    holdfast("partition", "configure", "shards", "--partitions", "64", "--approval", "rebalancing")
    for lease in [1, 2, 3]:
        member.call("/holdfast/v1/partitions/join", group="shards", member={"name": f"worker-{lease}"}, lease=lease)
    return holdfast


def fetch(member, method, path, body=None, **fields):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", member.port, timeout=60)) as connection:
        connection.request(method, path, body, {"Origin": f"http://127.0.0.1:{member.port}", **fields})
        response = connection.getresponse()
        return response.status, {name.lower(): value for name, value in response.getheaders()}


def check_routes(member):
    as_json = {"Content-Type": "application/json"}
    requests = [("GET", "/", None, 200), ("GET", "/ui/app.js", None, 200), ("OPTIONS", "/ui/events", None, 405), ("GET", "/ui/none", None, 404),
                ("POST", "/ui/events", '{"/holdfast/v1/inspect/cluster":{}}', 200), ("POST", "/ui/events", '{"/v3/kv/put":{"key":"aw=="}}', 400),
                ("POST", "/ui/events", "{", 400), ("POST", "/ui/call/v3/kv/put", '{"key":"aw=="}', 404)]
    responses = [fetch(member, method, path, body, **as_json) for method, path, body, _ in requests]
    expect("the routes of the page only read", [status for status, _ in responses], [status for *_, status in requests])
    expect("they send no CORS fields, and cannot be framed",
           {("access-control-allow-origin" in fields, "frame-ancestors 'none'" in fields["content-security-policy"]) for _, fields in responses},
           {(False, True)})
    foreign = {"Origin": "http://127.0.0.1:1", **as_json}
    expect("another origin is rejected", {fetch(member, method, path, body, **foreign)[0] for method, path, body, _ in requests}, {403})
    expect("a form of another site cannot call them", fetch(member, "POST", "/ui/events", "{}", **{"Content-Type": "text/plain"})[0], 415)


def look(page, name, *words):
    """Waits for the words, and takes screenshots at the smallest and at a usual width."""
    page.wait_for(*words)
    page.resize(360, "dark")
    too_wide = page.evaluate("document.documentElement.scrollWidth > innerWidth || [...document.querySelectorAll('.scroll')].some((table) => table.scrollWidth > table.clientWidth)")
    page.screenshot(f"{name}-360-dark")
    page.resize(1280)
    page.screenshot(name)
    expect(f"{name}: fits 360 pixels, controls have names, no script error", (too_wide, page.unnamed_controls(), page.problems), (False, [], []))


def check_keys(page, member):
    page.click("Keys")
    # The keys of the load add a row, which moves the others.
    page.wait_for("250 keys", "holdfast-bench/")
    page.click("many/")
    page.wait_for("value 99")
    page.click("Next page")
    page.wait_for("value 100", "value 199")
    page.click("Keys")
    page.click("config/")
    look(page, "keys", MARKUP, "\\xff\\x0a", "\\u{202e}txet")
    page.click(MARKUP)
    page.wait_for("Download", "<script>document.title=1</script>")
    expect("markup in keys and values stays text", page.evaluate("[document.title, document.querySelectorAll('main img, main script').length]"), ["Key – Holdfast", 0])
    page.send("Browser.setDownloadBehavior", behavior="allow", downloadPath=os.path.abspath("downloads"))
    page.click("config/")
    page.click("binary")
    look(page, "binary", "0000f0  f0 f1 f2")
    page.click("Download")
    wait_until("the value is downloaded", lambda: os.path.exists("downloads/config_binary.value"))
    with open("downloads/config_binary.value", "rb") as file:
        expect("a download has the bytes of the value", file.read(), bytes(range(256)))
    page.click("config/")
    page.click("app")
    look(page, "key", '"limit": 18446744073709551615', '-   "replicas": 3,', '+   "replicas": 5,', "Who changed it", "created", "127.0.0.1:")
    member.put("config/app", DOCUMENT % 7)
    page.wait_for('-   "replicas": 5,', '+   "replicas": 7,')
    page.click("Keys")
    page.wait_for("250 keys")
    page.press("Tab")
    page.type("config/\\xff")
    member.put("typing")
    page.wait_for("typing")
    page.press("Enter")
    page.wait_for("txet")
    expect("the keyboard is enough, and an update keeps what was typed", page.evaluate("location.hash"), "#keys?prefix=config/%ff")
    before = member.put(b"gone \xff/" + MARKUP.encode())
    member.call("kv/deleterange", key=encode("gone"), range_end=encode("gonf"))
    page.evaluate("location.hash = '#keys?prefix=gone%20%ff/'")
    page.wait_for("No key that you may read")
    page.click("Deleted keys")
    look(page, "deleted", MARKUP, "holdfast undo --hex 676f6e6520ff2f --to-revision ")
    shown = page.evaluate("document.querySelector('.remedy code').textContent")
    expect("the command names a revision that has the key", int(shown.split()[-1]) >= before)


def check_registries(page, member, holdfast):
    page.click("Locks")
    look(page, "locks", "backup.sh on db1", "waits (1)", MARKUP, "node-7", "election", "winner")
    who = json.loads(holdfast("lock", "--who", "jobs/nightly", "-w", "json"))["entries"]
    expect("lock --who", [(entry["held"], entry["label"]) for entry in who], [(True, "backup.sh on db1"), (False, MARKUP)])
    page.click("Leases")
    look(page, "leases", "lock jobs/nightly", "scheduler/3", "worker of shards")
    page.click("Services")
    look(page, "services", "10.0.0.7:8080", MARKUP)
    # The page has to search past these keys.
    for first in range(0, 6000, 100):
        member.put_all((f"plenty/{number}", "") for number in range(first, first + 100))
    page.click("Queues")
    look(page, "queues", "work/mail")
    page.click("Feeds")
    look(page, "feeds", "search/eu", "config/")
    page.click("Topics")
    page.click("orders")
    look(page, "topic", "billing", "37", "Published")
    page.click("Topics")
    page.click("$audit")
    look(page, "journal", "name ann in users", "rules of namespace users", "worker of group shards", "topic orders")
    page.click("Unique names")
    page.click("users")
    look(page, "names", "account-1")
    page.click("Quotas")
    look(page, "quotas", "250 of 300")
    page.click("Partitions")
    look(page, "groups", "0 to 64 each")
    page.click("shards")
    plan = f"{int(member.call('/holdfast/v1/partitions/plan', group='shards')['plan']):016x}"
    look(page, "plan", f"Plan {plan} waits for approval", "worker-3")
    holdfast("partition", "approve", "shards", plan)
    wait_until("moves are drawn", lambda: page.evaluate("document.querySelectorAll('svg.partitions circle').length") == 42)
    look(page, "partitions", "64 partitions")
    table = member.call("/holdfast/v1/partitions/table", group="shards")
    loads = [{"partition": number, "epoch": epoch, "load_milli": 900_000 // (number + 1) ** 2 + 5000}
             for number, epoch in enumerate(table["blocks"][0]["epochs"])]
    hot = hashlib.sha256(MARKUP.encode()).digest()[7] % 64
    loads[hot] |= {"load_milli": 1_000_000, "keys": [encode(MARKUP)], "key_loads_milli": [1_000_000]}
    member.call("/holdfast/v1/partitions/report", group="shards", member=table["numbers"][0], loads=loads)
    look(page, "load", "Of its share", "300 %", MARKUP, "cannot be divided")


def check_failover(page, cluster, holdfast):
    number = cluster.members.index(cluster.leader())
    page.open(f"http://{cluster.members[number].endpoint}/")
    look(page, "overview", "Healthy: 3 of 3 members run, and m", f"Connected to m{number}", "All links work", "2 Locks", "1 Partition groups")
    page.resize(2560)
    page.screenshot("overview-2560")
    cluster.members[number].kill()
    look(page, "leader-killed", "continues on another member", "Working, but needs care: 2 of 3", "unreachable", f"{cluster.leader().name} leads in term")
    expect("holdfast top", json.loads(holdfast("top", "-w", "json"))["members"][number]["role"], "unreachable")
    serving = [member.endpoint for member in cluster.members].index(page.evaluate("location.host"))
    other = 3 - number - serving
    cluster.members[other].kill()
    look(page, "no-quorum", "No leader", "no quorum")
    page.click("Keys")
    page.wait_for("250 keys")
    for stopped in [number, other]:
        cluster.members[stopped].launch()
    page.wait_for("Healthy: 3 of 3")


def check_login(page, member, holdfast):
    for words in ["user add root:secret", "user grant-role root root", "user add ann:secret", "role add reader",
                  "role grant-permission reader read many/24 --prefix", "user grant-role ann reader", "auth enable"]:
        holdfast(*words.split())
    look(page, "login", "Password")
    expect("the page forgets the data when it needs a login", "250 keys" in page.text(), False)

    def log_in(password):
        page.evaluate("document.querySelector('form').reset(); document.querySelector('input').focus()")
        page.type("ann")
        page.press("Tab")
        page.type(password)
        page.press("Enter")

    log_in("guess")
    page.wait_for("authentication failed")
    log_in("secret")
    page.wait_for("as ann", "10 keys")
    expect("a user sees only what the user may read", "config/" in page.text(), False)
    expect("the token is stored nowhere", page.evaluate("[localStorage.length, sessionStorage.length, document.cookie, location.hash]"), [0, 0, "", "#keys"])
    page.click("Locks")
    page.wait_for("No lock is held")
    holdfast("user", "delete", "ann", "--user", "root:secret")
    page.wait_for("The login has ended")
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", member.port, timeout=60)) as connection:
        connection.request("POST", "/ui/events", '{"/holdfast/v1/inspect/cluster":{}}', {"Content-Type": "application/json"})
        expect("a stream without a login ends with its error", b"user name is empty" in connection.getresponse().read())
    expect("with authentication, the page does not reveal the members' hosts", "127.0.0.1" in fetch(member, "GET", "/")[1]["content-security-policy"], False)


def check_tls(page, lab):
    """Browsers use HTTP/2 over TLS."""
    authority = Authority(lab.folder, "authority")
    certificate = authority.issue("secure")
    member = lab.cluster(1, tls=authority.client_context())[0]
    member.name = "secure"
    url = member.start("--cert-file", certificate.file, "--key-file", certificate.key).url
    put = [lab.holdfast, "put", "--endpoints", url, "--insecure-skip-tls-verify", "--timeout", "60s", "key"]
    run(*put, "first")
    page.send("Security.setIgnoreCertificateErrors", ignore=True)
    page.open(f"{url}/#key?name=key")
    page.wait_for("secure is the only member", "Download")
    run(*put, "second")
    page.wait_for("- first", "+ second")
    page.click("Leases")
    page.wait_for("No leases")
    expect("the page works over TLS and HTTP/2", (page.evaluate("performance.getEntriesByType('navigation')[0].nextHopProtocol"), page.problems), ("h2", []))


def test_without_page(lab):
    without = lab.member("--web-page=false").start()
    expect("--web-page=false", [fetch(without, "GET", path)[0] for path in ["/", "/ui/app.js"]], [404, 404])


def test_page(lab):
    cluster = lab.cluster(name="web", flags=["--bcrypt-cost", "4"]).start()
    member, holdfast = cluster.members[0], fill(lab, cluster)
    check_routes(member)
    # Traffic for the charts.
    load = lab.start("load", lab.holdfast, "bench", "put", "--endpoints", cluster.endpoints, "--rate", "200", "--time", "1200s")
    with Browser(f"{ROOT}/.build/screenshots") as page:
        page.open(f"http://{member.endpoint}/")
        check_keys(page, member)
        check_registries(page, member, holdfast)
        check_failover(page, cluster, holdfast)
        load.kill()
        check_login(page, wait_until_ready(cluster), holdfast)
        cluster.kill()
        check_tls(page, lab)
        print(f"  screenshots: {', '.join(sorted(os.listdir(page.screenshots)))} in {page.screenshots}")


def test_cut_off_member(lab: Lab) -> None:
    if not private_network():
        return skip("the page of a cut-off member: this machine allows no network namespaces")
    cluster, first = programs.built("cluster"), Endpoint(2379)
    lab.start("cluster", cluster).wait_for_output("Ready")
    first.call("lease/grant", ID=1, TTL=900)
    first.call("/holdfast/v1/locks/acquire", name="report", lease=1, label="ann")
    with Browser(f"{ROOT}/.build/screenshots") as page:
        page.open(f"http://{first.endpoint}/#locks")
        page.wait_for("holds", "ann")
        run(cluster, "partition", "m1", "m2", "m3")
        look(page, "cut-off", "last known holder", "may be outdated")
        wait_until("a member without a leader says so", lambda: fetch(first, "GET", "/ui/icon.svg?leader&1")[0] == 503)
        run(cluster, "partition", "m1", "m2,m3")
        page.wait_for("had no leader", "holds")
        page.click("Overview")
        look(page, "links", "Cut: m1 – m2, m1 – m3.", "1 Locks", "0 Queues")


HUNG_WORKER = """
import sys, threading
from holdfast_client import Client, Settings
holdfast = Client(Settings(sys.argv[1], timeout=60))
holdfast.join("shards", "ann's <b>worker", lambda _: (print("works", flush=True), threading.Event().wait()), ttl=3600)
"""


def test_stuck_work(lab: Lab) -> None:
    """The leases outlast the test, so only the commands of the page free the work."""
    member = lab.member("--stuck-after", "2s").start()
    variables = {"PATH": f"{os.path.dirname(lab.holdfast)}:{os.environ['PATH']}", "HOLDFAST_ENDPOINTS": member.endpoint, "HOLDFAST_TIMEOUT": "60s"}
    wait_until("the cluster has its feature level", lambda: member.call("/holdfast/v1/operations/time").get("bookmark"))

    def shell(line: str) -> str:
        return run("bash", "-ec", line, environment=variables)

    def start(name: str, line: str) -> Process:
        return lab.start(name, "bash", "-c", f"exec holdfast {line}", environment=variables)

    def paste(name: str, process: Process, command: str, *words: str) -> None:
        look(page, f"stuck-{name}", f"{socket.gethostname()} pid {process.pid}", command, " since ", *words)
        line = next(line for line in page.evaluate("[...document.querySelectorAll('.remedy code')].map((code) => code.textContent)") if command in line)
        printed = shell("holdfast check || test $? = 1")
        print(printed)
        expect("check prints the same command", f": {line}\n" in printed + "\n")
        shell(line)

    with Browser(f"{ROOT}/.build/screenshots") as page:
        page.open(f"http://{member.endpoint}/")
        shell("holdfast partition configure shards --partitions 4")
        hung = lab.start("hung", sys.executable, "-c", HUNG_WORKER, member.endpoint)
        hung.wait_for_output("works")
        second = start("second", "partition join shards worker-2 --ttl 3600 -- sh -c 'echo works; exec sleep 3600'")
        paste("handover", hung, "partition evict", "Some work is stuck", "to worker worker-2", "<b>worker")
        paste("evicted", hung, "--now", "group shards")
        second.wait_for_output("works")

        shell("holdfast topic configure orders; printf 'bad\\ngood\\n' | holdfast topic publish orders --lines")
        consumer = start("consumer", "topic consume orders 'mail $eu' --ttl 3600 -- grep good")
        paste("consumer", consumer, "topic reset", "Some work is stuck", "2 messages")
        consumer.wait_for_output("(?m)^good")

        holder = start("holder", "lock jobs/nightly --ttl 3600 -- sh -c 'echo holds; exec sleep 3600'")
        holder.wait_for_output("holds")
        os.kill(holder.pid, signal.SIGSTOP)
        waiter = start("waiter", "lock jobs/nightly --ttl 3600 -- true")
        page.click("Locks")
        look(page, "stuck-locks", "waits (1)")
        expect("the consumer's lock is not among the user's", "holdfast/consumers" in page.text(), False)
        page.click("Overview")
        paste("long-job", holder, "lock --break", "Healthy")
        paste("lock", holder, "--now", "Some work is stuck", "lock jobs/nightly")
        expect("the waiter gets the lock", waiter.exit_code(), 0)
        os.kill(holder.pid, signal.SIGCONT)
        page.wait_for("Healthy")
        shell("holdfast check")


def wait_until_ready(cluster):
    for member in cluster.members:
        member.wait_until_ready()
    return cluster.members[0]
