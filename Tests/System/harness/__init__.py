"""What the system tests share: real processes on free ports, waits with a deadline, and checks."""

from .api import ALL_KEYS, Endpoint, Rejected, encode, rejection
from .checks import Failure, attempt, expect, run, skip, wait_until
from .cluster import Cluster, Member
from .lab import Lab
from .ports import free_port
from .processes import Process
from .programs import ROOT, Server

__all__ = [
    "ALL_KEYS", "ROOT", "Cluster", "Endpoint", "Failure", "Lab", "Member", "Process", "Rejected", "Server",
    "attempt", "encode", "expect", "free_port", "rejection", "run", "skip", "wait_until",
]
