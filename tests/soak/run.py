"""Keeps six nodes under a steady load with faults, and judges what was lost and what has grown.

Exit status: 0 nothing was lost and nothing grew; 1 something was wrong; 2 it could not begin; 3 nothing was
wrong, but the run was interrupted, or too short to judge growth. README.md says what is judged.
"""

import argparse
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

from kit.broker import TOP
from kit.seeds import seed_of_a_search
from soak import plot
from soak.course import Course
from soak.judge import Verdict

HERE = pathlib.Path(__file__).resolve().parent
MINUTES = (2, 1440)


def parse_arguments():
    parser = argparse.ArgumentParser(prog="./dev soak", description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=int, default=120, metavar="N",
                        help="the length of the load (120); start and end come on top")
    parser.add_argument("--seed", type=int, default=seed_of_a_search(), metavar="S",
                        help="decides the faults and the clients' choices; else GODWIT_TEST_SEED, or another each time")
    parser.add_argument("--write", action="store_true", help="put picture and tables into tests/soak/results.md")
    parser.add_argument("--godwit", type=pathlib.Path, default=TOP / "build/release/bin/godwit", metavar="PROGRAM",
                        help="the broker, which is copied at the start; else that of the release")
    parser.add_argument("--folder", type=pathlib.Path, metavar="F",
                        help="a new folder for data, logs and samples; else one in build/soak")
    arguments = parser.parse_args()
    if not MINUTES[0] <= arguments.minutes <= MINUTES[1]:
        parser.error(f"--minutes must be from {MINUTES[0]} to {MINUTES[1]}")
    if not (arguments.godwit.is_file() and os.access(arguments.godwit, os.X_OK)):
        parser.error(f"{arguments.godwit} is no program")
    arguments.folder = (arguments.folder or TOP / "build/soak" / time.strftime("%Y%m%d-%H%M%S")).resolve()
    try:
        arguments.folder.mkdir(parents=True)
    except OSError as error:
        parser.error(str(error))
    return arguments


def page_of(arguments, version, cores, verdict):
    return (f"# Results of the soak\n\n`./dev soak --minutes {arguments.minutes} --seed {arguments.seed} --write` has made this "
            f"page with {version}.\nNodes and clients together used {cores:.2f} of the machine's {os.cpu_count()} cores. "
            "[The README](README.md) says what runs and what is judged.\n\n"
            f"![Memory, disk, open files and p99 during the run](results.svg)\n\n{verdict.tables()}\n")


def main():
    arguments = parse_arguments()
    folder = arguments.folder
    godwit = pathlib.Path(shutil.copy(arguments.godwit, folder / "godwit"))
    version = subprocess.run([godwit, "--version"], capture_output=True, text=True, check=True).stdout.strip()
    course = Course(godwit, folder, 60 * arguments.minutes, arguments.seed)
    for ending in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        if ending != signal.SIGHUP or signal.getsignal(ending) != signal.SIG_IGN:  # nohup keeps its effect.
            signal.signal(ending, lambda *_: course.interrupted.set())
    print(f"--seed {arguments.seed}, process {os.getpid()}, everything is in {folder}", flush=True)
    began = time.monotonic()
    record = course.run()
    verdict = Verdict(record)
    cores = sum(os.times()[:4]) / (time.monotonic() - began)
    if record.seconds:
        for place in [folder, HERE] if arguments.write else [folder]:
            (place / "results.svg").write_text(plot.picture(record), encoding="utf-8")
            (place / "results.md").write_text(page_of(arguments, version, cores, verdict), encoding="utf-8")
    print(f"\n{verdict.tables()}\nIt used {cores:.2f} cores. Picture, samples and logs are in {folder}")
    return verdict.status


if __name__ == "__main__":
    sys.exit(main())
