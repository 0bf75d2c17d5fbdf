"""Tests the image where docker or podman works. `./dev image` tests it anywhere."""

import os
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))

import image  # noqa: E402
import image_builder  # noqa: E402


class Image(unittest.TestCase):
    @unittest.skipUnless(image_builder.find_engine(),
                         "neither docker nor podman works here; `./dev image` needs none of them")
    def test_runs_as_the_manifest_wants(self):
        self.assertEqual(image.main(os.environ.get("GODWIT_BIN", "")), 0)


if __name__ == "__main__":
    unittest.main()
