"""Ports for servers that cannot choose their own, such as nodes that have to know each other's.

A port that is merely free can go to another process before its server starts, or while it restarts.
So a socket stays bound to it until this process ends. That socket does not listen: a server that
sets SO_REUSEADDR can have the port, and Linux gives it to nobody who asks for any port.
"""

import atexit
import errno
import resource
import socket

HOST = "127.0.0.1"
PORT_MAX = 65535
SEARCHES_MAX = 100

# All tests together keep more than the usual 1,024 descriptors.
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)


def reserve_ports(count: int) -> list[int]:
    return [_reserve(0) for _ in range(count)]


def reserve_row(count: int) -> int:
    """Returns the first of `count` consecutive ports."""
    for _ in range(SEARCHES_MAX):
        first = _reserve(0)
        if all(_try_to_reserve(port) for port in range(first + 1, first + count)):
            return first
    raise AssertionError(f"there are no {count} free ports in a row")


def _try_to_reserve(port: int) -> bool:
    try:
        return port <= PORT_MAX and _reserve(port) == port
    except OSError as error:
        if error.errno != errno.EADDRINUSE:
            raise
        return False


def _reserve(port: int) -> int:
    with socket.socket() as holder:
        holder.bind((HOST, port))
        # Before the bind, this option would let the socket share a port that another test reserved.
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        atexit.register(holder.dup().close)
        return holder.getsockname()[1]
