"""The parts of the system tests. They start in this order, as soon as their builds are done and their load has room."""

import os

from harness import ROOT
from harness.parts import Load, Part, Runs
from harness.programs import with_mutations

GATE, GATE_ONLY, SIMULATIONS = Runs.GATE, Runs.GATE_ONLY, Runs.SIMULATIONS
BEFORE_RELEASE, ON_DEMAND = Runs.BEFORE_RELEASE, Runs.ON_DEMAND
COMPUTES, ALONE = Load.COMPUTES, Load.ALONE


def tests(file: str) -> list[str]:
    """The functions `test_…` of a file."""
    return ["python3", "-m", "harness", f"Tests/System/{file}"]


def script(file: str) -> list[str]:
    return ["python3" if file.endswith(".py") else "bash", f"Tests/System/{file}"]


BUILD = ["build"]
MUTATED = ["mutated-build"]
ETCD = ["etcd", "etcdctl", "etcd-3.5"]
GO = ["go", "clientv3"]
SHARED = ["env", *(f"{name}={value}" for name, value in os.environ.items() if name == "HOLDFAST_SHARED")]
TUTORIAL = "Sources/Manual/tutorials/tutorial.md"
PAGES = ["README.md", *sorted(str(page.relative_to(ROOT)) for page in ROOT.glob("Sources/Manual/*/**/*.md"))]

PARTS = [
    Part("build", script("harness/build"), ON_DEMAND, COMPUTES, minutes=120),
    Part("lint", script("lint.py"), GATE_ONLY, COMPUTES, needs=["python", *GO]),
    # The README's command.
    Part("swift-test", [*SHARED, "swift", "test"], GATE_ONLY, ALONE, after=BUILD, needs=["unicode-data", "bzcat"]),
    Part("released-build", [*script("operations/build_released.py"), "681333c0", "4fde6936"], ON_DEMAND,
         COMPUTES, minutes=60),
    Part("older-builds", [*script("operations/build_released.py"), "0b02eb4", "abf8708", "dcc07189"], ON_DEMAND,
         COMPUTES, minutes=60),
    Part("fixtures", script("operations/make_fixtures.py"), ON_DEMAND, after=["released-build", "older-builds"],
         needs=["etcdctl"]),

    Part("debug-build", [*script("harness/build"), "debug"], ON_DEMAND, COMPUTES, minutes=60),
    Part("mutated-build", [*script("harness/build"), "mutated"], ON_DEMAND, COMPUTES, minutes=120),
    Part("simulation", tests("faults/simulation.py"), SIMULATIONS, COMPUTES, after=MUTATED, minutes=120),
    Part("mutations", [".build/mutations-tool", "detect", with_mutations("simulate")], SIMULATIONS,
         COMPUTES, after=MUTATED, minutes=120),
    Part("fuzz", script("faults/fuzz"), SIMULATIONS, COMPUTES, minutes=60),
    Part("corrupt", tests("faults/corrupt.py"), SIMULATIONS, after=MUTATED, needs=["etcdctl"]),
    # Its readers have the debug build, and it takes too long for the gate.
    Part("tutorial", ["env", f"SYSTEM_PROGRAMS={ROOT}/.build/debug", *script("operations/manual"), TUTORIAL],
         SIMULATIONS, after=["debug-build"], needs=["etcdctl", "curl", "ip", "python"]),
    Part("swift-test-full", [*SHARED, "HOLDFAST_FULL_SIZE=1", "swift", "test", "--no-parallel"], SIMULATIONS,
         after=["debug-build"], needs=["unicode-data", "bzcat"], minutes=60),

    # It is the longest of the gate, so it starts first.
    Part("manual", script("operations/manual"), GATE, after=BUILD,
         needs=["etcdctl", "curl", "openssl", "ip", "zsh", "fish", "age"], full_size_needs=["python"],
         short=[page for page in PAGES if not page.endswith((TUTORIAL, "/chaos.md"))]),

    Part("etcd-e2e", script("etcd/e2e"), BEFORE_RELEASE, after=BUILD, needs=[*ETCD, *GO, "curl", "ip"], minutes=40),
    Part("compat", tests("etcd/compat/suite.py"), GATE, after=BUILD, minutes=120,
         needs=[*ETCD, "python", "curl", "nghttp", "h2load"], full_size_needs=GO,
         short=["http_tools", "serve"]),
    Part("facts", script("etcd/facts/facts.py"), after=BUILD, needs=["etcd-3.5", "python", "curl", "openssl", "ip"]),
    Part("etcd-flags", tests("etcd/flags.py"), after=BUILD, needs=[*ETCD, "openssl", "python"]),
    Part("ctl", script("etcd/ctl.py"), after=BUILD, needs=["etcd-3.5"]),
    Part("etcd-files", tests("etcd/files/suite.py"), GATE, after=BUILD, needs=ETCD,
         short=["snapshot_files_3_5", "corrupt_alarm", "migrate_interrupted_3_5"]),

    # On a busy machine most runs are repeated, four times as long.
    Part("chaos", tests("faults/chaos.py"), after=BUILD, minutes=60),
    Part("chaos-programs", tests("faults/chaos_programs.py"), after=BUILD, needs=["python", "postgresql", *ETCD],
         minutes=30),
    Part("disks", tests("faults/disks.py"), GATE, after=BUILD, short=["one_copy", "leader_set_back"]),
    Part("damage", tests("faults/damage.py"), GATE, after=BUILD, short=["scrub"]),
    Part("sick-members", tests("faults/sick_members.py"), BEFORE_RELEASE, ALONE, after=BUILD, minutes=30,
         needs=["etcd-3.5", *GO, "ip", "strace"]),
    Part("balancer", tests("faults/balancer.py"), after=BUILD, needs=["haproxy", "etcd-3.5", "ip"]),
    Part("elections", tests("faults/elections.py"), ON_DEMAND, ALONE, after=BUILD, minutes=180),
    Part("memory", tests("faults/memory.py"), BEFORE_RELEASE, ALONE, after=BUILD, minutes=60),
    Part("growth", tests("faults/growth.py"), BEFORE_RELEASE, ALONE, after=BUILD, minutes=30),
    Part("attack", tests("faults/attack/suite.py"), BEFORE_RELEASE, ALONE, after=BUILD),
    Part("reach-build", ["env", "COUNT_LINES=1", "swift", "build", "-c", "release", "--scratch-path", ".build/reach",
                         "--product", "simulate"], ON_DEMAND, COMPUTES, minutes=90),
    Part("reach", script("faults/reach.py"), BEFORE_RELEASE, COMPUTES, after=["reach-build"], minutes=120),

    Part("applications", tests("applications/applications.py"), GATE, after=BUILD),
    Part("example", tests("applications/example.py"), GATE, after=BUILD, needs=["python", "postgresql"]),
    Part("programs", tests("applications/programs.py"), GATE, after=BUILD),
    Part("life-cycle", tests("applications/life_cycle.py"), GATE, after=BUILD, short=["deployment", "killed"]),
    Part("surroundings", tests("applications/surroundings.py"), after=BUILD),
    Part("deployments", tests("applications/deployments.py"), after=BUILD, needs=["postgresql", "systemd-analyze"]),
    Part("registries", tests("applications/registries/suite.py"), after=BUILD, needs=[*GO, "python", "protoc"]),
    # `swift test` reads NormalizationTest.txt from the same package.
    Part("unicode", tests("applications/unicode.py"), GATE, after=BUILD, needs=["unicode-data", "bzcat"],
         full_size_needs=["icu"], short=["eight_names", "existing", "import"]),
    Part("load", tests("applications/load.py"), after=BUILD),
    Part("consumers", tests("applications/consumers.py"), after=BUILD),
    Part("relay", tests("applications/relay.py"), after=BUILD),
    Part("roles", tests("applications/roles.py"), after=BUILD),
    *(Part(f"promises-{area}", tests(f"promises/{area}.py"), GATE, after=BUILD, needs=needs)
      for area, needs in {"files": [], "clients": [], "supervision": ["etcdctl"],
                          "secure_cluster": ["etcdctl"]}.items()),
    *(Part(f"promises-{area}", tests(f"promises/{area}.py"), after=BUILD, needs=needs)
      for area, needs in {"locks": ["etcdctl", "curl"], "registries": ["curl"], "members": ["etcdctl"],
                          "users": ["openssl"], "topics": ["curl"], "backups": [], "erasure": [],
                          "copies": [*ETCD, "strace"], "positions": [], "relays": []}.items()),
    Part("promises-moves", tests("promises/moves.py"), after=[*BUILD, "released-build"], needs=ETCD),
    Part("promises-released", tests("promises/released.py"), after=[*BUILD, "released-build"]),
    Part("upgrade-steps", tests("promises/upgrade_steps/suite.py"), after=[*BUILD, "released-build"], minutes=40,
         needs=["etcd", "etcdctl", "curl", "openssl", "ip", "python-oldest"]),
    Part("command-line", tests("promises/command_line.py"), GATE, after=BUILD, needs=["etcd-3.5"]),
    Part("make-mirror", tests("promises/make_mirror.py"), after=BUILD, needs=ETCD),
    Part("streams", tests("applications/streams/suite.py"), after=BUILD, needs=GO),
    Part("kubernetes", tests("applications/kubernetes.py"), BEFORE_RELEASE, after=BUILD,
         needs=["kubernetes", "etcdctl", "openssl"]),
    Part("neighbours", tests("applications/neighbours.py"), BEFORE_RELEASE, after=BUILD,
         needs=["neighbours", "etcdctl", "curl"]),

    Part("python-core", tests("python/simulated.py"), GATE,
         short=["elections", "slow_members", "balancer", "names", "all_faults", "inner_waits", "budgets", "suspension",
                "reads_after", "removed_request", "old_member", "warnings", "mutations_of_scenes"]),
    Part("python-cursors", tests("python/cursors.py"), GATE,
         short=["each_event", "without_cursors", "transactions", "waits", "votes", "mutations"]),
    Part("python-services", tests("python/services.py"), GATE),
    Part("python-costs", tests("python/costs.py"), GATE),
    Part("python-types", tests("python/typed.py"), GATE, needs=["python"]),
    Part("python-service-parts", tests("python/service_parts.py"), GATE, after=BUILD,
         short=["transact", "campaign", "stop", "router", "feed"]),
    Part("python-databases", tests("python/databases.py"), GATE, after=BUILD, needs=["python"],
         full_size_needs=["postgresql", "mysql"], short=["sqlite", "shared_locks"]),
    Part("python-restores", tests("python/restores.py"), GATE, after=BUILD, needs=["etcd-3.5"],
         short=["readers", "token_of_a_partition"]),
    Part("python-tokens", tests("python/tokens.py"), GATE, after=BUILD, needs=["etcd-3.5"]),
    Part("python-handover", tests("python/handover.py"), GATE, after=BUILD, needs=["python"], short=["ways"]),
    Part("python-revocations", tests("python/revocations.py"), after=BUILD, needs=["python"]),
    Part("python-web", tests("python/web.py"), GATE, after=BUILD, needs=["python"], short=["steps_of_a_request"]),
    Part("python-queues", tests("python/queues.py"), GATE, after=BUILD, needs=["etcd-3.5"]),
    Part("python-client", tests("python/client.py"), GATE, after=BUILD, needs=["openssl"],
         short=["test_keys", "test_locks", "test_election", "write_on_release", "test_asyncio",
                "names_and_topics", "reset_of_a_consumer", "test_partitions", "tls_and_users", "many_writes"]),
    Part("python-groups", tests("python/groups.py"), GATE, after=BUILD),
    Part("python-requests", tests("python/single_calls.py"), GATE, after=BUILD),
    Part("python-deployed", tests("python/deployed.py"), GATE, after=BUILD, needs=["python"],
         short=["fork", "stall", "fixtures", "examples"]),
    *(Part(name, [f".build/tools/{name}/bin/python", "Tests/System/python/versions.py"], BEFORE_RELEASE, after=BUILD,
           needs=[name, "openssl", "etcd-3.5"], minutes=90)
      for name in ["python-oldest", "python-newest", "python-free-threaded"]),
    Part("python-chaos", tests("python/chaos.py"), after=BUILD, needs=["python", "postgresql"], minutes=40),

    Part("package", script("packaging/package-check"), after=BUILD,
         needs=["adduser", "busybox", "dpkg-shlibdeps", "groff", "ip", "openssl", "skopeo", "strip",
                "systemd-analyze"]),
    Part("wheels", tests("packaging/python_wheels.py"), after=BUILD,
         needs=["busybox", "dpkg-shlibdeps", "ip", "strip"]),
    Part("secure-cluster", tests("packaging/secure_cluster.py"), after=BUILD,
         needs=["adduser", "busybox", "dpkg-shlibdeps", "ip", "openssl", "rsync", "strip"]),
    Part("dependency", tests("packaging/dependency.py"), BEFORE_RELEASE, COMPUTES, after=BUILD, minutes=120),
    Part("helm", script("packaging/helm/run"), BEFORE_RELEASE, after=BUILD,
         needs=["helm", "kubernetes", "busybox", "ip", "openssl", "etcd-3.5", "age"]),
    Part("kubelet", tests("packaging/kubelet/chart.py"), ON_DEMAND, ALONE, after=BUILD, minutes=120,
         needs=["helm", "kubernetes", "neighbours", "debootstrap", "guest", "mke2fs", "qemu-system-x86_64", "busybox",
                "dpkg-shlibdeps", "strip", "ip", "openssl", "age"]),

    Part("web", tests("operations/web.py"), after=BUILD, needs=["chromium", "openssl"]),
    Part("monitoring", tests("operations/monitoring.py"), after=BUILD, needs=["prometheus", "strace"]),
    Part("upgrade", [*tests("operations/upgrade.py"), "4fde6936", "before_the_members", "two_releases_behind"],
         after=[*BUILD, "released-build"]),
    Part("upgrade-older", tests("operations/upgrade.py"), BEFORE_RELEASE,
         after=[*BUILD, "released-build", "older-builds"], needs=["etcd-3.5"]),
    Part("tls", tests("operations/tls.py"), GATE, after=BUILD, needs=["etcdctl", "etcd-3.5", "openssl", "curl"]),
    Part("scheduled-backups", tests("operations/backups.py"), GATE, after=BUILD,
         short=["moments", "schedule", "full_disk"]),
    Part("encrypted-backups", tests("operations/encrypted_backups.py"), GATE, after=BUILD, needs=["age"],
         full_size_needs=["rclone", "minio"], short=["age_reads", "save_keeps", "plain_files",
                                                     "change_of_keys", "misses"]),
    Part("undo", tests("operations/undo.py"), after=BUILD, needs=["age"]),
    Part("certificates", tests("operations/certificates.py"), GATE, after=BUILD, needs=["age", "openssl", "ip"]),
    Part("leaks", tests("operations/leaks.py"), after=BUILD),
    Part("founding", tests("operations/founding.py"), after=BUILD, needs=["etcd-3.5"]),
    Part("backup", tests("operations/backup.py"), after=BUILD, needs=["etcdctl"]),
    Part("runbooks", tests("operations/runbooks.py"), after=BUILD, needs=[*ETCD, "strace"]),
    Part("recipes", tests("operations/recipes/suite.py"), after=BUILD, minutes=60,
         needs=["etcd", "etcdctl", "openssl", "strace", "ip"]),
    Part("second-site", tests("operations/second_site.py"), after=BUILD, needs=[*ETCD, "openssl"]),
    Part("drill", tests("operations/drill.py"), after=BUILD, needs=["openssl", "ip"]),
    Part("names", tests("operations/names.py"), GATE, after=BUILD, needs=["ip"]),
    Part("cluster", tests("operations/cluster.py"), GATE, after=BUILD, needs=["etcdctl", "ip"]),

    Part("selftest", tests("selftest/suite.py"), GATE),

    # It counts instructions, which other load does not change.
    Part("budget", script("performance/budget/budget.py"), after=BUILD, needs=["valgrind", "strip"]),
    Part("speed", script("performance/speed/report.py"), ON_DEMAND, ALONE, after=BUILD, minutes=600,
         needs=[*ETCD, *GO, "kubernetes", "openssl", "valgrind", "strip", "zookeeper"]),
    Part("figures", script("performance/figures.py"), ON_DEMAND, ALONE, after=BUILD, minutes=120,
         needs=[*ETCD, *GO, "openssl", "valgrind", "strip", "h2load", "ip", "strace", "zookeeper"]),
    Part("breadth", script("performance/breadth/main.py"), ON_DEMAND, ALONE, after=BUILD, minutes=120,
         needs=["etcd-3.5", *GO, "python", "openssl", "ip", "zookeeper"]),
    Part("feature-cost", script("performance/cost.py"), ON_DEMAND, ALONE, after=BUILD, needs=["h2load"], minutes=60),
    Part("worker-cost", script("performance/workers.py"), ON_DEMAND, ALONE, after=BUILD),
    Part("relay-speed", tests("performance/relay.py"), ON_DEMAND, ALONE, after=BUILD),
    Part("rolling-restart", tests("performance/rolling_restart.py"), ON_DEMAND, ALONE, after=BUILD),
    Part("load-figures", tests("performance/load.py"), ON_DEMAND, ALONE, after=BUILD, minutes=30),
    Part("backup-speed", script("etcd/files/measure.py"), ON_DEMAND, ALONE, after=BUILD, needs=ETCD, minutes=60),
    Part("kubernetes-move", script("etcd/files/kubernetes.py"), ON_DEMAND, ALONE, after=BUILD,
         needs=[*ETCD, "kubernetes", "openssl"]),
    Part("first-build", script("performance/first_build.py"), ON_DEMAND, ALONE, minutes=120),
]
