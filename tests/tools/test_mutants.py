"""Each mutant applies at exactly one place, and only seeds decide whether a planted bug survives."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

from model import mutants


class Mutants(unittest.TestCase):
    def test_each_changes_one_place(self):
        for mutant in mutants.read_list():
            with self.subTest(mutant["name"]):
                self.assertEqual(set(mutant) - {"program"}, {"name", "breaks", "file", "find", "put"})
                source = (mutants.TOP / mutant["file"]).read_text(encoding="utf-8")
                self.assertNotEqual(mutants.mutate(mutant), source)

    def test_there_are_enough_and_no_two_of_a_name(self):
        names = [mutant["name"] for mutant in mutants.read_list()]
        self.assertEqual(len(names), len(set(names)))
        self.assertGreaterEqual(len(names), 20)

    def test_text_that_has_gone_is_told(self):
        mutant = {"name": "x", "file": "README.md", "find": "no such text anywhere", "put": ""}
        with self.assertRaisesRegex(mutants.Broken, "0 times"):
            mutants.mutate(mutant)


class Search(unittest.TestCase):
    """Runs tests/sim/mutants.py for one planted bug, with a script in place of its simulator."""

    def search(self, script, *flags, bug="401"):
        build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        simulator = build / "bin" / "godwit_cluster_sim"
        simulator.parent.mkdir()
        simulator.write_text(f"#!/bin/sh\n{script}\n", encoding="ascii")
        simulator.chmod(0o755)
        words = [sys.executable, mutants.TOP / "tests" / "sim" / "mutants.py", "--build", build]
        done = subprocess.run([*words, *flags, bug], capture_output=True, text=True, check=False)
        return done.returncode, done.stdout.splitlines()[0].partition(": ")[2]

    def test_a_bug_survives_all_its_seeds_or_is_found(self):
        script = 'test "$6" -lt 7 || { echo "FAILED: seed 7"; exit 1; }'
        self.assertEqual(self.search(script, "--seeds", "6"), (1, "SURVIVES"))
        self.assertEqual(self.search(script, "--seeds", "7"), (0, "seed 7"))

    def test_a_seed_that_fails_without_the_bug_has_not_found_it(self):
        self.assertEqual(self.search('echo "FAILED: seed 7"; exit 1'),
                         (1, "UNDECIDED: seed 7 of the theme alone fails without the bug too"))

    def test_a_kept_script_that_passes_with_its_bug_is_stale(self):
        code, said = self.search("true", bug="706")
        self.assertEqual(code, 1)
        self.assertIn("706.txt is STALE", said)

    def test_a_search_that_is_killed_has_no_survivor_and_has_found_nothing(self):
        code, said = self.search("kill -KILL $$")
        self.assertEqual((code, said.partition(":")[0]), (1, "UNDECIDED"))


if __name__ == "__main__":
    unittest.main()
