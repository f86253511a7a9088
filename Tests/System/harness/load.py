"""Workers under `holdfast partition join`, whose programs report the loads of their keys."""

import hashlib
import random
from pathlib import Path

from .checks import run
from .cluster import Cluster
from .lab import Lab
from .processes import Process

PROGRAM = (
    'echo "$1,$HOLDFAST_PARTITION_BASE,$HOLDFAST_PARTITION_START,$HOLDFAST_PARTITION_END,$HOLDFAST_LOAD_FILE"'
    ' > "$0/$$"; exec sleep 3600'
)


class Workers:
    def __init__(self, lab: Lab, cluster: Cluster, group: str, partitions: int, loads: list[float]) -> None:
        """`loads` has the load of each key, and may be changed."""
        self.lab, self.cluster, self.group, self.loads = lab, cluster, group, loads
        self.folder = lab.folder / f"programs-{group}"
        self.folder.mkdir()
        self.processes: dict[str, Process] = {}
        self.chance = random.Random(36)
        self.keys: dict[int, list[tuple[int, str]]] = {}
        for key in range(len(loads)):
            position = hashlib.sha256(f"customer/{key}".encode()).hexdigest()[:16]
            self.keys.setdefault(int(position, 16) % partitions, []).append((key, position))
        self.command("configure", "--partitions", str(partitions))

    def command(self, name: str, *words: str) -> str:
        return run(
            self.lab.holdfast,
            "partition",
            name,
            self.group,
            *words,
            "--endpoints",
            self.cluster.endpoints,
            "--timeout",
            "60s",
        )

    def start(self, name: str) -> None:
        self.processes[name] = self.lab.start(
            f"{self.group}-{name}",
            self.lab.holdfast,
            "partition",
            "join",
            self.group,
            name,
            "--endpoints",
            self.cluster.endpoints,
            "--",
            "sh",
            "-c",
            PROGRAM,
            self.folder,
            name,
        )

    def stop(self) -> None:
        for process in self.processes.values():
            process.stop()

    def report(self) -> dict[str, list[int]]:
        """Writes the load file of each program that runs, with 5 % of noise. Returns the keys of each worker."""
        owned: dict[str, list[int]] = {name: [] for name in self.processes}
        for note in self.folder.iterdir():
            fields = note.read_text(encoding="utf-8").strip().split(",")
            if not Path(f"/proc/{note.name}").exists():
                note.unlink()
            elif len(fields) == 5:
                worker, base, start, end, path = fields
                keys = [key for key, position in self.keys.get(int(base), []) if start <= position < (end or "g")]
                noise = self.chance.uniform(0.95, 1.05)
                lines = ["0", *(f"{self.loads[key] * noise:.3f} customer/{key}" for key in keys)]
                if Path(path).parent.exists():
                    Path(path).write_text("\n".join(lines), encoding="utf-8")
                owned[worker] += keys
        return owned

    def percentages(self) -> dict[str, float]:
        """Reports, and returns the load of each worker, compared with the mean."""
        mean = sum(self.loads) / len(self.processes)
        return {name: 100 * sum(self.loads[key] for key in keys) / mean for name, keys in self.report().items()}

    def are_balanced(self) -> bool:
        """Whether each key has one worker, and none has more than 110 % of the mean load, or the hottest key."""
        owned = self.report()
        bound = max(1.1 * sum(self.loads) / len(owned), *self.loads)
        return sorted(key for keys in owned.values() for key in keys) == list(range(len(self.loads))) and all(
            sum(self.loads[key] for key in keys) <= bound for keys in owned.values()
        )
