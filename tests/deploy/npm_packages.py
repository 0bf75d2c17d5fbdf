"""Installs the packages of a lock file below build/, once for all tests."""

import filecmp
import pathlib
import shutil
import subprocess
import unittest

from kit.folder_lock import locked

LOCK = "package-lock.json"


def install(source: pathlib.Path, installed: pathlib.Path) -> None:
    if not shutil.which("npm"):
        raise unittest.SkipTest("there is no npm")
    stamp = installed / "installed.json"
    with locked(installed):
        if not (stamp.exists() and filecmp.cmp(source / LOCK, stamp)):
            for name in (LOCK, "package.json", ".npmrc"):
                shutil.copy(source / name, installed)
            subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--loglevel=error"], cwd=installed,
                           stdout=subprocess.DEVNULL, check=True)
            shutil.copy(source / LOCK, stamp)
