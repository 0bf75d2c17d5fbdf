"""A queue that refuses loses nothing that was acknowledged, and another makes dead letters of what it drops."""

import random
import shutil
import time
import unittest
from unittest import mock

from connectors.traffic import Publisher
from kit import amqp, coap
from kit import mqtt_packets as mqtt
from kit.broker import TOP, run, table, wait_until
from kit.http_door import DoorClient
from kit.members import KEPT, MembersTest, alone, lose_disk
from kit.raw_client import RawClient

QUOTA_EXCEEDED, NOT_AUTHORIZED = 0x97, 0x87
TABLES = (table("[queue]", client_id="archive", when_full="refuse")
          + table("[queue]", client_id="tiny", when_full="refuse", messages_max=1)
          + table("[queue]", client_id="writer", dead_letters=True, messages_max=2)
          + table("[queue]", client_id="long", dead_letters=True))


class FullQueues(MembersTest):
    def start_with_tables(self, count, rules=None):
        file = self.new_folder() / "godwit.toml"
        file.write_text(TABLES, encoding="utf-8")
        if rules:
            file.with_name("rules").write_text(rules, encoding="utf-8")
        nodes = self.make_nodes({"access.rules_file": file.with_name("rules")} if rules else None)[:count]
        for node in nodes:
            node.command = (node.command if count > 1 else alone(node.command)) + ["--config", str(file)]
        self.start(*nodes)
        self.wait_until_ready(*nodes)
        return nodes

    def connected(self, node, name, *filters, version=mqtt.V5, **settings):
        def attempt():
            client = self.enterContext(RawClient(node.ports.mqtt, version=version))
            return client.connect(name, keep_alive=0, **settings).reason == 0 and client

        client = self.wait(attempt, f"a connection of {name}")
        if filters:
            self.assertEqual(client.subscribe(*filters, qos=1), [1] * len(filters))
        return client

    def restart(self, *nodes):
        for node in nodes:
            node.kill()
        self.start(*nodes)
        self.wait_until_ready(*nodes)

    def check_refusal(self, entry, nodes):
        self.connected(nodes[0], "archive", "t/#", **KEPT).disconnect()
        publisher = Publisher([entry.ports.mqtt])
        publisher.send([("t/1", b"%d" % number) for number in range(12_000)], may_be_refused=True)
        self.assertGreaterEqual(len(publisher.acknowledged), 9_000)
        self.assertEqual({reason for _, reason in publisher.refused}, {QUOTA_EXCEEDED})
        self.assertGreaterEqual(entry.metric("godwit_publishes_queue_full_total"), len(publisher.refused))
        self.restart(*nodes)
        for node in nodes:
            client = self.connected(node, "")
            self.assertEqual([client.publish(topic, qos=1) for topic in ("other", "t/2")], [0, QUOTA_EXCEEDED])
            client.send_publish("t/2", qos=2, dup=True)
            self.assertEqual(client.expect(mqtt.PUBREC).reason, QUOTA_EXCEEDED)
        reader = self.connected(entry, "archive", **KEPT)
        missing = {payload for _, payload in publisher.acknowledged}
        while missing:
            missing.discard(reader.receive_message().payload)
        self.wait(lambda: client.publish("t/2", qos=1) == 0, "the end of the refusal")

    def check_letters(self, entry, storage):
        reader = self.connected(entry, "reader", "$dead/#")
        publisher = self.connected(entry, "")
        self.connected(storage, "writer", "w", **KEPT).disconnect()
        large = random.randbytes(300_000)
        own = {"content_type": "x", "message_expiry_interval": 3600}
        for payload in (large, b"2" * 500, b"3"):
            self.assertEqual(publisher.publish("w", payload, qos=1, properties=own), 0)
        letter = reader.receive_message()
        self.assertEqual((letter.topic, letter.payload), ("$dead/queue_full/w", large))
        added = dict(letter.properties.pop("user_property"))
        self.assertEqual((letter.properties, added["godwit-dead-session"]), ({"content_type": "x"}, "writer"))
        self.assertAlmostEqual(int(added["godwit-dead-time"]) / 1000, time.time(), delta=3600)
        writer = self.connected(entry, "writer", clean=False, properties={"maximum_packet_size": 200})
        self.assertEqual(reader.receive_message().topic, "$dead/too_large/w")
        writer.cut()
        self.assertEqual(reader.receive_message().topic, "$dead/session_ended/w")

        self.connected(storage, "long", "l", **KEPT).disconnect()
        payloads = [b"%04d" % number * 1000 for number in range(600)]  # These need three slices.
        Publisher([entry.ports.mqtt]).send([("l", payload) for payload in payloads])
        cleared = run("ctl", "queues", "clear", "long", "--directory", str(storage.folder))
        self.assertEqual(cleared.returncode, 0, cleared.stderr)
        self.assertCountEqual([reader.receive_message().payload for _ in payloads], payloads)

    def test_one_node(self):
        [node] = self.start_with_tables(1)
        self.check_letters(node, node)
        self.assertEqual(node.metric("godwit_dead_letters_total"), 603)
        self.check_refusal(node, [node])

    def test_three_nodes(self):
        nodes = self.start_with_tables(3)
        self.check_refusal(nodes[1], nodes)

    def test_through_an_edge_node(self):
        nodes = self.start_with_tables(3)
        [edge] = self.start_edges(nodes[0], 1)
        self.check_letters(edge, nodes[0])
        self.check_refusal(edge, [edge])

    def test_a_clean_session_refuses_each_kind_of_publisher_until_it_ends(self):
        [node] = self.start_with_tables(1)
        reader = self.connected(node, "tiny", "t", properties={"receive_maximum": 1})
        client = self.connected(node, "")
        self.assertEqual([client.publish("t", qos=qos) for qos in (1, 1, 2)], [0, 0, QUOTA_EXCEEDED])
        for wish, told in ((1, {"reason_string": "the queue of a subscriber is full"}), (0, {})):
            asker = self.connected(node, "", properties={"request_problem_information": wish})
            asker.send_publish("t", qos=1)
            answer = asker.expect(mqtt.PUBACK)
            self.assertEqual((answer.reason, answer.properties), (QUOTA_EXCEEDED, told))
        for qos, dup in ((1, False), (2, True)):
            old = self.connected(node, "old", version=mqtt.V311, clean=False)
            old.send_publish("t", qos=qos, dup=dup)
            self.assertEqual(old.expect_closed(), [])
        reader.cut()
        self.wait(lambda: client.publish("t", qos=1) == 0, "the end of the refusal")

    def test_a_resend_passes_if_it_was_accepted_or_its_client_has_to_drain_a_queue(self):
        [node] = self.start_with_tables(1)
        self.connected(node, "tiny", "t", **KEPT).disconnect()
        for number, dup, reason in ((7, False, 0), (8, True, QUOTA_EXCEEDED), (7, True, 0)):
            client = self.connected(node, "sender", **KEPT)
            client.send_publish("t", qos=2, dup=dup, number=number)
            self.assertEqual(client.expect(mqtt.PUBREC).reason, reason)
        client.acknowledge(mqtt.PUBREL, 7)
        self.assertEqual(client.expect(mqtt.PUBCOMP).reason, 0)
        old = self.connected(node, "archive", version=mqtt.V311, clean=False)
        old.send_publish("t", b"old", qos=1, dup=True)
        old.expect(mqtt.PUBACK)
        reader = self.connected(node, "tiny", **KEPT)
        self.assertEqual([reader.receive_message().payload for _ in range(2)], [b"", b"old"])

    def check_answers_before_a_close(self, count):
        node = self.start_with_tables(count)[-1]
        self.connected(node, "tiny", "t", **KEPT).disconnect()
        reader = self.connected(node, "reader", "free", **KEPT)
        filler = self.connected(node, "")
        self.wait(lambda: filler.publish("t", qos=1) == QUOTA_EXCEEDED, "a full queue")
        for earlier, answer in ((1, mqtt.PUBACK), (2, mqtt.PUBREC)):
            for refused, dup in ((1, False), (2, False), (2, True)):
                with self.subTest(earlier=earlier, refused=refused, dup=dup):
                    old = self.connected(node, f"old{earlier}{refused}{dup}", version=mqtt.V311, clean=False)
                    burst = []
                    with mock.patch.object(old, "send", burst.append):  # One write is read in one turn.
                        numbers = [old.send_publish("free", b"before", qos=earlier) for _ in range(3)]
                        old.send_publish("t", qos=refused, dup=dup)
                        old.send_publish("free", b"after", qos=1)
                    old.send(b"".join(burst))
                    self.assertEqual([(one.kind, one.packet_id) for one in old.expect_closed()],
                                     [(answer, number) for number in numbers])
        filler.publish("free", b"end", qos=1)
        self.assertCountEqual([reader.receive_message().payload for _ in range(19)], [b"before"] * 18 + [b"end"])

    def test_a_node_closes_a_refused_client_after_the_answers_to_its_earlier_publishes(self):
        self.check_answers_before_a_close(1)

    def test_so_does_a_cluster(self):
        self.check_answers_before_a_close(3)

    def test_no_queue_stops_topics_that_its_client_may_not_see(self):
        [node] = self.start_with_tables(1, "allow everyone any own/#\n")
        self.assertEqual(self.connected(node, "tiny").subscribe("#", "own/#", qos=1), [NOT_AUTHORIZED, 1])
        self.connected(node, "other", "#")

    def test_the_store_of_a_release_refuses_only_after_its_level_is_raised(self):
        [node] = self.start_with_tables(1)
        lose_disk(node)
        golden = self.new_folder()
        shutil.unpack_archive(TOP / "tests/data/golden/2cb411c-alone.tar.xz", golden)
        shutil.move(next(golden.rglob("FORMAT")).parent, node.folder)
        node.start()
        self.wait_until_ready(node)
        client = self.connected(node, "")
        self.connected(node, "tiny", "t", **KEPT).disconnect()
        self.wait_for_event(node, "queue_rule_ignored", client="tiny")
        self.assertEqual([client.publish("t", qos=1) for _ in range(3)], [0, 0, 0])
        self.assertEqual(run("cluster", "raise-level", "--directory", str(node.folder)).returncode, 0)
        self.connected(node, "tiny", **KEPT).disconnect()
        self.assertEqual([client.publish("t", qos=1) for _ in range(2)], [0, QUOTA_EXCEEDED])

    def test_no_client_writes_a_letter(self):
        [node] = self.start_with_tables(1)
        writer = self.connected(node, "")
        # Clients keep the topics until the first reservation is stored.
        wait_until(lambda: writer.publish("$dead/expired/t", qos=1) == NOT_AUTHORIZED, "the reservation")
        with RawClient(node.ports.mqtt) as client:
            self.assertEqual(client.connect(will=mqtt.Will("$dead/expired/t", b"")).reason, NOT_AUTHORIZED)


class OtherProtocols(amqp.AmqpTest):
    def test_each_hears_of_the_refusal_also_without_a_disk(self):
        listeners = amqp.LISTENER + coap.LISTENER + table("listener.http", bind="127.0.0.1:0")
        self.broker = self.start_open_broker(config=TABLES + table("storage", enabled=False) + listeners)
        with RawClient(self.broker.port) as client:
            client.connect("tiny", **KEPT)
            client.subscribe("t", qos=1)
            client.disconnect()
        door = self.enterContext(DoorClient(self.broker.ports_of("http_door")[0]))
        device = self.enterContext(coap.Device(self.broker.ports_of("coap")[0]))
        wait_until(lambda: door.topic("POST", "t", b"x").status == 429, "the refusal")
        device.request(coap.POST, "/ps/t", b"x").expect("4.29")
        self.assertEqual(self.amqp().sender("t").send(b"x"), "released")
        self.assertEqual(self.broker.metric("godwit_publishes_queue_full_total"), 3)
        self.assertEqual(self.broker.metric("godwit_messages_dropped_total"), 0)


if __name__ == "__main__":
    unittest.main()
