"""`./dev test` runs each test once, in the right lane, and reports only what it has seen."""

import os
import signal
import subprocess
import sys
import unittest
import unittest.mock

from copy_of_dev import CopyOfDev, build, run, stage

from testing import jobs, processes
from testing.plan import Lane

TWO_TESTS = """
    class A(unittest.TestCase):
        def test_one(self): pass
        def test_two(self): pass
    """


class Results(CopyOfDev):
    def test_the_gate_leaves_the_second_tier_to_all(self):
        self.plan(stage("a"), stage("b", part="x"), stage("c", part="y"))
        self.assert_passes(self.dev_test(), "1 passed, 0 failed, 0 skipped")
        self.assert_passes(self.dev_test("all"), "3 passed, 0 failed, 0 skipped")
        self.assert_passes(self.dev_test("all", "x", "y"), "2 passed, 0 failed, 0 skipped")
        self.assert_stops(self.dev_test("all", "z"), "there is no part `z`; the parts are: gate x y")
        self.assert_stops(self.dev_test("x"), "there is no stage `x`; the stages are: a b c")

    def test_a_former_name_runs_the_stages_that_took_its_place(self):
        self.plan('former.old = ["a", "c"]\n', stage("a"), stage("b"), stage("c", part="x"))
        self.assert_passes(self.dev_test("old", "a"), "2 passed, 0 failed, 0 skipped")

    def test_a_failure_in_any_lane_fails_the_run_and_is_repeated_at_the_end(self):
        for lane in ("computes", "waits", "last"):
            with self.subTest(lane):
                self.plan(stage("a", 'checks.search = "echo seed 17; false | cat"', lane=lane), stage("b"))
                self.assert_stops(self.dev_test(), "a/search.log\nseed 17\n", "failed: a: search",
                                  "1 passed, 1 failed")

    def test_a_stage_whose_build_failed_has_not_passed(self):
        self.plan(build("x", "false"), stage("a", 'builds = ["x"]', 'checks.one = "true"'))
        self.assert_stops(self.dev_test(), "failed: a: all (a build failed)", "0 passed, 2 failed")

    def test_a_module_that_dies_or_has_no_tests_has_not_passed(self):
        self.plan(stage("a", 'python = ["test_*"]'))
        for body in ("import missing", "os._exit(0)", "", TWO_TESTS + "    def test_z(self): os.abort()"):
            with self.subTest(body):
                self.module("test_a", TWO_TESTS)
                self.assert_passes(self.dev_test(), "2 passed, 0 failed, 0 skipped")
                self.module("test_a", body)
                self.assert_stops(self.dev_test(), "failed: a: test_a", "0 passed, 1 failed")

    def test_failures_of_subtests_and_fixtures_are_named(self):
        self.plan(stage("a", 'python = ["test_*"]'))
        self.module("test_a", """
            class A(unittest.TestCase):
                def test_one(self):
                    with self.subTest(1): self.fail()
            class B(unittest.TestCase):
                setUpClass = classmethod(lambda cls: 1 / 0)
                def test_two(self): pass
            """)
        self.assert_stops(self.dev_test(), "failed: a: test_a.A.test_one\n", "ZeroDivisionError",
                          "failed: a: test_a.B.test_two (it did not run)", "0 passed")

    def test_each_test_of_a_module_belongs_to_one_stage(self):
        self.module("test_a", TWO_TESTS)
        self.module("test_b", TWO_TESTS)
        self.plan(stage("a", 'python = ["test_*"]'),
                  stage("b", 'python = ["test_b", "test_a:A.*two"]', part="x"))
        self.assert_passes(self.dev_test(), "1 passed, 0 failed, 0 skipped")
        self.assert_passes(self.dev_test("all"), "4 passed, 0 failed, 0 skipped")

    def test_a_mistake_in_the_plan_is_refused(self):
        for line, advice in (('python = ["gone"]', "no module `gone`"), ('chekcs.a = "true"', "chekcs"),
                             ('builds = ["x"]', "`x`, which is no build"), ("paths = []", "has no tests"),
                             ('checks.a = "true"\nlast = ["x"]', "gives a lane to `x`")):
            self.plan(stage("a", line))
            self.assert_stops(self.dev_test(), "dev: tests/stages.toml: ", advice)

    def test_a_stage_over_its_budget_is_marked_and_passes(self):
        self.plan(stage("a", cpu_seconds=0), stage("b"))
        done = self.dev_test()
        self.assert_passes(done, "2 passed, 0 failed, 0 skipped")
        self.assertRegex(done.stdout, r"ok +a +1 +0:\d\d +0:00  over its budget\nok +b +1 +0:\d\d +1:00\n")


class Skips(CopyOfDev):
    ALLOWED = '[[skip]]\ntests = ["test_a.A.*"]\nreason = "no disk*"\nwhy = "Some have none."\n'

    def setUp(self):
        super().setUp()
        self.plan(stage("a", 'python = ["test_*"]'))
        self.module("test_a", TWO_TESTS + '    def test_z(self): self.skipTest("no disk here")')

    def test_every_way_to_skip_fails_the_gate(self):
        skip = 'raise unittest.SkipTest("why")'
        for body, name in (
                (f"def test_z(self): {skip}", "A.test_z"),
                ('test_z = unittest.skip("why")(lambda self: None)', "A.test_z"),
                (f"def test_z(self):\n            with self.subTest(1): {skip}", "A.test_z"),
                ("test_z = unittest.expectedFailure(lambda self: self.fail())", "A.test_z"),
                (f"@classmethod\n        def setUpClass(cls): {skip}", "A.test_two"),
                (f"pass\n    def setUpModule(): {skip}", "A.test_two"),
                (skip, "")):
            with self.subTest(body):
                self.module("test_a", f"{TWO_TESTS}    {body}")
                self.assert_stops(self.dev_test(), f"failed: a: test_a.{name}".rstrip(".")
                                  + " (skipped, which tests/allowed_skips.toml does not allow")

    def test_an_allowed_skip_is_named(self):
        self.write("tests/allowed_skips.toml", self.ALLOWED)
        done = self.dev_test()
        self.assert_passes(done, "2 passed, 0 failed, 1 skipped")
        self.assertIn("skipped: a: test_a.A.test_z (no disk here)", done.stdout)

    def test_the_list_must_match_both_the_test_and_the_reason(self):
        for word in ("test_a", "no disk"):
            self.write("tests/allowed_skips.toml", self.ALLOWED.replace(word, "other"))
            self.assert_stops(self.dev_test(), "2 passed, 1 failed")

    def test_an_entry_for_users_without_rights_holds_only_for_them(self):
        self.write("tests/allowed_skips.toml", self.ALLOWED + "only_without_rights = true\n")
        can_mount = run("unshare", "--mount", "true").returncode == 0
        if can_mount:
            self.assert_stops(self.dev_test(), "2 passed, 1 failed")
        without = ["setpriv", "--bounding-set=-sys_admin", "--inh-caps=-sys_admin"] if can_mount else []
        self.assert_passes(run(*without, self.dev, "test"), "2 passed, 0 failed, 1 skipped")

    def test_all_allows_less_than_the_gate(self):
        self.write("tests/allowed_skips.toml", self.ALLOWED)
        self.assert_stops(self.dev_test("all"), "2 passed, 1 failed")
        self.write("tests/allowed_skips.toml", self.ALLOWED + "also_in_all = true\n")
        self.assert_passes(self.dev_test("all"), "2 passed, 0 failed, 1 skipped")


class GoogleTest(CopyOfDev):
    def run_program(self, *cases, exit_code=0):
        """The program writes its report as GoogleTest does."""
        self.write("report.xml", "<testsuites>{}</testsuites>".format("".join(
            f'<testcase classname="Suite" {case}</testcase>' for case in cases)))
        self.write("program.sh", f'cp {self.top}/report.xml "${{GTEST_OUTPUT#xml:}}"; exit {exit_code}')
        self.write("CTestTestfile.cmake", f"""
            add_test(unit_a /bin/sh {self.top}/program.sh)
            set_tests_properties(unit_a PROPERTIES LABELS gtest)""")
        return self.dev_test()

    def test_its_tests_are_counted_and_named(self):
        holds = 'name="holds" result="completed">'
        self.plan(stage("a", 'ctest = { test-dir = "." }'))
        self.assert_passes(self.run_program(holds, holds), "2 passed, 0 failed, 0 skipped")
        self.assert_stops(self.run_program(holds, exit_code=1), "failed: a: unit_a (it ended with 1)")
        self.assert_stops(self.run_program(), "failed: a: unit_a (it ran no test)")
        self.assert_stops(
            self.run_program('name="breaks" result="completed"><failure/>',
                             'name="skips" result="skipped"><skipped>a.cc:1\nno disk</skipped>',
                             'name="DISABLED_off" result="suppressed">', exit_code=1),
            "failed: a: Suite.breaks\n", "does not allow: no disk)", "does not allow: it is disabled)")

    def test_a_selection_of_no_program_has_not_passed(self):
        self.plan(stage("a", 'ctest = { test-dir = ".", label-regex = "other" }'))
        self.assert_stops(self.run_program(), "CTest lists no test")


class Order(CopyOfDev):
    def setUp(self):
        super().setUp()
        os.mkfifo(self.top / "meeting")

    def test_modules_run_side_by_side(self):
        for name, mode in (("test_a", "r"), ("test_b", "w")):
            self.module(name, f"""
                class A(unittest.TestCase):
                    def test_meets(self): open("meeting", "{mode}").close()
                """)
        self.plan(stage("a", 'python = ["test_*"]'))
        self.assert_passes(self.dev_test("--jobs", "1"), "2 passed, 0 failed, 0 skipped")

    def test_a_stage_waits_for_its_own_builds_only_and_the_last_lane_for_all(self):
        self.plan(build("x", "touch x"), build("y", "cat meeting; touch y"),
                  stage("z", 'checks.one = "test -e y -a -e a"', lane="last"),
                  stage("a", 'builds = ["x"]', 'checks.one = "test -e x; echo >meeting; touch a"'),
                  stage("b", 'builds = ["y"]', 'checks.one = "test -e y"', lane="computes"))
        self.assert_passes(self.dev_test(), "5 passed, 0 failed, 0 skipped")

    def test_a_module_that_runs_alone_waits_for_the_last_lane_too(self):
        for name, others in (("test_a", ["z"]), ("test_b", ["test_a", "z"])):
            self.module(name, f"""
                class A(unittest.TestCase):
                    def test_follows(self):
                        self.assertEqual(sorted(os.listdir("ended")), {others})
                        os.mkdir("ended/{name}")
                """)
        self.plan(stage("a", 'python = ["test_*"]', 'alone = ["test_a", "test_b"]'),
                  stage("z", 'checks.one = "mkdir -p ended/z"', lane="last"))
        self.assert_passes(self.dev_test("--jobs", "4"), "3 passed, 0 failed, 0 skipped")

    def test_some_tests_of_a_module_that_runs_again_can_have_the_last_lane(self):
        self.module("test_a", """
            class A(unittest.TestCase):
                def test_early(self): os.mkdir("early")
                def test_late(self): os.rmdir("early")
            """)
        self.plan(stage("a", 'python_again = ["test_*", "test_a:A.*late"]', 'last = ["test_a:A.*late"]'))
        self.assert_passes(self.dev_test(), "2 passed, 0 failed, 0 skipped")

    def test_an_interrupt_ends_the_jobs(self):
        self.plan(stage("a", 'checks.one = "echo $$ >meeting; exec sleep 600"'))
        with subprocess.Popen([self.dev, "test"], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as dev:
            job = int((self.top / "meeting").read_text())
            dev.send_signal(signal.SIGTERM)
            self.assertEqual((dev.communicate()[1], dev.returncode), (b"dev: interrupted\n", 130))
        self.assertRaises(ProcessLookupError, os.kill, job, 0)

    def test_no_program_of_a_job_outlives_the_run(self):
        # As with a node: the program has its own session and a child, and its job does not end it.
        self.module("test_a", """
            import subprocess
            class A(unittest.TestCase):
                def test_one(self):
                    subprocess.Popen(["sh", "-c", "sleep 60 & echo $$ $! >meeting; wait"], start_new_session=True)
                    open("meeting-of-the-end").close()
            """)
        os.mkfifo(self.top / "meeting-of-the-end")
        self.plan(stage("a", 'python = ["test_*"]'))
        for ending, exit_code in ((lambda dev: (self.top / "meeting-of-the-end").write_text(""), 0),
                                  (lambda dev: dev.send_signal(signal.SIGTERM), 130)):
            with self.subTest(exit_code):
                with subprocess.Popen([self.dev, "test"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as dev:
                    program, its_child = map(int, (self.top / "meeting").read_text().split())
                    ending(dev)
                self.assertEqual(dev.returncode, exit_code)
                self.assertRaises(ProcessLookupError, os.kill, program, 0)
                self.assertRaises(ProcessLookupError, os.kill, its_child, 0)

    def test_a_program_that_the_caller_started_is_left_alone(self):
        self.plan(stage("a"))
        done = run("sh", "-c", 'cat meeting >/dev/null 2>&1 & echo $! >callers; exec "$0" test', self.dev, cwd=self.top)
        self.assert_passes(done, "1 passed, 0 failed, 0 skipped")
        os.kill(int((self.top / "callers").read_text()), signal.SIGKILL)  # This raises if it has ended.

    def test_a_job_that_hangs_is_ended_and_has_failed(self):
        job = jobs.Job("a", "hangs", Lane.WAITS, [sys.executable, "-c", "open('meeting')"], self.top)
        job.file(self.top, ".log").parent.mkdir(parents=True)
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            self.addCleanup(signal.signal, number, signal.getsignal(number))
        lanes = processes.Lanes(self.top, 1, lambda job: 0)
        lanes.add([job])
        with unittest.mock.patch.dict(processes.JOB_SECONDS_MAX, {Lane.WAITS: 0}):
            self.assertNotEqual(lanes.next_ended().exit_code, 0)
        self.assertIn("ended by the runner", job.file(self.top, ".log").read_text())


if __name__ == "__main__":
    unittest.main()
