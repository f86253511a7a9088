"""Ports that no other test uses, also while the process that listens there is down."""

import random
import socket

# Below the ports that `chaos` (10000 and up) and outgoing connections take, and above the default of a member.
PORTS = range(3000, 10000)

_reservations: list[socket.socket] = []


def free_port() -> int:
    """Returns a port of the loopback addresses that is reserved until this process ends."""
    for port in random.sample(PORTS, len(PORTS)):
        # The name of an abstract socket is a lock that ends with its process, and has the same scope as a port.
        reservation = socket.socket(socket.AF_UNIX)
        try:
            reservation.bind(f"\0holdfast-test-port-{port}")
            with socket.socket() as probe:
                probe.bind(("", port))
        except OSError:
            reservation.close()
            continue
        _reservations.append(reservation)
        return port
    raise OSError(f"no port from {PORTS.start} to {PORTS.stop - 1} is free")
