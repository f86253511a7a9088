"""The parts of the system tests. They start in this order, so the longest of each load come first."""

from harness.parts import Load, Part, Runs
from harness.programs import with_mutations

GATE, ON_DEMAND = Runs.GATE, Runs.ON_DEMAND
COMPUTES, ALONE = Load.COMPUTES, Load.ALONE


def tests(file: str) -> list[str]:
    """The functions `test_…` of a file."""
    return ["python3", "-m", "harness", f"Tests/System/{file}"]


def script(file: str) -> list[str]:
    return ["python3" if file.endswith(".py") else "bash", f"Tests/System/{file}"]


def build(name: str, *flags: str, load: Load) -> Part:
    return Part(name, ["swift", "build", "-c", "release", *flags], ON_DEMAND, load, minutes=60)


RELEASE = ["release-build"]
ETCD = ["etcd", "etcdctl", "etcd-3.5"]
MUTATIONS = ["--traits", "Mutations", "--scratch-path", ".build/mutations"]
GO = ["go", "clientv3"]

PARTS = [
    build("release-build", load=ALONE),
    build("mutations-simulate", *MUTATIONS, "--product", "simulate", load=COMPUTES),
    build("mutations-holdfast", *MUTATIONS, "--product", "holdfast", load=COMPUTES),
    Part("released-build", script("operations/build_released.py"), ON_DEMAND, COMPUTES, minutes=60),

    Part("compat", tests("etcd/compat/suite.py"), GATE, after=RELEASE,
         needs=[*ETCD, *GO, "python", "curl", "nghttp", "h2load"]),
    Part("facts", script("etcd/facts/facts.py"), after=RELEASE, needs=["etcd-3.5", "python", "openssl", "ip"]),
    Part("ctl", script("etcd/ctl.py"), after=RELEASE, needs=["etcd-3.5"]),
    Part("etcd-e2e", script("etcd/e2e"), after=RELEASE, needs=[*ETCD, *GO, "curl", "ip"]),
    Part("etcd-files", tests("etcd/files/suite.py"), after=RELEASE, needs=ETCD),

    Part("applications", tests("applications/applications.py"), after=RELEASE),
    Part("registries", tests("applications/registries/suite.py"), after=RELEASE, needs=[*GO, "python", "protoc"]),
    Part("streams", tests("applications/streams/suite.py"), after=RELEASE, needs=GO),
    Part("kubernetes", tests("applications/kubernetes.py"), after=RELEASE, needs=["kubernetes", "etcdctl", "openssl"]),
    Part("neighbours", tests("applications/neighbours.py"), after=RELEASE, needs=["neighbours", "etcdctl", "curl"]),

    Part("chaos", tests("faults/chaos.py"), after=RELEASE),
    Part("disks", tests("faults/disks.py"), after=RELEASE),
    Part("damage", tests("faults/damage.py"), after=RELEASE),
    Part("corrupt", tests("faults/corrupt.py"), after=["mutations-holdfast"], needs=["etcdctl"]),
    Part("attack", tests("faults/attack/suite.py"), load=ALONE, after=RELEASE),
    Part("simulation", tests("faults/simulation.py"), GATE, COMPUTES, after=RELEASE, minutes=60,
         short=["stored", "hundred"]),
    Part("mutations", [with_mutations("simulate"), "mutations", "--fast"], load=COMPUTES, minutes=60,
         after=["mutations-simulate"]),
    Part("fuzz", script("faults/fuzz"), load=COMPUTES, minutes=60),

    Part("cluster", tests("operations/cluster.py"), after=RELEASE, needs=["etcdctl", "ip"]),
    Part("backup", tests("operations/backup.py"), after=RELEASE, needs=["etcdctl"]),
    Part("scheduled-backups", tests("operations/backups.py"), after=RELEASE),
    Part("tls", tests("operations/tls.py"), after=RELEASE, needs=["etcdctl", "openssl", "curl"]),
    Part("names", tests("operations/names.py"), after=RELEASE),
    Part("upgrade", tests("operations/upgrade.py"), after=[*RELEASE, "released-build"]),
    Part("web", tests("operations/web.py"), after=RELEASE, needs=["chromium", "openssl"]),
    Part("monitoring", tests("operations/monitoring.py"), after=RELEASE, needs=["prometheus", "strace"]),
    Part("manual", script("operations/manual"), after=RELEASE,
         needs=["etcdctl", "curl", "openssl", "ip", "zsh", "fish"]),

    Part("package", script("packaging/package-check"), after=RELEASE,
         needs=["adduser", "busybox", "dpkg-shlibdeps", "groff", "ip", "openssl", "skopeo", "strip"]),
    Part("helm", script("packaging/helm/run"), after=RELEASE, needs=["helm", "kubernetes", "busybox", "ip", "openssl"]),

    Part("budget", script("performance/budget/budget.py"), load=ALONE, after=RELEASE, needs=["valgrind", "strip"]),
    Part("speed", script("performance/speed/report.py"), ON_DEMAND, ALONE, after=RELEASE, minutes=600,
         needs=[*ETCD, *GO, "kubernetes", "h2load"]),
    Part("feature-cost", script("performance/cost.py"), ON_DEMAND, ALONE, after=RELEASE, needs=["h2load"], minutes=60),
    Part("backup-speed", script("etcd/files/measure.py"), ON_DEMAND, ALONE, after=RELEASE, needs=ETCD, minutes=60),
    Part("kubernetes-move", script("etcd/files/kubernetes.py"), ON_DEMAND, ALONE, after=RELEASE,
         needs=[*ETCD, "kubernetes", "openssl"]),
]
