"""Measures the classes of a C++ header: their functions and their collaborators.

A collaborator is an object that a class holds by reference or by plain pointer, directly or in its
`Needs`. Objects that a class owns are its parts, and do not count; nor do metrics.
"""

import dataclasses
import re
from collections.abc import Iterator

FUNCTIONS_MAX = 40
COLLABORATORS_MAX = 12
# These classes may have more functions. Their limits only ever go down.
MORE_FUNCTIONS = {"Shard": 61, "IoThread": 51, "Raft": 46, "Sessions": 43}

TYPE_HEAD = re.compile(r"(?<!enum )\b(?:class|struct)\s+(?:\[\[\w+\]\]\s+)?([\w:]+)[^(){};]*\{")
# These words start a declaration that is neither a function nor a field.
OTHER = re.compile(r"^(?:using|friend|static_assert|enum|class|struct)\b")
PREFIX = re.compile(r"^(?:\s*(?:public|protected|private)\s*:|\s*template\s*<[^>]*>)*\s*")
TEMPLATE_ARGUMENTS = re.compile(r"(?<=\w)<[^<>]*>")
BORROWED = re.compile(r"[&*]\s*(?:const\s+)?\w+\s*(?:=.*)?$", re.DOTALL)


@dataclasses.dataclass
class Size:
    name: str
    offset: int
    functions: int = 0
    collaborators: int = 0


def declarations(code: str, start: int) -> Iterator[str]:
    """Yields the members of the type whose body begins at `start`, without any braces."""
    depth = 0
    text = ""
    for char in code[start:]:
        depth += (char == "{") - (char == "}")
        if depth < 0:
            return
        if depth > 0:
            continue
        # A function with a body needs no semicolon. Braces inside parentheses are arguments.
        ends_body = char == "}" and "(" in text and text.count("(") == text.count(")")
        if char == ";" or ends_body:
            yield PREFIX.sub("", text).strip()
            text = ""
        elif char != "}":
            text += char


def measure(code: str, head: re.Match[str]) -> Size:
    size = Size(head.group(1), head.start())
    for member in declarations(code, head.end()):
        count = 1
        while count:
            member, count = TEMPLATE_ARGUMENTS.subn("", member)
        # A comma continues the initializers of a constructor.
        if OTHER.match(member) or member.startswith(",") or member.endswith("delete"):
            continue
        if "(" in member.split(" = ")[0]:
            size.functions += 1
        elif BORROWED.search(member) and not member.startswith(("Metric&", "Metric*")):
            size.collaborators += 1
    return size


def sizes(code: str) -> list[Size]:
    """Returns the size of each class. `code` has no comments or literals."""
    found: list[Size] = []
    for head in TYPE_HEAD.finditer(code):
        size = measure(code, head)
        owners = [one for one in found if code.startswith("class", one.offset)]
        if size.name == "Needs" and owners:
            owners[-1].collaborators += size.collaborators
        else:
            found.append(size)
    return found


def too_large(code: str) -> Iterator[tuple[int, str]]:
    """Yields the offset and the finding for each class that exceeds a limit."""
    for size in sizes(code):
        functions_max = MORE_FUNCTIONS.get(size.name, FUNCTIONS_MAX)
        for count, limit, what in ((size.functions, functions_max, "functions"),
                                   (size.collaborators, COLLABORATORS_MAX, "collaborators")):
            if count > limit:
                yield size.offset, f"{size.name} has {count} {what}, more than {limit}"
