#!/usr/bin/python3
"""Makes the Debian packages of deploy/debian with dpkg-buildpackage, for this machine's release."""

import argparse
import email.utils
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys

import changelog
import source_tree
from source_tree import TOP


def package_version() -> str:
    """Returns the version with the name of the system, so that the package for Debian 13 replaces
    the package for Debian 12."""
    system = platform.freedesktop_os_release()
    name = "deb" if system["ID"] == "debian" else system["ID"]
    return f"{source_tree.version()}+" + re.sub(r"[^a-z0-9.]", "", name + system.get("VERSION_ID", ""))


def write_changelog(debian: pathlib.Path) -> None:
    control = (debian / "control").read_text(encoding="utf-8")
    maintainer = re.findall(r"^Maintainer: (.*)$", control, re.MULTILINE)[0]
    date = email.utils.formatdate(source_tree.stamp()[1]).replace("-0000", "+0000")
    suite = platform.freedesktop_os_release().get("VERSION_CODENAME", "unstable")
    (debian / "changelog").write_text(
        f"godwit ({package_version()}) {suite}; urgency=medium\n\n"
        "  * /usr/share/doc/godwit/NEWS.gz lists the changes.\n\n"
        f" -- {maintainer}  {date}\n", encoding="utf-8")


def build(output: pathlib.Path, prebuilt: pathlib.Path | None) -> pathlib.Path:
    """Returns the package. Without a build folder it compiles, and makes a source package too."""
    version = package_version()
    # The folder has a fixed name, so that the next build can use the compiler's cache.
    work = output / "godwit-packaging"
    shutil.rmtree(work, ignore_errors=True)
    if prebuilt is None:
        source_tree.copy(work)
    shutil.copytree(TOP / "deploy" / "debian", work / "debian")
    write_changelog(work / "debian")
    environment = {**os.environ, "PREBUILT": str(prebuilt.resolve()) if prebuilt else ""}
    kind = ["--build=binary", "--no-pre-clean"] if prebuilt else []
    # dpkg does not know a g++ and a CMake from elsewhere. CMake checks all that the build needs.
    subprocess.run(["dpkg-buildpackage", "--no-sign", "--no-check-builddeps", *kind], cwd=work,
                   env=environment, umask=0o022, check=True)
    shutil.rmtree(work)
    return next(output.glob(f"godwit_{version}_*.deb"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", type=pathlib.Path, required=True, metavar="FOLDER")
    parser.add_argument("--prebuilt", type=pathlib.Path, metavar="FOLDER",
                        help="take the program of this build folder, and compile nothing")
    arguments = parser.parse_args()
    try:
        package = build(arguments.output, arguments.prebuilt)
    except (changelog.VersionError, subprocess.CalledProcessError, OSError) as error:
        print(f"deb: {error}", file=sys.stderr)
        return 1
    print(f"To install it: sudo apt install {os.path.join('.', package)}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
