"""Bad input and floods against one member of three, while a well-behaved client talks to it.

ATTACK_OPTIONS adds options of attack.py. By hand, on a quiet machine:

    ATTACK_OPTIONS="--seconds 2 --rounds 5 --all-rounds --factor 2 --floor 0" Tests/System/run.py attack -- floods
"""

import os
import shlex
import subprocess
import sys
from pathlib import Path

from harness import Lab, expect


def attack(lab: Lab, *options: str, **environment: str) -> None:
    cluster = lab.cluster(3)
    # The same program in another cluster: the machine load of flooding it is the baseline for flooding the member.
    decoy = lab.member(name="decoy")
    for member in [*cluster, decoy]:
        member.launch(environment=environment)
    for member in [*cluster, decoy]:
        member.wait_until_ready()
    command = [sys.executable, Path(__file__).with_name("attack.py"), "--address", cluster[1].endpoint,
               "--pid", str(cluster[1].process.pid), "--decoy", decoy.endpoint,
               *options, *shlex.split(os.environ.get("ATTACK_OPTIONS", ""))]
    expect("attack.py passes", subprocess.call(command), 0)


def test_bad_input_and_floods(lab: Lab) -> None:
    attack(lab)


def test_connection_threads(lab: Lab) -> None:
    attack(lab, "--only", "do not read", HOLDFAST_CONNECTION_THREADS="2")
