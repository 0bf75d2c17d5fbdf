#!/usr/bin/env python3
"""Holds docs/operations/log-events.md equal to the events in the source.

The page is the only place of an event's meaning and remedy. This tool writes the columns before
them. For a new event, add the row "| `name` | | | Meaning. | What to do. |" to a table, and run

  tools/log_events.py --write
"""

import argparse
import dataclasses
import re
import sys
from collections.abc import Iterable, Iterator

import log_calls

PAGE = log_calls.TOP / "docs" / "operations" / "log-events.md"
WRITE = "tools/log_events.py --write"
ROW = re.compile(r"^\| `(?P<event>\w+)` \|[^|\n]*\|[^|\n]*\|(?P<meaning>[^|\n]*)\|(?P<remedy>[^|\n]*)\|$", re.MULTILINE)
LEVELS = ("debug", "info", "warn", "error")

# A call does not name its component: broker/node/node.cc gives each part of the program a log. This
# table has that log's component, and the fields that it adds to each line. The longest prefix wins.
# tests/clients/admin/test_logged_events.py compares the table with running nodes.
LOGS = {
    "broker/admin/": ["admin"],
    "broker/config/files/hash_renewal": ["access"],
    "broker/config/files/warnings": ["app"],
    "broker/connector/": ["app", "connector"],
    "broker/front/": ["front", "thread"],
    "broker/gateway/relay/": ["app"],
    "broker/login/": ["access", "authenticator"],
    "broker/net/": ["net", "thread"],
    "broker/net/accept/": ["net"],
    "broker/node/": ["app"],
    "broker/node/admin/live_access": ["access"],
    "broker/node/shards/": ["shards"],
    "broker/node/shards/backup/": ["app"],
    "broker/node/shards/cluster_steering": ["app"],
    "broker/node/shards/node_peers": ["peer"],
    "broker/node/shards/old_copy_watch": ["peer"],
    "broker/node/store/": ["storage"],
    "broker/session/tracing/": ["admin"],
    "broker/shard_server/transport/": ["peer"],
    "cluster/peer/": ["peer"],
    "storage/": ["storage"],
}
# These events belong to no component, so no log level turns them off.
ALWAYS_WRITTEN = ("admin_act", "log_lines_lost", "suppressed")
ALWAYS = "always"


@dataclasses.dataclass
class Event:
    """The sum of all calls that write one event."""

    levels: set[str] = dataclasses.field(default_factory=set)
    components: set[str] = dataclasses.field(default_factory=set)
    fields: list[str] = dataclasses.field(default_factory=list)
    is_rate_limited: bool = False

    def columns(self) -> str:
        levels = " or ".join(sorted(self.levels, key=LEVELS.index))
        mark = " ¹" if self.is_rate_limited else ""
        fields = "".join(f" `{field}`" for field in self.fields)
        return f"{levels}, {' or '.join(sorted(self.components))}{mark} |{fields}"


def log_of(path: str) -> list[str]:
    prefixes = [prefix for prefix in LOGS if path.startswith(prefix)]
    if not prefixes:
        raise ValueError(f"{path} writes to the log; name its component in LOGS of tools/log_events.py")
    return LOGS[max(prefixes, key=len)]


def events_of(sources: Iterable[tuple[str, str]]) -> dict[str, Event]:
    events: dict[str, Event] = {}
    for path, code in sources:
        for call in log_calls.calls_of(code):
            component, *context = log_of(path)
            event = events.setdefault(call.event, Event())
            event.levels.add(call.level)
            event.components.add(ALWAYS if call.event in ALWAYS_WRITTEN else component)
            event.fields += [field for field in context + call.fields if field not in event.fields]
            event.is_rate_limited |= call.is_rate_limited
    return events


def refreshed(page: str, events: dict[str, Event]) -> str:
    """Returns the page with the current level, component and fields in each row."""

    def refresh(row: re.Match[str]) -> str:
        name = row["event"]
        return f"| `{name}` | {events[name].columns()} |{row['meaning']}|{row['remedy']}|" if name in events else row[0]

    return ROW.sub(refresh, page)


def problems(page: str, events: dict[str, Event]) -> Iterator[str]:
    described = set()
    for row in ROW.finditer(page):
        name = row["event"]
        if name not in events:
            yield f"{name}: the source has no such event"
        elif name in described:
            yield f"{name}: it has two rows"
        elif not row["meaning"].strip():
            yield f"{name}: its meaning is missing"
        elif events[name].levels & {"warn", "error"} and not row["remedy"].strip():
            yield f"{name}: a warning or an error has to say what to do"
        elif refreshed(row[0], events) != row[0]:
            yield f"{name}: its row is stale; run `{WRITE}`"
        described.add(name)
    for name in sorted(events.keys() - described):
        yield f'{name}: add the row "| `{name}` | | | Meaning. | What to do. |", and run `{WRITE}`'


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--write", action="store_true", help="bring levels, components and fields up to date")
    write = parser.parse_args().write
    events = events_of(log_calls.sources())
    page = PAGE.read_text(encoding="utf-8")
    if write:
        page = refreshed(page, events)
        PAGE.write_text(page, encoding="utf-8")
    found = list(problems(page, events))
    for problem in found:
        print(f"{PAGE.relative_to(log_calls.TOP)}: {problem}")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
