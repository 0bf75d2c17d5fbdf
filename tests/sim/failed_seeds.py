#!/usr/bin/env python3
"""Plays the seeds of failed_seeds.toml with the simulators of a build folder."""

import argparse
import pathlib
import subprocess
import sys
import tomllib


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=pathlib.Path)
    build = parser.parse_args().build
    failed = 0
    listed = tomllib.loads(pathlib.Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
    for program, seeds in listed.items():
        for seed, bug in seeds.items():
            command = [build / "bin" / program, "--first", seed, "--count", "1"]
            if subprocess.run(command, check=False).returncode != 0:
                print(f"FAILED: {program} --seed {seed}, which once found this: {bug}", flush=True)
                failed += 1
    return 1 if failed or not listed else 0


if __name__ == "__main__":
    sys.exit(main())
