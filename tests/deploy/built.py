"""Finds the build for the installation tests, and runs tools."""

import pathlib
import subprocess
import unittest

from kit.broker import environment, program


def build_folder():
    folder = pathlib.Path(program()).resolve().parent.parent
    if not (folder / "cmake_install.cmake").exists():
        raise unittest.SkipTest(f"{program()} does not lie in a build folder")
    return folder


def output_of(*command, **variables):
    """Returns the output of a command. Fails with that output if the command fails."""
    done = subprocess.run(command, env=environment(**variables), stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{done.stdout}")
    return done.stdout
