"""Checks that the judge finds one tampered message among many from a correct broker.

  tricks.py                    one in 100,000, each trick once: some minutes
  tricks.py --one-in 500 drop
"""

import argparse
import pathlib
import sys
import time

from bench.harness import programs, settings
from bench.harness.broker import Broker, PortSource
from checker.crowd import judged
from checker.tamper import Tamper

SECONDS_MAX = 300


def attempt(godwit: pathlib.Path, trick: str, one_in: int, seconds_max: float, times=1) -> tuple:
    """Runs until the trick was applied `times` times. Returns that count and the judgement."""
    source = PortSource()
    spec = settings.load(programs.BENCH / "bench.toml").brokers["godwit"].configured("durable")
    port = source.take()
    with (Broker(spec, {"@GODWIT@": str(godwit)}, source) as broker,
          Tamper({port: broker.ports["tcp"]}, trick, one_in, seed=1) as tamper):
        def live(_):
            deadline = time.monotonic() + seconds_max
            while tamper.done < times and time.monotonic() < deadline:
                time.sleep(0.1)

        found = judged(godwit.parent / "godwit_checker", [port], live)
        return tamper.done, found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--one-in", type=int, default=100_000, metavar="N")
    parser.add_argument("tricks", nargs="*", default=list(Tamper.TRICKS), metavar="TRICK",
                        help=", ".join(Tamper.TRICKS))
    arguments = parser.parse_args()
    godwit = programs.find_godwit(None)
    if godwit is None:
        sys.exit("tricks: there is no godwit: ./dev build release")
    missed = 0
    for trick in arguments.tricks:
        done, found = attempt(godwit, trick, arguments.one_in, SECONDS_MAX)
        is_found = done > 0 and Tamper.TRICKS[trick] in found.invariants()
        missed += not is_found
        told = found.violations[0][:160] if is_found else "NOT FOUND"
        print(f"{trick}, {done} of {found.sum('deliveries'):,}: {told}", flush=True)
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())
