"""Reads differences.toml and modules.toml. README.md describes their entries."""

import pathlib
import tomllib
from dataclasses import dataclass, field

from testing.plan import PlanError

KINDS = ("corrected", "not promised", "now served")


@dataclass(frozen=True)
class Difference:
    releases: list[str]
    test: str
    failures: list[str]
    kind: str
    reason: str

    def __post_init__(self) -> None:
        if self.kind not in KINDS:
            raise ValueError(f"{self.test}: the kinds are: {', '.join(KINDS)}")
        if not (isinstance(self.failures, list) and self.failures and all(each.strip("* ") for each in self.failures)):
            raise ValueError(f"{self.test}: `failures` is a list of texts")

    @property
    def modules(self) -> list[str]:
        """A failure outside a test is named like `setUpClass (module.Class)`."""
        return [self.test.rpartition("(")[2].removesuffix(")").partition(".")[0]]


@dataclass(frozen=True)
class Group:
    releases: list[str]
    modules: list[str]
    reason: str


@dataclass(frozen=True)
class Cut:
    releases: list[str]
    file: str
    text: str
    reason: str
    instead: str = ""


@dataclass(frozen=True)
class Lists:
    differences: list[Difference]
    left_out: list[Group]
    last: list[Group]
    cuts: list[Cut] = field(default_factory=list)


def read(folder: pathlib.Path = pathlib.Path(__file__).parent) -> Lists:
    try:
        differences, modules = (tomllib.loads((folder / name).read_text(encoding="utf-8"))
                                for name in ("differences.toml", "modules.toml"))
        return Lists([Difference(**table) for table in differences.get("difference", [])],
                     [Group(**table) for table in modules.get("left_out", [])],
                     [Group(**table) for table in modules.get("last", [])],
                     [Cut(**table) for table in modules.get("cut", [])])
    except (TypeError, ValueError) as error:
        raise PlanError(f"the lists in {folder}: {error}") from error


def reason_in(groups: list[Group], release: str, module: str) -> str | None:
    return next((each.reason for each in groups if release in each.releases and module in each.modules), None)


def check(lists: Lists, existing: set[tuple[str, str]]) -> None:
    """Refuses an entry that no run would look at. `existing` has pairs of release and module."""
    entries: list[Difference | Group] = [*lists.differences, *lists.left_out, *lists.last]
    for entry in entries:
        if not (entry.releases and entry.reason):
            raise PlanError(f"an entry for {entry.modules} lacks its releases or its reason")
        for release, module in ((release, module) for release in entry.releases for module in entry.modules):
            if (release, module) not in existing:
                raise PlanError(f"{release}/{module} is listed, but does not exist")
            if entry not in lists.left_out and reason_in(lists.left_out, release, module):
                raise PlanError(f"{release}/{module} is listed, but left out")
