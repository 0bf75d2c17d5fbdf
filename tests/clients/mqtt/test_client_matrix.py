"""Tries every common client over each of its transports. ../matrix/README.md says how."""

import unittest

from clients.matrix import build, clients, matrix, page, servers

ROWS = clients.rows()


class ClientMatrix(unittest.TestCase):
    """Each row has one test. All rows run, several at a time, before the first test."""

    server = servers.Godwit

    @classmethod
    def setUpClass(cls):
        build.build_all()
        server = cls.server()
        doors = server.start()
        try:
            results = matrix.run(ROWS, doors)
            cls.unshown_log = server.log()
        finally:
            cls.faults = server.stop()
        cls.results = {result.row.name: result for result in results}

    def check_row(self, name):
        result = self.results[name]
        outcomes = {(cell.outcome, cell.why) for cell in result.cells.values()}
        if all(outcome == matrix.SKIPPED for outcome, _ in outcomes):
            self.skipTest(next(iter(outcomes))[1])
        if failures := [f"{title}: {why}" for title, why in result.failures().items()]:
            # All rows share the log, so only the first that fails shows it.
            log, type(self).unshown_log = self.unshown_log, ["(see the first row that failed)"]
            self.fail("\n".join([*failures, "The broker's log:", *log]))

    def test_the_broker_left_nothing(self):
        self.assertEqual(self.faults, [])

    def test_the_page_is_that_of_this_run(self):
        found = page.differences(self.results.values())
        self.assertEqual(found, [], "./dev clients --write makes docs/clients.md")


class ClusterMatrix(ClientMatrix):
    """Runs the matrix with three nodes; each client's connections go to different nodes."""

    server = servers.GodwitCluster
    test_the_page_is_that_of_this_run = None  # The page describes a single node.


def _test_of(name):
    return lambda self: self.check_row(name)


for _row in ROWS:
    setattr(ClientMatrix, f"test_{_row.name}", _test_of(_row.name))


if __name__ == "__main__":
    unittest.main()
