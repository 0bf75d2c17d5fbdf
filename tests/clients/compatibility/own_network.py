#!/usr/bin/env python3
"""Runs a command or a test in a network namespace, where it has the loopback's ports to itself.

  own_network.py COMMAND...
"""

import fcntl
import functools
import inspect
import os
import shutil
import socket
import struct
import subprocess
import sys
import unittest
from collections.abc import Callable

UNSHARE = ["unshare", "--map-root-user", "--net"]
OUTER = "GODWIT_TEST_OUTER_NETWORK"  # Inside, this variable names the network that was left.
SIOCSIFFLAGS, IFF_UP = 0x8914, 1

Test = Callable[[unittest.TestCase], None]


def _network() -> str:
    return os.readlink("/proc/self/ns/net")


def is_entered() -> bool:
    return os.environ.get(OUTER, _network()) != _network()


def _can_be_made() -> bool:
    return bool(shutil.which("unshare")) and subprocess.run(
        [*UNSHARE, "true"], capture_output=True, check=False).returncode == 0


def in_own_network(test: Test) -> Test:
    """Makes a test run in a process with its own network. Its file must call unittest.main."""

    @functools.wraps(test)
    def run(case: unittest.TestCase) -> None:
        if is_entered():
            test(case)
            return
        if not _can_be_made():
            case.skipTest("it needs a network namespace")
        done = subprocess.run([sys.executable, __file__, sys.executable, inspect.getfile(test), test.__qualname__],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        case.assertEqual(done.returncode, 0, done.stdout)
        case.assertRegex(done.stdout, r"\nRan 1 test in .*\n\nOK\n")

    return run


def main(command: list[str]) -> None:
    if not command:
        sys.exit(__doc__)
    if not is_entered():
        os.execvpe(UNSHARE[0], [*UNSHARE, sys.executable, __file__, *command], os.environ | {OUTER: _network()})
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
    os.execvp(command[0], command)


if __name__ == "__main__":
    main(sys.argv[1:])
