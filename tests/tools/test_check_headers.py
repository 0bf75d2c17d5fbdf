"""Chains of headers hide no header that fails to compile alone."""

import itertools
import subprocess
import sys
import unittest

from planted_tree import PlantedTree

import check_headers


class Chains(PlantedTree):
    def header(self, name, *lines):
        self.write(f"base/{name}.h", "\n".join(("#pragma once", *lines, "")))

    def errors(self):
        chains = check_headers.chains(check_headers.included_by_each(self.top))
        return [text for chain in chains if (text := check_headers.errors_of(chain, self.top))]

    def test_headers_that_build_on_each_other_take_one_run(self):
        self.header("c", "struct C {};")
        self.header("b", '#include "base/c.h"', "struct B : C {};")
        self.header("a", '#include "base/b.h"', "struct A : B {};")
        self.assertEqual(check_headers.chains(check_headers.included_by_each(self.top)),
                         [["base/c.h", "base/b.h", "base/a.h"]])
        self.assertEqual(self.errors(), [])

    def test_a_header_that_relies_on_what_its_user_includes_is_found(self):
        self.header("a", "struct A {};")
        self.header("b", "inline A b;")
        self.header("c", '#include "base/a.h"', '#include "base/b.h"')
        self.assert_found(self.errors(), "base/b.h:2")

    def test_a_missing_header_of_the_standard_library_is_found(self):
        self.header("a", "inline std::uint8_t a;")
        self.header("b", "#include <cstdint>", '#include "base/a.h"')
        self.assert_found(self.errors(), "base/a.h:2")

    def test_headers_that_include_each_other_are_both_compiled_first(self):
        self.header("a", "struct A {};", '#include "base/b.h"', "inline B b;")
        self.header("b", '#include "base/a.h"', "struct B {};")
        self.assert_found(self.errors(), "base/a.h:4")

    def test_a_clean_header_is_checked_again_when_one_that_it_includes_changes(self):
        def recorded():
            return subprocess.run([sys.executable, check_headers.__file__, "--top", self.top],
                                  capture_output=True, text=True, check=False)

        self.header("a", "#include <cstdint>")
        self.header("b", '#include "base/a.h"')
        self.header("c", '#include "base/b.h"', "inline std::uint8_t c;")
        self.assertIn("3 of 3 checked", recorded().stdout)
        self.assertIn("0 of 3 checked", recorded().stdout)
        self.header("a")
        self.assertIn("base/c.h:3", recorded().stdout)
        self.assertEqual(recorded().returncode, 1)

    def test_each_header_of_the_tree_stands_once_and_behind_its_own_includes(self):
        included = check_headers.included_by_each(check_headers.TOP)
        chains = check_headers.chains(included)
        self.assertCountEqual(itertools.chain(*chains), included)
        for chain in chains:
            for before, header in itertools.pairwise(chain):
                self.assertIn(before, included[header])


if __name__ == "__main__":
    unittest.main()
