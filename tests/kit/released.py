"""Finds the programs of the releases, for tests of compatibility.

As a command, it prints the released commits for which no program is at hand, one a line.
`./dev previous COMMIT` builds one.
"""

import lzma
import pathlib
import subprocess
import tempfile
import unittest
from collections.abc import Iterator

from kit.broker import TOP

FIRST_RELEASE = "59292b3"
SECOND_RELEASE = "2cb411c"
THIRD_RELEASE = "a6f98719"
VERSIONS = {FIRST_RELEASE: "0.1.0", SECOND_RELEASE: "0.2.0", THIRD_RELEASE: "0.3.0"}


def _candidates(commit: str) -> Iterator[bytes]:
    for built in TOP.glob(f"build/previous/{commit}*/build/release/bin/godwit"):
        yield built.read_bytes()
    packed = TOP.parent / "shared" / "released" / commit / "godwit.xz"
    if packed.exists():
        yield lzma.decompress(packed.read_bytes())


def _runs_as(program: pathlib.Path, version: str) -> bool:
    """A program for another system lacks its libraries, or cannot be executed at all."""
    try:
        done = subprocess.run([program, "version"], capture_output=True, text=True, check=False)
    except OSError:
        return False
    return done.stdout.startswith(f"godwit {version} ")


def _missing(commit: str) -> unittest.SkipTest:
    return unittest.SkipTest(f"there is no released program of {commit} for this system; "
                             f"`./dev previous {commit}` builds one")


def release_in(commit: str, folder: pathlib.Path) -> pathlib.Path:
    """Returns the path of a copy of the commit's program. Skips the test if none runs here."""
    copy = folder / "godwit"
    for content in _candidates(commit):
        copy.write_bytes(content)
        copy.chmod(0o755)
        if _runs_as(copy, VERSIONS[commit]):
            return copy
    raise _missing(commit)


def first_release() -> bytes:
    """Returns the program of version 0.1.0, which need not run here. Skips the test if there is none."""
    for content in _candidates(FIRST_RELEASE):
        return content
    raise _missing(FIRST_RELEASE)


def first_release_in(folder: pathlib.Path) -> pathlib.Path:
    return release_in(FIRST_RELEASE, folder)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        for commit in VERSIONS:
            try:
                release_in(commit, pathlib.Path(folder))
            except unittest.SkipTest:
                print(commit)


if __name__ == "__main__":
    main()
