"""Decides by tests/allowed_skips.toml whether a test may be skipped."""

import pathlib
import re
import tomllib
from dataclasses import dataclass

from testing.plan import PlanError, matches
from testing.reports import Outcome

FILE = "tests/allowed_skips.toml"
CAP_SYS_ADMIN = 21


@dataclass(frozen=True)
class Allowance:
    tests: list[str]
    reason: str
    why: str
    also_in_all: bool = False
    only_without_rights: bool = False


def may_mount() -> bool:
    """An ordinary user may not, and neither may root in an ordinary container."""
    [capabilities] = re.findall(r"CapEff:\s*(\w+)", pathlib.Path("/proc/self/status").read_text())
    return int(capabilities, 16) >> CAP_SYS_ADMIN & 1 == 1


def read(top: pathlib.Path) -> list[Allowance]:
    try:
        tables = tomllib.loads((top / FILE).read_text(encoding="utf-8"))
        listed = [Allowance(**table) for table in tables.get("skip", [])]
    except (TypeError, ValueError) as error:
        raise PlanError(f"{FILE}: {error}") from error
    return [each for each in listed if not (each.only_without_rights and may_mount())]


def is_allowed(skipped: Outcome, allowances: list[Allowance], in_all: bool) -> bool:
    return any(matches(skipped.test, each.tests) and matches(skipped.reason, [each.reason])
               for each in allowances if each.also_in_all or not in_all)
