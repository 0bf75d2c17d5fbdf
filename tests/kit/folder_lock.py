"""Lets one process at a time fill a folder that several test modules share."""

import contextlib
import fcntl


@contextlib.contextmanager
def locked(folder):
    """Makes the folder if it is missing, and waits until no other process holds it."""
    folder.mkdir(parents=True, exist_ok=True)
    with open(folder / ".lock", "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield
