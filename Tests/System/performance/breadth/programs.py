"""The clients and load programs: where they are, and the step that builds them."""

import json
import sys
from pathlib import Path

from harness import ROOT, Failure, run
from harness.programs import built, go_program, go_program_path

CLIENTS = Path(__file__).resolve().with_name("clients")
FOLDER = ROOT / ".build/breadth"
SWIFT, GO, LOAD = FOLDER / "swift", go_program_path(CLIENTS / "go"), go_program_path(CLIENTS.parents[1] / "speed")


def build_swift() -> None:
    """Links the library's object files of the release build. A package would compile the library again."""
    products = Path(built("holdfast")).resolve().parent
    needed = json.loads((products / "description.json").read_text())["targetDependencyMap"]["Holdfast"]
    linked = (products / "holdfast.product/Objects.LinkFileList").read_text().splitlines()
    folders = [products / f"{module}.build" for module in ["Holdfast", *needed]]
    objects = [file for file in linked if any(Path(file).is_relative_to(folder) for folder in folders)]
    # Only the modules in C have headers. SwiftPM writes a module map for those that have none.
    maps = [next(path for path in [headers / "module.modulemap", products / f"{module}.build/module.modulemap"]
                 if path.exists())
            for module in needed for headers in ROOT.glob(f"Sources/*/{module}/include")]
    run("swiftc", "-O", "-wmo", "-swift-version", "5", "-I", products / "Modules",
        *(word for path in maps for word in ["-Xcc", f"-fmodule-map-file={path}"]),
        "-static-stdlib", "-ldispatch", "-lBlocksRuntime", "-Xlinker", "--gc-sections",
        *sorted(CLIENTS.glob("swift/*.swift")), *objects, "-o", SWIFT)


def prepare() -> None:
    FOLDER.mkdir(parents=True, exist_ok=True)
    for folder in [CLIENTS / "go", CLIENTS.parents[1] / "speed"]:
        go_program(folder)
    # As pip does for the peers.
    run(sys.executable, "-m", "compileall", "-q", ROOT / "Sources/Client/Python/holdfast_client", CLIENTS)
    build_swift()


def require_prepared() -> None:
    newest = max(path.stat().st_mtime for path in [Path(built("holdfast")), *CLIENTS.glob("swift/*.swift")])
    if not SWIFT.exists() or SWIFT.stat().st_mtime < newest:
        raise Failure("the clients are missing or older than the library; run: run.py breadth -- prepare")


def client_program(client: str) -> list[str | Path]:
    if client == "swift":
        return [SWIFT]
    return [GO, client] if client in ("go", "json", "raw") else [sys.executable, CLIENTS / "side.py", client]
