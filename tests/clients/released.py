"""Finds the program of the first release, for tests of compatibility."""

import lzma
import subprocess
import unittest

from broker import TOP

FIRST_RELEASE = "59292b3"


def first_release():
    """Returns the bytes of the program of version 0.1.0. Skips the test if there is none."""
    packed = TOP.parent / "shared" / "released" / FIRST_RELEASE / "godwit.xz"
    for built in TOP.glob(f"build/previous/{FIRST_RELEASE}*/build/release/bin/godwit"):
        return built.read_bytes()
    if not packed.exists():
        raise unittest.SkipTest(f"there is no {packed}; `./dev previous {FIRST_RELEASE}` builds one")
    return lzma.decompress(packed.read_bytes())


def first_release_in(folder):
    """Returns the path of a copy of that program. Skips the test if it does not run here."""
    copy = folder / "godwit"
    copy.write_bytes(first_release())
    copy.chmod(0o755)
    if subprocess.run([copy, "version"], capture_output=True, check=False).returncode != 0:
        raise unittest.SkipTest("the released program is built for another system")
    return copy
