"""Turns counters into figures, and the figures of all rounds into tables."""

import statistics
from collections.abc import Collection, Mapping, Sequence

from faults.marks import line
from kit.metrics_page import LABEL, SAMPLE, sum_of

Figures = dict[str, float]
# The figures of each round, by the name of the program.
Rounds = dict[str, list[Figures]]

THIS, RELEASED = "this", "released"
STREAM = "stream "  # With a stream's name, this is the key of its bytes.
COSTS = ("cpu_us", "entries", "batches", "syncs", "raft_bytes", "stored_bytes")
COLUMNS = {"entries": "Entries", "batches": "Batches", "syncs": "Syncs", "raft_bytes": "Raft bytes",
           "stored_bytes": "Bytes stored", "rate": "A second", "answer_ms": "PUBACK, ms"}
STEADY_COLUMNS = {"cores": "Cores of a node", "entries": "Entries", "batches": "Batches", "syncs": "Syncs",
                  "rate": "A second", "answer_ms": "PUBACK p50, ms", "answer_p99_ms": "PUBACK p99, ms",
                  "delivery_ms": "Delivery p50, ms", "uneven_percent": "Uneven, %"}
# The manual leaves these out, because they say how a message is stored and not what a user gets.
INTERNAL = ("entries", "batches", "syncs", "raft_bytes", "stored_bytes", "uneven_percent")
# A median would hide these if they happen in a single round.
MISHAPS = ("elections", "dropped", "unsent")
REMARKS = {"written_mib": "a node writes {} MiB", "between_mb": "{} MB between nodes",
           "small_p99_ms": "p99 of small publishes {} ms", "idle_batches": "a node sends {} batches a second",
           "split": "{} plain subscribers instead of a group", "dropped": "acknowledged and dropped: {}",
           "unsent": "held back by the broker and not sent: {}", "elections": "elections: {}"}


def counters_of(pages: str, is_cluster: bool, has_store: bool = True) -> Figures:
    """Sums the counters in the joined metrics pages of all nodes."""
    counters = {"published": sum_of(pages, "godwit_publish_received_total"),
                "delivered": sum_of(pages, "godwit_publish_sent_total")}
    if has_store:
        counters |= {"entries": sum_of(pages, "godwit_commit_entries_total"),
                     "syncs": sum_of(pages, "godwit_commit_cycles_total", synced="yes"),
                     "stored_bytes": sum_of(pages, "godwit_commit_bytes_total")}
    if not is_cluster:
        return counters
    for name, labels, value in SAMPLE.findall(pages):
        if name == "godwit_peer_sent_bytes_total":
            key = STREAM + dict(LABEL.findall(labels))["stream"]
            counters[key] = counters.get(key, 0) + float(value)
    return counters | {"batches": sum_of(pages, "godwit_peer_sent_batches_total"),
                       "raft_bytes": counters[STREAM + "raft"],
                       "elections": sum_of(pages, "godwit_raft_elections_total")}


def growth(before: Figures, after: Figures) -> Figures:
    return {name: after[name] - before[name] for name in after}


def costs(grown: Figures, messages: float) -> Figures:
    """Returns what one message cost. Elections are named if there were any, since they distort it."""
    figures = {name: grown[name] / messages for name in COSTS if name in grown}
    return figures | ({"elections": grown["elections"]} if grown.get("elections") else {})


def between_nodes(grown: Figures) -> Figures:
    """Returns the megabytes of each stream, and their sum."""
    streams = {name: count / 1e6 for name, count in grown.items() if name.startswith(STREAM)}
    return streams | {"between_mb": sum(streams.values())}


def summary(rounds: Sequence[Figures]) -> Figures:
    """Returns medians, but the most of each mishap."""
    values: dict[str, list[float]] = {}
    for figures in rounds:
        for name, value in figures.items():
            values.setdefault(name, []).append(value)
    return {name: max(its) if name in MISHAPS else statistics.median(its) for name, its in values.items()}


def number(value: float | None) -> str:
    if value is None:
        return ""
    if value >= 100:
        return f"{value:,.0f}"
    return f"{value:.3g}" if value >= 1 else f"{round(value, 4):.2g}"


def _remarks(figures: Figures) -> str:
    said = {name: text.format(number(figures[name])) for name, text in REMARKS.items() if name in figures}
    streams = [f"{name.removeprefix(STREAM)} {number(count)}" for name, count in sorted(figures.items())
               if name.startswith(STREAM) and count]
    if streams:
        said["between_mb"] += f" ({', '.join(streams)})"
    return "; ".join(said.values())


def _share(figures: Figures, released: Figures) -> str:
    """A load without messages is compared by its cores."""
    name = "cpu_us" if "cpu_us" in figures else "cores"
    return f"{figures[name] / released[name]:.2f}" if figures.get(name) and released.get(name) else ""


def row(load: str, program: str, figures: Figures, columns: Mapping[str, str] = COLUMNS,
        released: Figures | None = None) -> str:
    return line([load, program, number(figures.get("cpu_us")), _share(figures, released or {}),
                 *(number(figures.get(name)) for name in columns), _remarks(figures)])


def table(results: Mapping[str, Rounds], columns: Mapping[str, str] = COLUMNS) -> list[str]:
    """Returns lines of Markdown, with a row for each load and program."""
    head = ["Load", "Program", "CPU µs", "Share of the release", *columns.values(), "Also"]
    lines = [line(head), line(["---", "---", *["---:"] * (len(head) - 3), "---"])]
    for load, programs in results.items():
        released = summary(programs.get(RELEASED, []))
        lines += [row(f"`{load}`", program, summary(rounds), columns, None if program == RELEASED else released)
                  for program, rounds in programs.items() if rounds]
    return lines


def table_of_manual(results: Mapping[str, Rounds], columns: Mapping[str, str]) -> list[str]:
    """Returns a row for each load and broker, in which this version is called Godwit."""
    shown = {"cpu_us": "CPU µs"} | {name: title for name, title in columns.items() if name not in INTERNAL}
    lines = [line(["Load", "Broker", *shown.values(), "Also"]), line(["---", "---", *["---:"] * len(shown), "---"])]
    for load, programs in results.items():
        for program, rounds in programs.items():
            figures = {name: value for name, value in summary(rounds).items() if not name.startswith(STREAM)}
            lines.append(line([f"`{load}`", "Godwit" if program == THIS else program,
                               *(number(figures.get(name)) for name in shown), _remarks(figures)]))
    return lines


def only(results: Mapping[str, Rounds], loads: Sequence[str], programs: Collection[str]) -> dict[str, Rounds]:
    return {load: {name: rounds for name, rounds in results[load].items() if name in programs} for load in loads}
