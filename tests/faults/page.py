"""Formats the catalogue for a terminal, and as a table of docs/durability.md."""

import pathlib

from faults import catalogue
from faults.marks import line, replaced

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
COUNTS = TOP / "tests" / "faults" / "counts.json"
PAGE = TOP / "docs" / "durability.md"
BEGIN = "<!-- made by ./dev faults --write -->"
HEAD = ("Row", "Fault", "Injected", "In flight", "Acknowledged", "Lost", "Again, with cause",
        "Again, without")
COLUMNS = ("injected", "in_flight", "accepted", "lost", "repeats", "duplicates")
BROKERS = {"godwit": "", "mosquitto": "Mosquitto with persistence: ", "nats": "nats-server: "}


def told(row) -> str:
    """Describes a row, with the test that covers it and what is missing."""
    state = " by ".join(filter(None, (row.state, row.by)))
    return f"{row.number}: {row.fault} ({'; '.join(filter(None, (state, row.reason)))})"


def table(sums: dict) -> list:
    """Returns a line for each fault that ran against Godwit, then against the other brokers."""
    lines = [line(HEAD), line(["---"] * 2 + ["---:"] * len(COLUMNS))]
    for broker, title in BROKERS.items():
        for row in catalogue.ROWS:
            found = sums.get(f"{row.number} {broker}")
            if found:
                numbers = [f"{found.get(name, 0):,}" for name in COLUMNS]
                lines.append(line([row.number, title + row.fault, *numbers]))
    return lines


def rest() -> list:
    """Returns lines for the rows that other tests cover, and for the incomplete rows."""
    return [f"- {told(row)}" for row in catalogue.ROWS if row.by or row.state != "done"]


def write(sums: dict):
    lines = [*table(sums), "", "Done elsewhere, in part or not at all:", "", *rest()]
    PAGE.write_text(replaced(PAGE.read_text(), BEGIN, lines))
