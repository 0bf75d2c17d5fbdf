"""CMake installs Godwit, and other projects use it. Only from_outside.sh compiles it for that."""

import json
import pathlib
import re
import subprocess
import tempfile
import unittest

from built import build_folder, output_of
from kit.broker import environment, program

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.build = self.folder / "build"

    def configure(self, source, *flags):
        output_of("cmake", "-S", source, "-B", self.build, "-GNinja",
                  "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *flags, CXXFLAGS="", CMAKE_BUILD_TYPE="")


class Install(InFolder):
    def install(self):
        prefix = self.folder / "a prefix"
        output_of("cmake", "--install", build_folder(), "--prefix", prefix)
        return prefix

    def test_everything_lies_below_the_prefix(self):
        prefix = self.install()
        for name in ("man/man1/godwit.1", "bash-completion/completions/godwit", "doc/godwit/LICENSE",
                     "zsh/site-functions/_godwit", "fish/vendor_completions.d/godwit.fish",
                     "godwit/backups", "godwit/grafana/godwit.json", "godwit/prometheus/alerts.yaml"):
            self.assertTrue((prefix / "share" / name).read_bytes(), name)
        config = prefix / "etc/godwit/godwit.toml"
        self.assertIn(f'ExecStart="{prefix}/bin/godwit" serve --config "{config}"',
                      (prefix / "lib/systemd/system/godwit.service").read_text())
        output_of(prefix / "bin/godwit", "config", "check", "--config", config,
                  "--directory", self.folder / "data")

    def test_the_program_loads_the_compilers_library_from_its_own_prefix(self):
        prefix = self.install()
        has_own = (build_folder() / "lib/godwit/libstdc++.so.6").exists()
        for godwit in (prefix / "bin/godwit", build_folder() / "bin/godwit"):
            paths = re.findall(r"\(R(?:UN)?PATH\).*\[(.*)\]", output_of("readelf", "--dynamic", godwit))
            self.assertEqual(paths, ["$ORIGIN/../lib/godwit"] if has_own else [])
            self.assertEqual(f"=> {godwit.parent}/../lib/godwit/libstdc++" in output_of("ldd", godwit), has_own)

    def test_the_operators_files_are_not_replaced(self):
        files = list((self.install() / "etc/godwit").iterdir())
        for file in files:
            file.write_text("mine")
        self.install()
        self.assertEqual([file.read_text() for file in files], ["mine", "mine"])

    def test_another_project_finds_it_and_tests_with_a_broker(self):
        self.configure(HERE / "consumer", f"-DCMAKE_PREFIX_PATH={self.install()}")
        output_of("cmake", "--build", self.build)
        output_of("ctest", "--test-dir", self.build, "--output-on-failure", "--no-tests=error")


class Configured(InFolder):
    def check_only_the_program_is_built(self):
        entries = json.loads((self.build / "compile_commands.json").read_text())
        flags = {entry["file"]: set(entry["command"].split()) for entry in entries}
        self.assertEqual([name for name in flags if f"{TOP}/tests/" in name], [])
        self.assertTrue(any("/broker/front/batches/" in name for name in flags))
        main = flags[f"{TOP}/broker/cli/main.cc"]
        self.assertLessEqual({"-O2", "-fstack-protector-strong"}, main)
        self.assertNotIn("-Werror", main)
        return flags

    def test_without_a_preset(self):
        self.configure(TOP)
        self.check_only_the_program_is_built()

    def test_a_parent_project_stays_as_it_is(self):
        self.configure(HERE / "consumer", "-DWAY=FetchContent", f"-DURL={TOP}", "-DTAG=HEAD",
                       f"-DFETCHCONTENT_SOURCE_DIR_GODWIT={TOP}")
        parent = self.check_only_the_program_is_built()[f"{self.build}/client.cc"]
        self.assertEqual({flag for flag in parent if flag.startswith("-")}, {"-o", "-c"})
        self.assertIn("Total Tests: 1\n", output_of("ctest", "--test-dir", self.build, "-N"))
        output_of("cmake", "--install", self.build, "--prefix", self.folder / "prefix")
        self.assertFalse((self.folder / "prefix").exists())

    def test_precompiled_headers_are_made_once(self):
        # Every object is compiled again after its header, so this decides what a second build costs.
        self.configure(TOP, "--preset", "parsers")
        built = [output_of("cmake", "--build", self.build, "--target", "precompiled_system") for _ in range(2)]
        self.assertEqual(["Precompiling" in said for said in built], [True, False])

    @unittest.skipUnless((TOP / ".git").exists(), "this tree is no git checkout")
    def test_an_archive_knows_its_commit_inside_another_repository(self):
        output_of("git", "init", self.folder)
        output_of("git", "-C", self.folder, "-c", "user.name=a", "-c", "user.email=a@example.org",
                  "commit", "--allow-empty", "--no-gpg-sign", "--message=other")
        archive, written = self.folder / "source.tar", self.folder / "revision.cc"
        output_of("git", "-C", TOP, "archive", "--prefix=godwit/", "-o", archive, "HEAD", "cmake")
        output_of("tar", "-C", self.folder, "-xf", archive)
        output_of("cmake", f"-DTOP={self.folder}/godwit", f"-DOUT={written}", "-P",
                  TOP / "base/os/revision.cmake")
        commit = output_of("git", "-C", TOP, "rev-parse", "HEAD")
        self.assertIn(f'"{commit[:12]}"', written.read_text())


class WithBroker(InFolder):
    def with_broker(self, *words):
        done = subprocess.run([TOP / "cmake/with-broker", program(), *words], capture_output=True,
                              env=environment(TMPDIR=str(self.folder)), text=True, check=False)
        self.assertEqual(list(self.folder.iterdir()), [])
        return done

    def test_a_command_that_fails_gives_its_code_and_shows_the_log(self):
        done = self.with_broker("--", "sh", "-c", "exit 7")
        self.assertEqual(done.returncode, 7)
        self.assertIn("event=stopped", done.stderr)

    def test_a_broker_that_does_not_start_says_why(self):
        done = self.with_broker("--set", "colour=1", "--", "echo", "ran")
        self.assertEqual((done.returncode, done.stdout), (125, ""))
        self.assertIn("unknown option `colour`", done.stderr)


if __name__ == "__main__":
    unittest.main()
