"""A sender that takes `released` for success, as go-amqp's does, can learn of a refusal."""

import unittest

from jms import producer
from kit.amqp import AmqpTest
from kit.broker import table, wait_until

FULL_SOON = '[[queue]]\nclient_id = "$amqp//test/q"\nmessages_max = 10\nwhen_full = "refuse"\n'
REJECTED = "rejected amqp:resource-limit-exceeded"


class FullQueue(AmqpTest):
    def start_full(self, config=""):
        self.start_amqp(config + FULL_SOON)
        self.client = self.amqp()
        self.client.receiver("t", durable="q", credit=0).detach()
        sender = self.client.sender("t")
        wait_until(lambda: sender.send("x") != "accepted", "a full queue")

    def test_the_option_rejects_for_all_senders(self):
        self.start_full(table("amqp", release_refused=False))
        self.assertEqual(self.client.sender("t").send("x"), REJECTED)

    def test_a_link_chooses_by_a_capability(self):
        self.start_full()
        self.assertEqual(producer(self.client, "t", "x-opt-no-release", outcomes=()).send("x"), REJECTED)
        self.assertEqual(self.client.sender("t").send("x"), "released")

    def test_a_link_gets_only_outcomes_that_it_lists(self):
        self.start_full()
        self.assertEqual(producer(self.client, "t", outcomes=("accepted", "rejected")).send("x"), REJECTED)
        self.assertEqual(producer(self.client, "t", outcomes=("accepted", "rejected", "released")).send("x"), "released")


if __name__ == "__main__":
    unittest.main()
