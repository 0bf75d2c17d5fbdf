"""Compares the outcomes of one module of a release with its known differences."""

import re

from releases.lists import Difference
from testing.reports import FAILED, PASSED, Outcome

EXCEPTION = re.compile(r"^[\w.]+(Error|Exception|Expired)\b.*", re.MULTILINE)
SHOWN_CHARACTERS_MAX = 200


def _has(failure: str, text: str) -> bool:
    """Only `*` is special, because failures are full of brackets."""
    return re.search(".*".join(map(re.escape, text.split("*"))), failure, re.DOTALL) is not None


def _shown(failure: str) -> str:
    line = EXCEPTION.search(failure)
    return (line[0] if line else failure.strip().rpartition("\n")[2])[:SHOWN_CHARACTERS_MAX]


def _verdict(outcome: Outcome, differences: list[Difference]) -> Outcome:
    texts = [text for each in differences for text in each.failures]
    failures = (outcome.tracebacks or [outcome.reason]) if outcome.result == FAILED else []
    if outcome.result not in (PASSED, FAILED):
        return outcome
    for failure in failures:
        if not any(_has(failure, text) for text in texts):
            return Outcome(outcome.test, FAILED, f"not listed: {_shown(failure)}")
    for text in texts:
        if not any(_has(failure, text) for failure in failures):
            return Outcome(outcome.test, FAILED, f"listed, but it no longer happens: {text}")
    return Outcome(outcome.test, PASSED, ", ".join(sorted({each.kind for each in differences})))


def verdicts(module: str, outcomes: list[Outcome], differences: list[Difference]) -> list[Outcome]:
    """A test that differs as listed passes, with the kind as its reason. A skip stays a skip."""
    if not outcomes:
        return [Outcome(module, FAILED, "it left no results")]
    found = [_verdict(outcome, [each for each in differences if each.test == outcome.test]) for outcome in outcomes]
    absent = {each.test for each in differences} - {outcome.test for outcome in outcomes}
    return found + [Outcome(test, FAILED, "listed, but it has no result") for test in sorted(absent)]
