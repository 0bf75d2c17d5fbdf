"""Remembers which stages have passed on a commit, for `./dev release` and `./dev test all --rest`."""

import pathlib

from source_tree import try_git
from testing.plan import Plan

FOLDER = "build/passed"


def commit_of(top: pathlib.Path) -> str | None:
    """Returns None unless the tree is exactly a commit."""
    return try_git(top, "rev-parse", "HEAD") if try_git(top, "status", "--porcelain") == "" else None


def note(top: pathlib.Path, commit: str, stage: str, has_passed: bool) -> None:
    file = top / FOLDER / commit / stage
    file.parent.mkdir(parents=True, exist_ok=True)
    if has_passed:
        file.touch()
    else:
        file.unlink(missing_ok=True)


def missing(plan: Plan) -> list[str]:
    """Returns the stages that have not passed on this tree."""
    commit = commit_of(plan.top)
    return [name for name in plan.stages if not commit or not (plan.top / FOLDER / commit / name).exists()]
