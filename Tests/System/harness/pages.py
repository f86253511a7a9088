"""Writes measured figures into pages of the manual."""

import os
import re
from collections.abc import Mapping
from pathlib import Path

from .checks import Failure, run
from .programs import ROOT, etcd_3_5


def origin() -> str:
    """What is measured, and where."""
    processor = re.findall(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())[:1]
    commit = run("git", "-C", ROOT, "log", "-1", "--format=%h", "--", "Sources", ":!*.md", "Package.swift").strip()
    return (f"commit `{commit}` and etcd {etcd_3_5().version}, on {len(os.sched_getaffinity(0))}"
            f" cores of {''.join(processor) or 'an unknown processor'}")


def replace_sections(page: Path, sections: Mapping[str, str]) -> None:
    """Each text replaces what stands between `<!-- NAME -->` and `<!-- end -->`."""
    whole = page.read_text()
    for name, text in sections.items():
        before, marker, rest = whole.partition(f"<!-- {name} -->\n")
        if not marker or not text:
            raise Failure(f"{page.name} has no place for {name}, or there are no figures")
        whole = f"{before}{marker}\n{text}\n{rest[rest.index('<!-- end -->'):]}"
    page.write_text(whole)
