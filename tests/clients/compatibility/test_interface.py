"""The interface for scripts matches the lists of tests/data/interface (docs/compatibility.md).

tests/tools/test_interface.py reads the log's events from the source.
"""

import unittest

import interface
import program_interface
from program_interface import ADD, Difference


class Interface(unittest.TestCase):
    def hold(self, lists, command):
        for kind, said in lists.items():
            with self.subTest(kind):
                text = Difference(kind, said).text(command)
                if text:
                    self.fail(text)

    def test_is_what_was_promised(self):
        self.hold(program_interface.ask(), ADD)

    def test_of_the_chart_and_the_protocols_is_what_was_promised(self):
        self.hold(interface.described(), interface.ADD_EVENTS)


if __name__ == "__main__":
    unittest.main()
