"""Usage: measure.py HOLDFAST ETCD-FOLDER PORT KEYS. Times each step of a move from Holdfast to etcd and back; see ../etcd-files."""

import os
import subprocess
import sys
import threading
import time

from servers import ALL_KEYS, Cluster, Lab

VALUE_BYTES = int(os.environ.get("FILES_VALUE_BYTES", "64"))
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


def start(step, starter, name, keys):
    began = time.monotonic()
    member = starter(name, *QUOTA)
    member.put("first write")
    row(step, time.monotonic() - began, f"{memory(member, 'VmRSS')} MiB")
    if int(member.call("kv/range", count_only=True, **ALL_KEYS)["count"]) < keys:
        raise SystemExit(f"{name} lacks keys")
    return member


def save(step, lab, member, file):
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
    subprocess.run([lab.etcdctl, "--endpoints", member.endpoint, "snapshot", "save", file], capture_output=True, check=False)
    seconds = time.monotonic() - began
    done.set()
    writer.join()
    row(step, seconds, f"{os.path.getsize(file) / 1e6:.0f} MB; the member grows from {before} to {memory(member, 'VmRSS')} MiB; "
                       f"the slowest put beside it takes {max(waits, default=0) * 1000:.0f} ms")
    member.stop()


def main():
    keys = int(sys.argv[4])
    with Lab(*sys.argv[1:4]) as lab:
        print(f"{keys} keys of 16 + {VALUE_BYTES} bytes; etcd {lab.version}")
        member = lab.start_holdfast("ours", *QUOTA)
        for first in range(0, keys, 100):
            # The multiplier scatters the keys, so that their order differs from that of the revisions.
            numbers = range(first, min(first + 100, keys))
            member.put_all((f"{number * 0x9E3779B97F4A7C15 % 2**64:016x}", "v" * VALUE_BYTES) for number in numbers)
        save("Holdfast: save", lab, member, "ours.db")
        timed("Holdfast: restore its own", lab.holdfast, "snapshot", "restore", "ours.db", *lab.identity("own"))
        timed("etcd: restore", lab.etcdutl, "snapshot", "restore", "ours.db", *lab.identity("theirs"))
        save("etcd: save", lab, start("etcd: start, first write", lab.start_etcd, "theirs", keys), "theirs.db")
        timed("Holdfast: restore etcd's", lab.holdfast, "snapshot", "restore", "theirs.db", "--keep-revisions", *lab.identity("back"))
        start("Holdfast: start, first write", lab.start_holdfast, "back", keys).stop()
        source = lab.start_etcd("theirs", *QUOTA)
        target = Cluster(lab, "target", [lab.holdfast, "serve", *QUOTA], offset=10).start()
        timed("migrate to three members", lab.holdfast, "migrate", "--from", source.endpoint, "--to", target.endpoints,
              "--timeout", "60s", output=None)


main()
