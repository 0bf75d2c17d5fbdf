"""Reads CHANGELOG.md, and checks its version numbers against the version in CMakeLists.txt."""

import dataclasses
import pathlib
import re

HEADING = re.compile(r"Unreleased|(\d+\.\d+\.\d+) - \d{4}-\d\d-\d\d")


class VersionError(Exception):
    """A version number or the changelog is wrong. The message says what to change."""


@dataclasses.dataclass(frozen=True)
class Section:
    version: str
    released: bool
    notes: str


def number(version: str) -> tuple[int, ...]:
    return tuple(int(part) for part in version.split("."))


def parse(text: str, version: str) -> list[Section]:
    """Returns the sections, the newest first. `version` is that of CMakeLists.txt."""
    sections: list[Section] = []
    for part in re.split(r"^## ", text, flags=re.MULTILINE)[1:]:
        heading, _, notes = part.partition("\n")
        match = HEADING.fullmatch(heading)
        if match is None:
            raise VersionError(f"CHANGELOG.md has the heading `## {heading}`; "
                               "write `## Unreleased` or `## 1.2.3 - 2030-01-31`")
        section = Section(match[1] or version, bool(match[1]), notes.strip())
        if not section.notes:
            raise VersionError(f"CHANGELOG.md says nothing under `## {heading}`; add the changes")
        if sections and number(section.version) >= number(sections[-1].version):
            where = "CHANGELOG.md" if sections[-1].released else "CMakeLists.txt"
            raise VersionError(f"version {sections[-1].version} comes after {section.version} "
                               f"and is not higher; raise it in {where}")
        sections.append(section)
    if not sections or sections[0].version != version:
        raise VersionError(f"CMakeLists.txt has version {version}; begin CHANGELOG.md with "
                           f"`## Unreleased` or `## {version} - DATE`")
    return sections


def newest(top: pathlib.Path) -> Section:
    """Returns the section that describes the tree."""
    build_file = (top / "CMakeLists.txt").read_text(encoding="utf-8")
    match = re.search(r"^project\(godwit VERSION (\d+\.\d+\.\d+) ", build_file, re.MULTILINE)
    if match is None:
        raise VersionError("CMakeLists.txt has no version; write `project(godwit VERSION 1.2.3 …)`")
    return parse((top / "CHANGELOG.md").read_text(encoding="utf-8"), match[1])[0]
