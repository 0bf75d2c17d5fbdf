"""A new rule stops what the gateway has read ahead for a receiver, and nothing else is lost."""

import unittest

from identity.harness import IdentityTest, listener
from identity.user_lists import hash_of
from kit.amqp import AmqpClient

CONFIG = '[access]\npassword_file = "users"\n[limits]\nqueue_messages_max = 5000\n' + listener("amqp")
USERS, SECRET = ("sender", "other", "plain", "durable"), "secret"
MEMBER_WINDOW, WINDOW = 16, 256


class OneNode(IdentityTest):
    NODES = 1

    def setUp(self):
        users = "".join(f"{user}:{hash_of(SECRET)}\n" for user in USERS)
        self.godwit = self.start_godwit(CONFIG, nodes=self.NODES, files={"users": users}, rules="allow authenticated any #\n")
        self.sender = self.amqp("sender", -1).sender()

    def amqp(self, user, node=0):
        return self.enterContext(AmqpClient(self.godwit.ports_of("amqp", self.godwit.nodes[node])[0], (user, SECRET)))

    def send(self, messages):
        deliveries = [self.sender.start(body, address=topic) for topic, body in messages]
        self.assertEqual(set(map(self.sender.outcome, deliveries)), {"accepted"})

    def fill(self, messages, ahead):
        """Sends the messages, and waits until the gateway has been given `ahead` of them."""
        def given():
            return self.godwit.metric("godwit_publish_sent_total", qos="1")

        before = given()
        self.send(messages)
        self.godwit.wait(lambda: given() >= before + ahead, "the gateway to read ahead")

    def deny(self, user, topics):
        self.godwit.ctl("rules", "set", user, f"deny user {user} subscribe {topics}")

    def check_group(self, user, durable):
        address, jobs = f"$share/g/{user}/#", range(40)
        member = self.amqp(user).receiver(address, durable, MEMBER_WINDOW)
        self.fill([(f"{user}/open", "first")] * MEMBER_WINDOW, MEMBER_WINDOW)
        for _ in range(MEMBER_WINDOW - 1):
            member.receive().settle(credit=0)
        member.receive()  # While this one is unsettled, the member gives nothing back for its lack of credit.
        self.fill([(f"{user}/closed", job) for job in jobs], MEMBER_WINDOW // 2)  # A group gets its credit back in parts.
        other = self.amqp("other", -1).receiver(address)
        self.deny(user, f"{user}/closed")
        member.link.flow(1)
        member.client.flush()
        self.assertEqual(sorted(other.receive().settle().payload for _ in jobs), list(jobs))
        other.detach(closed=True)
        self.godwit.ctl("rules", "remove", user)  # In a cluster, a member needs the right to all topics of its group.
        self.send([(f"{user}/open", "mark")])
        self.assertEqual(member.receive().payload, "mark")

    def test_the_messages_of_a_denied_member_go_to_another(self):
        for user, durable in (("plain", None), ("durable", "q")):
            with self.subTest(user):
                self.check_group(user, durable)

    def test_a_partial_deny_keeps_the_other_topics_in_order(self):
        messages = [(f"d/{number % 1000}/{'open' if number % 1000 % 3 else 'closed'}", number) for number in range(2000)]
        receiver = self.amqp("durable").receiver("d/#", "q", credit=0)
        self.fill(messages, WINDOW)
        self.deny("durable", "d/+/closed")
        self.send([mark := ("d/mark/open", "mark")])
        receiver.link.flow(100)
        for expected in [one for one in messages if one[0].endswith("open")] + [mark]:
            message = receiver.receive().settle()
            self.assertEqual((message.topic, message.payload), expected)


class ThreeNodes(OneNode):
    NODES = 3
    test_a_partial_deny_keeps_the_other_topics_in_order = None


if __name__ == "__main__":
    unittest.main()
