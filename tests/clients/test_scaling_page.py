"""The commands of docs/operations/scaling.md work as printed, on a network of their own."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from broker import BROKEN, TOP, program

# All processes of the script end with it.
APART = ["unshare", "--map-root-user", "--net", "--pid", "--kill-child"]
SECONDS_MAX = 240


def can_run():
    return all(map(shutil.which, ("unshare", "ip", "curl"))) and subprocess.run(
        [*APART, "true"], check=False, capture_output=True).returncode == 0


@unittest.skipUnless(can_run(), "it needs namespaces, ip and curl")
class ScalingPage(unittest.TestCase):
    def test_a_message_outlives_all_stories(self):
        page = (TOP / "docs" / "operations" / "scaling.md").read_text(encoding="utf-8")
        script = "\n".join(["ip link set lo up", *re.findall(r"```sh\n(.*?)```", page, re.DOTALL)])
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        environment = {name: value for name, value in os.environ.items() if not name.startswith("GODWIT_")}
        environment["PATH"] = f"{pathlib.Path(program()).parent}:{os.environ['PATH']}"
        done = subprocess.run([*APART, "sh", "-e", "-c", script], cwd=folder, env=environment, check=False,
                              capture_output=True, text=True, timeout=SECONDS_MAX)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual(len(re.findall(r"\d is removed\.\n", done.stdout)), 4, done.stdout)
        self.assertEqual(done.stdout.splitlines()[-1], "42")
        for log in folder.glob("*.log"):
            self.assertFalse(any(mark in log.read_text() for mark in BROKEN), log.read_text())


if __name__ == "__main__":
    unittest.main()
