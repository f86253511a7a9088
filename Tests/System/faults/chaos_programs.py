"""`chaos run program`: correct programs pass, and programs with a bug do not."""

import json
import re
import shlex
import shutil
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from signal import SIGKILL

from applications import example_service

from harness import ROOT, Lab, attempt, expect, free_port, programs, run, wait_until
from harness.examples import example
from harness.postgres import postgres

CHAOS = programs.built("chaos")
# It keeps working when its lease has expired.
CARELESS = """
while true; do
    lease=$(etcdctl lease grant 3 | cut -d ' ' -f 2)
    if printf '%s\\n' 'create("lock") = "0"' '' "put lock x --lease=$lease" '' '' | etcdctl txn | grep SUCCESS; then
        echo "enter work"
        sleep 0.5
        until etcdctl --command-timeout 1s put result x; do echo "retrying" >/dev/stderr; done
        echo "exit work"
        etcdctl lease revoke "$lease"
    fi
    sleep 0.1
done
"""


def chaos(flags: str, *program: str) -> tuple[int, str]:
    done = attempt(CHAOS, "run", "program", *shlex.split(flags), "--", *program)
    print(done.stdout + done.stderr, end="")
    return done.returncode, done.stdout + done.stderr


def verdict(result: tuple[int, str]) -> tuple[int, str]:
    return result[0], result[1].splitlines()[-1].split(":")[0]


def is_free(file: str) -> bool:
    return attempt("flock", "--nonblock", file, "true").returncode == 0


def test_bug_of_the_manual_is_found(lab: Lab) -> None:
    """The part `manual` runs the corrected program. A pause may miss the moment, so there are three attempts."""
    commands = example(ROOT / "Sources/Manual/tasks/develop/chaos.md", "sh", "cat >invoices.py")
    script = re.sub("^chaos ", f"{shlex.quote(CHAOS)} ", commands, flags=re.MULTILINE)

    def is_found() -> bool:
        output = run("bash", "-c", script, environment={"TMPDIR": str(lab.folder)})
        print(output, end="")
        return "failed check: " in output and "given out twice" in output

    expect("a number is given out twice", any(is_found() for _ in range(3)))


def run_service(lab: Lab, flags: str, python: list[str]) -> tuple[int, str]:
    """Two copies in Swift and two in Python. Their four clients are outside the faults."""
    ports, responses, stop = [free_port() for _ in range(4)], lab.folder / "responses", threading.Event()
    commands = {"swift": example_service.COMMANDS["swift"], "python": python}
    cases = "".join(
        f"{copy}) SERVICE_NAME={name}{copy} SERVICE_ADDRESS=127.0.0.1:{port} exec {shlex.join(commands[name])};; "
        for copy, (port, name) in enumerate(zip(ports, [*commands] * 2, strict=True), 1)
    )
    with postgres(lab) as port, ThreadPoolExecutor() as pool:
        database = [f"{name}={value}" for name, value in example_service.prepare_database(port).items()]
        check = shlex.join(["env", *database, sys.executable, "-m", example_service.__name__, str(responses)])
        clients = [
            pool.submit(example_service.drive, example_service.requests(client), ports, responses, stop.is_set,
                        seconds=0.5, pause=0.05)
            for client in range(4)
        ]
        try:
            result = chaos(f"--copies 4 {flags} --data run --check {shlex.quote(f'{check} >check.log 2>&1')}",
                           "env", *database, "sh", "-c", f"case $CHAOS_COPY in {cases}esac")
        finally:
            stop.set()
        for client in clients:
            client.result()
    print(checked := Path("check.log").read_text(), end="")
    return result[0], checked + result[1]


def test_example_service_passes(lab: Lab) -> None:
    result = run_service(lab, "--nemesis kill,pause,partition --time 150", example_service.COMMANDS["python"])
    expect("Swift and Python together pass", verdict(result), (0, "PASS"))


def test_example_service_with_bugs_fails(lab: Lab) -> None:
    """None of these bugs needs a fault at a certain moment."""
    source = (example_service.EXAMPLES / "account_service.py").read_text()
    claim = "self.holdfast.claim_all("
    bugs = {
        # A sign-up in two steps.
        claim: f'self.holdfast.claim("emails", email, account); {claim}',
        "for event in batch:": "for event in [*batch, batch[-1]]:",
        # Each copy leads an election of its own, and writes without a fence.
        'campaign, "scheduler"': "campaign, NAME",
        'fence_transaction(database, "scheduler", leader)': "pass",
    }
    for correct, wrong in bugs.items():
        expect(f"the example has `{correct}`", source.count(correct), 1)
        source = source.replace(correct, wrong)
    Path("buggy.py").write_text(source)
    code, output = run_service(lab, "--nemesis kill --time 40", [sys.executable, "buggy.py"])
    anomalies = ["leaked: ", "not counted once and in order: ", "write of an older scheduler: ", "failed check: "]
    expect("the check finds each bug", (code, [text for text in anomalies if text in output]), (1, anomalies))


def test_lock_command_passes(lab: Lab) -> None:
    work = 'echo "enter work $HOLDFAST_LOCK_TOKEN"; sleep 0.5; echo "exit work"'
    loop = f"while true; do {shlex.quote(lab.holdfast)} lock work --ttl 3s -- sh -c {shlex.quote(work)}; done"
    result = chaos("--nemesis kill,pause,partition --time 50 --data run", "sh", "-c", loop)
    expect("programs that are killed without an `exit` line do not overlap", verdict(result), (0, "PASS"))


def test_overlap_on_etcd(_: Lab) -> None:
    flags = f"--nemesis partition --time 40 --etcd {shutil.which('etcd')} --data run"
    code, output = chaos(flags, "sh", "-c", CARELESS)
    expect("a holder that is cut off overlaps with the next", (code, "were both inside work" in output), (1, True))
    replay = attempt(CHAOS, "replay", "run").stdout
    expect("the history has the same result", replay.splitlines()[-1], output.splitlines()[-1])
    expect("the report draws it", 'class="witness"' in Path("run/report.html").read_text())


def test_runs_that_prove_nothing(_: Lab) -> None:
    result = chaos("--nemesis none --time 10 --data run", "sleep", "600")
    expect("nothing is checked", verdict(result), (1, "INCONCLUSIVE"))
    expect("report.json", json.loads(Path("run/report.json").read_text())["verdict"], "inconclusive")
    code, output = chaos("--time 3600 --data broken", "sh", "-c", "echo no module; exit 3")
    expect("a program that cannot start ends the run", (code, "code 3:\n    no module" in output), (1, True))
    expect("so does one that does not exist", chaos("", "./none"), (2, "chaos: ./none is not an executable program\n"))


def test_mistakes_are_named(_: Lab) -> None:
    _code, output = chaos("--nemesis none --time 10 --data run", "sh", "-c", "echo enter my lock 1; sleep 600")
    expect("one warning about invalid lines", output.count("because it is not `enter RESOURCE [NUMBER]`"), 1)
    code, output = chaos("--report missing/report.html --data unused", "true")
    expect("a report without a directory is refused before the run",
           (code, "cannot write the report" in output, Path("unused").exists()), (2, True, False))


def test_copies_end_with_chaos(lab: Lab) -> None:
    own = lab.start("chaos", CHAOS, "run", "program", "--copies", "1", "--nemesis", "none", "--time", "3600",
                    "--data", "run", "--", "sh", "-c", "flock held sh -c 'touch started; sleep 3600'; true")
    wait_until("the copy runs", Path("started").exists)
    own.stop(SIGKILL)
    wait_until("its children have ended", lambda: is_free("held"))


def test_daemons_end_with_the_run(_: Lab) -> None:
    chaos("--copies 1 --nemesis none --time 10 --data run", "sh", "-c", "setsid flock held sleep 3600 & sleep 3600")
    expect("the daemon has run", Path("held").exists())
    wait_until("it has ended", lambda: is_free("held"))


def test_script_that_leads_forever(_: Lab) -> None:
    """It prints no `exit`, and its `sleep` processes come and go."""
    script = "sleep $CHAOS_COPY; echo enter leader; while true; do sleep 0.2; done"
    code, output = chaos("--copies 2 --nemesis none --time 10 --data run", "sh", "-c", script)
    expect("two leaders are found", (code, "were both inside leader" in output), (1, True))
