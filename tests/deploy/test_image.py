"""Tests the image where docker or podman works. `./dev image` tests it anywhere."""

import os
import unittest

import image
import image_builder


class Image(unittest.TestCase):
    @unittest.skipUnless(image_builder.find_engine(),
                         "neither docker nor podman works here; `./dev image` needs none of them")
    def test_runs_as_the_manifest_wants(self):
        self.assertEqual(image.main(os.environ.get("GODWIT_BIN", "")), 0)


if __name__ == "__main__":
    unittest.main()
