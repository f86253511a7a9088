"""Times each step of a move from Holdfast to etcd 3.5 and back."""

import argparse
import os
import subprocess
import threading
import time

from harness import ALL_KEYS, Lab
from harness.programs import etcd_3_5

QUOTA = ["--quota-backend-bytes", str(8 << 30)]


def row(step, seconds, text=""):
    print(f"{step:<28} {seconds:7.2f} s   {text}", flush=True)


def timed(step, *command, output=subprocess.DEVNULL):
    began = time.monotonic()
    process = subprocess.Popen(command, stdout=output, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        raise SystemExit(f"failed: {' '.join(command)}")
    row(step, time.monotonic() - began, f"{usage.ru_maxrss >> 10} MiB")


def memory(member, field):
    with open(f"/proc/{member.process.pid}/status", encoding="ascii") as status:
        return next(int(line.split()[1]) >> 10 for line in status if line.startswith(field))


def start(step, member, keys):
    began = time.monotonic()
    member.start().put("first write")
    row(step, time.monotonic() - began, f"{memory(member, 'VmRSS')} MiB")
    if int(member.call("kv/range", count_only=True, **ALL_KEYS)["count"]) < keys:
        raise SystemExit(f"{member.cluster.name} lacks keys")
    return member


def save(step, member, file):
    """Saves a snapshot while another client writes."""
    waits, done = [], threading.Event()

    def write():
        while not done.wait(0.005):
            began = time.monotonic()
            member.put("beside")
            waits.append(time.monotonic() - began)

    before, writer = memory(member, "VmRSS"), threading.Thread(target=write)
    writer.start()
    began = time.monotonic()
    subprocess.run([etcd_3_5().client, "--endpoints", member.endpoint, "snapshot", "save", file], capture_output=True, check=False)
    seconds = time.monotonic() - began
    done.set()
    writer.join()
    row(step, seconds, f"{os.path.getsize(file) / 1e6:.0f} MB; the member grows from {before} to {memory(member, 'VmRSS')} MiB; "
                       f"the slowest put beside it takes {max(waits, default=0) * 1000:.0f} ms")
    member.stop()


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--keys", type=int, default=1_000_000, help="number of keys (default: %(default)s)")
    parser.add_argument("--value-bytes", type=int, default=64, help="size of each value (default: %(default)s)")
    options = parser.parse_args()
    keys, etcd = options.keys, etcd_3_5()
    with Lab() as lab:
        print(f"{keys} keys of 16 + {options.value_bytes} bytes; etcd {etcd.version}")
        member, own, back = (lab.member(*QUOTA, name=name) for name in ["ours", "own", "back"])
        theirs = lab.member(*QUOTA, name="theirs", server=etcd)
        member.start()
        for first in range(0, keys, 100):
            # The multiplier scatters the keys, so that their order differs from that of the revisions.
            numbers = range(first, min(first + 100, keys))
            member.put_all((f"{number * 0x9E3779B97F4A7C15 % 2**64:016x}", "v" * options.value_bytes) for number in numbers)
        save("Holdfast: save", member, "ours.db")
        timed("Holdfast: restore its own", lab.holdfast, "snapshot", "restore", "ours.db", *own.identity())
        timed("etcd: restore", etcd.file_tool, "snapshot", "restore", "ours.db", *theirs.identity())
        save("etcd: save", start("etcd: start, first write", theirs, keys), "theirs.db")
        timed("Holdfast: restore etcd's", lab.holdfast, "snapshot", "restore", "theirs.db", "--keep-revisions", *back.identity())
        start("Holdfast: start, first write", back, keys).stop()
        source = theirs.start()
        target = lab.cluster(name="target", flags=QUOTA).start()
        timed("migrate to three members", lab.holdfast, "migrate", "--from", source.endpoint, "--to", target.endpoints,
              "--timeout", "60s", output=None)


main()
