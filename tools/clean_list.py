"""Remembers in the tree which files a slow check has passed, so that a clone checks only new ones."""

import hashlib
import pathlib
import re

import check_layers


def code_of(text: str) -> str:
    """Returns the text without its layout and without the comments that the checks ignore."""

    def kept(match: re.Match[str]) -> str:
        found = match.group(0)
        return "" if found.startswith("//") and "NOLINT" not in found else found

    return " ".join(check_layers.NOISE.sub(kept, text).split())


def hash_of(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def read(file: pathlib.Path, hashes: dict[str, str]) -> dict[str, str]:
    """Returns those of the paths and hashes that the list has."""
    lines = file.read_text().splitlines() if file.exists() else []
    listed = dict(line.split() for line in lines if not line.startswith("#"))
    return dict(hashes.items() & listed.items())


def write(file: pathlib.Path, meaning: str, clean: dict[str, str]) -> None:
    lines = [f"{path} {clean[path]}\n" for path in sorted(clean)]
    file.write_text(f"# {meaning} `./dev tidy` writes this list.\n" + "".join(lines))
