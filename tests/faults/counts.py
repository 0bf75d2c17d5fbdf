"""Adds up counts over runs. No loss in ten faults proves little; in thousands it proves much."""

import contextlib
import fcntl
import json
import os
import pathlib


def load(path: pathlib.Path) -> dict:
    return json.loads(path.read_text()) if path.exists() else {}


def write(path: pathlib.Path, table: dict):
    new = path.with_name(path.name + ".new")
    new.write_text(json.dumps(table, indent=1, sort_keys=True) + "\n")
    os.replace(new, path)


def add_to(sums: dict, found: dict):
    """Adds the numbers of `found` to `sums`, including those in nested dictionaries."""
    for name, count in found.items():
        if isinstance(count, dict):
            add_to(sums.setdefault(name, {}), count)
        else:
            sums[name] = sums.get(name, 0) + count


@contextlib.contextmanager
def alone(path: pathlib.Path):
    """Locks the file, because several runs may add to it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path.with_name(path.name + ".lock"), "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def add(path: pathlib.Path, story: str, found: dict) -> dict:
    """Adds `found` to the file's counts for this story, and returns the sums."""
    with alone(path):
        table = load(path)
        sums = table.setdefault(story, {})
        add_to(sums, found)
        write(path, table)
    return sums


def move(source: pathlib.Path, target: pathlib.Path) -> dict:
    """Adds all counts of `source` to `target`, removes `source`, and returns the sums."""
    with alone(source):
        table = load(target)
        add_to(table, load(source))
        write(target, table)
        source.unlink(missing_ok=True)
    return table


def of(found: list) -> dict:
    """Returns the totals of one run. An invalid cycle adds only its failures and losses."""
    valid = [cycle for cycle in found if cycle.valid]
    return {
        "cycles": len(valid), "failed": sum(cycle.failed for cycle in found),
        "invalid": len(found) - len(valid),
        "injected": sum(cycle.injected for cycle in valid),
        "in_flight": sum(cycle.in_flight for cycle in valid),
        "accepted": sum(cycle.accepted for cycle in valid),
        "repeats": sum(cycle.repeats for cycle in valid),
        "lost": sum(cycle.faults.get("lost", 0) for cycle in found),
        "duplicates": sum(cycle.faults.get("duplicates", 0) for cycle in found),
    }


def bound(sums: dict) -> str:
    """Describes the failure rate that the counts support (rule of three, 95 % confidence)."""
    tried, failed = sums["cycles"], sums["failed"]
    text = f"{tried:,} cycles so far, {failed:,} failed"
    return text if failed or not tried else f"{text}: fewer than one in {max(1, tried // 3):,} does"
