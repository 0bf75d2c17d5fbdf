"""Gives nodes several threads of each kind: those of one test, or all by GODWIT_TEST_THREADS=N."""

import os
import pathlib
import re
import subprocess

from kit.metrics_page import LABEL, SAMPLE

# For a test that counts up to a limit of each thread, or of what docs/operations/threads.md lists.
ONE_THREAD = "io_threads=1"


def several(count, in_cluster=True):
    """Returns the options for so many threads of each kind. By default a few clients would share one."""
    options = {"io_threads": count, "shard_threads": count, "connection_placement": "spread"}
    return options | ({"cluster.peer_threads": count} if in_cluster else {})


def as_flags(options):
    return [word for name, value in options.items() for word in ("--set", f"{name}={value}")]


def _is_first_release(word):
    """That program does not start with a variable for `shard_threads`."""
    is_program = os.path.basename(word) == "godwit" and os.path.isfile(word)
    return is_program and b"godwit 0.1." in subprocess.run([word, "--version"], capture_output=True, check=False).stdout


def thread_variables(command):
    """Returns the environment that GODWIT_TEST_THREADS asks for. What a test sets itself stays.

    The peer threads follow `shard_threads`. Their own variable would stop the start of a release.
    """
    count = os.environ.get("GODWIT_TEST_THREADS")
    if not count:
        return {}
    files = [pathlib.Path(path) for flag, path in zip(command, command[1:]) if flag == "--config"]
    own = " ".join([*map(str, command), *(file.read_text(errors="replace") for file in files if file.is_file())])
    own = set(re.findall(r"\w+", own.replace("--io-threads", "io_threads")))
    if "io_threads" in own:
        own.add("connection_placement")
    if any(_is_first_release(word) for word in command):
        own.add("shard_threads")
    return {f"GODWIT_{name.upper()}": str(value) for name, value in several(int(count), False).items() if name not in own}


def cpu_by_thread(page):
    """Returns the seconds of CPU time of each thread in the text of /metrics."""
    return {dict(LABEL.findall(labels))["thread"]: float(value) for name, labels, value in SAMPLE.findall(page)
            if name == "godwit_thread_cpu_seconds_total"}


def workers_in(page):
    return {name: seconds for name, seconds in cpu_by_thread(page).items() if name.startswith("shard-")}


def expect_workers(page, count):
    """Fails unless a node with this text of /metrics has so many threads for its shards."""
    wanted = {f"shard-{number}" for number in range(count)} if count > 1 else set()
    if set(workers_in(page)) != wanted:
        raise AssertionError(f"expected the workers {sorted(wanted)} among {sorted(cpu_by_thread(page))}")
