"""Short runs of the soak with real nodes."""

import csv
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

from kit.broker import program, wait_until
from kit.seeds import SEED
from soak.cluster import PATIENCE_SECONDS
from soak.judge import NOT_JUDGED

RUN = pathlib.Path(__file__).with_name("run.py")


class ShortRuns(unittest.TestCase):
    def start(self, minutes):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-soak-"))) / "run"
        command = [sys.executable, RUN, f"--minutes={minutes}", f"--seed={SEED}", "--godwit", program(), "--folder", self.folder]
        self.process = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, text=True))
        self.addCleanup(self.process.terminate)

    def findings(self):
        output = self.process.communicate()[0]
        self.assertEqual(self.process.returncode, NOT_JUDGED, output)
        self.assertIn("<polyline", (self.folder / "results.svg").read_text())
        return [line for line in output.splitlines() if line.startswith("- ")]

    def test_every_path_outlives_every_fault(self):
        self.start(minutes=3)
        self.assertEqual(self.findings(), ["- growth is judged only in a run of 60 minutes or more"])
        with open(self.folder / "nodes.csv", newline="") as file:
            samples = [row for row in csv.DictReader(file) if row["node"] == "1" and row["godwit_sessions"]]
        self.assertEqual(len({row["godwit_process_start_time_seconds"] for row in samples}), 1, "node 1 is spared")

    def test_an_interrupted_run_judges_what_it_has(self):
        self.start(minutes=120)
        paths = self.folder / "paths.csv"
        wait_until(lambda: paths.exists() and paths.read_text().count("\n") > 2, "two samples", PATIENCE_SECONDS)
        self.process.send_signal(signal.SIGTERM)
        self.assertRegex(self.findings()[0], r"the run has ended after \d+ of 7200 s")


if __name__ == "__main__":
    unittest.main()
