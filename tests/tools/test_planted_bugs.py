import importlib.util
import sys
import unittest

from planted_tree import PlantedTree

import tidy

# tests/model has a module of the same name.
SPEC = importlib.util.spec_from_file_location("sim_mutants", tidy.TOP / "tests/sim/mutants.py")
mutants = sys.modules[SPEC.name] = importlib.util.module_from_spec(SPEC)
SPEC.loader.exec_module(mutants)


class PlantedBugs(PlantedTree):
    def test_are_found_in_sub_rooms_too(self):
        self.write("cluster/raft/mutant.h", "  kOne = 1,  // The first.\n")
        self.write("broker/front/common/mutant.h", "  kTwo = 2,  // The second.\n")
        self.assertEqual([one.name for one in mutants.read_mutants(self.top)], ["One", "Two"])

    def test_one_that_cannot_be_read_is_not_skipped(self):
        self.write("cluster/raft/mutant.h", "  kOne =\n      1,  // The first.\n")
        with self.assertRaisesRegex(ValueError, "on one line"):
            mutants.read_mutants(self.top)


if __name__ == "__main__":
    unittest.main()
