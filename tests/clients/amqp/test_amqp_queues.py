"""A link that asks for a queue gets one that keeps its messages until a worker comes."""

import signal
import unittest

from guarded import ANN, BOB, RULES, GuardedTest
from jms import TO_QUEUE, TO_TOPIC, JmsTest, browser, consumer, durable, producer, take
from kit.broker import table, wait_until
from kit.raw_client import RawClient

BODIES = list(range(20))
KEEPER = "$amqp/$kept/ann/queue/fleet%2forders"
SHORT = table("limits", queue_messages_max=20)


def fill(sender):
    """Returns the bodies that are accepted before the first is not."""
    for body in range(100):
        if sender.send(body) != "accepted":
            return list(range(body))
    raise AssertionError("the queue has accepted five times its limit")


class OneNode(JmsTest):
    def test_sender_and_receiver_use_the_same_address(self):
        self.start_amqp()
        sender = self.amqp().sender("$queue/orders")
        self.send(sender, BODIES)
        self.assertEqual(self.rest_of(self.amqp().receiver("$queue/orders"), sender), BODIES)

    def test_later_senders_change_no_order(self):
        for strategy in ("round_robin", "hash_topic"):
            with self.subTest(strategy):
                self.start_amqp(table("mqtt", shared_subscriptions=strategy))
                for body in BODIES:
                    client = self.amqp()
                    self.send(producer(client, "orders", "queue"), [body])
                    client.close()
                self.assertEqual(take(consumer(self.amqp(), "orders", "queue"), len(BODIES)), BODIES)

    def test_each_message_goes_to_one_worker(self):
        self.start_amqp()
        workers = [consumer(self.amqp(), "orders", "queue", credit=1) for _ in range(2)]
        self.send(producer(self.amqp(), "orders", "queue"), BODIES)
        for worker in workers:
            worker.wait(lambda one=worker: one.arrived)
        first, second = self.take_together(workers, len(BODIES))
        self.assertCountEqual(first + second, BODIES)

    def test_a_queue_outlives_its_worker_and_a_kill_of_the_node(self):
        self.start_amqp()
        worker = consumer(self.amqp(), "orders", "queue")
        self.send(self.amqp().sender("orders"), BODIES)
        worker.receive()
        worker.detach(closed=True)
        self.broker.signal(signal.SIGKILL)
        self.broker.join()
        self.broker.restart()
        self.assertCountEqual(take(consumer(self.amqp(), "orders", "queue"), len(BODIES)), BODIES)

    def test_a_producer_without_a_destination_names_it_in_each_message(self):
        self.start_amqp()
        sender = producer(self.amqp(), None)
        self.send(sender, ["topic"], address="orders", annotations=TO_TOPIC)
        self.send(sender, ["annotated"], address="orders", annotations=TO_QUEUE)
        self.send(sender, ["prefixed"], address="$queue/jobs")
        self.assertEqual(take(consumer(self.amqp(), "orders", "queue"), 1), ["annotated"])
        self.assertEqual(take(consumer(self.amqp(), "jobs", "queue"), 1), ["prefixed"])

    def test_a_settled_message_is_kept_too(self):
        self.start_amqp()
        sender = producer(self.amqp(), "orders", "queue")
        sender.start("settled", settled=True)
        self.send(sender, ["unsettled"])
        self.assertEqual(take(consumer(self.amqp(), "orders", "queue"), 2), ["settled", "unsettled"])

    def test_a_browser_is_refused_and_takes_nothing(self):
        self.start_amqp()
        for address, capabilities, group in (("$queue/a", ["queue"], "$queue/a"), ("$share/g/b", [], "$share/g/b"),
                                             ("c", ["queue"], "$queue/c")):
            with self.subTest(address):
                self.amqp().receiver(group, durable="w", credit=0).detach()
                self.send(self.amqp().sender(group[-1]), BODIES)
                self.assertEqual(self.ended(browser, self.amqp(), address, *capabilities).name, "amqp:not-implemented")
                self.assertCountEqual(take(self.amqp().receiver(group, durable="w"), len(BODIES)), BODIES)
        browser(self.amqp(), "c", "topic")

    def test_a_connection_creates_no_more_than_its_limit(self):
        self.start_amqp(table("amqp", queues_max=2))
        self.send(self.amqp().sender("$queue/old"), [0])
        client = self.amqp()
        sender = client.sender()
        outcomes = [sender.send(1, address=f"$queue/{name}") for name in ("a", "b", "c", "old", "a")]
        self.assertEqual(outcomes, ["accepted"] * 2 + ["rejected amqp:resource-limit-exceeded"] + ["accepted"] * 2)
        self.assertIn("amqp.queues_max", self.ended(consumer, client, "d", "queue").description)
        wait_until(lambda: self.broker.metric("godwit_amqp_refusals_total", reason="too_many_queues") == 2, "two refusals")

    def test_a_full_queue_refuses_also_after_a_kill_and_loses_nothing(self):
        self.start_amqp(SHORT)
        accepted = fill(producer(self.amqp(), "orders", "queue"))
        self.assertEqual(len(accepted), 18)
        self.broker.signal(signal.SIGKILL)
        self.broker.join()
        self.broker.restart()
        with RawClient(self.broker.port) as device:
            device.connect()
            self.assertEqual([device.publish(topic, b"x", qos=1) for topic in ("orders", "other")], [0x97, 0])
        worker = consumer(self.amqp(), "orders", "queue")
        self.assertEqual(take(worker, len(accepted)), accepted)
        self.assertEqual(self.rest_of(worker, producer(self.amqp(), "orders", "queue")), [])

    def test_a_table_lets_a_full_queue_drop_its_oldest(self):
        self.start_amqp(SHORT + '[[group]]\nsubscription = "$share/$queue/*"\nwhen_full = "drop_oldest"\n')
        sender = producer(self.amqp(), "orders", "queue")
        self.send(sender, range(30))
        self.assertEqual(take(consumer(self.amqp(), "orders", "queue"), 20), list(range(10, 30)))

    def test_a_broker_that_keeps_no_sessions_serves_the_attached_workers(self):
        self.start_amqp(table("amqp", session_expiry_seconds=0))
        worker = consumer(self.amqp(), "orders", "queue")
        self.send(producer(self.amqp(), "orders", "queue"), BODIES)
        self.assertEqual(take(worker, len(BODIES)), BODIES)

    def test_an_empty_session_is_none_of_0_3_0(self):
        self.start_amqp()
        self.send(producer(self.amqp(), "orders", "queue"), BODIES)
        client = self.amqp(container="app")
        with RawClient(self.broker.port) as left_by_a_search:
            left_by_a_search.connect("$amqp//app/work", clean=False, properties={"session_expiry_interval": 600})
            left_by_a_search.disconnect()
        self.assertEqual(take(durable(client, "work", "orders", "queue", mode=0), len(BODIES)), BODIES)


class Guarded(JmsTest, GuardedTest):
    def keepers(self):
        return [name for name in self.admin.column("client_id", "/sessions") if name.startswith("$amqp/$kept/")]

    def start_with_publisher(self, config=""):
        self.start_guarded(config)
        self.broker.stop()
        self.broker.write("rules", "deny user bob subscribe fleet/#\n" + RULES)
        self.admin = type(self.admin)(self.broker.restart().http_port, self.token)

    def test_a_user_who_may_only_publish_creates_a_queue_but_cannot_read_it(self):
        self.start_with_publisher()
        bob = self.amqp(login=BOB)
        self.send(producer(bob, "fleet/orders", "queue"), BODIES)
        self.assertEqual(self.ended(lambda: take(consumer(bob, "fleet/orders", "queue"), 1)).name, "amqp:unauthorized-access")
        self.assertEqual(producer(self.amqp(login=BOB), "users/ann/x", "queue").send(1), "rejected amqp:unauthorized-access")
        wait_until(lambda: self.keepers() == [KEEPER.replace("ann", "bob")], "one keeper")
        self.assertEqual(take(consumer(self.amqp(login=ANN), "fleet/orders", "queue"), len(BODIES)), BODIES)

    def test_a_user_who_may_only_read_cannot_stop_the_publishers(self):
        self.start_guarded(SHORT)
        self.broker.stop()
        self.broker.write("rules", "deny user bob publish fleet/#\n" + RULES)
        self.broker.restart()
        consumer(self.amqp(login=BOB), "fleet/orders", "queue").detach(closed=True)
        self.send(self.amqp(login=ANN).sender("fleet/orders"), range(30))
        self.assertEqual(take(consumer(self.amqp(login=BOB), "fleet/orders", "queue"), 20), list(range(10, 30)))

    def test_with_an_option_only_a_worker_creates_a_queue(self):
        self.start_with_publisher(table("amqp", senders_create_queues=False))
        self.send(producer(self.amqp(login=BOB), "fleet/orders", "queue"), ["early"])
        consumer(self.amqp(login=ANN), "fleet/orders", "queue").detach(closed=True)
        self.send(producer(self.amqp(login=BOB), "fleet/orders", "queue"), BODIES)
        self.assertEqual(take(consumer(self.amqp(login=ANN), "fleet/orders", "queue"), len(BODIES)), BODIES)

    def test_a_worker_renews_its_queue_and_an_unused_one_expires(self):
        self.start_guarded(table("amqp", session_expiry_seconds=2))
        worker = consumer(self.amqp(login=ANN), "fleet/orders", "queue")
        self.send(producer(self.amqp(login=ANN), "fleet/unused", "queue"), [1])
        wait_until(lambda: self.keepers() == [KEEPER], "the end of the younger queue alone")
        worker.detach()
        wait_until(lambda: not self.keepers(), "the end of the other")


class ThreeNodes(JmsTest):
    def test_senders_at_all_nodes_fill_one_queue_in_order(self):
        nodes = self.start_cluster()
        for body in BODIES:
            self.send(producer(self.amqp(nodes[body % 3]), "orders", "queue"), [body])
        self.assertEqual(take(consumer(self.amqp(nodes[0]), "orders", "queue"), len(BODIES)), BODIES)

    def test_a_full_queue_refuses_at_all_nodes_and_loses_nothing(self):
        nodes = self.start_cluster(SHORT)
        accepted = [body for node in nodes for body in fill(producer(self.amqp(node), "orders", "queue"))]
        worker = consumer(self.amqp(nodes[0]), "orders", "queue")
        self.assertEqual(take(worker, len(accepted)), accepted)

    def test_senders_that_begin_together_lose_nothing(self):
        self.begin_together(BODIES)

    def test_a_crowd_of_senders_that_begins_together_is_accepted(self):
        self.begin_together(range(600))

    def begin_together(self, bodies):
        nodes = self.start_cluster()
        senders = [producer(self.amqp(nodes[body % 3]), "orders", "queue") for body in bodies]
        for sender, body in zip(senders, bodies):
            sender.delivery = sender.start(body)
        for sender in senders:
            sender.client.flush()
        self.assertEqual({sender.outcome(sender.delivery) for sender in senders}, {"accepted"})
        self.assertCountEqual(self.rest_of(consumer(self.amqp(nodes[1]), "orders", "queue"), senders[0]), bodies)


if __name__ == "__main__":
    unittest.main()
