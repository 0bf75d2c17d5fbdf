#!/usr/bin/env python3
"""Writes the table of figures in README.md from the pages that hold the measurements.

tools/tidy.py fails while the README differs from these pages.
"""

import dataclasses
import pathlib
import re
import sys
from collections.abc import Iterator, Mapping

import markdown_links

TOP = pathlib.Path(__file__).resolve().parent.parent
README = "README.md"
BEGIN, END = "<!-- made by tools/headline_figures.py -->", "<!-- end -->"
GODWIT = "Godwit"
PEER = re.compile(r"\S+ \d+(\.\d+)+")  # A peer is named with its version.


class NotMeasured(Exception):
    """A page lacks a figure that the README quotes."""


@dataclasses.dataclass(frozen=True)
class Headline:
    setting: str
    measure: str
    unit: str
    page: str
    anchor: str
    row: str  # The first cell of the measured rows.
    column: str = ""  # It is empty if each broker has a column instead of a row.


HEADLINES = (
    Headline("Three nodes store 1,000 messages a second from 900 devices", "busy cores of a node", "",
             "docs/steady-fleet.md", "", "`telemetry-1000`", "Cores of a node"),
    Headline("Three nodes store one message at a time", "median time to its PUBACK", "&nbsp;ms",
             "docs/steady-fleet.md", "", "`waiting`", "PUBACK p50, ms"),
    Headline("One node serves 200 busy pairs of clients at QoS 0", "CPU time a message", "&nbsp;µs",
             "docs/performance.md", "#one-node", "200 pairs, QoS 0, 64 B, 10 in flight each"),
)


def rows_of(text: str) -> Iterator[dict[str, str]]:
    """Yields the rows of all tables, with their cells by the heads of the columns."""
    for table in re.findall(r"(?m)(?:^\|.*\n)+", markdown_links.without(markdown_links.BLOCK, text)):
        head, *rows = ([cell.strip() for cell in line.split("|")[1:-1]] for line in table.splitlines())
        yield from (dict(zip(head, row)) for row in rows[1:])


def row_of(headline: Headline, text: str) -> str:
    """Names every peer that was measured, so that none can be left out for being better."""
    by_broker: dict[str, str] = {}
    for row in rows_of(text):
        if next(iter(row.values()), None) == headline.row:
            by_broker |= {row.get("Broker", ""): row.get(headline.column, "")} if headline.column else row
    peers = [f"{name}: {figure}{headline.unit}" for name, figure in by_broker.items() if PEER.fullmatch(name) and figure]
    if not by_broker.get(GODWIT) or not peers:
        raise NotMeasured(f'{headline.page} has no row "{headline.row}" with figures of Godwit and a peer')
    return (f"| {headline.setting}: [{headline.measure}]({headline.page}{headline.anchor}) "
            f"| {by_broker[GODWIT]}{headline.unit} | {'<br>'.join(peers)} |")


def renewed(texts: Mapping[str, str]) -> str:
    """Returns the README with the present figures."""
    before, _, rest = texts[README].partition(BEGIN)
    if END not in rest:
        raise NotMeasured(f"there is no table between {BEGIN} and {END}")
    lines = [f"| On one machine with two cores | {GODWIT} | Other brokers |", "|---|--:|---|",
             *(row_of(headline, texts.get(headline.page, "")) for headline in HEADLINES)]
    return "\n".join([before + BEGIN, "", *lines, "", END + rest.partition(END)[2]])


def check(texts: Mapping[str, str]) -> Iterator[str]:
    """Yields a finding if the README's figures are not those of their pages."""
    if README not in texts:
        return
    try:
        if renewed(texts) != texts[README]:
            yield f"{README}:1: its figures differ from their pages; run tools/headline_figures.py"
    except NotMeasured as error:
        yield f"{README}:1: {error}"


def main() -> int:
    if sys.argv[1:]:
        print(__doc__, "It takes no arguments.", sep="", file=sys.stderr)
        return 2
    paths = (README, *(headline.page for headline in HEADLINES))
    try:
        text = renewed({path: (TOP / path).read_text(encoding="utf-8") for path in paths})
    except NotMeasured as error:
        print(f"{README}: {error}", file=sys.stderr)
        return 1
    (TOP / README).write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())
