"""Makes the data fixture of each release that has none, with that release's program. FixtureTests opens them all."""

import tempfile

from harness import ROOT, programs, run

FIXTURES = ROOT / "Tests/Core/ReplicaTests/Fixtures"
NAMES = {"0b02eb4": "first-release", "abf8708": "0.1.0", "dcc07189": "0.2.0", "681333c0": "0.3.0", "4fde6936": "0.4.0"}

for commit, name in NAMES.items():
    if (FIXTURES / name).exists():
        continue
    with tempfile.TemporaryDirectory() as directory:
        run(FIXTURES / "make", programs.released(commit), directory, FIXTURES / name)
