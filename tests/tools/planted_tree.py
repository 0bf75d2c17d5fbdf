"""A small tree on disk in which the tests plant faults."""

import os
import pathlib
import shutil
import tempfile
import textwrap
import unittest
import unittest.mock


class PlantedTree(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(tempfile.mkdtemp(prefix="godwit-tree-"))
        self.addCleanup(shutil.rmtree, self.top)
        # The caches of the checks begin empty, and the user's own stay untouched.
        self.enterContext(unittest.mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.top / "build")))
        os.environ.pop("GODWIT_TEST_SINCE", None)  # That commit belongs to another repository.

    def write(self, path, text=""):
        file = self.top / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(textwrap.dedent(text), encoding="utf-8")

    def assert_found(self, problems, *parts):
        """Asserts that there is exactly one finding, and that it contains all of `parts`."""
        self.assertEqual(len(problems), 1, problems)
        for part in parts:
            self.assertIn(part, problems[0])
