"""Runs commands and servers, and waits for conditions."""

import pathlib
import subprocess
import time
from collections.abc import Callable

COMMAND_SECONDS_MAX = 600


class Failed(AssertionError):
    """A command failed, or something did not happen in time."""


def run(*command: object, given: str = "") -> str:
    """Returns the standard output of a command, which reads `given`."""
    words = [str(word) for word in command]
    done = subprocess.run(words, input=given, capture_output=True, text=True, check=False,
                          timeout=COMMAND_SECONDS_MAX)
    if done.returncode != 0:
        raise Failed(f"`{' '.join(words)}` ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stdout


def serve(log: pathlib.Path, *command: object) -> None:
    """Starts a server, which ends with the sandbox."""
    with open(log, "ab") as file:
        subprocess.run(["setsid", "--fork", *map(str, command)], stdin=subprocess.DEVNULL, stdout=file,
                       stderr=file, check=True)


def wait_until(condition: Callable[[], object], what: str, seconds: float = 180) -> float:
    """Returns the seconds that passed until the condition held."""
    began = time.monotonic()
    while not condition():
        if time.monotonic() > began + seconds:
            raise Failed(f"waited {seconds:.0f} s for {what}")
        time.sleep(0.4)
    return time.monotonic() - began
