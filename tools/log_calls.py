"""Finds the calls in the C++ source that write a line of the log.

A call whose name, level or list of fields is chosen at run time is an error, because no list of
events could be complete then. interface.py and log_events.py build on this.
"""

import pathlib
import re
from collections.abc import Iterator
from typing import NamedTuple

import check_layers

TOP = pathlib.Path(__file__).resolve().parent.parent

# Every object with such a function counts as a log, whatever its name. The exceptions are a
# Result's `error()`, and a connector's port, whose `warn` takes the text of `connector_warning`.
CALL = re.compile(r"(?<!\bport_)(?<!\bport)(?:\.|->)(error|warn|info|debug|client_event)\((?!\))")
LITERAL_ARGUMENTS = re.compile(r'\s*(?:LogLevel::k(\w+),\s*)?"(\w+)"\s*(?:$|,\s*\{)')
FIELD = re.compile(r'\{\s*"(\w+)",')
CONTEXT = re.compile(r'\blog_?\.with\("(\w+)"')
# The sink formats its own two warnings, since it cannot call itself.
WRITTEN_BY_SINK = re.compile(r'"event=(\w+)((?: \w+=\{\})*)"')
LITERAL_OR_PARENTHESIS = re.compile(r'"(?:\\.|[^"\\])*"|[()]')


class Call(NamedTuple):
    event: str
    level: str
    fields: list[str]
    is_rate_limited: bool = False


def arguments(code: str, start: int) -> str:
    """Returns the text between a call's parentheses. `start` is just after the opening one."""
    depth = 1
    for token in LITERAL_OR_PARENTHESIS.finditer(code, start):
        depth += {"(": 1, ")": -1}.get(token.group(0), 0)
        if depth == 0:
            return code[start : token.start()]
    return code[start:]


def calls_of(code: str) -> Iterator[Call]:
    for call in CALL.finditer(code):
        inside = arguments(code, call.end())
        literals = LITERAL_ARGUMENTS.match(inside)
        if literals is None:
            raise ValueError(f"an event whose name, level or list of fields is no literal: {inside[:80]}")
        level, event = literals.groups()
        yield Call(event, (level or call[1]).lower(), FIELD.findall(inside), call[1] == "client_event")
    for event, fields in WRITTEN_BY_SINK.findall(code):
        yield Call(event, "warn", re.findall(r"(\w+)=", fields))


def sources() -> Iterator[tuple[str, str]]:
    """Yields the path and the code, without comments, of each file that may write to the log."""
    for folder in check_layers.SCANNED:
        for path in sorted([*(TOP / folder).rglob("*.cc"), *(TOP / folder).rglob("*.h")]):
            text = path.read_text(encoding="utf-8")
            if any(pattern.search(text) for pattern in (CALL, CONTEXT, WRITTEN_BY_SINK)):
                yield str(path.relative_to(TOP)), check_layers.without_comments(text, keep_literals=True)
