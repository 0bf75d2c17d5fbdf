"""The interface for scripts matches the lists of tests/data/interface (docs/compatibility.md).

tests/tools/test_interface.py reads the log's events from the source.
"""

import unittest

import program_interface
from program_interface import ADD, Difference


class Interface(unittest.TestCase):
    def test_is_what_was_promised(self):
        for kind, said in program_interface.ask().items():
            with self.subTest(kind):
                text = Difference(kind, said).text(ADD)
                if text:
                    self.fail(text)


if __name__ == "__main__":
    unittest.main()
