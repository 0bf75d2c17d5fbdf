"""Each test has a stage, a change selects the stages that it needs, and a release needs them all."""

import unittest

from copy_of_dev import TOP, CopyOfDev, run, stage

from testing import changes, plan

PLAN = plan.read(TOP)


class ThisTree(unittest.TestCase):
    def test_every_python_module_is_in_a_stage(self):
        whole = {each.path for modules in PLAN.modules.values() for each in modules if each.only == "*"}
        self.assertEqual({str(path.relative_to(TOP)) for path in TOP.glob("tests/**/test_*.py")}, whole)

    def test_every_pattern_of_paths_matches_a_file(self):
        files = [str(path.relative_to(TOP)) for top in TOP.iterdir() if top.name not in ("build", ".git")
                 for path in (top, *top.rglob("*"))]
        for pattern in {pattern for each in PLAN.stages.values() for pattern in each.paths}:
            self.assertTrue(any(plan.matches(file, [pattern]) for file in files), pattern)

    def test_the_gate_has_no_new_seeds_and_no_further_packages(self):
        for name in PLAN.stages_of(plan.GATE):
            self.assertNotIn("NEW_SEED", repr(PLAN.stages[name]))
            self.assertEqual(PLAN.stages[name].packages, [])

    def test_the_page_names_every_stage_and_part(self):
        page = (TOP / "docs" / "building.md").read_text()
        self.assertEqual([name for name in (*PLAN.stages, *PLAN.parts) if f"`{name}`" not in page], [])

    def test_a_change_selects_stages_of_both_tiers(self):
        for path, wanted, unwanted in (("broker/front/front.cc", {"asan", "sim", "wire"}, "deploy"),
                                       ("broker/admin/page/page.html", {"browser"}, "sim"),
                                       ("cluster/peer/peers.cc", {"tsan", "clients"}, "browser"),
                                       ("cluster/raft/types/mutant.h", {"mutants"}, "browser"),
                                       ("deploy/helm/values.yaml", {"deploy"}, "asan"),
                                       ("docs/adr/README.md", {"layers"}, "clients")):
            with self.subTest(path):
                selected = changes.select(PLAN, [path]).keys()
                self.assertLessEqual(wanted, selected)
                self.assertNotIn(unwanted, selected)


class Checkout(CopyOfDev):
    def setUp(self):
        super().setUp()
        for name in ("test_a", "test_b"):
            self.module(name, "class A(unittest.TestCase):\n    def test_it(self): pass")
        self.plan(stage("always", 'paths = ["*"]', 'checks.one = "true"'),
                  stage("room", 'paths = ["room/*"]', 'python = ["test_*"]'),
                  stage("chart", 'paths = ["chart/*"]', 'checks.one = "test ! -e build/broken"', part="x"))
        self.write("chart/values")
        self.write("CMakeLists.txt", "project(godwit VERSION 0.9.0 LANGUAGES CXX)")
        self.write("CHANGELOG.md", "## 0.9.0 - 2030-01-31\n\n- old\n")
        self.commit()

    def listed(self, *words):
        return [line.split()[0] for line in self.dev_test(*words, "--list").stdout.splitlines()]


class Listing(Checkout):
    def test_long_names_stay_apart(self):
        self.plan(stage("a-stage-with-a-long-name", 'checks.one = "true"', part="a-long-part"))
        self.assertEqual(self.dev_test("all", "--list").stdout.split()[:2], ["a-stage-with-a-long-name", "a-long-part"])


class Changed(Checkout):
    def test_new_moved_and_unknown_files(self):
        self.write("room/deep/new.cc")
        self.assertEqual(self.listed("changed"), ["always", "room"])
        self.git("mv", "chart/values", "room/values")
        self.assertEqual(self.listed("changed"), ["always", "room", "chart"])
        self.commit()
        self.write("unknown")
        self.assertEqual(self.listed("changed"), ["always", "room", "chart"])

    def test_a_module_needs_only_itself(self):
        self.module("test_a", "class B(unittest.TestCase):\n    def test_it(self): pass")
        self.assert_passes(self.dev_test("changed"), "2 passed, 0 failed, 0 skipped")

    def test_a_source_of_a_room_needs_only_the_programs_that_link_it(self):
        self.write("build/x/build.ninja", "rule link\n  command = true\nbuild bin/with: link libroom_front.a\n"
                                          "build bin/without: link libroom_raft.a\n")
        self.plan(stage("a", 'paths = ["broker/*"]', 'checks.other = "true"',
                        'checks.with = "echo build/x/bin/with"', 'checks.without = "! echo build/x/bin/without"'))
        self.commit()
        self.write("broker/front/new.cc")
        self.assert_passes(self.dev_test("changed"), "2 passed, 0 failed, 0 skipped")
        self.write("broker/front/CMakeLists.txt")
        self.assert_stops(self.dev_test("changed"), "2 passed, 1 failed")

    def test_commits_count_until_the_upstream_branch_has_them(self):
        self.git("branch", "upstream")
        for folder in ("room", "chart"):
            self.write(f"{folder}/new")
            self.commit()
        self.assertEqual(self.listed("changed"), ["always", "chart"])
        self.assertEqual(self.listed("changed", "--since", "HEAD~2"), ["always", "room", "chart"])
        self.git("branch", "--set-upstream-to=upstream")
        self.assertEqual(self.listed("changed"), ["always", "room", "chart"])
        self.assert_stops(self.dev_test("changed", "--since", "nothing"), "there is no commit `nothing`")


class Release(Checkout):
    def refusal(self):
        return run(self.top / "tools" / "release.py", "--check", "--no-image").stdout

    def test_needs_every_part_on_its_own_commit(self):
        self.dev_test()
        self.assertIn("these stages have not passed on this commit: chart;", self.refusal())
        self.assert_passes(self.dev_test("all", "--rest"), "1 passed, 0 failed, 0 skipped")
        self.assertEqual(self.refusal(), "")
        self.commit()
        self.assertIn("this commit: always room chart;", self.refusal())

    def test_a_later_failure_takes_a_success_back(self):
        self.dev_test("all")
        self.write("build/broken")
        self.dev_test("chart")
        self.assertIn("this commit: chart;", self.refusal())

    def test_a_run_on_uncommitted_changes_does_not_count(self):
        self.write("room/new")
        self.dev_test("all")
        (self.top / "room" / "new").unlink()
        self.assertIn("this commit: always room chart;", self.refusal())

    def test_a_stage_that_ran_in_part_does_not_count(self):
        self.module("test_a", "class B(unittest.TestCase):\n    def test_it(self): pass")
        self.commit()
        self.dev_test("changed")
        self.assertIn("this commit: room chart;", self.refusal())

    def test_a_skip_that_only_the_gate_allows_does_not_count(self):
        self.module("test_a", "raise unittest.SkipTest('no program')")
        self.write("tests/allowed_skips.toml", '[[skip]]\ntests = ["*"]\nreason = "*"\nwhy = "Slow."\n')
        self.commit()
        self.assert_passes(self.dev_test(), "2 passed, 0 failed, 1 skipped")
        self.assertIn("this commit: room chart;", self.refusal())


if __name__ == "__main__":
    unittest.main()
