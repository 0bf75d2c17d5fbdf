"""Runs the rows against Godwit, a cluster of three, its edge nodes, a mute server, and Debian's Mosquitto.

On Godwit every row passes, also on a cluster, where a row's connections are at different nodes. On
the mute server, which never answers, every row fails, or it would prove nothing. On Mosquitto
exactly the rows fail that mosquitto.toml lists. A listed row is a fact about Mosquitto; a row that
passes shows that it asks no more than the standard does.
"""

import collections
import concurrent.futures
import fnmatch
import pathlib
import re
import tomllib
import unittest

# This import comes first, because it finds the raw client.
from servers import Godwit, GodwitCluster, GodwitClusterThreads, GodwitEdges, GodwitThreads, Mosquitto, Mute

import conformance
import rows

HERE = pathlib.Path(__file__).parent
ROWS = rows.all_rows()
KNOWN = tomllib.loads((HERE.parent / "mosquitto.toml").read_text(encoding="utf-8"))
DEVIATIONS = KNOWN.get("deviation", [])

# A row that is known to fail on Mosquitto may fail by a timeout, so its deadline is short.
DEVIATION_DEADLINE_SECONDS = 0.25


def matching_cases(entry, pattern):
    return fnmatch.filter(rows.cases_of(ROWS[entry["row"]]), pattern)


def deviating_cases():
    """{row name: names of the cases that fail on Mosquitto}."""
    found = collections.defaultdict(set)
    for entry in DEVIATIONS:
        if "cases" not in entry:
            found[entry["row"]].update(rows.cases_of(ROWS[entry["row"]]))
        for pattern in entry.get("cases", []):
            found[entry["row"]].update(matching_cases(entry, pattern))
    return found


def named(case, said):
    return said if case is None else f"[{case}] {said}"


class OnServer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.running = cls.server().start()

    @classmethod
    def tearDownClass(cls):
        left = cls.running.stop()
        if left:
            raise AssertionError("\n".join(left))

    def fault(self, item, case, deadline=None):
        return rows.fault(item, case, self.running.visit(deadline))

    def assert_none(self, faults):
        if faults:
            self.fail("\n".join(faults))


class OnGodwit(OnServer):
    server = Godwit

    def run_row(self, item):
        found = [(case, self.fault(item, case)) for case in rows.cases_of(item)]
        self.assert_none([named(case, fault) for case, fault in found if fault])


class OnMosquitto(OnServer):
    server = Mosquitto
    deviating = deviating_cases()

    @classmethod
    def setUpClass(cls):
        if Mosquitto.version() != KNOWN["version"]:
            raise AssertionError(f"mosquitto.toml is not about {Mosquitto.version()}")
        super().setUpClass()

    def run_row(self, item):
        listed = self.deviating.get(item.name, set())
        wrong = []
        for case in rows.cases_of(item):
            fault = self.fault(item, case, DEVIATION_DEADLINE_SECONDS if case in listed else None)
            if fault and case not in listed:
                wrong.append(named(case, f"not in mosquitto.toml: {fault}"))
            if not fault and case in listed:
                wrong.append(named(case, "in mosquitto.toml, but it passes"))
        self.assert_none(wrong)


class AllAtOnce(OnServer):
    """Runs the rows in parallel, since they mostly wait.

    The cases of a row run one after the other, because they share names.
    """

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.pool = concurrent.futures.ThreadPoolExecutor(cls.threads)
        cls.faults = {
            item.name: cls.pool.submit(cls.faults_of, item)
            for item in ROWS.values()
            if not item.alone
        }

    @classmethod
    def faults_of(cls, item):
        """Returns the fault of each case, or None for a case that passed."""
        return {case: rows.fault(item, case, cls.running.visit()) for case in rows.cases_of(item)}

    @classmethod
    def tearDownClass(cls):
        cls.pool.shutdown()
        super().tearDownClass()

    def result(self, item):
        if item.alone:
            concurrent.futures.wait(self.faults.values())
            return self.faults_of(item)
        return self.faults[item.name].result()


class OnCluster(AllAtOnce):
    server = GodwitCluster
    threads = 48

    def run_row(self, item):
        self.assert_none([named(case, fault) for case, fault in self.result(item).items() if fault])


class OnEdges(OnCluster):
    server = GodwitEdges


class OnThreads(OnCluster):
    server = GodwitThreads

    @classmethod
    def tearDownClass(cls):
        try:
            cls.running.expect_workers()
        finally:
            super().tearDownClass()


class OnClusterThreads(OnThreads):
    server = GodwitClusterThreads


class OnMute(AllAtOnce):
    server = Mute
    threads = 64

    def run_row(self, item):
        passed = [case for case, fault in self.result(item).items() if not fault]
        if item.mute is None:
            self.assert_none([named(case, "passes on a server that does nothing") for case in passed])
        elif not passed:
            self.fail(f"it fails, so it needs no reason why not: {item.mute}")


class Lists(unittest.TestCase):
    def test_rows_and_deviations_name_what_exists(self):
        known = {row.id for name in conformance.LISTS.values() for row in conformance.read_list(name)}
        for item in ROWS.values():
            with self.subTest(row=item.name):
                self.assertLessEqual(set(conformance.ids_in("\n".join(item.ids))), known)
        for entry in DEVIATIONS:
            with self.subTest(deviation=entry["row"]):
                item = ROWS[entry["row"]]
                self.assertLessEqual(set(entry["ids"]), set(conformance.ids_in("\n".join(item.ids))))
                for pattern in entry.get("cases", []):
                    self.assertTrue(matching_cases(entry, pattern), pattern)
                self.assertRegex(entry["what"], re.compile(r"\A[A-Z0-9].*\.\Z", re.DOTALL))


def add_methods(name, base, wanted):
    """Defines a class with one test for each wanted row, named after the row."""
    methods = {
        f"test_{item.name}": lambda self, item=item: self.run_row(item)
        for item in ROWS.values()
        if wanted(item)
    }
    globals()[name] = type(name, (base,), {"__module__": __name__, **methods})


ON_ALL = (("GodwitRows", OnGodwit), ("ClusterRows", OnCluster), ("EdgeRows", OnEdges), ("MuteRows", OnMute),
          ("ThreadRows", OnThreads), ("ClusterThreadRows", OnClusterThreads))
for class_name, base_class in ON_ALL:
    add_methods(class_name, base_class, lambda item: True)
add_methods("MosquittoRows", OnMosquitto, lambda item: item.only is None)

if __name__ == "__main__":
    unittest.main()
