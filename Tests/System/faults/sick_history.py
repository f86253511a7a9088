"""What a client has done in a trial with a sick member, and what follows from it.

A history has these lines. Times are seconds since 1970. The time at which a call began identifies it, and is the value
of a write.

    began KIND TIME
    done KIND BEGAN ENDED
    failed KIND BEGAN ENDED ERROR
    event write BEGAN RECEIVED
    lost lock TIME
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from time import time


@dataclass
class Result:
    # The longest time without service for each kind of call.
    seconds: dict[str, float] = field(default_factory=dict)
    # The errors of calls, and the calls and watches that are not done at the end.
    failures: list[str] = field(default_factory=list)
    lost_locks: int = 0
    # Skipped or repeated.
    wrong_events: int = 0
    is_complete: bool = True


def record(log: Callable[[str], object], kind: str, call: Callable[[str], object]) -> None:
    """Makes a call, which gets its ID."""
    began = f"{time():.6f}"
    log(f"began {kind} {began}")
    try:
        call(began)
    except Exception as error:
        log(f"failed {kind} {began} {time()} {' '.join(str(error).split())[-300:]}")
    else:
        log(f"done {kind} {began} {time()}")


def evaluate(lines: Iterable[str], fault: float, last_call: float, end: float) -> Result:
    """Times count from `fault` on. Calls that begin after `last_call` count only if they fail."""
    result, calls = Result(), list[tuple[str, float]]()
    done, failed, events = dict[tuple[str, float], float](), dict[tuple[str, float], float](), dict[float, float]()
    for line in lines:
        match line.split(maxsplit=4):
            case ["began", kind, began] if float(began) <= last_call:
                calls.append((kind, float(began)))
            case ["done", kind, began, ended]:
                done[kind, float(began)] = float(ended)
            case ["failed", kind, began, ended, error]:
                failed[kind, float(began)] = float(ended)
                result.failures.append(f"{kind}: {error}")
            case ["event", _, began, received]:
                result.wrong_events += float(began) in events
                events[float(began)] = float(received)
            case ["lost", _, _]:
                result.lost_locks += 1

    def measure(kind: str, began: float, served: float) -> None:
        result.seconds[kind] = max(result.seconds.get(kind, 0), served - max(began, fault))

    missing, last_event = set[tuple[str, float]](), max(events, default=0)
    for call in calls:
        kind, began = call
        if call in failed:
            later = [ended for (other, start), ended in done.items() if other == kind and start > began]
            measure(kind, began, max(failed[call], min(later, default=end)))
            continue
        measure(kind, began, done.get(call, end))
        if call not in done:
            missing.add(call)
        elif kind == "write":
            measure("watch", began, events.get(began, end))
            if began not in events and last_event > done[call]:
                result.wrong_events += 1
            elif began not in events:
                missing.add(("watch", 0))
    result.failures += [f"{kind}: no response by the end" for kind, _ in sorted(missing)]
    result.is_complete = not missing
    return result
