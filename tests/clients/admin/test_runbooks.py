"""The commands of the runbooks in docs/operations work as printed, on a network of their own."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from kit.broker import BROKEN, TOP, program
from kit.released import first_release_in

# All processes of the script end with it.
APART = ["unshare", "--map-root-user", "--net", "--pid", "--kill-child"]
SECONDS_MAX = 240
SECOND_PART = "\n## Three copies on up to 32 nodes\n"  # A new cluster begins there.


def can_run():
    return all(map(shutil.which, ("unshare", "ip", "curl"))) and subprocess.run(
        [*APART, "true"], check=False, capture_output=True).returncode == 0


def blocks_of(name, part=0):
    page = (TOP / "docs" / "operations" / name).read_text(encoding="utf-8").split(SECOND_PART)[part]
    return re.findall(r"```sh\n(.*?)```", page, re.DOTALL)


@unittest.skipUnless(can_run(), "it needs namespaces, ip and curl")
class Runbooks(unittest.TestCase):
    """Each page ends by printing a message that has outlived all its steps."""

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def follow(self, blocks, **variables):
        environment = {name: value for name, value in os.environ.items() if not name.startswith("GODWIT_")}
        environment["PATH"] = f"{pathlib.Path(program()).parent}:{os.environ['PATH']}"
        done = subprocess.run([*APART, "sh", "-e", "-c", "\n".join(["ip link set lo up", *blocks])], cwd=self.folder,
                              env=environment | variables, check=False, capture_output=True, text=True,
                              timeout=SECONDS_MAX)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(done.stdout.splitlines()[-1], "42")
        for log in [*self.folder.glob("*.log"), *self.folder.glob("*/node-*.log")]:
            self.assertFalse(any(mark in log.read_text() for mark in BROKEN), log.read_text())
        return done.stdout

    def test_scaling(self):
        printed = self.follow(blocks_of("scaling.md"))
        self.assertEqual(len(re.findall(r"\d is removed\.\n", printed)), 4, printed)

    def test_scaling_with_three_copies(self):
        printed = self.follow([blocks_of("scaling.md")[0], *blocks_of("scaling.md", part=1)])
        self.assertEqual(len(re.findall(r"\d is removed\.\n", printed)), 3, printed)

    def test_edge_nodes(self):
        self.assertIn("127.0.0.1:7006", self.follow([blocks_of("scaling.md")[0], *blocks_of("edge-nodes.md")]))

    def test_backup(self):
        self.follow([blocks_of("scaling.md")[0], *blocks_of("backup.md")])

    def test_administration(self):
        printed = self.follow([blocks_of("scaling.md")[0], *blocks_of("administration.md")])
        for answer in ("queued", "normal_disconnection", "The session has ended.", "dropped   cleared", "is removed."):
            self.assertIn(answer, printed)

    def test_upgrade(self):
        self.follow([blocks_of("scaling.md")[0], *blocks_of("upgrade.md")],
                    OLD=str(first_release_in(self.folder)), NEW=str(program()))
        versions = re.findall(r"event=starting version=(\S+)", (self.folder / "node-1.log").read_text())
        self.assertEqual([version == "0.1.0" for version in versions], [True, False, True, False])
        self.assertIn("version 4\n", (self.folder / "node-1" / "FORMAT").read_text())


if __name__ == "__main__":
    unittest.main()
