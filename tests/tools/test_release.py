"""Version numbers rise, and a release is only made of a commit that no other release has used."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import changelog
import release

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
OLD = "## 0.9.0 - 2030-01-31\n\n- old\n"
NEXT = "## Unreleased\n\n- new ([docs/a.md](docs/a.md))\n"


class Versions(unittest.TestCase):
    def test_this_tree_is_beyond_the_first_release(self):
        self.assertGreater(changelog.number(changelog.newest(TOP).version), (0, 1, 0))

    def test_mistakes_say_what_to_change(self):
        for text, version, advice in ((NEXT + OLD, "0.9.0", "raise it in CMakeLists.txt"),
                                      (OLD + OLD, "0.9.0", "raise it in CHANGELOG.md"),
                                      (OLD, "1.0.0", "begin CHANGELOG.md with"),
                                      ("## Soon\n- new\n", "1.0.0", "write `## Unreleased`"),
                                      ("## Unreleased\n" + OLD, "1.0.0", "add the changes")):
            with self.subTest(advice), self.assertRaisesRegex(changelog.VersionError, advice):
                changelog.parse(text, version)

    def test_the_notes_have_only_the_newest_changes(self):
        notes = release.notes("0.10.0~1", changelog.parse(NEXT + OLD, "0.10.0")[0], [])
        self.assertIn("preview of version 0.10.0", notes)
        self.assertTrue(notes.endswith("## Changes\n\n- new (docs/a.md)\n"))


class Checkout(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(TOP / "tools", self.top / "tools")
        (self.top / "tests").mkdir()
        (self.top / "tests" / "stages.toml").write_text("[stage]\n")  # test_tiers.py has stages.
        self.git("init")
        self.commit("0.9.0", OLD)

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *words],
                       cwd=self.top, capture_output=True, check=True)

    def commit(self, version, text):
        (self.top / "CMakeLists.txt").write_text(f"project(godwit VERSION {version} LANGUAGES CXX)")
        (self.top / "CHANGELOG.md").write_text(text)
        self.git("add", ".")
        self.git("commit", "--no-gpg-sign", "--message=next")

    def python(self, *words):
        return subprocess.run([sys.executable, "-B", *words], cwd=self.top / "tools",
                              capture_output=True, text=True, check=False)

    def refusal(self):
        return self.python("release.py", "--check", "--no-image").stderr

    def test_what_is_not_committed_is_refused(self):
        (self.top / "new").touch()
        self.assertIn("git status", self.refusal())

    def test_a_number_is_used_once(self):
        self.git("tag", "--no-sign", "v0.9.0")
        self.assertEqual(self.refusal(), "")
        self.commit("0.9.0", OLD + "- more\n")
        self.assertIn("raise the version", self.refusal())

    @unittest.skipUnless(shutil.which("dpkg"), "dpkg is not installed")
    def test_a_preview_sorts_between_two_releases(self):
        ask = ("-c", "import deb; print(deb.package_version(), end='')")
        for text in (NEXT, NEXT.replace("Unreleased", "0.10.0 - 2030-02-01")):
            before = self.python(*ask).stdout
            self.commit("0.10.0", text + OLD)
            subprocess.run(["dpkg", "--compare-versions", before, "lt", self.python(*ask).stdout],
                           check=True)

    def test_sha256sum_accepts_the_checksums(self):
        folder = self.top / "tools" / "dev"
        release.write_checksums(folder)
        subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=folder, check=True)


if __name__ == "__main__":
    unittest.main()
