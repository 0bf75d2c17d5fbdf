"""Builds the package from source in a chroot of another Debian release, and tries it there.

    tests/deploy/other_debian.py [SUITE]      trixie (Debian 13) unless told

It needs root, debootstrap and micromamba. build/debian/SUITE keeps the chroot and the packages.
"""

import os
import pathlib
import shutil
import subprocess
import sys

import source_tree

HERE = pathlib.Path(__file__).resolve().parent

# The mounts, and the processes that packages start, end with the namespaces. Packages cannot tell
# that this is a chroot, and some would change the kernel's settings, so /proc/sys is read-only.
ENTER = """
set -e
mount -t proc proc "$0/proc"
mount --bind -o ro "$0/proc/sys" "$0/proc/sys"
exec env container=godwit-test chroot "$0" bash -euc "$1"
"""
INSIDE = """
cd /source
export CCACHE_DIR=/var/cache/ccache DEBIAN_FRONTEND=noninteractive
./dev packages run
./dev deb --from-source
apt-get update -q
# Every name of the list has to exist in this release.
apt-get install --simulate $(sed 's/#.*//; /^\\[/d' deploy/packages.txt) >/dev/null
apt-get install -y -q --no-install-recommends lintian systemd adduser curl procps openssl \\
  python3-paho-mqtt mosquitto-clients
lintian --fail-on error,warning build/deb/*.changes
dpkg-deb --extract build/deb/godwit_*.deb build/unpacked
export GODWIT_BIN=/source/build/unpacked/usr/bin/godwit
PYTHONPATH=tests/clients/compatibility:tests/clients/cli:tests/clients/mqtt ./dev python -m unittest \\
  test_golden_store test_golden_filling test_golden_backup \\
  test_golden_files test_configuration test_pub_sub test_kept_sessions
"""


def main(suite: str = "trixie") -> int:
    micromamba = shutil.which("micromamba")
    if os.geteuid() != 0 or not micromamba:
        print("other_debian: the chroot needs root, and its compiler needs micromamba", file=sys.stderr)
        return 2
    place = source_tree.TOP / "build" / "debian" / suite
    root = place / "root"
    if not root.exists():
        unfinished = place / "unfinished"
        shutil.rmtree(unfinished, ignore_errors=True)
        unfinished.mkdir(parents=True)
        subprocess.run(["unshare", "--mount", "debootstrap", "--variant=minbase", suite, unfinished],
                       check=True)
        unfinished.rename(root)
    (root / "etc" / "hosts").write_text("127.0.0.1 localhost\n::1 localhost\n")
    shutil.copy(micromamba, root / "usr" / "bin")
    # A proxy may need the CAs that were added to this machine.
    added = pathlib.Path("/usr/local/share/ca-certificates")
    shutil.copytree(added, root / added.relative_to("/"), dirs_exist_ok=True)
    shutil.rmtree(root / "source", ignore_errors=True)
    source_tree.copy(root / "source")
    proxies = {name: value for name, value in os.environ.items() if name.endswith("_proxy")}
    built = subprocess.run(["unshare", "--mount", "--pid", "--kill-child", "sh", "-c", ENTER, root, INSIDE],
                           env={"PATH": "/usr/sbin:/usr/bin", "LANG": "C.UTF-8", **proxies}, check=False)
    if built.returncode != 0:
        return built.returncode
    shutil.rmtree(place / "deb", ignore_errors=True)
    packages = shutil.copytree(root / "source" / "build" / "deb", place / "deb")
    environment = {**os.environ, "GODWIT_SYSTEM_ROOT": str(root),
                   "GODWIT_PACKAGE": str(next(packages.glob("godwit_*.deb")))}
    return subprocess.run([sys.executable, HERE / "test_package.py", "-v", "Installed"],
                          env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:2]))
