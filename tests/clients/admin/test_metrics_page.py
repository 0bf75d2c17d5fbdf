"""The tests' readers of metrics fail for what is not served, so that no comparison with 0 is empty."""

import unittest

from kit.broker import BrokerTest
from kit.members import MembersTest

DROPPED = "godwit_messages_dropped_total"


class OfABroker(BrokerTest):
    def test_only_what_is_served_has_a_value(self):
        broker = self.start_open_broker()
        self.assertEqual(broker.metric(DROPPED, reason="queue_full"), 0)
        for name, labels in (("godwit_messages_dropped", {}), (DROPPED, {"reason": "queue"}),
                             (DROPPED, {"cause": "queue_full"})):
            with self.subTest(name, **labels), self.assertRaisesRegex(AssertionError, name):
                broker.metric(name, **labels)


class OfANode(MembersTest):
    def setUp(self):
        super().setUp()
        self.node = self.make_nodes()[0]
        self.node.start()

    def test_a_node_that_starts_is_waited_for(self):
        self.assertGreater(self.node.metric("godwit_process_start_time_seconds"), 0)

    def test_only_what_is_served_has_a_value(self):
        self.assertEqual(self.node.metric(DROPPED, "queue_full"), 0)
        for words in (["godwit_messages_dropped"], [DROPPED, "queue"]):
            with self.subTest(words), self.assertRaisesRegex(AssertionError, words[0]):
                self.node.metric(*words)

    def test_a_dead_node_has_no_values(self):
        self.node.kill()
        with self.assertRaisesRegex(AssertionError, "does not run"):
            self.node.metric(DROPPED)


if __name__ == "__main__":
    unittest.main()
