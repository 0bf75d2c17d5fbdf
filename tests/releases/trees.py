"""Unpacks the tree of a release from git into build/releases."""

import pathlib
import subprocess
import tempfile

from kit.broker import TOP
from kit.folder_lock import locked
from testing.plan import PlanError

FOLDER = TOP / "build" / "releases"


def _unpack(commit: str, tree: pathlib.Path) -> None:
    archive = subprocess.run(["git", "archive", "--prefix=tree/", commit], cwd=TOP, capture_output=True, check=False)
    if archive.returncode != 0:
        raise PlanError(f"git lacks the release {commit}; `git fetch --unshallow` completes a shallow clone")
    with tempfile.TemporaryDirectory(dir=FOLDER) as folder:
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        pathlib.Path(folder, "tree").rename(tree)


def _link(link: pathlib.Path, target: str) -> None:
    if not link.is_symlink():
        link.parent.mkdir(exist_ok=True)
        link.symlink_to(target)


def tree_of(commit: str) -> pathlib.Path:
    tree = FOLDER / commit
    with locked(FOLDER):
        if not tree.exists():
            _unpack(commit, tree)
        # A release looks for the programs of earlier ones in the same two places as kit/released.py.
        _link(tree / "build" / "previous", "../../../previous")
        _link(FOLDER / "shared", "../../../shared")
    return tree
