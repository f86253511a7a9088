"""The services of holdfast.v1 and the metadata of writes, as third-party clients use them.

Each test calls a cluster of its own with Python's grpcio, and with code that protoc generates from the file that ships.
"""

import importlib
import os
import sys

from harness import ROOT, Lab, run
from harness.calls import agreed_leader
from harness.differences import reporting

# The messages of python-etcd3 are too old for the other implementations.
os.environ["PROTOCOL_BUFFERS_PYTHON_IMPLEMENTATION"] = "python"


def check(lab: Lab, script: str) -> None:
    protos = ROOT / "Sources/API/HoldfastAPI/Protos"
    run("protoc", "-I", protos, f"--python_out={lab.folder}", "holdfast/v1/holdfast.proto")
    # The scripts import the generated module, so they are imported only now.
    sys.path.insert(0, str(lab.folder))
    cluster = importlib.import_module("kit").Caller(lab.cluster(3).start())
    agreed_leader(cluster, range(3))
    with reporting(script) as ledger:
        importlib.import_module(script).check(cluster, ledger)


def test_exactly_once(lab: Lab) -> None:
    check(lab, "exactly_once")


def test_fences(lab: Lab) -> None:
    check(lab, "fences")


def test_locks(lab: Lab) -> None:
    check(lab, "locks")


def test_manual_clients(lab: Lab) -> None:
    check(lab, "manual_clients")


def test_partitions(lab: Lab) -> None:
    check(lab, "partitions")


def test_topics(lab: Lab) -> None:
    check(lab, "topics")


def test_unique(lab: Lab) -> None:
    check(lab, "unique")
