"""Remembers the hashes of the files that a slow check has passed, so that it checks only new ones.

Like the compiler's cache, it lies in the user's cache folder and serves all checkouts.
"""

import hashlib
import os
import pathlib
import re
import subprocess
from collections.abc import Iterable

import check_layers

INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
# The oldest hashes go when there are more. A tree has about 2,000.
HASHES_MAX = 50_000


def code_of(text: str) -> str:
    """Returns the text without its layout and without the comments that the checks ignore."""

    def kept(match: re.Match[str]) -> str:
        found = match.group(0)
        return "" if found.startswith("//") and "NOLINT" not in found else found

    return " ".join(check_layers.NOISE.sub(kept, text).split())


def hash_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:24]


def version_of(program: str) -> str:
    return subprocess.check_output([program, "--version"], text=True).partition("\n")[0]


def included_by_each(top: pathlib.Path, paths: Iterable[str]) -> dict[str, set[str]]:
    """Maps each of the files to those of them that it includes, directly or indirectly."""
    direct = {path: set(INCLUDE.findall((top / path).read_text(encoding="utf-8"))) for path in paths}
    reached: dict[str, set[str]] = {}
    for path in direct:
        seen = reached[path] = set()
        waiting = [path]
        while waiting:
            new = (direct[waiting.pop()] & direct.keys()) - seen
            seen |= new
            waiting += new
    return reached


def hashes_of(top: pathlib.Path, included: dict[str, set[str]], settings: str) -> dict[str, str]:
    """The hash of a file covers the settings of the check, and the files that it includes."""
    own = {path: hash_of(path + code_of((top / path).read_text(encoding="utf-8"))) for path in included}
    return {path: hash_of("\n".join([settings, *(own[one] for one in (path, *sorted(others)))]))
            for path, others in included.items()}


class CleanCache:
    def __init__(self, check: str) -> None:
        folder = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache", "godwit")
        folder.mkdir(parents=True, exist_ok=True)
        self._file = folder / check
        lines = self._file.read_text(errors="replace").split() if self._file.exists() else []
        if len(lines) > HASHES_MAX:
            lines = lines[-HASHES_MAX // 2:]
            self._file.write_text("".join(f"{line}\n" for line in lines))
        self._known = set(lines)

    def __contains__(self, file_hash: str) -> bool:
        return file_hash in self._known

    def add(self, hashes: Iterable[str]) -> None:
        with self._file.open("a") as file:
            file.write("".join(f"{each}\n" for each in hashes))
