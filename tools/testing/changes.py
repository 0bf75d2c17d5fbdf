"""Finds the changed files of a checkout, and the stages that they need."""

import os
import pathlib

import check_layers
from source_tree import try_git
from testing.plan import Plan, PlanError, matches

# Maps a stage to None for all of its tests, or to the test modules and sources of rooms whose tests
# it has to run.
Selection = dict[str, set[str] | None]
EVERY_PATH = "*"
# This variable passes `--since` on to the checks of changed files.
SINCE = "GODWIT_TEST_SINCE"


def _since(top: pathlib.Path, commit: str) -> list[str] | None:
    changed = try_git(top, "diff", "--name-only", "--no-renames", "-z", commit, "--")
    if changed is None:
        return None
    new = try_git(top, "ls-files", "-oz", "--exclude-standard") or ""
    return sorted({*changed.split("\0"), *new.split("\0")} - {""})


def changed_paths(top: pathlib.Path) -> list[str]:
    """Without `--since`: what the upstream branch lacks, and if that is nothing, the last commit."""
    since = os.environ.get(SINCE)
    if not since:
        base = try_git(top, "merge-base", "HEAD", "@{upstream}") or "HEAD"
        return _since(top, base) or _since(top, "HEAD~1") or []
    paths = _since(top, since)
    if paths is None:
        raise PlanError(f"there is no commit `{since}`")
    return paths


def room_of_source(path: str) -> str | None:
    return check_layers.room_of(path) if path.endswith((".h", ".cc")) else None


def needed_by(plan: Plan, path: str) -> Selection:
    """A test module needs itself. A path that no stage names needs everything."""
    always: Selection = {name: None for name, stage in plan.stages.items() if EVERY_PATH in stage.paths}
    own: Selection = {name: {path} for name, modules in plan.modules.items()
                      if any(module.path == path for module in modules)}
    named: Selection = {name: {path} if room_of_source(path) else None
                        for name, stage in plan.stages.items()
                        if matches(path, [each for each in stage.paths if each != EVERY_PATH])}
    return (own or named or dict.fromkeys(plan.stages)) | always


def select(plan: Plan, paths: list[str]) -> Selection:
    selection: Selection = {}
    for path in paths:
        for name, modules in needed_by(plan, path).items():
            before = selection.get(name, set())
            selection[name] = None if modules is None or before is None else before | modules
    return {name: selection[name] for name in plan.stages if name in selection}
