"""A connector in parts writes each row once."""

import unittest

from connectors import test_postgresql
from connectors.test_parts import readings

ROWS = 20_000


class Parts(test_postgresql.PostgresqlTest):
    def test_each_row_is_written_once_and_in_the_order_of_its_topic_while_the_owners_are_killed(self):
        self.sql("drop table readings; create table readings (id text, value jsonb); grant all on readings to godwit")
        self.godwit = self.start_godwit(self.config(parts=6, batch_messages_max=20, messages_per_second_max=2000), 3)
        self.godwit.expect_status("db", state="running", is_subscribed=True, parts=6)
        self.godwit.ctl("connectors", "pause", "db")
        self.godwit.publish(readings(range(ROWS)))
        self.godwit.ctl("connectors", "resume", "db")
        for number, node in enumerate(self.godwit.nodes):
            self.godwit.wait(lambda: len(self.numbers()) > ROWS * (number + 1) // 8, "more rows")
            self.godwit.kill(node)
            self.godwit.start()
        self.godwit.expect_status("db", delivered=ROWS, waiting=0)
        self.assertEqual(sorted(self.numbers(), key=lambda one: one % 40), sorted(range(ROWS), key=lambda one: one % 40))


if __name__ == "__main__":
    unittest.main()
