"""Plays random lives of clients to Godwit and to Mosquitto, and prints where the answers differ.

  run.py --first 1 --count 300 --broker disk
  run.py --first 17 --count 1 --broker cluster --whole

GODWIT_BIN names the program; without it the builds below build/ are tried. Exit status 1: they differ.
"""

import argparse
import collections
import itertools
import sys
import time

from clients.lives import servers
from clients.lives.find import Finder
from clients.lives.tell import told

PROGRESS_LIVES = 50


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--first", type=int, default=1, metavar="SEED", help="of the first life (1)")
    parser.add_argument("--count", type=int, default=100, metavar="N", help="so many lives (100)")
    parser.add_argument("--broker", choices=servers.BROKERS, default="disk",
                        help="a node without a store, one with it (disk), or three nodes")
    parser.add_argument("--kinds", type=int, default=10, metavar="N",
                        help="end after so many kinds of differences (10)")
    parser.add_argument("--all-wait", action="store_true",
                        help="no client says anything before all answers are there")
    parser.add_argument("--tries", type=int, default=1, metavar="N",
                        help="play a shorter life so often, if a difference does not show each time (1)")
    parser.add_argument("--whole", action="store_true", help="do not make lives shorter")
    return parser.parse_args()


def main() -> int:
    options = parse_arguments()
    with servers.running(options.broker) as (broker, reference):
        differing = search(Finder(broker, reference, options.tries), options)
    faults = broker.faults + reference.faults
    print("\n".join(faults), end="\n" if faults else "")
    return 1 if differing or faults else 0


def search(finder: Finder, options: argparse.Namespace) -> list[int]:
    """The seeds of lives that differ."""
    seeds_of = collections.defaultdict(list)  # By the kind of the difference.
    begin = time.monotonic()
    played = 0
    while played < options.count and len(seeds_of) < options.kinds:
        seed = options.first + played
        played += 1
        found = finder.of_seed(seed, options.all_wait)
        if found is not None:
            found = found if options.whole else finder.shortest(found)
            if found.kind() not in seeds_of:
                print(told(found), flush=True)
            seeds_of[found.kind()].append(seed)
        if played % PROGRESS_LIVES == 0:
            seconds = time.monotonic() - begin
            differing = sum(map(len, seeds_of.values()))
            print(f"{played} lives, {differing} differ, {seconds:.0f} s", flush=True)
    for kind, seeds in seeds_of.items():
        print(f"{len(seeds)} times {kind}: seeds {' '.join(map(str, seeds))}")
    differing = sorted(itertools.chain(*seeds_of.values()))
    print(f"{options.broker}: {played} lives, {len(differing)} differ")
    return differing


if __name__ == "__main__":
    sys.exit(main())
