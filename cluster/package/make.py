"""Makes the archive, the Debian package, the image, the wheels and their checksums. .ci/package runs it."""

import argparse
import hashlib
import re
import sys
import tarfile
import tempfile
from pathlib import Path
from string import Template

import image
import manual_page
import programs
import wheels
from files import PackageError, Tree, compress, run, unicode_licence

DEBIAN = Path(__file__).parent / "debian"
CLIENT = Path(__file__).parents[2] / "Sources/Client/Python"
PROTO = Path(__file__).parents[2] / "Sources/API/HoldfastAPI/Protos/holdfast/v1/holdfast.proto"


def add_holdfast(tree, prefix, program, page, zsh_directory, fish_directory):
    tree.file(f"{prefix}/bin/holdfast", program.read_bytes(), 0o755)
    tree.file(f"{prefix}/share/man/man1/holdfast.1.gz", page)
    tree.file(f"{prefix}/share/holdfast/unicode-licence", unicode_licence())
    for name in ["alerts.yml", "dashboard.json"]:
        tree.file(f"{prefix}/share/holdfast/monitoring/{name}", (DEBIAN.parent.parent / "monitoring" / name).read_bytes())
    tree.file(f"{prefix}/share/holdfast/protos/holdfast/v1/holdfast.proto", PROTO.read_bytes())
    tree.file(f"{prefix}/share/bash-completion/completions/holdfast", run(program, "completion", "bash"))
    tree.file(f"{prefix}/share/zsh/{zsh_directory}/_holdfast", run(program, "completion", "zsh"))
    tree.file(f"{prefix}/share/fish/{fish_directory}/holdfast.fish", run(program, "completion", "fish"))


def make_archive(holdfast, cluster, page, release):
    """The archive has one directory, with the layout of /usr/local."""
    tree, top = Tree(), f"holdfast-{release.version}"
    add_holdfast(tree, top, holdfast, page, "site-functions", "vendor_completions.d")
    tree.file(f"{top}/bin/cluster", cluster.read_bytes(), 0o755)
    tree.file(f"{top}/share/man/man1/cluster.1.gz", compress(manual_page.cluster(cluster, release).encode(), 9))
    return compress(tree.tar(release.time), release.compression)


def library_dependencies(program, scratch):
    # dpkg-shlibdeps works only in a source package.
    (scratch / "debian").mkdir()
    (scratch / "debian/control").write_text("Source: holdfast\n\nPackage: holdfast\nArchitecture: any\n")
    return run("dpkg-shlibdeps", "-O", program, cwd=scratch).strip().removeprefix("shlibs:Depends=")


def make_debian_package(holdfast, page, release, scratch):
    """The package has no `cluster`, because /usr/bin/cluster belongs to Debian's graphviz."""
    tree = Tree()
    add_holdfast(tree, "usr", holdfast, page, "vendor-completions", "vendor_completions.d")
    tree.file("usr/lib/systemd/system/holdfast.service", (DEBIAN / "holdfast.service").read_bytes())
    tree.file("etc/holdfast/holdfast.yaml", (DEBIAN / "holdfast.yaml").read_bytes())

    files = [(path, entry.data) for path, entry in tree.sorted() if entry.kind == tarfile.REGTYPE]
    control = Template((DEBIAN / "control").read_text()).substitute(
        # In Debian's order of versions, only ~ puts a prerelease before its release.
        version=release.version.replace("-", "~"),
        architecture=release.architecture,
        maintainer=release.maintainer,
        size=sum(len(entry.data) // 1024 + 1 for entry in tree.entries.values()),
        libraries=library_dependencies(holdfast, scratch),
    )
    tree.file("DEBIAN/control", control)
    tree.file("DEBIAN/conffiles", "".join(f"/{path}\n" for path, _ in files if path.startswith("etc/")))
    sums = [f"{hashlib.md5(data).hexdigest()}  {path}\n" for path, data in files if not path.startswith("etc/")]
    tree.file("DEBIAN/md5sums", "".join(sums))
    for script in ("postinst", "prerm", "postrm"):
        tree.file(f"DEBIAN/{script}", (DEBIAN / script).read_bytes(), 0o755)

    root, package = scratch / "root", scratch / "holdfast.deb"
    tree.write(root, release.time)
    flags = ["--root-owner-group", "-Zgzip", f"-z{release.compression}"]
    run("dpkg-deb", *flags, "--build", root, package, SOURCE_DATE_EPOCH=str(release.time))
    return package.read_bytes()


def make_wheels(holdfast: Path, cluster: Path, release: argparse.Namespace, scratch: Path) -> dict[str, bytes]:
    """Returns the wheel of the Python client and that of the programs, by their file names."""
    version, time = wheels.python_version(release.version), max(release.time, wheels.TIME_MIN)
    # The backend that the client's pyproject.toml names. pip would download it.
    build = "import sys, flit_core.buildapi as backend; print(backend.build_wheel(sys.argv[1]))"
    client = scratch / run(sys.executable, "-IBc", build, scratch, cwd=CLIENT, SOURCE_DATE_EPOCH=str(time)).strip()
    wheels.check_client(client.read_bytes(), version)

    files = {program: programs.ELF(program) for program in (holdfast, cluster)}
    platform = wheels.platform_tag(
        files[holdfast].machine(),
        [name for program in files for name in programs.symbol_versions(program)],
        [name for elf in files.values() for name in elf.loaded_libraries()],
    )
    contents = {program.name: program.read_bytes() for program in files}
    name, data = wheels.make(contents, unicode_licence(), version, platform, time, release.compression)
    return {client.name: client.read_bytes(), name: data}


def make(release, scratch):
    """Returns the artifacts by their file names. Adds the version and the architecture to `release`."""
    holdfast, cluster = scratch / "holdfast", scratch / "cluster"
    for program in (holdfast, cluster):
        programs.prepare(release.programs / program.name, program, release.commit)
    version = re.match(r"holdfast (\d[\w.-]*)", run(holdfast, "--version"))
    if not version:
        raise PackageError("`holdfast --version` does not begin with the version")
    release.version = version[1]
    release.architecture = run("dpkg", "--print-architecture").strip()
    page = compress(manual_page.holdfast(holdfast, release).encode(), 9)
    name = f"holdfast_{release.version}_{release.architecture}"
    return {
        f"{name}.deb": make_debian_package(holdfast, page, release, scratch),
        f"{name}.oci.tar": image.make(holdfast, release),
        f"{name}.tar.gz": make_archive(holdfast, cluster, page, release),
        **make_wheels(holdfast, cluster, release, scratch),
    }


def main():
    parser = argparse.ArgumentParser(prog="package", description=__doc__)
    parser.add_argument("--programs", type=Path, required=True)
    parser.add_argument("--output", type=Path, required=True)
    parser.add_argument("--commit", required=True)
    parser.add_argument("--time", type=int, required=True)
    parser.add_argument("--compression", type=int, choices=range(1, 10), required=True)
    parser.add_argument("--maintainer", required=True)
    release = parser.parse_args()
    try:
        with tempfile.TemporaryDirectory(prefix="holdfast-package.") as scratch:
            artifacts = make(release, Path(scratch))
        sums = "".join(f"{hashlib.sha256(data).hexdigest()}  {name}\n" for name, data in artifacts.items())
        release.output.mkdir(parents=True, exist_ok=True)
        for name, data in artifacts.items():
            (release.output / name).write_bytes(data)
            print(f"{len(data) / 1e6:5.1f} MB  {release.output / name}")
        (release.output / "SHA256SUMS").write_text(sums)
    except (PackageError, wheels.WheelError, OSError) as error:
        sys.exit(f"package: {error}")


if __name__ == "__main__":
    main()
