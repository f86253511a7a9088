"""The wheels of .ci/package as a Python user installs them, their platform tag, and what .ci/package rejects.

Only `test_manual` needs the real programs. package-check tests that two runs make the same wheels.
"""

import os
import re
import runpy
import shutil
import sys
import tomllib
from pathlib import Path

from harness import ROOT, Lab, attempt, expect, run, skip
from harness.examples import example, task_page
from harness.namespaces import private_network

PACKAGES = Path(".build/packages")
TUTORIAL = ROOT / "Sources/Manual/tutorials/python.md"
VERSION = tomllib.loads((ROOT / "Sources/Client/Python/pyproject.toml").read_text())["project"]["version"]
DEBUG_LINE = r"This build is not optimised, and is slow.\n"
# It has what .ci/package reads of a program. A member that the fixtures start prints where its program is.
STAND_IN = r"""
#include <dlfcn.h>
#include <stdio.h>
#include <string.h>

__attribute__((section(".holdfast_commit"), used)) static char commit[64];

int main(int count, char **words) {
    if (count < 2) return !dlopen(LIBRARY, RTLD_NOW);
    if (!strcmp(words[1], "--version")) fputs("holdfast " VERSION ", a stand-in\n" LAST_LINE, stdout);
    else if (!strcmp(words[1], "serve")) printf("started %s\n", words[0]);
    else puts("Holdfast: a stand-in.\n\nCommands:\n  serve  run a member");
    return 0;
}
"""
# A busy machine must not reach the client's time limits.
SLOW_CLOCK = """
import time
time.clock_gettime = lambda clock, read=time.clock_gettime: read(clock) / 20
"""


def stand_in(name, version=VERSION, last_line="", library="libssl.so.3"):
    Path("programs").mkdir(exist_ok=True)
    texts = {"VERSION": version, "LAST_LINE": last_line, "LIBRARY": library}
    run("cc", *(f'-D{macro}="{text}"' for macro, text in texts.items()), "-o", f"programs/{name}", "-x", "c", "-",
        stdin=STAND_IN)


def package(programs="programs", **variables):
    return attempt(ROOT / ".ci/package", environment={
        "PACKAGE_PROGRAMS": str(programs), "PACKAGE_OUTPUT": str(PACKAGES), "PACKAGE_COMPRESSION": "1",
        "PACKAGE_COMMIT": "0000000", "SOURCE_DATE_EPOCH": "0", **variables})


def make_packages(programs="programs"):
    done = package(programs)
    expect(".ci/package succeeds", done.returncode and done.stderr, 0)


def expect_rejection(what, text, **variables):
    done = package(**variables)
    expect(what, (done.returncode, text if text in done.stderr else done.stderr, PACKAGES.exists()), (1, text, False))


def download_pytest():
    run(sys.executable, "-m", "pip", "download", "-q", "-d", "pytest-wheels", "pytest",
        "-c", ROOT / "Tests/System/requirements.txt")


def install_pytest(environment):
    run("env", "-i", f"{environment}/bin/pip", "install", "--no-index", "--find-links", "pytest-wheels", "pytest")
    # Otherwise pytest looks for settings in the folders above.
    Path("pytest.ini").touch()


def test_missing_tools(lab: Lab) -> None:
    Path("bin").mkdir()
    for name in ["bash", "dirname", "realpath"]:
        Path("bin", name).symlink_to(shutil.which(name))
    expect_rejection("without its tools it fails", "nothing was made", PATH=str(lab.folder / "bin"))


def test_rejected_programs(lab: Lab) -> None:
    for debug, release in [("holdfast", "cluster"), ("cluster", "holdfast")]:
        stand_in(debug, last_line=DEBUG_LINE)
        stand_in(release)
        expect_rejection(f"it rejects a debug build of {debug}", f"programs/{debug} is not optimised")
    stand_in("cluster", library="libzstd.so.1")
    expect_rejection("it rejects a loaded library that it knows no tag for", "the library libzstd.so.1")
    stand_in("cluster")
    stand_in("holdfast", version="0.0.1")
    expect_rejection("it rejects programs that the client's extra would not install", "the version 0.0.1")


def test_platform_tag(lab: Lab) -> None:
    wheels = runpy.run_path(str(ROOT / "cluster/package/wheels.py"))

    def tag(versions, libraries="", machine=62):
        try:
            return wheels["platform_tag"](machine, versions.split(), libraries.split())
        except wheels["WheelError"]:
            return None

    for versions, libraries, glibc in [
        ("GLIBC_2.2.5 GLIBC_2.28 GLIBC_2.9", "libz.so.1", 28),
        ("GLIBC_2.28", "libssl.so.4 libssl.so.3", 34),
        ("GLIBC_2.35", "libssl.so.3", 35),
        ("GLIBC_2.34 GLIBCXX_3.4 GLIBCXX_3.4.29 CXXABI_1.3.13 GCC_3.0", "", 34),
        ("GLIBC_2.34 GLIBCXX_3.4.30", "", 35),
        ("GLIBC_2.34 GCC_12.0.0", "", 35),
        ("GLIBC_2.34 GLIBC_ABI_DT_RELR", "", 36),
        ("GLIBC_2.38 CXXABI_1.3.14", "", 39),
    ]:
        expect(f"the tag of {versions} {libraries}", tag(versions, libraries), f"manylinux_2_{glibc}_x86_64")
    expect("the tag for Arm", tag("GLIBC_2.34", machine=183), "manylinux_2_34_aarch64")
    expect("there is no tag for what the policy lacks",
           [tag("GLIBCXX_3.4.99"), tag("GLIBC_PRIVATE"), tag("OPENSSL_3.0.0"), tag("GLIBC_2.34", machine=0)],
           [None] * 4)


def test_program_of_the_fixtures(lab: Lab) -> None:
    stand_in("holdfast")
    stand_in("cluster")
    make_packages()
    download_pytest()
    run(sys.executable, "-m", "venv", "venv")
    install_pytest("venv")
    Path("test_job.py").write_text("def test_job(holdfast): pass\n")

    def install(*words):
        run("env", "-i", "venv/bin/pip", "install", "--no-index", "--find-links", PACKAGES, *words)

    def started(*variables):
        """The program that the fixtures start, or their error."""
        output = attempt("env", "-i", "PATH=/nonexistent", *variables, "venv/bin/pytest", "--basetemp=temporary").stdout
        found = re.search(r"^started (.*)", output, re.MULTILINE)
        return Path(found[1]).resolve() if found else output

    own, installed = Path("programs/holdfast").resolve(), Path("venv/bin/holdfast").resolve()
    install("holdfast-client")
    expect("the client alone has no program", "cannot find the program `holdfast`" in str(started()))
    expect("it runs the one on the PATH", started(f"PATH={own.parent}"), own)
    install("holdfast-client[programs]")
    expect("the extra's program needs no activated environment", started(), installed)
    expect("it comes before the PATH", started(f"PATH={own.parent}"), installed)
    expect("HOLDFAST_PROGRAM comes first", started(f"HOLDFAST_PROGRAM={own}"), own)
    expect("a wrong HOLDFAST_PROGRAM is an error", "the program `/wrong`" in str(started("HOLDFAST_PROGRAM=/wrong")))
    install("--target=target", "holdfast-client[programs]")
    target = Path("target").resolve()
    expect("it finds the program of pip's --target", started(f"PYTHONPATH={target}"), target / "bin/holdfast")


def terminal(lab):
    """The words before a shell script that runs without Swift's libraries, and with none of this test's variables."""
    libraries = [Path("/usr/lib/swift")]
    if swift := shutil.which("swift"):
        libraries.append(Path(swift).resolve().parents[1] / "lib/swift")
    hide = "".join(f"mount -t tmpfs -o ro hidden '{folder}'; " for folder in libraries if folder.is_dir())
    path = f"{Path(sys.base_prefix, 'bin')}:/usr/bin:/bin"
    return ["unshare", "--mount", "sh", "-ec", hide + 'exec "$@"', "-",
            "env", "-i", f"HOME={lab.folder}", f"PATH={path}", "bash", "-ec"]


def python_examples(page):
    return "\n".join([SLOW_CLOCK, *re.findall(r"(?ms)^```python\n(.*?)^```$", page.read_text())])


def follow_manual(lab):
    """Needs the wheels and pytest in the lab's folder, and a network with free ports."""
    shell = terminal(lab)
    *installation, start = example(TUTORIAL, "text", "pip install").splitlines()
    run(*shell, "\n".join(installation))
    second = example(TUTORIAL, "text", "export HOLDFAST_ENDPOINTS")
    programs = lab.folder / "holdfast-tutorial/bin"
    expect("one pip install gives both programs", run(*shell, second + "command -v holdfast cluster").split(),
           [str(programs / "holdfast"), str(programs / "cluster")])

    cluster = lab.start("cluster", *shell, f"{second}exec {start}")
    cluster.wait_for_output("(?m)^Ready")
    Path("shop.py").write_text(python_examples(TUTORIAL))
    results = ["in stock: 10", "sold one with token", "in stock: 9", "changed: b'shop/lamps' b'8'",
               "rejected; in stock: 8"]
    for what, commands in {"the tutorial runs": "python3 shop.py",
                           "it runs without the leader": example(TUTORIAL, "text", "cluster kill")}.items():
        output = re.sub(r"(?<=with token) \d+", "", run(*shell, second + commands))
        expect(what, output.splitlines()[-len(results):], results)
    expect("holdfast reads the result", run(*shell, second + "holdfast get shop/lamps --timeout 180s").split()[-1], "8")
    run(*shell, second + "cluster stop")
    expect("the cluster stops", cluster.exit_code(), 0)

    install_pytest(programs.parent)
    Path("test_job.py").write_text(python_examples(task_page("python-tests.md")))
    output = run(*shell, f"{programs}/pytest -q --strict-markers --basetemp=temporary test_job.py")
    expect("the fixtures work in an environment that is not activated", "2 passed" in output)


# It is the last test, because the process stays in its private network.
def test_manual(lab: Lab) -> None:
    make_packages(os.path.dirname(lab.holdfast))
    download_pytest()
    if not private_network() or attempt(*terminal(lab), "true").returncode != 0:
        return skip("wheels: the manual's pages, because this machine allows no network and mount namespaces")
    follow_manual(lab)
