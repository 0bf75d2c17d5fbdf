"""Finds the build and the released program for the installation tests, and runs tools."""

import lzma
import pathlib
import subprocess
import unittest

from broker import TOP, environment, program

FIRST_RELEASE = "59292b3"


def build_folder():
    folder = pathlib.Path(program()).resolve().parent.parent
    if not (folder / "cmake_install.cmake").exists():
        raise unittest.SkipTest(f"{program()} does not lie in a build folder")
    return folder


def first_release():
    """Returns the bytes of the program of version 0.1.0."""
    packed = TOP.parent / "shared" / "released" / FIRST_RELEASE / "godwit.xz"
    for built in TOP.glob(f"build/previous/{FIRST_RELEASE}*/build/release/bin/godwit"):
        return built.read_bytes()
    if not packed.exists():
        raise unittest.SkipTest(f"there is no {packed}; `./dev previous {FIRST_RELEASE}` builds one")
    return lzma.decompress(packed.read_bytes())


def output_of(*command, **variables):
    """Returns the output of a command. Fails with that output if the command fails."""
    done = subprocess.run(command, env=environment(**variables), stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout
