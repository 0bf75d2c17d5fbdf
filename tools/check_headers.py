#!/usr/bin/env python3
"""Checks that every header compiles alone, with far fewer runs of the compiler than headers.

If header B includes header A, a source that includes A and then B shows that both compile alone:
nothing comes before A, and only headers that B includes anyway come before B. So the headers
are divided into as few such chains as possible, and each chain is one run.

A header is left out if the list of clean headers has its hash, which covers all that it includes.
"""

import argparse
import concurrent.futures
import os
import pathlib
import re
import shutil
import subprocess
import sys

import check_layers
import clean_list

TOP = pathlib.Path(__file__).resolve().parent.parent
CLEAN_LIST = "tools/headers_clean.txt"
FOLDERS = (*check_layers.SCANNED, "tests/testkit", "tests/model")
INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
FLAGS = ("-std=c++20", "-fsyntax-only", "-I.", "-DASIO_STANDALONE", "-DASIO_NO_DEPRECATED")


def included_by_each(top: pathlib.Path) -> dict[str, set[str]]:
    """Maps each header to the headers that it includes, directly or indirectly."""
    direct = {
        file.relative_to(top).as_posix(): set(INCLUDE.findall(file.read_text(encoding="utf-8")))
        for folder in FOLDERS for file in sorted((top / folder).rglob("*.h"))
    }
    reached: dict[str, set[str]] = {}
    for header in direct:
        seen = reached[header] = set()
        waiting = [header]
        while waiting:
            new = (direct[waiting.pop()] & direct.keys()) - seen
            seen |= new
            waiting += new
    return reached


def hashes_of(top: pathlib.Path, included: dict[str, set[str]]) -> dict[str, str]:
    code = {header: clean_list.code_of((top / header).read_text(encoding="utf-8")) for header in included}
    return {header: clean_list.hash_of("\n".join([*FLAGS, *(code[one] for one in (header, *sorted(others)))]))
            for header, others in included.items()}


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
    cache = ["ccache"] if shutil.which("ccache") else []
    done = subprocess.run([*cache, "g++", *FLAGS, "-c", str(source)], cwd=top,
                          capture_output=True, text=True, check=False)
    return "" if done.returncode == 0 else f"{done.stderr}{source} does not compile"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--top", type=pathlib.Path, default=TOP, help="the tree to check")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--all", action="store_true", help=f"also those in {CLEAN_LIST}")
    parser.add_argument("--record", action="store_true", help=f"update {CLEAN_LIST}")
    options = parser.parse_args()
    included = included_by_each(options.top)
    hashes = hashes_of(options.top, included)
    clean = {} if options.all else clean_list.read(options.top / CLEAN_LIST, hashes)
    new = {header: others - clean.keys() for header, others in included.items() if header not in clean}
    runs = chains(new)
    failed = 0
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for run, errors in zip(runs, pool.map(lambda run: errors_of(run, options.top), runs)):
            if errors:
                failed += 1
                print(errors)
            else:
                clean |= {header: hashes[header] for header in run}
    if options.record:
        clean_list.write(options.top / CLEAN_LIST, "These headers compile alone.", clean)
    print(f"headers: {len(new)} of {len(included)} checked in {len(runs)} runs, {failed} of which failed")
    return 1 if failed or not included else 0


if __name__ == "__main__":
    sys.exit(main())
