"""run_unit.py UNIT: runs a service's command as systemd does, with its user, directory, limit and notification socket.

Prints each notification. SIGTERM is passed on to the service, whose exit code becomes that of this program.
"""

import os
import resource
import shlex
import signal
import socket
import subprocess
import sys
import threading

with open(sys.argv[1]) as file:
    unit = dict(line.strip().split("=", 1) for line in file if "=" in line and not line.startswith("#"))
if unit["Type"] != "notify":
    sys.exit("the unit does not have Type=notify")

address = f"holdfast-notify-{os.getpid()}"
notifications = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
notifications.bind("\0" + address)

descriptors = min(int(unit["LimitNOFILE"]), resource.getrlimit(resource.RLIMIT_NOFILE)[1])
resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
service = subprocess.Popen(
    shlex.split(unit["ExecStart"]),
    cwd=unit["WorkingDirectory"],
    user=unit["User"],
    group=unit["Group"],
    extra_groups=[],
    env={"PATH": "/usr/bin", "NOTIFY_SOCKET": "@" + address, "WATCHDOG_USEC": unit["WatchdogSec"] + "000000"},
)
signal.signal(signal.SIGTERM, lambda *_: os.kill(service.pid, signal.SIGTERM))


def print_notifications():
    while True:
        os.write(1, notifications.recv(4096) + b"\n")


threading.Thread(target=print_notifications, daemon=True).start()
sys.exit(service.wait())
