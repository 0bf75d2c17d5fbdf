#!/usr/bin/env python3
"""Checks that every header compiles alone, with far fewer runs of the compiler than headers.

If header B includes header A, a source that includes A and then B shows that both compile alone:
nothing comes before A, and only headers that B includes anyway come before B. So the headers
are divided into as few such chains as possible, and each chain is one run.

A header is left out if it was found clean before, with all that it includes (clean_cache.py).
"""

import argparse
import concurrent.futures
import os
import pathlib
import subprocess
import sys

import check_layers
import clean_cache
from testing import changes

TOP = pathlib.Path(__file__).resolve().parent.parent
FOLDERS = (*check_layers.SCANNED, "tests/testkit", "tests/model")
FLAGS = ("-std=c++23", "-fsyntax-only", "-I.", "-DASIO_STANDALONE", "-DASIO_NO_DEPRECATED")


def included_by_each(top: pathlib.Path) -> dict[str, set[str]]:
    """Maps each header to the headers that it includes, directly or indirectly."""
    headers = (file for folder in FOLDERS for file in sorted((top / folder).rglob("*.h")))
    return clean_cache.included_by_each(top, (file.relative_to(top).as_posix() for file in headers))


def chains(included: dict[str, set[str]]) -> list[list[str]]:
    """Finds a minimum chain cover by a maximum matching of headers with their predecessors."""
    successor: dict[str, str] = {}

    def place(header: str, tried: set[str]) -> bool:
        # Large predecessors come first, because each saves a long run.
        for other in sorted(included[header], key=lambda name: (-len(included[name]), name)):
            # Two headers that include each other cannot prove that either compiles alone.
            if other not in tried and header not in included[other]:
                tried.add(other)
                if other not in successor or place(successor[other], tried):
                    successor[other] = header
                    return True
        return False

    found = [[header] for header in included if not place(header, set())]
    for chain in found:
        while chain[-1] in successor:
            chain.append(successor[chain[-1]])
    return found


def errors_of(chain: list[str], top: pathlib.Path) -> str:
    source = pathlib.Path("build", "headers", chain[-1].replace("/", "_") + ".cc")
    (top / source).parent.mkdir(parents=True, exist_ok=True)
    (top / source).write_text("".join(f'#include "{name}"\n' for name in chain), encoding="utf-8")
    done = subprocess.run(["g++", *FLAGS, str(source)], cwd=top,
                          capture_output=True, text=True, check=False)
    return "" if done.returncode == 0 else f"{done.stderr}{source} does not compile"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--top", type=pathlib.Path, default=TOP, help="the tree to check")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--changed", action="store_true", help="only the files of `./dev test changed`")
    options = parser.parse_args()
    included = included_by_each(options.top)
    hashes = clean_cache.hashes_of(options.top, included, " ".join((clean_cache.version_of("g++"), *FLAGS)))
    cache = clean_cache.CleanCache("headers")
    wanted = included.keys() & changes.changed_paths(options.top) if options.changed else included.keys()
    unknown = {header for header in wanted if hashes[header] not in cache}
    new = {header: included[header] & unknown for header in sorted(unknown)}
    runs = chains(new)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for run, errors in zip(runs, pool.map(lambda run: errors_of(run, options.top), runs)):
            if errors:
                failed += 1
                print(errors)
            else:
                cache.add(hashes[header] for header in run)
    print(f"headers: {len(new)} of {len(included)} checked in {len(runs)} runs, {failed} of which failed")
    return 1 if failed or not included else 0


if __name__ == "__main__":
    sys.exit(main())
