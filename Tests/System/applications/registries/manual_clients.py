"""The manual's clients in Python and Go, with code that protoc generates."""

import os
import shutil
import subprocess
import sys
import tempfile

from harness.examples import example
from kit import api, run

PAGE = os.path.abspath("Sources/Manual/clients.md")
GO_SOURCES = "/usr/share/gocode"


def output(*command, **options):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **options).stdout


def run_go(code, folder):
    """With Debian's packages. Their gRPC needs the older generator, which makes messages and clients in one step."""
    environment = dict(os.environ, GO111MODULE="off", GOFLAGS="", GOPATH=f"{folder}:{GO_SOURCES}", GOCACHE=os.path.abspath(".build/streams/cache"))
    module = f"{folder}/src/example"
    os.makedirs(f"{module}/holdfastpb")
    output("protoc", "-I", "Sources/HoldfastAPI/Protos/holdfast/v1", f"--go_out=plugins=grpc,import_path=holdfastpb:{module}/holdfastpb", "holdfast.proto")
    with open(f"{module}/main.go", "w", encoding="utf-8") as file:
        file.write(code)
    return output("go", "run", "main.go", env=environment, cwd=module)


def check(cluster, ledger):
    def client(language, containing):
        return example(PAGE, language, containing).replace("127.0.0.1:2379", cluster[0].client)

    cluster.call(0, "/holdfast.v1.Topics/Configure", api.ConfigureTopicRequest(topic="events"))
    ledger.holds("the client in Python publishes", output(sys.executable, "-c", client("python", "holdfast_pb2")) == "1\n")
    if not shutil.which("go") or not shutil.which("protoc-gen-go") or not os.path.isdir(f"{GO_SOURCES}/src/google.golang.org/grpc"):
        with open(os.environ.get("SKIPS_FILE", os.devnull), "a", encoding="utf-8") as skips:
            print("registries: the client in Go needs go, protoc-gen-go and the sources of grpc-go", file=skips)
        return
    with tempfile.TemporaryDirectory() as folder:
        ledger.holds("the client in Go publishes", run_go(client("go", "holdfastpb"), folder) == "2\n")


run("the manual's clients", check)
