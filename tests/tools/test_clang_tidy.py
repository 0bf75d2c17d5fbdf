import json
import shutil
import subprocess
import unittest

from planted_tree import PlantedTree

import clang_tidy


class ClangTidy(PlantedTree):
    def setUp(self):
        super().setUp()
        self.write("tools/README.md")
        self.write("tests/README.md")
        for name in clang_tidy.CONFIGURATIONS:
            shutil.copy(clang_tidy.TOP / name, self.top / name)
        self.write("base/one.cc", "int one() { return 1; }\n")
        self.write("base/two.cc", "int two() { return 2; }\n")
        self.write("build/tidy/compile_commands.json", json.dumps([
            {"file": f"{self.top}/base/{name}.cc",
             "command": f"clang++ -std=c++23 -I{self.top} -o base.dir/{name}.o -c base/{name}.cc"}
            for name in ("one", "two")]))

    def expect(self, exit_code, summary, *arguments):
        done = subprocess.run([clang_tidy.__file__, "--top", self.top, *arguments],
                              capture_output=True, text=True, check=False)
        self.assertIn(summary, done.stdout, done.stderr)
        self.assertEqual(done.returncode, exit_code)
        return done.stdout

    def test_checks_a_recorded_file_again_only_when_its_code_has_changed(self):
        self.expect(0, "2 of 2 files checked")
        self.write("base/one.cc", "// Counts.\nint one() {\n  return 1;\n}\n")
        self.expect(0, "0 of 2 files checked")
        self.write("base/one.cc", "int One() { return 1; }\n")
        self.assertIn("base/one.cc:1:5: error", self.expect(1, "1 of 2 files checked, 1 findings"))

    def test_does_not_record_a_file_with_a_finding(self):
        self.write("base/alone.h", "int Bad();\n")
        self.expect(1, "3 of 3 files checked, 1 findings")
        self.expect(1, "1 of 3 files checked, 1 findings")

    def test_checks_a_source_again_when_a_header_that_it_includes_has_changed(self):
        self.write("base/one.h", "int zero();\n")
        self.write("base/one.cc", '#include "base/one.h"\nint one() { return zero(); }\n')
        self.expect(0, "3 of 3 files checked")
        self.write("base/one.h", "int other();\n")
        self.assertIn("base/one.cc:2:", self.expect(1, "2 of 3 files checked"))

    def test_checks_only_the_changed_files_on_request(self):
        for words in (["init"], ["add", "base/one.cc"], ["commit", "--no-gpg-sign", "--message=one"]):
            subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words],
                           cwd=self.top, capture_output=True, check=True)
        self.write("base/two.cc", "int Two();\n")
        self.expect(1, "1 of 2 files checked, 1 findings", "--changed")

    def test_notices_that_an_exception_was_taken_away(self):
        self.write("base/one.cc", "int One() { return 1; }  // NOLINT\n")
        self.expect(0, "0 findings")
        self.write("base/one.cc", "int One() { return 1; }\n")
        self.expect(1, "1 findings")

    def test_checks_everything_after_a_change_of_the_configuration(self):
        self.expect(0, "0 findings")
        self.write("tests/.clang-tidy", "InheritParentConfig: true\n")
        self.expect(0, "2 of 2 files checked")

    def test_checks_files_apart_that_do_not_compile_together(self):
        self.write("base/two.cc", "int one() { return 2; }\nint Two();\n")
        self.assertIn("base/two.cc:2:5: error", self.expect(1, "2 of 2 files checked, 1 findings"))

    def test_fails_on_a_file_that_does_not_compile(self):
        self.write("base/two.cc", '#include "missing.h"\n')
        self.expect(1, "1 findings")
        self.expect(1, "1 of 2 files checked")


if __name__ == "__main__":
    unittest.main()
