"""The Go client, its recipes and kube-apiserver's requests against a cluster of three of which members are killed and start
again. The program is in `go` beside this file."""

import pathlib
import time

from harness import wait_until
from harness.calls import agreed_leader, grpc_of
from harness.differences import reporting
from harness.programs import go_program

SECONDS = 16
DOWN_SECONDS = 3
SCENARIOS = 13


def reads_and_writes(member):
    """A leader that is new to a member may be asked for a moment before its first message arrives."""
    put = grpc_of(member).call("/etcdserverpb.KV/Put", {"key": b"probe", "value": b"x"}, timeout=10)
    return put[0] == "ok"


def kill_and_start(members, leads):
    """The leader or a follower."""
    leader = agreed_leader(members, range(3))
    number = leader if leads else next(n for n in (2, 1) if n != leader)
    members[number].kill()
    time.sleep(DOWN_SECONDS)
    members[number].start()
    wait_until(f"m{number} comes back", lambda: reads_and_writes(members[number]))
    return number


def check(lab):
    program = go_program(pathlib.Path(__file__).with_name("go"))
    members = lab.cluster(3).start()
    process = lab.start("go_clients", program, "--endpoints", members.endpoints, "--seconds", SECONDS)
    process.wait_for_output("(?m)^ready$")
    time.sleep(1)
    killed = [kill_and_start(members, True), kill_and_start(members, False)]
    print(f"m{killed[0]}, which led, was killed for {DOWN_SECONDS} s, and m{killed[1]}, which followed", flush=True)
    with reporting("the Go client while members are killed") as ledger:
        ledger.holds("the program ends with 0", process.exit_code() == 0)
        # The other lines are the client library's log.
        said = [line for line in process.output().splitlines() if line.startswith(("ok ", "FAILED "))]
        for line in said:
            print(f"    {line}", flush=True)
            ledger.holds(line, line.startswith("ok "))
        ledger.holds("each scenario has said how it went", len(said) == SCENARIOS, said)
