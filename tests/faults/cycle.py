"""Records the result of one fault, and decides how many faults are enough."""

import contextlib
import dataclasses

from bench.harness import measure

# A fault proves nothing if fewer publishes are unacknowledged.
IN_FLIGHT_LEAST = 100


@dataclasses.dataclass
class Cycle:
    """One fault under load, sometimes with others on top, and what was found after it."""

    in_flight: int
    accepted: int  # Messages that the broker accepted, before or after the fault.
    repeats: int
    restart_seconds: float
    injected: int = 1
    faults: dict = dataclasses.field(default_factory=dict)
    forgiven: tuple = ()  # Names of faults that are shown but do not fail the cycle.
    note: str = ""  # A remark for the table.

    @property
    def failed(self) -> bool:
        return bool(self.faults.keys() - set(self.forgiven))

    @property
    def valid(self) -> bool:
        return self.in_flight >= IN_FLIGHT_LEAST

    def words(self) -> list:
        """Returns the cells for the columns of HEAD."""
        shown = {"lost", "duplicates"}
        others = [f"{name} {count}" for name, count in self.faults.items() if name not in shown]
        others += [self.note] if self.note else []
        if not self.valid:
            others.append(f"INVALID, fewer than {IN_FLIGHT_LEAST} in flight")
        return [f"{self.in_flight:,}", f"{self.accepted:,}", f"{self.faults.get('lost', 0):,}",
                f"{self.repeats:,}", f"{self.faults.get('duplicates', 0):,}",
                f"{self.restart_seconds:.2f}", str(self.injected), ", ".join(others)]


HEAD = ["cycle", "in flight", "accepted", "lost", "again, with cause", "without", "restart s",
        "injected", ""]


def judged(results: list, restart_seconds: float) -> Cycle:
    """Combines results into a cycle. The first is from the fault's run, the last from the end."""
    return Cycle(
        in_flight=results[0]["in_flight"],
        accepted=sum(each["accepted"] for each in results),
        repeats=sum(each["repeats"] for each in results),
        restart_seconds=restart_seconds,
        faults=measure.sum_of_faults([{"faults": measure.faults_of(each)} for each in results]))


def run(story, wanted: int, say=lambda number, cycle: None) -> list:
    """Runs until `wanted` cycles are valid, twice as many have run, or a cycle fails."""
    found = []
    with contextlib.closing(story.cycles()) as cycles:
        for number, cycle in enumerate(cycles, 1):
            found.append(cycle)
            say(number, cycle)
            valid = sum(each.valid for each in found)
            if cycle.failed or valid == wanted or number == 2 * wanted:
                return found
    return found
