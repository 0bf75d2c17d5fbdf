"""The outcome of each test, as the jobs leave it in build/test/STAGE/JOB.json."""

import json
import pathlib
import xml.etree.ElementTree as xml
from collections.abc import Sequence
from typing import NamedTuple

PASSED, FAILED, SKIPPED = "passed", "failed", "skipped"


class Outcome(NamedTuple):
    test: str
    result: str
    reason: str = ""
    # A Python test has one for each failed subtest and clean-up.
    tracebacks: Sequence[str] = ()


def write(file: pathlib.Path, outcomes: list[Outcome]) -> None:
    file.write_text(json.dumps(outcomes, indent=0), encoding="utf-8")


def read(file: pathlib.Path) -> list[Outcome]:
    """Returns nothing if the job died before it had written its report."""
    try:
        return [Outcome(*each) for each in json.loads(file.read_text(encoding="utf-8"))]
    except (OSError, ValueError):
        return []


def read_gtest(file: pathlib.Path) -> list[Outcome]:
    try:
        cases = xml.parse(file).getroot().findall(".//testcase")
    except (OSError, xml.ParseError):
        return []
    outcomes = []
    for case in cases:
        test = f"{case.get('classname')}.{case.get('name')}"
        if case.find("failure") is not None:
            outcomes.append(Outcome(test, FAILED))
        elif case.get("result") == "completed":
            outcomes.append(Outcome(test, PASSED))
        else:
            # The first line of the text is the place in the source.
            reason = case.findtext("skipped", "\nit is disabled").partition("\n")[2].strip()
            outcomes.append(Outcome(test, SKIPPED, reason))
    return outcomes
