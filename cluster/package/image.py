"""Writes an OCI image layout as a tar file. Its system files come from the Debian packages of this machine."""

import datetime
import hashlib
import json
import re
import subprocess
import sys
from pathlib import Path

from files import PackageError, Tree, compress, run, unicode_licence
from programs import ELF

USER = 65532
HOME = "/var/lib/holdfast"
MEDIA_TYPE = "application/vnd.oci.image."
# The program loads these with dlopen, so they are not among its dependencies.
LOADED_LIBRARIES = ["libssl.so.3", "libz.so.1"]


def add_libraries(tree, program):
    """Adds the loader and all libraries. Returns the packages that they are from."""
    multiarch = run("dpkg-architecture", "--query", "DEB_HOST_MULTIARCH").strip()
    elf = ELF(program)
    pending, names = elf.libraries() + LOADED_LIBRARIES, set()
    while pending:
        name = pending.pop()
        if name in names:
            continue
        names.add(name)
        # Both directories are in the loader's default search path.
        paths = [path for path in (Path(lib, multiarch, name) for lib in ("/usr/lib", "/lib")) if path.exists()]
        if not paths:
            raise PackageError(f"the image needs {name}, which is not in /usr/lib/{multiarch}")
        tree.file(f"/usr/lib/{multiarch}/{name}", paths[0].read_bytes(), 0o755)
        pending += ELF(paths[0]).libraries()
    loader = Path(elf.interpreter())
    tree.link(loader, f"/usr/lib/{multiarch}/{loader.name}")
    owners = run("dpkg-query", "--search", *(f"*/lib/{multiarch}/{name}" for name in sorted(names)))
    return set(re.findall(r"^([a-z0-9+.-]+):", owners, re.MULTILINE))


def add_encodings(tree):
    """The modules of the C library for the encodings that the manual names."""
    folder = Path("/usr/lib", run("dpkg-architecture", "--query", "DEB_HOST_MULTIARCH").strip(), "gconv")
    for name in ["gconv-modules", "UTF-16.so", "CP1252.so"]:
        tree.file(f"{folder}/{name}", (folder / name).read_bytes())


def package_files(package, pattern):
    return sorted(Path(path) for path in run("dpkg-query", "--listfiles", package).splitlines() if re.search(pattern, path))


def add_shell(tree):
    (busybox,) = package_files("busybox-static", r"/bin/busybox$")
    for applet in run(busybox, "--list").split():
        tree.link(f"/bin/{applet}", "busybox")
    tree.file("/bin/busybox", busybox.read_bytes(), 0o755)


def add_certificates(tree):
    # Not the machine's bundle in /etc/ssl, which also has the CAs that its administrator added.
    listed = package_files("ca-certificates", r"^/usr/share/ca-certificates/.*\.crt$")
    certificates = [path for path in listed if path.exists()]
    if not certificates:
        raise PackageError("the package ca-certificates has no certificates on this machine; reinstall it")
    tree.file("/etc/ssl/certs/ca-certificates.crt", b"".join(path.read_bytes().rstrip() + b"\n" for path in certificates))
    tree.link("/usr/lib/ssl/cert.pem", "/etc/ssl/certs/ca-certificates.crt")


def add_notices(tree, packages, architecture):
    """Adds each package's copyright file, the licences to which it refers, and the version of its source."""
    fields = (
        "Package: ${Package}\nStatus: ${Status}\nVersion: ${Version}\nArchitecture: ${Architecture}\n"
        "Source: ${source:Package} (${source:Version})\n\n"
    )
    for record in run("dpkg-query", "--show", "--showformat", fields, *packages).strip().split("\n\n"):
        if re.search(rf"^Architecture: ({architecture}|all)$", record, re.MULTILINE):
            tree.file(f"/var/lib/dpkg/status.d/{record.split()[1]}", record + "\n")
    for package in packages:
        notice = Path("/usr/share/doc", package, "copyright")
        if not notice.exists():
            raise PackageError(f"the image must contain {notice}, which is missing; reinstall {package} with its documents")
        text = notice.read_bytes()
        tree.file(notice, text)
        for name in re.findall(rb"/usr/share/common-licenses/[\w.-]*\w", text):
            if (licence := Path(name.decode())).is_file():
                tree.file(licence, licence.read_bytes())


def warn_about_changes(tree, packages):
    """Names the files that are not those of their package: another machine makes a different image."""
    report = subprocess.run(["dpkg", "--verify", *packages], capture_output=True, text=True)
    changed = [
        Path(path).name
        for path in re.findall(r" (/\S+)$", report.stdout, re.MULTILINE)
        if path.startswith("/usr/share/ca-certificates/") or path[1:] in tree.entries or "usr" + path in tree.entries
    ]
    if changed:
        names = ", ".join(changed)
        print(f"package: warning: changed or missing on this machine, and therefore in the image: {names}", file=sys.stderr)


def system_layer(program, architecture):
    tree = Tree()
    packages = sorted(add_libraries(tree, program) | {"busybox-static", "ca-certificates"})
    add_encodings(tree)
    add_shell(tree)
    add_certificates(tree)
    add_notices(tree, packages, architecture)
    warn_about_changes(tree, packages)
    tree.file("/etc/os-release", Path("/etc/os-release").read_bytes())
    tree.file("/etc/passwd", f"root:x:0:0:root:/root:/bin/sh\nholdfast:x:{USER}:{USER}:Holdfast:{HOME}:/bin/sh\n")
    tree.file("/etc/group", f"root:x:0:\nholdfast:x:{USER}:\n")
    # Both sources are part of libc.so.6 since glibc 2.34.
    tree.file("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n")
    # An engine mounts its own files over these two.
    tree.file("/etc/hosts", "127.0.0.1 localhost\n::1 localhost\n")
    tree.file("/etc/resolv.conf", "")
    for path in ("/dev", "/proc", "/run", "/sys"):
        tree.directory(path)
    tree.directory("/root", 0o700)
    tree.directory("/tmp", 0o1777)
    tree.directory(HOME, owner=USER)
    return tree


def program_layer(program):
    tree = Tree()
    tree.file("/usr/local/bin/holdfast", program.read_bytes(), 0o755)
    tree.file("/usr/local/share/holdfast/unicode-licence", unicode_licence())
    for name in ("etcd", "etcdctl", "etcdutl"):
        tree.link(f"/usr/local/bin/{name}", "holdfast")
    return tree


def digest(data):
    return "sha256:" + hashlib.sha256(data).hexdigest()


def encode(value):
    return json.dumps(value, sort_keys=True, separators=(",", ":")).encode()


def blob_path(descriptor):
    return "blobs/" + descriptor["digest"].replace(":", "/")


def make(program, release):
    layout = Tree()

    def add_blob(kind, data):
        descriptor = {"mediaType": MEDIA_TYPE + kind, "digest": digest(data), "size": len(data)}
        layout.file(blob_path(descriptor), data)
        return descriptor

    # The system layer has a fixed time, so that releases with the same Debian packages share it.
    tars = [system_layer(program, release.architecture).tar(0), program_layer(program).tar(release.time)]
    layers = [add_blob("layer.v1.tar+gzip", compress(tar, release.compression)) for tar in tars]
    # Debian and OCI have the same names for amd64 and arm64.
    platform = {"os": "linux", "architecture": release.architecture}
    settings = {
        "User": f"{USER}:{USER}",
        "Env": ["PATH=/usr/local/bin:/bin"],
        "Cmd": ["/usr/local/bin/etcd"],
        "WorkingDir": HOME,
        "ExposedPorts": {"2379/tcp": {}, "2380/tcp": {}},
        "Labels": {
            "org.opencontainers.image.title": "holdfast",
            "org.opencontainers.image.version": release.version,
            "org.opencontainers.image.revision": release.commit,
        },
    }
    created = datetime.datetime.fromtimestamp(release.time, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
    root = {"type": "layers", "diff_ids": [digest(tar) for tar in tars]}
    config = add_blob("config.v1+json", encode({**platform, "created": created, "config": settings, "rootfs": root}))
    manifest = {"schemaVersion": 2, "mediaType": MEDIA_TYPE + "manifest.v1+json", "config": config, "layers": layers}
    name = f"holdfast:{release.version}"
    names = {"org.opencontainers.image.ref.name": release.version, "io.containerd.image.name": f"docker.io/library/{name}"}
    entry = {**add_blob("manifest.v1+json", encode(manifest)), "platform": platform, "annotations": names}
    layout.file("index.json", encode({"schemaVersion": 2, "mediaType": MEDIA_TYPE + "index.v1+json", "manifests": [entry]}))
    layout.file("oci-layout", encode({"imageLayoutVersion": "1.0.0"}))
    # The same image in the format of `docker save`.
    saved = {"Config": blob_path(config), "RepoTags": [name], "Layers": [blob_path(layer) for layer in layers]}
    layout.file("manifest.json", encode([saved]))
    return layout.tar(release.time)
