"""The manual's clients in Python and Go, with code that protoc generates."""

import os
import subprocess
import sys
import tempfile

from harness.examples import example
from harness.programs import GO_PACKAGES, ROOT, go_environment
from kit import api

PAGE = ROOT / "Sources/Manual/tasks/coordinate/call-api.md"


def output(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def run_go(code, folder):
    """With Debian's packages. Their gRPC needs the older generator, which makes messages and clients in one step."""
    environment = {**os.environ, **go_environment(), "GOPATH": f"{folder}:{GO_PACKAGES}"}
    module = f"{folder}/src/example"
    os.makedirs(f"{module}/holdfastpb")
    output("protoc", "-I", ROOT / "Sources/API/HoldfastAPI/Protos/holdfast/v1", f"--go_out=plugins=grpc,import_path=holdfastpb:{module}/holdfastpb", "holdfast.proto")
    with open(f"{module}/main.go", "w", encoding="utf-8") as file:
        file.write(code)
    return output("go", "run", "main.go", env=environment, cwd=module)


def check(cluster, ledger):
    def client(language, containing):
        return example(PAGE, language, containing).replace("127.0.0.1:2379", cluster[0].endpoint)

    cluster.call(0, "/holdfast.v1.Topics/Configure", api.ConfigureTopicRequest(topic="events"))
    ledger.holds("the client in Python publishes", output(sys.executable, "-c", client("python", "holdfast_pb2")) == "1\n")
    with tempfile.TemporaryDirectory() as folder:
        ledger.holds("the client in Go publishes", run_go(client("go", "holdfastpb"), folder) == "2\n")
