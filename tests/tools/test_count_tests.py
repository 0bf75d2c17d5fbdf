"""count_tests.py counts the tests of a GoogleTest program, and names those that failed."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

TOOL = pathlib.Path(__file__).resolve().parents[2] / "tools" / "count_tests.py"
CTEST = '<testsuite><testcase name="unit_a" status="fail"><failure/></testcase></testsuite>'
PASSED = '<testcase classname="Suite" name="holds" result="completed"/>'
FAILED = '<testcase classname="Suite" name="breaks" result="completed"><failure/></testcase>'


def counted(cases):
    with tempfile.TemporaryDirectory() as folder:
        build = pathlib.Path(folder)
        (build / "ctest.xml").write_text(CTEST)
        (build / "gtest").mkdir()
        (build / "gtest" / "unit_a.xml").write_text(f"<testsuites>{cases}</testsuites>")
        return subprocess.check_output([sys.executable, TOOL, "ctest", build], text=True)


class CountTests(unittest.TestCase):
    def test_names_the_failed_tests_of_a_program(self):
        self.assertEqual(counted(PASSED + FAILED), "1 1 unit_a (Suite.breaks)\n")

    def test_counts_a_program_that_fails_after_its_tests(self):
        self.assertEqual(counted(PASSED), "1 1 unit_a\n")
