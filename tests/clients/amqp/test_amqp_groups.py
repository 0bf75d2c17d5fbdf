"""Members of a group on three nodes lose nothing when they are idle, release messages, or die."""

import time
import unittest

from kit.amqp import AmqpTest

BODIES = set(range(40))
IDLE_SECONDS = 3  # A member without credit gives its messages back several times meanwhile.


class ThreeNodes(AmqpTest):
    def setUp(self):
        self.nodes = self.start_cluster()

    def member(self, index, **settings):
        return self.amqp(self.nodes[index]).receiver("$share/g/jobs", **settings)

    def fill(self):
        sender = self.amqp(self.nodes[2]).sender("jobs")
        self.assertEqual({sender.outcome(one) for one in [sender.start(body) for body in BODIES]}, {"accepted"})

    def check_gets(self, member, bodies):
        missing = set(bodies)
        while missing:
            missing.discard(member.receive().settle().payload)

    def test_a_member_without_credit_keeps_nothing_from_a_busy_one(self):
        self.member(0, credit=0)
        busy = self.member(1)
        self.fill()
        self.check_gets(busy, BODIES)

    def test_another_member_gets_what_was_released(self):
        first = self.member(0, credit=5)
        self.fill()
        for _ in range(5):
            first.receive().settle("released", credit=0)
        self.check_gets(self.member(1), BODIES)

    def test_the_only_member_keeps_its_backlog_while_it_is_idle_or_releases(self):
        member = self.member(0, credit=0)
        self.fill()
        time.sleep(IDLE_SECONDS)
        member.link.flow(1)
        for _ in range(3):
            member.receive().settle("released")
        self.check_gets(member, BODIES)

    def test_a_durable_member_dies_and_returns_at_another_node(self):
        first = self.member(0, durable="q", credit=5)
        self.fill()
        first.receive()
        first.client.socket.close()
        self.check_gets(self.member(1, durable="q"), BODIES)


if __name__ == "__main__":
    unittest.main()
