"""Sets of files that are written with the same bytes whatever the clock, the user and the umask are."""

import gzip
import io
import os
import subprocess
import tarfile
from dataclasses import dataclass
from pathlib import Path, PurePosixPath


class PackageError(Exception):
    """A reason why no artifact can be made, for the user."""


def unicode_licence():
    """The notice at the head of the Unicode tables, which must accompany the program."""
    tables = Path(__file__).parents[2] / "Sources/Base/CUnicode/tables.inc"
    return "".join(line[3:] + "\n" for line in tables.read_text(encoding="utf-8").partition("\n\n")[0].splitlines())


def run(*command, cwd=None, **variables):
    """Returns what a command prints. The caller's variables and locale do not reach it."""
    environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C", **variables}
    result = subprocess.run(
        command, cwd=cwd, env=environment, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", timeout=600
    )
    if result.returncode != 0:
        raise PackageError(f"{' '.join(map(str, command))} failed: {result.stderr.strip()}")
    return result.stdout


def compress(data, level):
    """Returns gzip data without a time or a name in its header."""
    buffer = io.BytesIO()
    with gzip.GzipFile(filename="", mode="wb", fileobj=buffer, compresslevel=level, mtime=0) as file:
        file.write(data)
    return buffer.getvalue()


@dataclass
class Entry:
    kind: bytes
    mode: int
    data: bytes = b""
    target: str = ""
    owner: int = 0


class Tree:
    """Files, directories and symbolic links by their relative paths. Missing parent directories are added."""

    def __init__(self):
        self.entries = {}

    def file(self, path, data, mode=0o644):
        self._add(path, Entry(tarfile.REGTYPE, mode, data.encode() if isinstance(data, str) else data))

    def directory(self, path, mode=0o755, owner=0):
        self._add(path, Entry(tarfile.DIRTYPE, mode, owner=owner))

    def link(self, path, target):
        self._add(path, Entry(tarfile.SYMTYPE, 0o777, target=target))

    def _add(self, path, entry):
        path = PurePosixPath(str(path).lstrip("/"))
        for parent in list(path.parents)[:-1]:
            self.entries.setdefault(str(parent), Entry(tarfile.DIRTYPE, 0o755))
        self.entries[str(path)] = entry

    def sorted(self):
        """Returns the paths and entries, each directory before its contents."""
        return sorted(self.entries.items(), key=lambda item: item[0].split("/"))

    def tar(self, time):
        buffer = io.BytesIO()
        with tarfile.open(fileobj=buffer, mode="w", format=tarfile.USTAR_FORMAT) as archive:
            for path, entry in self.sorted():
                header = tarfile.TarInfo(path)
                header.type, header.mode, header.linkname = entry.kind, entry.mode, entry.target
                header.size, header.mtime = len(entry.data), time
                header.uid = header.gid = entry.owner
                archive.addfile(header, io.BytesIO(entry.data))
        return buffer.getvalue()

    def write(self, root: Path, time):
        """Creates `root` with the entries. They belong to the current user."""
        entries = [(root, Entry(tarfile.DIRTYPE, 0o755))] + [(root / path, entry) for path, entry in self.sorted()]
        for path, entry in entries:
            if entry.kind == tarfile.SYMTYPE:
                path.symlink_to(entry.target)
                continue
            if entry.kind == tarfile.DIRTYPE:
                path.mkdir()
            else:
                path.write_bytes(entry.data)
            path.chmod(entry.mode)
        for path, _ in entries:
            os.utime(path, (time, time), follow_symlinks=False)
