"""A connector in parts writes each row once."""

import unittest

from connectors import test_postgresql
from connectors.test_parts import readings
from kit import spread
from kit.broker import program
from kit.members import steer

ROWS = 20_000


class Parts(test_postgresql.PostgresqlTest):
    # Among several writers, a later row of a transaction may get an earlier page.
    order_of_rows = "place"

    def start_with_backlog(self, nodes):
        self.sql("drop table readings; create table readings (id text, value jsonb, place bigint generated always as identity);"
                 "grant all on readings to godwit")
        self.godwit = self.start_godwit(self.config(parts=6, batch_messages_max=20, messages_per_second_max=2000), nodes)
        self.godwit.expect_status("db", state="running", is_subscribed=True, parts=6)
        self.godwit.ctl("connectors", "pause", "db")
        self.godwit.publish(readings(range(ROWS)))

    def expect_each_once_in_order(self):
        self.godwit.expect_status("db", delivered=ROWS, waiting=0)
        self.assertEqual(sorted(self.numbers(), key=lambda one: one % 40), sorted(range(ROWS), key=lambda one: one % 40))

    def test_each_row_is_written_once_and_in_the_order_of_its_topic_while_the_owners_are_killed(self):
        self.start_with_backlog(3)
        self.godwit.ctl("connectors", "resume", "db")
        for number, node in enumerate(self.godwit.nodes):
            self.godwit.wait(lambda: len(self.numbers()) > ROWS * (number + 1) // 8, "more rows")
            self.godwit.kill(node)
            self.godwit.start()
        self.expect_each_once_in_order()

    def test_also_while_the_shards_of_the_parts_move_to_other_nodes(self):
        self.start_with_backlog(4)
        *staying, leaving = self.godwit.nodes
        spread.ask_for_copies(program(), staying[0])
        spread.wait_until_settled(self.godwit.nodes)
        self.assertGreater(spread.replicas_held(leaving)[leaving.address], 0)
        self.godwit.ctl("connectors", "resume", "db")
        self.godwit.wait(self.numbers, "the first rows")
        done = steer(staying[0], "remove", leaving.address)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.expect_each_once_in_order()


if __name__ == "__main__":
    unittest.main()
