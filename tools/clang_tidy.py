#!/usr/bin/env python3
"""Runs clang-tidy on every C++ file that it has not found clean before (clean_cache.py).

Files of one target are checked in batches, because reading the headers takes most of the time. The
static analyzer does not look into the files of a batch; it runs in `./dev check` and `./dev deep`.
"""

import argparse
import concurrent.futures
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass

import clean_cache
import tidy
from testing import changes

TOP = pathlib.Path(__file__).resolve().parent.parent
PROGRAM = "clang-tidy-22"
CONFIGURATIONS = (".clang-tidy", "tests/.clang-tidy")
BATCH_FILES_MAX = 40
# A batch consists of includes of source files.
CHECKS_LEFT_OUT = "-clang-analyzer-*,-bugprone-suspicious-include"
FINDING = re.compile(r"^(/[^:\n]+):\d+:\d+: error: .*$", re.MULTILINE)

Flags = tuple[str, ...]


@dataclass(frozen=True)
class Batch:
    flags: Flags
    paths: tuple[str, ...]


def hashes_of(top: pathlib.Path, included: dict[str, set[str]]) -> dict[str, str]:
    configuration = "".join((top / name).read_text() for name in CONFIGURATIONS)
    settings = clean_cache.version_of(PROGRAM) + CHECKS_LEFT_OUT + configuration
    return clean_cache.hashes_of(top, included, settings)


def read_commands(top: pathlib.Path, build: pathlib.Path) -> dict[str, tuple[str, Flags]]:
    """Returns the target and the compiler flags of each source file."""
    commands = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        output = words.index("-o")
        target = words[output + 1].partition(".dir/")[0]
        commands[os.path.relpath(entry["file"], top)] = (target, tuple(words[1:output]))
    return commands


def make_batches(paths: list[str], commands: dict[str, tuple[str, Flags]]) -> list[Batch]:
    """A file without a command, such as a header, joins the source with the most similar path."""
    groups: dict[tuple[str, Flags], list[str]] = {}
    for path in paths:
        source = path if path in commands else max(
            commands, key=lambda other: len(os.path.commonprefix([path, other])))
        groups.setdefault(commands[source], []).append(path)
    batches = []
    for (_, flags), members in groups.items():
        count = -(-sum(path.endswith(".cc") for path in members) // BATCH_FILES_MAX) or 1
        size = -(-len(members) // count)
        batches += [Batch(flags, tuple(members[first:first + size]))
                    for first in range(0, len(members), size)]
    return sorted(batches, key=lambda batch: -len(batch.paths))


def check(top: pathlib.Path, batch: Batch) -> tuple[set[str], dict[str, str]]:
    """Returns the files of the batch that were checked, and the file of each finding."""
    with tempfile.TemporaryDirectory() as folder:
        # clang-tidy looks for its configuration beside the main file.
        main = pathlib.Path(folder, "tests" if batch.paths[0].startswith("tests/") else "", "all.cc")
        pathlib.Path(folder, "tests").mkdir()
        for name in CONFIGURATIONS:
            shutil.copy(top / name, pathlib.Path(folder, name))
        main.write_text("".join(f'#include "{top / path}"\n' for path in batch.paths))
        done = subprocess.run(
            [PROGRAM, "--quiet", f"--checks={CHECKS_LEFT_OUT}", str(main),
             "--", *batch.flags, "-w"],  # The builds check the compiler's warnings.
            capture_output=True, text=True, check=False)
    found = {match.group(0).removeprefix(f"{top}/"): os.path.relpath(match.group(1), top)
             for match in FINDING.finditer(done.stdout)}
    if "[clang-diagnostic-error]" not in done.stdout and (found or done.returncode == 0):
        return set(batch.paths), found
    if len(batch.paths) == 1:
        return set(), found or {f"{batch.paths[0]}:1: clang-tidy: {done.stderr}": batch.paths[0]}
    # The files do not compile together, for example because two have the same private name.
    half = len(batch.paths) // 2
    first = check(top, Batch(batch.flags, batch.paths[:half]))
    second = check(top, Batch(batch.flags, batch.paths[half:]))
    return first[0] | second[0], first[1] | second[1]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--top", type=pathlib.Path, default=TOP, help="the tree to check")
    parser.add_argument("--build", default="build/tidy", help="has compile_commands.json")
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--changed", action="store_true", help="only the files of `./dev test changed`")
    arguments = parser.parse_args()
    top = arguments.top.resolve()

    paths = [path for path in tidy.files_of(top) if path.endswith((".h", ".cc"))]
    included = clean_cache.included_by_each(top, paths)
    hashes = hashes_of(top, included)
    cache = clean_cache.CleanCache("clang-tidy")
    wanted = changes.changed_paths(top) if arguments.changed else hashes
    new = [path for path in wanted if path in hashes and hashes[path] not in cache]
    batches = make_batches(new, read_commands(top, top / arguments.build))
    findings: dict[str, str] = {}
    with concurrent.futures.ThreadPoolExecutor(arguments.jobs) as pool:
        results = pool.map(lambda batch: check(top, batch), batches)
        for number, (checked, found) in enumerate(results, 1):
            fresh = sorted(found.keys() - findings.keys())
            print(*fresh, f"[{number}/{len(batches)}]", sep="\n", flush=True)
            findings |= found
            # A finding in a header may show only through a source that includes it.
            faulty = set(findings.values())
            cache.add(hashes[path] for path in checked if faulty.isdisjoint({path, *included[path]}))
    print(f"clang-tidy: {len(new)} of {len(hashes)} files checked, {len(findings)} findings")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main())
