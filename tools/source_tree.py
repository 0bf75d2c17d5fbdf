"""Says which version the source is, and copies it, in a checkout and in an unpacked archive."""

import os
import pathlib
import shutil
import subprocess
import time

import changelog

TOP = pathlib.Path(__file__).resolve().parent.parent
STAMP = "cmake/archive_stamp.txt"
NOT_SOURCE = ("build", "godwit-cluster", "godwit-data", "__pycache__")


def is_checkout() -> bool:
    return (TOP / ".git").exists()


def git(*words: str, top: pathlib.Path = TOP, stderr: int | None = None) -> str:
    return subprocess.check_output(["git", *words], cwd=top, stderr=stderr, text=True).rstrip("\n")


def try_git(top: pathlib.Path, *words: str) -> str | None:
    """Returns None if git fails, as it does outside a checkout."""
    try:
        return git(*words, top=top, stderr=subprocess.DEVNULL)
    except subprocess.CalledProcessError:
        return None


def stamp() -> tuple[str, int]:
    """Returns the commit and its time in seconds since 1970."""
    text = git("log", "-1", "--format=%H %ct") if is_checkout() else (TOP / STAMP).read_text()
    commit, seconds = text.split()
    if not seconds.isdigit():  # Somebody has copied the files without git.
        return "unknown", int((TOP / "CHANGELOG.md").stat().st_mtime)
    return commit, int(seconds)


def version() -> str:
    """Returns `1.2.3` for a release, and `1.2.3~TIME` before it, which dpkg sorts lower."""
    section = changelog.newest(TOP)
    if section.released:
        return section.version
    return section.version + time.strftime("~%Y%m%d%H%M%S", time.gmtime(stamp()[1]))


def copy(to: pathlib.Path) -> None:
    """Copies the source, including uncommitted changes, and records the commit in the copy."""
    if not is_checkout():
        shutil.copytree(TOP, to, symlinks=True, ignore=shutil.ignore_patterns(*NOT_SOURCE))
        return
    for name in git("ls-files", "-coz", "--exclude-standard").split("\0"):
        if name and os.path.lexists(TOP / name):
            (to / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(TOP / name, to / name, follow_symlinks=False)
    commit, seconds = stamp()
    (to / STAMP).write_text(f"{commit} {seconds}\n")
