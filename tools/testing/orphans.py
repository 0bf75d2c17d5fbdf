"""Ends the programs that jobs have left running, also those in a session of their own."""

import contextlib
import ctypes
import os
import signal
from collections.abc import Iterator

PR_SET_CHILD_SUBREAPER = 36


def _is_child(pid: int) -> bool:
    try:
        os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT)
    except ChildProcessError:
        return False
    return True


def _children() -> set[int]:
    return {int(name) for name in os.listdir("/proc") if name.isdigit() and _is_child(int(name))}


@contextlib.contextmanager
def ended_afterwards() -> Iterator[None]:
    """Adopts each descendant whose parent ends, and kills those that are left at the end."""
    if ctypes.CDLL(None, use_errno=True).prctl(PR_SET_CHILD_SUBREAPER, ctypes.c_ulong(1)) != 0:
        raise OSError(ctypes.get_errno(), "prctl")
    spared = _children()  # They are the caller's, as in `./dev test > >(tee log)`.
    try:
        yield
    finally:
        # The children of a killed orphan become orphans in turn.
        while orphans := _children() - spared:
            for pid in orphans:
                try:
                    os.kill(pid, signal.SIGKILL)
                    os.waitpid(pid, 0)
                except PermissionError:
                    spared.add(pid)
