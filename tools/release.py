#!/usr/bin/python3
"""Makes the files of a release in build/dist: packages, source, image, chart, notes, checksums."""

import argparse
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import changelog
import conda_tools
import deb
import image_builder
import source_tree
from source_tree import TOP, git
from testing import plan, record

BUILD = TOP / "build" / "release"
PROGRAM = BUILD / "bin" / "godwit"
OUTPUT = TOP / "build" / "dist"


class Refusal(Exception):
    """The release cannot be made. The message says what to do."""


def check(with_image: bool) -> None:
    if not source_tree.is_checkout():
        raise Refusal("a release needs a git checkout; `./dev deb` works without one")
    if git("status", "--porcelain"):
        raise Refusal("a release is made of a commit; commit or remove what `git status` lists")
    tag = f"v{changelog.newest(TOP).version}"
    if git("tag", "--list", tag) and not git("tag", "--list", tag, "--points-at", "HEAD"):
        raise Refusal(f"{tag} is another commit; raise the version in CMakeLists.txt, and begin "
                      "CHANGELOG.md with `## Unreleased`")
    if missing := record.missing(plan.read(TOP)):
        raise Refusal(f"these stages have not passed on this commit: {' '.join(missing)}; "
                      "`./dev test all --rest` runs them")
    if with_image and not image_builder.host_release():
        raise Refusal("the image needs a program built on Debian 12 or 13; pass --no-image here")
    if with_image and os.geteuid() != 0 and not image_builder.find_engine():
        raise Refusal("the image needs docker, podman or root; pass --no-image to leave it out")


def image_tag(version: str) -> str:
    return version.replace("~", "-")


def make_image(version: str) -> pathlib.Path:
    builder = image_builder.choose(f"godwit:{image_tag(version)}")
    with tempfile.TemporaryDirectory(dir=image_builder.PLACE) as context:
        image_builder.context_of_program(PROGRAM, pathlib.Path(context))
        builder.build(pathlib.Path(context), image_builder.host_release())
    archive = OUTPUT / f"godwit-image-{version}.tar"
    builder.save(archive)
    subprocess.run(["gzip", "--no-name", archive], check=True)
    return archive.with_suffix(".tar.gz")


def make_chart(helm: pathlib.Path, version: str, folder: pathlib.Path) -> pathlib.Path:
    """Packs the Helm chart, which then names the image of the same version."""
    tag = image_tag(version)
    subprocess.run([helm, "package", TOP / "deploy" / "helm", "--version", tag, "--app-version", tag,
                    "--destination", folder], check=True, stdout=subprocess.DEVNULL)
    return (folder / f"godwit-{tag}.tgz").rename(folder / f"godwit-chart-{version}.tgz")


def notes(version: str, section: changelog.Section, commands: list[str]) -> str:
    # The notes are read outside the tree, where a relative link leads nowhere.
    changes = re.sub(r"\[([^]]*)\]\((?!https?:)[^)]*\)", r"\1", section.notes)
    preview = [] if section.released else [f"This is a preview of version {section.version}."]
    return "\n\n".join([
        f"# Godwit {version}", *preview, "## Install", "\n".join(["```sh", *commands, "```"]),
        "docs/operations/install.md in the source and in /usr/share/doc/godwit describes upgrade "
        "and roll-back.", "## Changes", changes]) + "\n"


def write_checksums(folder: pathlib.Path) -> None:
    lines = []
    for path in sorted(folder.iterdir()):
        with path.open("rb") as file:
            lines.append(f"{hashlib.file_digest(file, 'sha256').hexdigest()}  {path.name}\n")
    (folder / "SHA256SUMS").write_text("".join(lines), encoding="utf-8")


def make(with_image: bool) -> None:
    section, version = changelog.newest(TOP), source_tree.version()
    expected = f"godwit {section.version} ({source_tree.stamp()[0][:12]}, release)\n"
    if subprocess.check_output([PROGRAM, "version"], text=True) != expected:
        raise Refusal(f"{PROGRAM} is not built of this commit; `./dev release` builds it first")
    shutil.rmtree(OUTPUT, ignore_errors=True)
    commands = ["sha256sum --check --ignore-missing SHA256SUMS",
                f"sudo apt install ./{deb.build(OUTPUT, BUILD).name}"]
    git("archive", f"--prefix=godwit-{version}/", f"--output={OUTPUT}/godwit-{version}.tar.gz", "HEAD")
    if with_image:
        commands.append(f"docker load --input {make_image(version).name}    # or the image")
    if helm := conda_tools.find("helm"):
        chart = make_chart(helm, version, OUTPUT)
        commands.append(f"helm install godwit ./{chart.name}    # or the image on Kubernetes")
    else:
        print("release: the chart is left out, because there is no helm", file=sys.stderr)
    (OUTPUT / "NOTES.md").write_text(notes(version, section, commands), encoding="utf-8")
    write_checksums(OUTPUT)
    for path in sorted(OUTPUT.iterdir()):
        print(path.relative_to(TOP))
    if section.released:
        print(f"Mark the commit before you publish them: git tag v{version}")
    else:
        print("This is a preview, because CHANGELOG.md begins with `## Unreleased`; "
              "docs/operations/releases.md says how to make the release.")


def main() -> int:
    parser = argparse.ArgumentParser(prog="./dev release", description=__doc__)
    parser.add_argument("--no-image", action="store_true", help="leave the image out")
    parser.add_argument("--check", action="store_true", help="only look whether it can be made")
    arguments = parser.parse_args()
    try:
        check(not arguments.no_image)
        if not arguments.check:
            make(not arguments.no_image)
    except (Refusal, changelog.VersionError, subprocess.CalledProcessError, OSError) as error:
        print(f"release: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
