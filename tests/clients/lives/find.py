"""Finds where a broker's answers differ from Mosquitto's, and the shortest life that shows it."""

import dataclasses
import re
from dataclasses import dataclass

from clients.lives.chance import Chance
from clients.lives.compare import Judge
from clients.lives.life import Life, Step, bursts
from clients.lives.play import Stage, Window, record, wait_for
from clients.lives.servers import Served
from kit.broker import DEADLINE_SECONDS

WAITS_SECONDS = DEADLINE_SECONDS / 6  # Wait for packets that may still come.
SHORTENS_SECONDS = 0.5  # Replaces WAITS_SECONDS while a life is shortened.
WHAT = re.compile(r"\w+ (.+?)(?:: (\w+).*|$)()")


@dataclass
class Difference:
    """A difference, with the life up to the burst that shows it."""

    life: Life
    what: list[str]
    expected: list[Window]
    got: list[Window]

    def kind(self) -> str:
        """Returns the kind of the difference. Differences of one kind likely share a cause."""
        said = [
            " and at once ".join(type(step).__name__ for step in burst)
            for burst in bursts(self.life.steps)
        ]
        return f"{', '.join(said)}: {', '.join(sorted(kinds(self)))}"


class Finder:
    """Finds differences. A shorter life is played up to `tries` times, for rare differences."""

    def __init__(self, broker: Served, reference: Served, tries: int = 1) -> None:
        self._broker = broker
        self._tries = tries
        self._reference = reference

    def of_seed(self, seed: int, all_wait: bool = False) -> Difference | None:
        """Plays the life of a seed. With `all_wait`, each step waits for all earlier answers."""
        life = Chance(seed).life()
        if all_wait:
            steps = tuple(dataclasses.replace(step, waits=True) for step in life.steps)
            life = Life(seed, steps)
        return self.of_life(life)

    def of_life(self, life: Life, seconds: float = WAITS_SECONDS) -> Difference | None:
        expected = record(life, self._reference)
        judge = Judge(life, expected)
        got: list[Window] = []
        with Stage(life, self._broker) as stage:
            for place, burst in enumerate(bursts(life.steps)):
                window = stage.play(burst)
                wait_for(stage, window, lambda heard: judge.lacks(place, heard), seconds)
                got.append(window)
                what = judge.differences(place, window)
                if what:
                    steps = life.steps[: life.steps.index(burst[-1]) + 1]
                    return Difference(Life(life.seed, steps), what, expected[: place + 1], got)
        return None

    def shortest(self, found: Difference) -> Difference:
        """Takes steps out, large pieces first, as long as a difference of the same kind is left."""
        size = len(found.life.steps) // 2
        while size:
            end = len(found.life.steps)
            while end > 0:
                steps = found.life.steps
                kept = steps[: max(0, end - size)] + steps[end:]
                shorter = kept and self._still(found, kept)
                if shorter:
                    found = shorter
                end = min(end - size, len(found.life.steps))
            size //= 2
        return self._with_answers_awaited(found)

    def _still(self, found: Difference, steps: tuple[Step, ...]) -> Difference | None:
        for _ in range(self._tries):
            other = self.of_life(Life(found.life.seed, steps), SHORTENS_SECONDS)
            if other and kinds(other) & kinds(found):
                return other
        return None

    def _with_answers_awaited(self, found: Difference) -> Difference:
        """Makes each step wait for its answers, wherever the difference still shows then."""
        for place, step in enumerate(found.life.steps):
            if place < len(found.life.steps) and not step.waits:
                steps = list(found.life.steps)
                steps[place] = dataclasses.replace(step, waits=True)
                found = self._still(found, tuple(steps)) or found
        return found


def kinds(found: Difference) -> set[str]:
    """Returns each complaint with its packet type, without the details."""
    return {" ".join(filter(None, WHAT.match(what).groups())) for what in found.what}
