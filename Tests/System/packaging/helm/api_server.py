"""Usage: api_server.py KUBECONFIG. Runs an API server on one member until SIGTERM. The file exists once it is ready."""

import shutil
import signal
import sys

from harness import Lab
from harness.kubernetes import APIServer

with Lab() as lab:
    server = APIServer(lab, [lab.member().start().url]).start("--authorization-mode=RBAC")
    shutil.move(server.config, sys.argv[1])
    signal.pause()
