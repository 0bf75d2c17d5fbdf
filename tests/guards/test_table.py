"""Runs every guard, limit and quota against every way in. With --print, it only shows the table."""

import os
import re
import sys
import unittest

from kit.broker import TOP

from guards import rows_limits, rows_logins, rows_rules, rows_tenants  # noqa: F401 (They fill ROWS.)
from guards.sites import NARROW, USUAL, Site
from guards.table import COLUMNS, ONLY_PUBLISHED, ROWS, RUN, Cell, Exempt

SECTIONS = ("limits", "access", "rate", "queue", "flapping", "tenant", "tenants")
WITHOUT_A_ROW = {
    "access.authentication_threads": "It refuses nobody.",
    "queue.queue_qos0": "It refuses nobody. What enters a queue by it is judged as any other message there.",
    "limits.retained_cache_bytes tenants.series_max": "It refuses nobody.",
    "limits.history_readers_max": "tests/connectors/test_history.py has it. It counts subscriptions, however they come in.",
    "limits.authentication_queue_max": "It is the former name of limits.waiting_logins_max.",
    "limits.keep_alive_seconds_max limits.receive_maximum limits.send_window_max limits.topic_alias_maximum limits.topic_alias_bytes_max":
        "They bound fields of MQTT's packets, which the clients of other protocols cannot choose.",
    "limits.connect_deadline_seconds limits.handshake_deadline_seconds limits.close_grace_seconds limits.handshakes_max":
        "They bound a socket before its login or after its end, when it can neither publish nor read.",
    "limits.session_deadline_seconds": "It bounds the broker's own wait for a shard.",
    "limits.waiting_logins_max limits.write_buffer_max":
        "They act only under a load that shared nodes cannot take. tests/unit and tests/clients have it.",
}


class Completeness(unittest.TestCase):
    def test_no_cell_is_empty(self):
        self.assertEqual(len({row.name for row in ROWS}), len(ROWS))
        for row in ROWS:
            filled = {column for column, cell in row.cells.items() if cell == RUN or isinstance(cell, Exempt)}
            self.assertEqual(filled, set(COLUMNS), row.name)

    def test_the_manual_backs_each_exemption(self):
        for cell in {cell for row in ROWS for cell in row.cells.values()} - {RUN}:
            with self.subTest(cell):
                self.assertTrue(cell.words in " ".join((TOP / "docs" / cell.page).read_text(encoding="utf-8").split()))

    def test_each_option_has_a_row_or_a_reason(self):
        options = set(re.findall(r"^([\w.]+):", (TOP / "tests/data/interface/options.txt").read_text(encoding="utf-8"), re.MULTILINE))
        covered, excused = {option for row in ROWS for option in row.options}, set(" ".join(WITHOUT_A_ROW).split())
        self.assertEqual({option for option in options if option.split(".")[0] in SECTIONS} - covered, excused)
        self.assertEqual(covered - options, set())


class Column(Cell):
    profile = USUAL

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(Site()).start(cls.profile + cls.way.TABLES,
                                                       cls.way.HAS_EDGE or "GODWIT_TEST_AT_EDGE" in os.environ)
        if cls.way.NEEDS_HISTORY:
            cls.site.await_history()

    @classmethod
    def tearDownClass(cls):
        witness = cls.site.witness
        witness.say("open/mark")
        if late := [test for payload, test in witness.forbidden.items() if payload in witness.seen]:
            raise AssertionError(f"messages that seemed stopped have passed later: {late}")


def column_classes():
    """The further drivers of a column mostly differ in how they publish, so they leave out the rows of readers."""
    for column, ways in COLUMNS.items():
        for way in ways:
            for name, profile in ((way.__name__, USUAL), (way.__name__ + "Narrow", NARROW)):
                tests = {f"test_{row.name}": row.check for row in ROWS if row.profile == profile and row.cells.get(column) == RUN
                         and re.search(way.ROWS, row.name) and (way is ways[0] or way.READS or row.cells["will"] != ONLY_PUBLISHED)}
                yield name, type(name, (Column,), {"way": way, "column": column, "profile": profile} | tests)


def print_table():
    print(f"{'':55}", *(f"{column:9}" for column in COLUMNS))
    for row in ROWS:
        print(f"{row.name:55}", *(f"{RUN if row.cells[column] == RUN else '-':9}" for column in COLUMNS))
    cells = [cell for row in ROWS for cell in row.cells.values()]
    print(f"{len(ROWS)} rows; {cells.count(RUN)} cells run, and {len(cells) - cells.count(RUN)} do not apply")


globals().update(column_classes())

if __name__ == "__main__":
    print_table() if sys.argv[1:] == ["--print"] else unittest.main()
