"""A test of a release may fail only as tests/releases/differences.toml says."""

import dataclasses
import subprocess
import textwrap
import unittest
from unittest import mock

from planted_tree import PlantedTree

from releases import judge, lists, trees
from releases.lists import Cut, Difference, Group, Lists
from releases.suites import ReleasedModule
from testing import skips
from testing.plan import PlanError
from testing.reports import FAILED, PASSED, SKIPPED, Outcome

TEST = "test_a.A.test_it"
KNOWN = Difference(["0.1.0"], TEST, ["[4*] != [503]"], "corrected", "The manual says so.")


def failed(*tracebacks: str) -> Outcome:
    return Outcome(TEST, FAILED, tracebacks=tracebacks)


class Judge(unittest.TestCase):
    def test_each_failure_needs_a_text_and_each_text_a_failure(self) -> None:
        listed, other = "AssertionError: [403] != [503]", "AssertionError: [200] != [503]"
        for outcome, known, result, reason in (
                (Outcome(TEST, PASSED), [], PASSED, ""),
                (failed(listed, listed), [KNOWN], PASSED, "corrected"),
                (failed(listed), [], FAILED, f"not listed: {listed}"),
                (failed(listed, other), [KNOWN], FAILED, f"not listed: {other}"),
                (Outcome(TEST, FAILED, "it did not run"), [KNOWN], FAILED, "not listed: it did not run"),
                (Outcome(TEST, PASSED), [KNOWN], FAILED, "listed, but it no longer happens: [4*] != [503]"),
                (Outcome(TEST, SKIPPED, "no zsh"), [KNOWN], SKIPPED, "no zsh")):
            with self.subTest(outcome):
                self.assertEqual(judge.verdicts("test_a", [outcome], known), [Outcome(TEST, result, reason)])

    def test_a_listed_test_has_to_exist(self) -> None:
        found = judge.verdicts("test_a", [Outcome("test_a.A.test_other", PASSED)], [KNOWN])
        self.assertIn(Outcome(TEST, FAILED, "listed, but it has no result"), found)


class Entries(unittest.TestCase):
    def test_those_of_this_tree_are_well_formed(self) -> None:
        self.assertTrue(lists.read().differences)

    def test_a_difference_needs_a_kind_and_texts(self) -> None:
        for change in ({"kind": "broken"}, {"failures": []}, {"failures": ["*"]}, {"failures": "text"}):
            with self.subTest(change), self.assertRaises(ValueError):
                dataclasses.replace(KNOWN, **change)

    def test_a_listed_module_has_to_run(self) -> None:
        with self.assertRaisesRegex(PlanError, "does not exist"):
            lists.check(Lists([KNOWN], [], []), {("0.2.0", "test_a")})
        with self.assertRaisesRegex(PlanError, "left out"):
            lists.check(Lists([KNOWN], [Group(["0.1.0"], ["test_a"], "Slow.")], []), {("0.1.0", "test_a")})

    def test_a_release_may_skip_what_the_machine_lacks(self) -> None:
        with mock.patch.object(skips, "may_mount", return_value=False):
            allowances = skips.read(trees.TOP)
        for module in ("ipv6", "memory_limit", "runbooks", "saved_files", "golden_five", "wills"):
            skipped = Outcome(f"0.3.0/test_{module}.A.test_it", SKIPPED, "not here")
            self.assertEqual(skips.is_allowed(skipped, allowances, in_all=False), module != "wills", module)


class Cuts(PlantedTree):
    def test_the_text_has_to_occur_once(self) -> None:
        self.write("page.md", "one two two")
        for file, text in (("page.md", "two"), ("page.md", "three"), ("absent.md", "one")):
            with self.subTest(text), self.assertRaises(PlanError):
                trees.cut_out(self.top, Cut(["0.1.0"], file, text, "It hangs."))
        trees.cut_out(self.top, Cut(["0.1.0"], "page.md", "one ", "It hangs."))
        self.assertEqual((self.top / "page.md").read_text(encoding="utf-8"), "two two")

    def test_another_text_may_take_its_place(self) -> None:
        self.write("page.md", "one two")
        trees.cut_out(self.top, Cut(["0.1.0"], "page.md", "one", "It hangs.", instead="three"))
        self.assertEqual((self.top / "page.md").read_text(encoding="utf-8"), "three two")


class Job(PlantedTree):
    def results(self, statuses: str, release: str = "0.1.0", folder: str = "clients", known: Difference = KNOWN) -> list[str]:
        self.write("build/empty")
        self.write(f"tests/{folder}/test_a.py", textwrap.dedent(f"""
            import os, unittest
            class A(unittest.TestCase):
                def test_it(self):
                    for status in {statuses}:
                        with self.subTest(status):
                            self.assertEqual([status], [503])
            """))
        module = ReleasedModule(release, self.top, self.top / f"tests/{folder}/test_a.py", Lists([known], [], []))
        job = module.new_job("releases")
        done = subprocess.run(job.command, cwd=job.directory, capture_output=True, check=False)
        return [each.result for each in job.outcomes(done.returncode)]

    def test_a_listed_subtest_hides_no_other(self) -> None:
        self.assertEqual(self.results("[200, 403]"), [FAILED])

    def test_an_entry_holds_only_for_its_releases(self) -> None:
        self.assertEqual(self.results("[403]", "0.2.0"), [FAILED])

    def test_an_entry_holds_only_for_its_folder(self) -> None:
        known = dataclasses.replace(KNOWN, test=f"identity/{TEST}")
        self.assertEqual(self.results("[403]", folder="identity", known=known), [PASSED])
        self.assertEqual(self.results("[403]", folder="identity"), [FAILED])

    def test_a_module_that_dies_does_not_pass_by_its_last_run(self) -> None:
        self.assertEqual(self.results("[403]"), [PASSED])
        self.assertEqual(self.results("os._exit(1)"), [FAILED])


if __name__ == "__main__":
    unittest.main()
