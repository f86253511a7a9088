"""A user's package depends on a tagged version by git URL, with the lines and the first program of the manual."""

import re
import shutil
from pathlib import Path

from harness import ROOT, Lab, expect, run

PAGE = ROOT / "Sources/Client/Holdfast/Holdfast.docc/GettingStarted.md"


def found(pattern: str) -> str:
    """The first group of the pattern's first match in the page."""
    matches: list[str] = re.findall(pattern, PAGE.read_text(), re.DOTALL)
    expect(f"{PAGE.name} has {pattern}", bool(matches))
    return matches[0]


def publish(repository: Path, version: str) -> None:
    """Makes a repository with the files of the work tree, and tags it."""
    for name in run("git", "-C", ROOT, "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0"):
        if name and ((ROOT / name).is_file() or (ROOT / name).is_symlink()):
            (repository / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, repository / name, follow_symlinks=False)
    for command in ["init --quiet", "add --all", "commit --quiet --message release", f"tag {version}"]:
        run("git", "-C", repository, "-c", "user.name=test", "-c", "user.email=test@example.com", *command.split())


def test_dependency_by_git_url(lab: Lab) -> None:
    version = found(r'from: "([^"]+)"')
    expect("the page names the version of the program", version in run(lab.holdfast, "version"))
    repository, package = lab.folder / "holdfast.git", lab.folder / "app"
    publish(repository, version)
    dependency = found(r"(\.package\(url:[^\n]+)").replace(found(r'url: "([^"]+)"'), repository.as_uri())
    product, program = found(r"(\.product\([^\n]+)"), found(r"```swift\n(.*?)```")
    (package / "Sources/app").mkdir(parents=True)
    (package / "Package.swift").write_text(f"""// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "app", dependencies: [{dependency}], targets: [.executableTarget(name: "app", dependencies: [{product}])])
""")
    (package / "Sources/app/main.swift").write_text(
        f"import Holdfast\n\nlet endpoints = [CommandLine.arguments[1]]\n{program}")
    run("swift", "build", "--package-path", package, seconds=7000)
    output = run(package / ".build/debug/app", lab.member().start().endpoint)
    expect("the program reads what it has written", output.strip(), "eu-1 since revision 2")
