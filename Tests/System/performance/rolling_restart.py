"""What a rolling restart of three workers of each kind costs, under load: `run.py rolling-restart`.

Each worker gets SIGTERM, and is started again half a second after it has ended. The commands have no flags, so
`--programs DIR` measures an earlier release in the same way.
"""

import functools
import time
from collections.abc import Callable
from pathlib import Path

from harness import Lab, Process, run, wait_until

# Each line of the log has the time, an event, and its subject.
NOTE = 'note() { echo "$EPOCHREALTIME $*" >>log; }; '
SERVER = NOTE + 'trap "note end; exit 0" TERM; note start $HOLDFAST_PARTITION; sleep 600 & wait'
SLOW_SERVER = NOTE + 'trap "note stopping $0; sleep 1; note end $0; exit 0" TERM; note start; sleep 600 & wait'
# Its subject is the item, or the first change of the batch.
JOB = NOTE + 'trap "" TERM; read -r first; sleep 0.3; note done "$first"'
NAMES = ["one", "two", "three"]


def events(kind: str) -> list[tuple[float, str]]:
    lines = (line.split(maxsplit=2) for line in Path("log").read_text(encoding="utf-8").splitlines())
    return [(float(words[0]), "".join(words[2:])) for words in lines if words[1] == kind]


def roll(
    lab: Lab, at: list[str], words: str, program: str, after_signal: Callable[[str], None] = lambda _: None
) -> None:
    def start(name: str) -> Process:
        return lab.start(
            name, lab.holdfast, *words.replace("NAME", name).split(), *at, "--", "bash", "-c", program, name
        )

    workers = {}
    for name in NAMES:
        workers[name] = start(name)
        time.sleep(1)
    Path("log").write_text("", encoding="utf-8")
    for name in NAMES:
        workers[name].terminate()
        after_signal(name)
        workers[name].exit_code()
        time.sleep(0.5)
        workers[name] = start(name)
        time.sleep(1.5)
    # The last leader may have to wait for the lease of a standby.
    wait_until("a program has run", lambda: len(events("start")) >= min(3, len(events("end"))))
    Path("log").rename("whole")
    for worker in workers.values():
        worker.stop()
    Path("whole").replace("log")


def test_rolling_restart(lab: Lab) -> None:
    at = ["--endpoints", lab.cluster().start().endpoints]
    holdfast = functools.partial(run, lab.holdfast, *at)
    lab.start("load", lab.holdfast, *at, "bench", "put", "--rate", "500", "--time", "20m")

    for words in ["lock job", "elect boss NAME"]:
        roll(lab, at, words, SERVER)
        gaps = [start[0] - end[0] for end, start in zip(events("end"), events("start"), strict=False)]
        print(f"{words.split()[0]}: {len(gaps)} programs started, {sum(gaps):.3f} s without one")

    listed = []

    def look(name: str) -> None:
        wait_until("the server stops", lambda: name in [subject for _, subject in events("stopping")])
        listed.append(name in holdfast("service", "list", "web").split())

    roll(lab, at, "service register web NAME", SLOW_SERVER, look)
    print(f"service: {sum(listed)} of 3 listed while they stopped")

    holdfast("partition", "configure", "orders", "--partitions", "12")
    roll(lab, at, "partition join orders NAME", SERVER)
    print(f"partition: {len(events('start'))} programs started for 12 partitions")

    for number in range(150):
        holdfast("queue", "put", "mail", f"{number}")
    lab.start("changes", "bash", "-c", 'while sleep 0.1; do "$@" put source x; done', "bash", lab.holdfast, *at)
    for words in ["queue work mail", "feed follow log source"]:
        roll(lab, at, words, JOB)
        done = [subject for _, subject in events("done")]
        print(f"{words.split()[0]}: {len(done) - len(set(done))} of {len(done)} runs repeated work that was done")
