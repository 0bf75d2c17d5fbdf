#!/usr/bin/env python3
"""Checks that every header compiles alone, with far fewer runs of the compiler than headers.

If header B includes header A, a source that includes A and then B shows that both compile alone:
nothing comes before A, and only headers that B includes anyway come before B. So the headers
are divided into as few such chains as possible, and each chain is one run.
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

TOP = pathlib.Path(__file__).resolve().parent.parent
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
    options = parser.parse_args()
    included = included_by_each(options.top)
    runs = chains(included)
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        failed = [text for text in pool.map(lambda run: errors_of(run, options.top), runs) if text]
    for text in failed:
        print(text)
    print(f"headers: {len(included)} in {len(runs)} runs, {len(failed)} of which failed")
    return 1 if failed or not runs else 0


if __name__ == "__main__":
    sys.exit(main())
