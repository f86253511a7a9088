"""Provokes each alert on a real Prometheus, and runs each query of the dashboard."""

import contextlib
import glob
import json
import os
import re
import shutil
import signal
import subprocess
import time
import urllib.parse
import urllib.request

from harness import ROOT, Failure, Lab, Member, Rejected, expect, free_port, run, skip, wait_until

MIRROR_ALERTS = {"MirrorBehind", "MirrorEnded", "MirrorIncomplete"}
CONSUMER_ALERTS = {"ConsumerBehind", "ConsumerOvertaken"}


class Prometheus:
    """Scrapes the members twice a second. Its rules are those of the file without their `for` delays."""

    def __init__(self, lab, rules_path, members):
        with open(rules_path, encoding="utf-8") as file:
            rules = file.read()
        self.left = set(re.findall(r"alert: Holdfast(\w+)", rules))
        targets = [member.endpoint for member in members]
        with open("rules.yml", "w", encoding="utf-8") as file:
            file.write(re.sub(r" +for: \w+\n", "", rules))
        with open("prometheus.yml", "w", encoding="utf-8") as file:
            json.dump({"global": {"scrape_interval": "500ms", "evaluation_interval": "500ms"}, "rule_files": ["rules.yml"],
                       "scrape_configs": [{"job_name": "store", "static_configs": [{"targets": targets}]}]}, file)
        self.port = free_port()
        lab.start("prometheus", "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", f"--web.listen-address=127.0.0.1:{self.port}")

    def query(self, expression):
        url = f"http://127.0.0.1:{self.port}/api/v1/query?{urllib.parse.urlencode({'query': expression})}"
        with contextlib.suppress(OSError), urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as response:
            return json.load(response)["data"]["result"]
        return []

    def sees(self, member):
        """Counters must be scraped before they rise."""
        since = time.time()
        wait_until("Prometheus scrapes the member", lambda: self.query(f'timestamp(holdfast_version{{instance="{member.endpoint}"}}) > {since}'))

    def fires(self, alert, meanwhile=lambda: None):
        def has_fired():
            meanwhile()
            return self.query(f'ALERTS{{alertname="Holdfast{alert}", alertstate="firing"}}')
        wait_until(f"{alert} fires", has_fired)
        self.left.remove(alert)
        print(f"  ok  Holdfast{alert} fires", flush=True)

    def leave_out(self, alert, reason):
        self.left.remove(alert)
        skip(f"monitoring: {alert}: {reason}")


def try_put(member, key="key", value="value"):
    with contextlib.suppress(Rejected, OSError):
        member.put(key, value)


def damage(directory, marker):
    """Changes a byte of a value in the log."""
    for path in glob.glob(f"{directory}/wal-*"):
        with open(path, "r+b") as file:
            if (offset := file.read().find(marker.encode())) >= 0:
                file.seek(offset)
                file.write(b"!")
                file.flush()
                return os.fsync(file.fileno())
    raise Failure(f"{marker} is not in the log of {directory}")


def check_dashboard(prometheus, path, member):
    with open(path, encoding="utf-8") as file:
        queries = [target["expr"] for panel in json.load(file)["panels"] for target in panel["targets"]]
    for query in queries:
        expression = query.replace("$job", "store").replace("$__rate_interval", "1m")
        wait_until(f"the query {query} has a result", lambda expression=expression: try_put(member) or prometheus.query(expression))
    wait_until("a healthy cluster has no problem", lambda: not prometheus.query('ALERTS{alertname="HoldfastProblem"}'))
    # A busy machine can cause these four for a moment, and MemberDown when a scrape reaches its timeout.
    alerts = prometheus.query('ALERTS{alertname!~"Holdfast(Problem|SlowDisk|NoLeader|WritesFailing)"} unless (ALERTS{alertname="HoldfastMemberDown"}'
                              ' and on (instance) max_over_time(scrape_duration_seconds[1m]) > 0.45)')
    expect(f"all {len(queries)} queries of the dashboard have results, and a healthy cluster has no alert", alerts, [])


def of_cluster(lab, prometheus, dashboard, cluster):
    cluster.start()
    for member in cluster.members:
        prometheus.sees(member)
    check_dashboard(prometheus, dashboard, cluster.members[0])

    def move_leader():
        subprocess.run([lab.holdfast, "move-leader", f"m{(cluster.members.index(cluster.leader()) + 1) % 3}", "--endpoints", cluster.endpoints],
                       capture_output=True, timeout=60, check=False)
    prometheus.fires("FrequentElections", move_leader)

    number = (cluster.members.index(cluster.leader()) + 1) % 3
    member, other = cluster.members[number], cluster.members[number - 1]
    member.process.send_signal(signal.SIGSTOP)
    for copy in ["copy", "earlier"]:
        shutil.copytree(member.directory, copy)
    member.process.send_signal(signal.SIGCONT)
    clone = Member(cluster, member.name)
    clone.directory, clone.peer_url = lab.folder / "copy", member.peer_url
    prometheus.fires("MemberCopied", lambda: clone.is_running() or clone.launch())
    clone.kill()

    member.wait_until_ready()
    for index in range(20):
        member.put("key", f"entry {index:02} of the log")
    member.kill()
    prometheus.fires("MemberDown")
    prometheus.fires("Problem")
    labels = f'alertname="HoldfastProblem", kind="unreachable", member="{member.name}", severity="warning"'
    wait_until("the problem has one alert, with its member", lambda: len(prometheus.query(f"ALERTS{{{labels}}}")) == 1)
    shutil.rmtree(member.directory)
    os.rename("earlier", member.directory)
    member.launch()
    prometheus.fires("DiskSetBack")

    other.put("key", "the lost entry")
    for _ in range(5):
        other.put("key")
    other.stop()
    cluster.kill()
    damage(other.files, "the lost entry")
    alone = other.launch()
    prometheus.fires("LogIncomplete")
    prometheus.fires("NoLeader")
    prometheus.fires("WritesFailing", lambda: try_put(alone))
    alone.kill()


def of_single_members(lab, prometheus, overdue, slow):
    os.mkdir("mounted")
    os.symlink("mounted", "disk")
    member = overdue.start("--backup-directory", "disk/backups", "--backup-interval", "1s", "--log-verify-interval", "2s",
                           "--quota-backend-bytes", "1000000")
    os.remove("disk")
    os.symlink("/dev/null", "disk")
    shutil.rmtree("mounted")
    prometheus.sees(member)
    for value in ["a damaged entry", "after", "it"]:
        member.put("key", value)
    damage(member.files, "a damaged entry")
    prometheus.fires("DiskDamaged")
    member.put("large", "x" * 850_000)
    prometheus.fires("StoreNearlyFull")
    prometheus.fires("Alarm", lambda: try_put(member, f"more/{time.time()}", "x" * 100_000))
    prometheus.fires("BackupOverdue")
    member.kill()

    shutil.rmtree(member.directory)
    member = overdue.start("--memory-limit", "128MiB", "--quota-compaction=false")
    prometheus.sees(member)
    run(lab.holdfast, "audit", "configure", "audited/", "--size", "1000", "--endpoints", member.endpoint, "--timeout", "60s")
    prometheus.fires("AuditRecordsDropped", lambda: try_put(member, "audited/key"))
    prometheus.fires("MemoryNearlyFull", lambda: try_put(member, f"more/{time.time()}", "x" * 1_000_000))
    member.kill()

    with lab.small_disk("small", "200m") as is_mounted:
        os.mkdir("small/data", 0o700)
        os.symlink("small/data", slow.directory)
        member = slow.start("--backup-directory", "backups", "--backup-command", "/bin/false",
                            "--backup-log-interval", "10s", "--election-timeout", "5000")
        prometheus.fires("BackupCommandFailing")
        if is_mounted:
            prometheus.fires("DiskNearlyFull")
        else:
            prometheus.leave_out("DiskNearlyFull", "a small file system cannot be mounted")
        delay = ["strace", "-f", "-qq", "-o", os.devnull, "-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_exit=600000", "-p", f"{member.process.pid}"]
        tracer = lab.start("strace", *delay)
        wait_until("strace attaches or ends", lambda: not tracer.is_running() or f"TracerPid:\t{tracer.pid}\n" in run("cat", f"/proc/{member.process.pid}/status"))
        if tracer.is_running():
            prometheus.fires("SlowDisk", lambda: try_put(member))
            tracer.kill()
        else:
            prometheus.leave_out("SlowDisk", "strace cannot delay the member's flushes")
        member.kill()


def test_alerts_and_dashboard(lab):
    rules = f"{ROOT}/cluster/monitoring/alerts.yml"
    run("promtool", "check", "rules", rules)
    cluster = lab.cluster(name="watched", flags=["--backup-directory", "backups"])
    singles = [lab.member(name=name) for name in ["overdue", "slow"]]
    prometheus = Prometheus(lab, rules, [*cluster, *singles])
    of_cluster(lab, prometheus, f"{ROOT}/cluster/monitoring/dashboard.json", cluster)
    of_single_members(lab, prometheus, *singles)
    expect("every alert was provoked, except those of other tests", prometheus.left, MIRROR_ALERTS | CONSUMER_ALERTS | {"CertificateExpiring", "TenantNearQuota"})


def test_certificate_alert(lab: Lab) -> None:
    run(lab.holdfast, "setup", "prod", "--members", "m=127.0.0.1", "--days", 13)
    files = ["--peer-cert-file", "prod/members/m/peer.crt", "--peer-key-file", "prod/members/m/peer.key"]
    member = lab.cluster(1, peer_scheme="https", flags=files)[0].start()
    prometheus = Prometheus(lab, f"{ROOT}/cluster/monitoring/alerts.yml", [member])
    prometheus.fires("CertificateExpiring")
    run(lab.holdfast, "setup", "prod", "--days", 15)
    wait_until("a renewal ends the alert", lambda: not prometheus.query('ALERTS{alertname="HoldfastCertificateExpiring"}'))


def test_consumer_alerts(lab: Lab) -> None:
    member = lab.member().start()
    prometheus = Prometheus(lab, f"{ROOT}/cluster/monitoring/alerts.yml", [member])

    def topic(words: str, stdin: str = "") -> None:
        run(lab.holdfast, "topic", *words.split(), "--endpoints", member.endpoint, "--timeout", "60s", stdin=stdin)

    def firing() -> list[str]:
        return [alert["metric"]["alertname"] for alert in prometheus.query('ALERTS{alertname=~"HoldfastConsumer.*"}')]

    topic("configure events --messages 100")
    topic("publish events --lines", "line\n" * 40)
    topic("subscribe events --at-most-once --consumer mailer --limit 1")
    wait_until("the lag is a metric", lambda: prometheus.query("holdfast_consumer_lag_messages == 39"))
    expect("a consumer with room has no alert", firing(), [])
    topic("publish events --lines", "line\n" * 40)
    prometheus.fires("ConsumerBehind")
    topic("publish events --lines", "line\n" * 100)
    prometheus.fires("ConsumerOvertaken")
    topic("reset events mailer --forget")
    wait_until("a forgotten consumer has no alert", lambda: not firing())


def test_tenant_alert(lab: Lab) -> None:
    member = lab.member().start()
    prometheus = Prometheus(lab, f"{ROOT}/cluster/monitoring/alerts.yml", [member])
    for words in ["quota set prefix acme/ --keys 2", "topic configure acme/events", "topic publish acme/events first"]:
        run(lab.holdfast, *words.split(), "--endpoints", member.endpoint, "--timeout", "60s")
    prometheus.fires("TenantNearQuota")


def test_mirror_alerts(lab: Lab) -> None:
    first = lab.member().start()
    healthy, ended, behind, small = sites = [lab.member(name=name) for name in ["healthy", "ended", "behind", "small"]]
    small.cluster.flags += ["--quota-backend-bytes", 1_000_000]
    prometheus = Prometheus(lab, f"{ROOT}/cluster/monitoring/alerts.yml", sites)
    for number in range(8):
        first.put(f"key/{number}", "x" * 500_000)
    mirrors = {site: lab.start(f"mirror-{site.cluster.name}", lab.holdfast, "mirror", "start", "--from", first.url,
                               "--to", site.start().url, "--timeout", "60s") for site in sites}

    def alerts(site: Member) -> set[str]:
        firing = prometheus.query(f'ALERTS{{alertname=~"HoldfastMirror.*", instance="{site.endpoint}"}}')
        return {alert["metric"]["alertname"].removeprefix("Holdfast") for alert in firing}

    def expect_alerts(what: str, site: Member, *names: str) -> None:
        prometheus.sees(site)
        wait_until(f"{what}: {names}", lambda: alerts(site) == set(names))
        print(f"  ok  {what}: {', '.join(names) or 'no alert'}", flush=True)

    for site in [healthy, ended, behind]:
        mirrors[site].wait_for_output("and following")
        expect_alerts("a mirror that follows", site)
    wait_until("a copy that does not fit is incomplete", lambda: "MirrorIncomplete" in alerts(small))

    # The time for which a second site is down counts for its lag, but not for the silence of `mirror start`.
    mirrors[behind].stop()
    behind.stop()
    stopped = time.monotonic()
    mirrors[ended].stop()
    expect_alerts("`mirror start` has ended", ended, "MirrorEnded")
    wait_until("the second site was down for a minute", lambda: time.monotonic() > stopped + 62)
    expect_alerts("a second site that was down", behind.launch(), "MirrorBehind")
    expect_alerts("the mirror that still follows", healthy)
    for site in [ended, behind]:
        lab.start(f"mirror-{site.cluster.name}", *mirrors[site].args)
        expect_alerts("a mirror that follows again", site)
