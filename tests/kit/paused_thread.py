"""Pauses one thread of a child process, as a slow disk does."""

import contextlib
import ctypes
import os
import pathlib

PTRACE_DETACH, PTRACE_SYSCALL, PTRACE_SEIZE, PTRACE_INTERRUPT = 17, 24, 0x4206, 0x4207
WAIT_ALL = 0x40000000  # __WALL: also for threads.


def _ptrace(request, thread):
    libc = ctypes.CDLL(None, use_errno=True)
    libc.ptrace.argtypes = [ctypes.c_long, ctypes.c_long, ctypes.c_void_p, ctypes.c_void_p]
    if libc.ptrace(request, thread, None, None) != 0:
        raise OSError(ctypes.get_errno(), "ptrace")


def threads(process_id, name):
    """Returns the ids of the process's threads with that name."""
    tasks = pathlib.Path(f"/proc/{process_id}/task").iterdir()
    return [int(task.name) for task in tasks if (task / "comm").read_text().strip() == name]


@contextlib.contextmanager
def paused_thread(process_id, name, before_next_call=False):
    """A pause ends a wait for sockets without a result. With `before_next_call`, the thread runs up to its next system call."""
    (thread,) = threads(process_id, name)
    _ptrace(PTRACE_SEIZE, thread)
    _ptrace(PTRACE_INTERRUPT, thread)
    os.waitpid(thread, WAIT_ALL)
    if before_next_call:
        _ptrace(PTRACE_SYSCALL, thread)
        os.waitpid(thread, WAIT_ALL)
    try:
        yield
    finally:
        _ptrace(PTRACE_DETACH, thread)
