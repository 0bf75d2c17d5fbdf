#!/usr/bin/env python3
"""Checks the lists of what scripts may rely on: tests/data/interface, one item a line, sorted.

The lists may grow. docs/compatibility.md promises that no item is removed. This tool reads the log
events, the chart's values, the HTTP door's routes and the names in other protocols from the source;
tests/clients/compatibility/program_interface.py asks the program for everything else.

  tools/interface.py --add     adds what is new in the source to the lists

released/COMMIT.tar.xz has the lists of a release, and never changes. They are archived because a tree may
lack its history, and because a kind of list may be younger than the release that it describes.
"""

import argparse
import json
import pathlib
import re
import sys
import tarfile
import tomllib
from collections.abc import Iterator
from typing import Any

import yaml  # type: ignore[import]

import chart_values
import check_layers
import log_calls

TOP = pathlib.Path(__file__).resolve().parent.parent
LISTS = TOP / "tests" / "data" / "interface"
LOG_EVENTS = "log_events"
ADD_EVENTS = "tools/interface.py --add"

PROMISE = (
    "These were promised to whoever wrote something against them, and are gone or different.\n"
    "docs/compatibility.md tells how to replace them. Only if all that worked before still does,\n"
    "as with a wider range or one more choice, change the list by hand. If a release had the line,\n"
    "also say in released/widened.toml which line replaces it:"
)


class Difference:
    """The difference between a list and the program's current interface."""

    def __init__(self, kind: str, said: set[str], lists: pathlib.Path = LISTS) -> None:
        self.file = lists / f"{kind}.txt"
        lines = self.file.read_text(encoding="utf-8").splitlines() if self.file.exists() else []
        self._listed = set(lines)
        self._is_sorted = lines == sorted(self._listed)
        self.gone = sorted(self._listed - said)
        self.new = sorted(said - self._listed)

    def text(self, command: str) -> str:
        """Describes the difference, or returns "" if there is none. `command` adds new items."""
        parts = []
        if self.gone:
            parts += [PROMISE, *(f"  - {line}" for line in self.gone)]
            parts += [f"  + {line}" for line in self.new]
        elif self.new:
            parts += [f"New, and not in the list yet; `{command}` adds it:"]
            parts += [f"  + {line}" for line in self.new]
        elif not self._is_sorted:
            parts += [f"Not sorted; `{command}` sorts it."]
        return "\n".join([f"{self.file}:", *parts]) if parts else ""

    def add(self) -> str:
        """Adds the new items, unless an item is gone. Returns a text of what is left to do."""
        if self.gone:
            return self.text("")
        lines = sorted(self._listed | set(self.new))
        self.file.write_text("".join(f"{line}\n" for line in lines), encoding="utf-8")
        return ""


# --- the lists of the releases -------------------------------------------------------------------


def released_lines(archive: pathlib.Path) -> Iterator[tuple[str, str]]:
    """Yields the kind of list and each of its lines."""
    with tarfile.open(archive) as tar:
        for member in tar:
            if file := tar.extractfile(member):
                yield from ((member.name.removesuffix(".txt"), line) for line in file.read().decode().splitlines())


def broken_promises(lists: pathlib.Path = LISTS) -> list[str]:
    """Returns the lines of releases that the lists have lost, unless they have a wider one in its place."""
    listed = {file.stem: set(file.read_text(encoding="utf-8").splitlines()) for file in lists.glob("*.txt")}
    widened = tomllib.loads((lists / "released" / "widened.toml").read_text(encoding="utf-8"))
    return [f"{archive.name}, {kind}.txt: {line}"
            for archive in sorted(lists.glob("released/*.tar.xz")) for kind, line in released_lines(archive)
            if widened.get(kind, {}).get(line, line) not in listed.get(kind, ())]


# --- the events of the log -----------------------------------------------------------------------


def events_of(code: str) -> Iterator[str]:
    """Yields `event` for each event and `event field` for each field. `*` means every event."""
    for call in log_calls.calls_of(code):
        yield call.event
        yield from (f"{call.event} {field}" for field in call.fields)
    yield from (f"* {field}" for field in log_calls.CONTEXT.findall(code))


def log_events() -> set[str]:
    """Returns the log events of all rooms."""
    return {item for _, code in log_calls.sources() for item in events_of(code)}


# --- names in other protocols --------------------------------------------------------------------

# Each row has the form of a line, the folder below broker/ to search, and the pattern that fills the form.
PROTOCOL_NAMES = (
    ("amqp: refusal {} is {}", "gateway/amqp", r'\{"(\w+)",\s+"(amqp:[\w:-]+)"'),
    ("amqp: property {}", "gateway/amqp", r'"((?:amqp|x-opt|godwit-rejected)-[a-z-]+)"'),
    ("coap: Content-Format {} is {}", "gateway/coap", r'\{(\d+),\s+"(\w+/[^"]+)"\}'),
    ("coap: parameter {}", "gateway/coap", r'\b(?:name|text) [!=]= "([\w=]+)"'),
    ("coap: path {}", "gateway/coap", r'Path = "(/[^"]+)"'),
    ("coap: refusal {} is {}.{}", "gateway/coap", r'\{"(\w+)",\s+([45])(\d\d),'),
    ("connector: header {}", "connector", r'"((?:[Gg]odwit|webhook)-[A-Za-z-]+)[":]'),
    ("connector: header {}", "mqtt", r'kViaProperty = "([a-z-]+)"'),
    ("dead letter: property {}", "mqtt", r'"(godwit-dead-[a-z-]+)"'),
    ("stamp: property {}", "front/fanout", r'"(godwit-[a-z]+)"'),
    ("http: header {} of a request", "http", r'"(Idempotency-Key)"'),
    ("http: header {} of an answer", "http", r'"(Godwit-[A-Za-z-]+)"'),
    ("http: header {} of an answer", "gateway/http", r'(?:"|\\n)([A-Z]\w+(?:-\w+)+|Allow|Vary): '),
    ("login: field {} of an answer", "login", r'(?:\bfield\(|fields\.value\(|accept_with\(fields, )"(\w+)"'),
    ("login: placeholder {}", "login", r'"\$\{(\w+)[.}]"'),
    ("login: placeholder {}", "access", r'"\$\{(\w+)[.}]"'),
)


def protocol_names(broker: pathlib.Path = TOP / "broker") -> set[str]:
    """Returns what the clients of gateways, the targets of connectors and login services rely on."""
    code = {folder: "".join(check_layers.without_comments(path.read_text(encoding="utf-8"), keep_literals=True)
                            for path in (broker / folder).rglob("*") if path.suffix in (".cc", ".h"))
            for folder in {folder for _, folder, _ in PROTOCOL_NAMES}}
    return {form.format(*match.groups())
            for form, folder, pattern in PROTOCOL_NAMES for match in re.finditer(pattern, code[folder])}


# --- the chart and the HTTP door -----------------------------------------------------------------

CHART_VALUES = TOP / "deploy" / "helm" / "values.yaml"
DOOR_DOCUMENT = TOP / "broker" / "gateway" / "http" / "page" / "openapi.yaml"


def choices(name: str, schema: dict[str, Any]) -> set[str]:
    return {f"{name} may be {json.dumps(choice)}" for choice in schema.get("enum", ())}


def values_of_chart(text: str) -> set[str]:
    """Returns each value of a values.yaml with its default, and each of its choices."""
    found: set[str] = set()
    for value in chart_values.parse(text):
        name = ".".join(value.path)
        found |= {f"{name}: default {json.dumps(value.default, sort_keys=True)}", *choices(name, value.schema())}
    return found


def routes_of_door(text: str) -> set[str]:
    """Returns the routes of an OpenAPI document with parameters and statuses, and its names in JSON."""
    document = yaml.safe_load(text)
    components = document["components"]
    found: set[str] = set()
    for path, operations in document["paths"].items():
        for method in operations.keys() - {"parameters"}:
            route = f"{method.upper()} {path}"
            found |= {f"{route}: status {status}" for status in operations[method]["responses"] if status != "default"}
            for one in operations[method].get("parameters", ()):
                one = components["parameters"][one["$ref"].rpartition("/")[2]] if "$ref" in one else one
                name, schema = f"{route}: {one['name']}", one["schema"]
                default = f", default {json.dumps(schema['default'])}" if "default" in schema else ""
                found |= {f"{name}, {schema['type']}{default}", *choices(name, schema)}
    for kind, schema in components["schemas"].items():
        for field, its in schema["properties"].items():
            found |= {f"{kind}.{field}", *choices(f"{kind}.{field}", its)}
    return found


def described() -> dict[str, set[str]]:
    """Returns the current content of the lists that come from a description in the source."""
    return {"chart_values": values_of_chart(CHART_VALUES.read_text(encoding="utf-8")),
            "http_door": routes_of_door(DOOR_DOCUMENT.read_text(encoding="utf-8")),
            "protocols": protocol_names()}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--add", action="store_true", help="put what is new into the lists")
    add = parser.parse_args().add
    differences = [Difference(kind, said) for kind, said in ({LOG_EVENTS: log_events()} | described()).items()]
    texts = [text for one in differences if (text := one.add() if add else one.text(ADD_EVENTS))]
    if texts:
        print("\n".join(texts))
    return 1 if texts else 0


if __name__ == "__main__":
    sys.exit(main())
