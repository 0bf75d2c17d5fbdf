"""Checks that the relative links of Markdown files lead to a file, a folder or a heading.

Anchors are derived from headings as GitHub does it. Links to other sites are not followed.
It also checks that every page of docs/ is in its index.
"""

import pathlib
import posixpath
import re
import urllib.parse
from collections.abc import Iterator

BLOCK = re.compile(r"^ *(```+|~~~+).*?^ *\1|^<!--.*?-->", re.MULTILINE | re.DOTALL)
CODE_SPAN = re.compile(r"(`+)(?:[^\n]|\n(?!\n))+?\1")
HEADING = re.compile(r"^#{1,6} +(.*)", re.MULTILINE)
NAMED_ANCHOR = re.compile(r'<a id="([^"]+)">')
# The target follows the text of a link or an image, the label of a reference, or an attribute of HTML.
TARGET = re.compile(r'(?:\]\(|^\[[^\]^\n]+\]: +|<(?:a href|img src)=")([^)"\s]+)', re.MULTILINE)
OTHER_SITE = re.compile(r"[a-z][a-z0-9+.-]*:|//", re.IGNORECASE)
# Each page below such a folder is in the folder's README.md. The first folder that matches counts.
INDEXED_FOLDERS = ("docs/adr/", "docs/")


def without(pattern: re.Pattern[str], text: str) -> str:
    """Blanks what the pattern matches, and keeps the numbers of the lines."""
    return pattern.sub(lambda match: " " + "\n" * match[0].count("\n"), text)


def anchors_of(text: str) -> set[str]:
    anchors: set[str] = set(NAMED_ANCHOR.findall(text))
    for heading in HEADING.findall(text):
        name = re.sub(r"\]\([^)]*\)|[^\w -]", "", heading.lower()).replace(" ", "-")
        anchor, repeats = name, 0
        while anchor in anchors:
            repeats += 1
            anchor = f"{name}-{repeats}"
        anchors.add(anchor)
    return anchors


def links_of(path: str, text: str) -> Iterator[tuple[int, str, str]]:
    """Yields the line, the path below the top and the anchor of each relative link of a page."""
    prose = without(CODE_SPAN, without(BLOCK, text))
    for match in TARGET.finditer(prose):
        if not OTHER_SITE.match(match[1]):
            name, _, anchor = map(urllib.parse.unquote, match[1].partition("#"))
            target = posixpath.normpath(posixpath.join(posixpath.dirname(path), name)) if name else path
            yield prose.count("\n", 0, match.start()) + 1, target, anchor


def check_indexes(pages: dict[str, str]) -> Iterator[str]:
    indexes = {folder: folder + "README.md" for folder in INDEXED_FOLDERS if folder + "README.md" in pages}
    listed = {index: {target for _, target, _ in links_of(index, pages[index])} for index in indexes.values()}
    for path in pages:
        index = next((index for folder, index in indexes.items() if path.startswith(folder) and path != index), None)
        if index and path not in listed[index]:
            yield f"{path}:1: this page is not in {index}"


def check(top: pathlib.Path, texts: dict[str, str]) -> Iterator[str]:
    """Yields a finding for each broken link and unlisted page. The keys of `texts` are paths below `top`."""
    pages = {path: text for path, text in texts.items() if path.endswith(".md")}
    anchors = {path: anchors_of(without(BLOCK, text)) for path, text in pages.items()}
    for path, text in pages.items():
        for line, target, anchor in links_of(path, text):
            if target.startswith(("..", "/")) or not (top / target).exists():
                yield f"{path}:{line}: broken link: {target} is not in the repository"
            elif anchor and target in anchors and anchor not in anchors[target]:
                yield f"{path}:{line}: broken link: {target} has no heading #{anchor}"
    yield from check_indexes(pages)
