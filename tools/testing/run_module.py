"""Runs tests of one Python module in this process, and writes the outcome of each.

  run_module.py REPORT FILE ONLY [WITHOUT ...]      The patterns match `Class.test_name`.
"""

import importlib
import pathlib
import sys
import unittest
from collections.abc import Iterator, Sequence
from typing import Any

sys.path[0] = str(pathlib.Path(__file__).resolve().parent.parent)
from testing import plan, reports  # noqa: E402
from testing.reports import FAILED, PASSED, SKIPPED, Outcome  # noqa: E402


class Loader(unittest.TestLoader):
    """Leaves tests out before a module's `load_tests` sees them."""

    def __init__(self, only: str, without: list[str]) -> None:
        super().__init__()
        self.only, self.without = only, without

    def getTestCaseNames(self, case: type[unittest.TestCase]) -> Sequence[str]:
        return [name for name in super().getTestCaseNames(case)
                if plan.matches(full := f"{case.__name__}.{name}", [self.only])
                and not plan.matches(full, self.without)]


class Result(unittest.TextTestResult):
    def __init__(self, *arguments: Any, **settings: Any) -> None:
        super().__init__(*arguments, **settings)
        self.started: set[str] = set()

    def startTest(self, test: unittest.TestCase) -> None:
        self.started.add(test.id())
        super().startTest(test)


def names_in(suite: unittest.TestSuite | unittest.TestCase) -> Iterator[str]:
    if isinstance(suite, unittest.TestCase):
        yield suite.id()
    else:
        for each in suite:
            yield from names_in(each)


def outcomes_of(names: list[str], result: Result) -> list[Outcome]:
    found = {name: Outcome(name, PASSED) if name in result.started
             else Outcome(name, FAILED, "it did not run") for name in names}
    # A test that is expected to fail holds nothing, so it counts as skipped.
    skipped = result.skipped + [(test, "it is expected to fail") for test, _ in result.expectedFailures]
    failed = result.failures + result.errors + [(test, "it passed") for test in result.unexpectedSuccesses]
    for test, reason in skipped:
        name = getattr(test, "test_case", test).id()  # A subtest counts as its test.
        # `setUpClass (module.Class)` and `setUpModule (module)` skip all tests that they hold.
        holder = name.partition(" (")[2].removesuffix(")") + "."
        held = [each for each in names if each.startswith(holder) and each not in result.started]
        found |= {each: Outcome(each, SKIPPED, reason) for each in held or [name]}
    for test, traceback in failed:
        name = getattr(test, "test_case", test).id()
        earlier = found[name].tracebacks if name in found else ()
        found[name] = Outcome(name, FAILED, tracebacks=(*earlier, f"{test}\n{traceback}"))
    return list(found.values())


def run(file: pathlib.Path, loader: Loader) -> list[Outcome]:
    sys.path[0] = str(file.resolve().parent)
    try:
        suite = loader.loadTestsFromModule(importlib.import_module(file.stem))
    except unittest.SkipTest as reason:
        return [Outcome(file.stem, SKIPPED, str(reason))]
    names = list(names_in(suite))
    result = unittest.TextTestRunner(verbosity=2, resultclass=Result).run(suite)
    assert isinstance(result, Result)
    return outcomes_of(names, result)


def main() -> int:
    # The modules share many helpers, which are then compiled only once.
    sys.dont_write_bytecode, sys.pycache_prefix = False, str(pathlib.Path("build/pycache").resolve())
    report, file, only, *without = sys.argv[1:]
    outcomes = run(pathlib.Path(file), Loader(only, without))
    reports.write(pathlib.Path(report), outcomes)
    return 1 if any(each.result == FAILED for each in outcomes) else 0


if __name__ == "__main__":
    sys.exit(main())
