"""Shared subscriptions and unsubscribing follow JMS, and what 0.3.0 has stored is still found."""

import pathlib
import tempfile
import unittest

from proton import Terminus

from jms import JmsTest, consumer, durable, look_up, take, unsubscribe
from kit.amqp import LISTENER
from kit.http_door import SMALL_STORE
from kit.released import THIRD_RELEASE, release_in

BODIES = list(range(100))
SHARED, GLOBAL = ("topic", "shared"), ("topic", "shared", "global")


class Scenarios:
    """`at` returns a connection, in a cluster to another node each time."""

    def test_two_containers_have_two_subscriptions_of_one_name(self):
        receivers = [durable(self.at(name), "sub", "t", *SHARED) for name in ("billing", "audit")]
        receivers += [consumer(self.at(name), "t", *SHARED, name="sub|volatile1") for name in ("billing", "audit")]
        sender = self.at().sender("t")
        self.send(sender, BODIES)
        for receiver in receivers:
            self.assertCountEqual(take(receiver, len(BODIES)), BODIES)

    def test_a_global_subscription_goes_on_under_a_new_container(self):
        first = durable(self.at("ID:1"), "billing|global", "t", *GLOBAL)
        sender = self.at().sender("t")
        self.send(sender, BODIES)
        accepted = take(first, 10)
        first.detach()
        self.send(sender, ["later"])
        second = durable(self.at("ID:2"), "billing|global", "t", *GLOBAL)
        self.assertCountEqual(accepted + take(second, 91), BODIES + ["later"])

    def test_unsubscribing_ends_a_subscription_with_its_backlog(self):
        sender = self.at().sender("t")
        for name, capabilities, containers in (("own", ["topic"], "aaa"), ("sub", SHARED, "bbb"), ("all|global", GLOBAL, "cde")):
            with self.subTest(name):
                durable(self.at(containers[0]), name, "t", *capabilities).detach()
                self.send(sender, ["old"])
                unsubscribe(self.at(containers[1]), name)
                self.assertEqual(self.ended(look_up, self.at(containers[1]), name).name, "amqp:not-found")
                self.assertEqual(self.rest_of(durable(self.at(containers[2]), name, "t", *capabilities), sender), [])


class ThreeNodes(Scenarios, JmsTest):
    def setUp(self):
        self.nodes = list(self.start_cluster())

    def at(self, container="test"):
        self.nodes.append(self.nodes.pop(0))
        return self.amqp(self.nodes[0], container=container)


class OneNode(Scenarios, JmsTest):
    def setUp(self):
        self.start_amqp()

    def at(self, container="test"):
        return self.amqp(container=container)

    def test_the_links_of_one_subscription_share_its_messages(self):
        client = self.at()
        for receivers in ([durable(client, name, "t", *SHARED) for name in ("sub", "sub|2")],
                          [consumer(self.at(name), "u", *GLOBAL, name="sub|global-volatile1") for name in "ab"],
                          [consumer(self.at(name), "v", "shared", name="sub") for name in "ab"]):
            self.send(self.at().sender(receivers[0].link.source.address), BODIES)
            first, second = self.take_together(receivers, len(BODIES))
            self.assertCountEqual(first + second, BODIES)

    def test_a_lookup_that_only_detaches_or_is_of_another_container_ends_nothing(self):
        sender = self.at().sender("t")
        for name, capabilities in (("own", ["topic"]), ("sub", SHARED)):
            durable(self.at("a"), name, "t", *capabilities).detach()
            self.send(sender, ["kept"])
            look_up(self.at("a"), name).detach()
            self.assertEqual(self.ended(look_up, self.at("b"), name).name, "amqp:not-found")
            self.assertEqual(self.rest_of(durable(self.at("a"), name, "t", *capabilities), sender), ["kept"])

    def test_a_closing_detach_ends_a_shared_subscription(self):
        durable(self.at("a"), "all|global", "t", *GLOBAL).detach(closed=True)
        self.assertEqual(self.ended(look_up, self.at("b"), "all|global").name, "amqp:not-found")

    def test_a_subscription_with_a_consumer_outlives_an_unsubscribe(self):
        active, sender = durable(self.at("a"), "all|global", "t", *GLOBAL), self.at().sender("t")
        unsubscribe(self.at("b"), "all|global")
        active.detach()
        self.send(sender, ["kept"])
        self.assertEqual(self.rest_of(durable(self.at("c"), "all|global", "t", *GLOBAL), sender), ["kept"])


class Upgrade(JmsTest):
    def upgrade_with_backlog(self, attach):
        """Lets 0.3.0 store a subscription with messages in its session, and others in its group."""
        release = release_in(THIRD_RELEASE, pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        self.broker = self.make_broker(config=SMALL_STORE + LISTENER, flags=["--allow-anonymous"])
        self.broker.start(wrapper=["sh", "-c", 'shift; exec "$0" "$@"', str(release)])
        receiver, sender = attach(self.amqp()), self.amqp().sender("t")
        self.send(sender, BODIES[:50])
        receiver.receive()
        receiver.detach()
        self.send(sender, BODIES[50:])
        self.broker.stop()
        self.broker.restart()
        return self.amqp()

    def test_a_subscription_of_a_container_goes_on_until_it_is_unsubscribed(self):
        client = self.upgrade_with_backlog(lambda old: durable(old, "sub", "t", *SHARED))
        receivers = [durable(client, name, "t", *SHARED) for name in ("sub", "sub|2")]
        sender = self.amqp().sender("t")
        self.send(sender, ["new"])
        first, second = self.take_together(receivers, len(BODIES) + 1)
        self.assertCountEqual(first + second, BODIES + ["new"])
        for receiver in receivers:
            receiver.detach()
        self.send(sender, ["old"])
        unsubscribe(client, "sub")
        self.assertEqual(self.rest_of(durable(client, "sub", "t", *SHARED), sender), [])

    def test_a_global_subscription_goes_on(self):
        def attach(client):
            return durable(client, "all|global", "t", *GLOBAL)
        self.assertCountEqual(take(attach(self.upgrade_with_backlog(attach)), len(BODIES)), BODIES)

    def test_a_durable_link_that_said_queue_goes_on(self):
        def attach(client):
            return durable(client, "w", "t", "queue", mode=Terminus.DIST_MODE_MOVE)
        self.assertEqual(take(attach(self.upgrade_with_backlog(attach)), len(BODIES)), BODIES)


if __name__ == "__main__":
    unittest.main()
