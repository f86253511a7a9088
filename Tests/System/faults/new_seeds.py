"""Whole simulations with seeds that follow from the code, so that each change gets others, and always the same."""

import hashlib
import subprocess
import sys

from harness import ROOT, programs

COUNT = 20


def first_seed() -> int:
    digest = hashlib.sha256()
    for folder in ["Sources", "Tests", "cluster", "chaos"]:
        for path in sorted((ROOT / folder).rglob("*")):
            if path.suffix in {".swift", ".py"} and path.is_file():
                digest.update(path.read_bytes())
    return int.from_bytes(digest.digest()[:4])


first = first_seed()
arguments = ["--profile", "whole", "--seeds", f"{first}..<{first + COUNT}", "--twice", "none"]
print("simulate", *arguments, flush=True)
sys.exit(subprocess.run([programs.built("simulate"), *arguments]).returncode)
