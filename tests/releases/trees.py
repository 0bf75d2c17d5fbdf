"""Unpacks the tree of a release from git into build/releases."""

import pathlib
import shutil
import subprocess
import tempfile

from kit.broker import TOP
from kit.folder_lock import locked
from releases.lists import Cut
from testing.plan import PlanError

FOLDER = TOP / "build" / "releases"


def cut_out(tree: pathlib.Path, cut: Cut) -> None:
    file = tree / cut.file
    text = file.read_text(encoding="utf-8") if file.is_file() else ""
    if text.count(cut.text) != 1:
        raise PlanError(f"{cut.file} of {', '.join(cut.releases)} must have this text once: {cut.text}")
    file.write_text(text.replace(cut.text, cut.instead), encoding="utf-8")


def _unpack(commit: str, cuts: list[Cut], tree: pathlib.Path) -> None:
    archive = subprocess.run(["git", "archive", "--prefix=tree/", commit], cwd=TOP, capture_output=True, check=False)
    if archive.returncode != 0:
        raise PlanError(f"git lacks the release {commit}; `git fetch --unshallow` completes a shallow clone")
    with tempfile.TemporaryDirectory(dir=FOLDER) as folder:
        subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
        for cut in cuts:
            cut_out(pathlib.Path(folder, "tree"), cut)
        if tree.exists():
            shutil.rmtree(tree)
        pathlib.Path(folder, "tree").rename(tree)


def _link(link: pathlib.Path, target: str) -> None:
    if not link.is_symlink():
        link.parent.mkdir(exist_ok=True)
        link.symlink_to(target)


def tree_of(commit: str, cuts: list[Cut]) -> pathlib.Path:
    """Unpacks the tree again when its cuts have changed."""
    tree = FOLDER / commit
    stamp, wanted = tree / "cuts.stamp", ascii([(each.file, each.text, each.instead) for each in cuts])
    with locked(FOLDER):
        if not stamp.exists() or stamp.read_text(encoding="ascii") != wanted:
            _unpack(commit, cuts, tree)
            stamp.write_text(wanted, encoding="ascii")
        _link(tree / "build" / "client-matrix", "../../../client-matrix")
        # A release looks for the programs of earlier ones in the same two places as kit/released.py.
        _link(tree / "build" / "previous", "../../../previous")
        _link(FOLDER / "shared", "../../../shared")
    return tree
