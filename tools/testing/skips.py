"""Decides by tests/allowed_skips.toml whether a test may be skipped."""

import pathlib
import tomllib
from dataclasses import dataclass

from testing.plan import PlanError, matches
from testing.reports import Outcome

FILE = "tests/allowed_skips.toml"


@dataclass(frozen=True)
class Allowance:
    tests: list[str]
    reason: str
    why: str
    also_in_all: bool = False


def read(top: pathlib.Path) -> list[Allowance]:
    try:
        tables = tomllib.loads((top / FILE).read_text(encoding="utf-8"))
        return [Allowance(**table) for table in tables.get("skip", [])]
    except (TypeError, ValueError) as error:
        raise PlanError(f"{FILE}: {error}") from error


def is_allowed(skipped: Outcome, allowances: list[Allowance], in_all: bool) -> bool:
    return any(matches(skipped.test, each.tests) and matches(skipped.reason, [each.reason])
               for each in allowances if each.also_in_all or not in_all)
