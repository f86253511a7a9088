"""`python -m harness FILE [WORD…]` runs each function `test_…` of the file in a lab of its own.

With words it runs only the tests whose names contain one of them. A failure does not stop the other tests.
"""

import runpy
import sys
import traceback
from pathlib import Path

from .lab import Lab


def main(file: str, *words: str) -> int:
    path = Path(file).resolve()
    sys.path.insert(0, str(path.parent))
    tests = {name: test for name, test in runpy.run_path(str(path)).items() if name.startswith("test_")}
    unknown = [word for word in words if not any(word in name for name in tests)]
    if unknown or not tests:
        print(f"{file} has no test {' or '.join(unknown)}; its tests: {', '.join(tests)}")
        return 2
    failed = []
    for name, test in tests.items():
        if words and not any(word in name for word in words):
            continue
        print(f"-- {name}", flush=True)
        try:
            with Lab() as lab:
                test(lab)
        except Exception:
            traceback.print_exc(file=sys.stdout)
            failed.append(name)
    if failed:
        print(f"FAILED: {', '.join(failed)}")
    return 1 if failed else 0


sys.exit(main(*sys.argv[1:]))
