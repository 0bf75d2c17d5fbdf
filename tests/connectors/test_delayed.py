"""A message to $delayed/SECONDS/TOPIC is on disk at its acknowledgement, and comes once and never early."""

import collections
import time
import unittest

from connectors.harness import ConnectorTest
from connectors.past import DELAYED, history, pairs_of, take
from connectors.steering import SteeredCluster, SteeredNode
from kit import mqtt_packets as mqtt
from kit.node_set import example_of
from kit.raw_client import Closed, RawClient

INVALID, NOT_AUTHORIZED, QUOTA = 0x90, 0x87, 0x97
KEPT = {"clean": False, "properties": {"session_expiry_interval": 3600}}


class Delayed(ConnectorTest):
    def waiting(self):
        return self.godwit.ctl("delayed", "list", "--limit", "0", "--json")["items"]

    def test_every_qos_comes_after_its_delay_to_clients_histories_and_the_retained_store(self):
        for nodes in (1, 3):
            with self.subTest(nodes=nodes):
                self.godwit = self.start_godwit(example_of("delayed.md") + history(out=["cmd/#"]), nodes)
                self.godwit.expect_status("week", is_subscribed=True)
                listener = self.client(self.godwit.ports[-1], "cmd/#", "$delayed/#")
                began = time.monotonic()
                for number, (qos, login) in enumerate(((0, {}), (1, {}), (2, {}), (2, {"client_id": "kept", **KEPT}))):
                    self.assertFalse(self.client(self.godwit.port, **login).publish(f"$delayed/1/cmd/{number}", b"on", qos, True))
                topics = [listener.receive_message().topic]
                self.assertGreater(time.monotonic() - began, 1)
                topics += [listener.receive_message().topic for _ in range(3)]
                listener.expect_silence()
                wanted = [f"cmd/{number}" for number in range(4)]
                self.assertCountEqual(topics, wanted)
                reader = self.client(self.godwit.port)
                reader.subscribe("$history/week/first/#")
                self.assertCountEqual(pairs_of(take(reader, 4)), [(topic, b"on") for topic in wanted])
                self.godwit.wait(lambda: len(self.godwit.ctl("retained", "list", "--filter", "cmd/#", "--json")["items"]) == 4, "the retained messages")
                self.godwit.stop()

    def test_they_outlast_a_stop_and_kills_and_hold_no_client_back(self):
        self.godwit = self.start_godwit(DELAYED, 3)
        collector = self.collect(self.godwit, "cmd/#")
        large = bytes(range(256)) * 8_000
        device = self.client(self.godwit.port, client_id="device", **KEPT)
        self.assertEqual(device.publish("$delayed/600/cmd/late", b"late", 1), 0)
        self.godwit.publish([(f"$delayed/6/cmd/{number % 5}", b"%d" % number) for number in range(500)] + [("$delayed/6/cmd/large", large)])
        self.godwit.stop()
        self.godwit.start()
        self.client(self.godwit.port, client_id="device", **KEPT)
        for node in self.godwit.nodes:
            self.godwit.kill(node)
        self.godwit.start()

        # On a slow machine a kill meets deliveries, which QoS 1 repeats with the same packet id.
        def deliveries():
            return dict.fromkeys((one.packet_id, one.topic, one.payload) for one in list(collector.messages))

        self.godwit.wait(lambda: len(deliveries()) >= 501 and len(self.waiting()) == 1, "the messages")
        got = collections.defaultdict(list)
        for _, topic, payload in deliveries():
            got[topic].append(payload)
        self.assertEqual(got, {f"cmd/{at}": [b"%d" % number for number in range(at, 500, 5)] for at in range(5)} | {"cmd/large": [large]})

    def test_bad_delays_and_a_full_store_are_refused(self):
        self.godwit = self.start_godwit('[delayed]\nmessages_max = 20\nbytes_max = "64 KiB"\n')
        device = self.client(self.godwit.port)
        for topic in ("3153600000/a", "9" * 30 + "/a", "4294968/a", "-1/a", "1.5/a", "a", "5", "5/", "/a", "1/$delayed/1/a", "1/$share/g/a"):
            self.assertEqual(device.publish("$delayed/" + topic, qos=1), INVALID, topic)
        self.assertEqual(device.publish("$delayed/1/$SYS/broker/version", qos=1), NOT_AUTHORIZED)
        with RawClient(self.godwit.port, version=mqtt.V311) as old, self.assertRaises((Closed, ConnectionError)):
            old.connect("old")
            old.publish("$delayed/3153600000/a", qos=1)
        self.assertEqual(device.publish("$delayed/600/a", bytes(70_000), 1), QUOTA)
        for _ in range(30):
            device.send_publish("$delayed/600/a", b"x", 1)
        self.assertEqual([device.expect(mqtt.PUBACK).reason for _ in range(30)].count(0), 20)
        self.assertEqual((len(self.waiting()), self.godwit.nodes[0].metric("godwit_delayed_messages")), (20, 20))
        self.godwit.ctl("delayed", "cancel", self.waiting()[0]["id"])
        self.godwit.wait(lambda: device.publish("$delayed/600/a", qos=1) == 0, "room")

    def test_the_rules_count_at_both_times(self):
        rules = "allow anonymous publish $delayed/#\nallow anonymous subscribe #\nallow anonymous publish cmd/b\n"
        config = DELAYED + '[access]\nrules_file = "rules"\n'
        self.godwit = self.start_godwit(config, files={"rules": rules + "allow anonymous publish cmd/a\n"})
        device = self.client(self.godwit.port, "cmd/#")
        self.assertEqual([device.publish(f"$delayed/3/cmd/{one}", qos=1) for one in "abc"], [0, 0, NOT_AUTHORIZED])
        self.godwit.write("rules", rules)
        self.godwit.reload(config)
        self.assertEqual(device.receive_message().topic, "cmd/b")
        self.godwit.wait(lambda: self.godwit.nodes[0].metric("godwit_delayed_denied_total") == 1, "the denial")
        device.expect_silence()

    def test_without_the_option_the_topic_is_an_ordinary_one_and_the_log_says_so(self):
        self.godwit = self.start_godwit()
        listener = self.client(self.godwit.port, "$delayed/#")
        self.godwit.publish([("$delayed/600/a", b"x")])
        self.assertEqual(listener.receive_message().topic, "$delayed/600/a")
        self.godwit.wait(lambda: self.godwit.events("delayed_off"), "the warning")


class Administration(SteeredNode):
    def test_the_list_has_the_order_of_their_times_over_pages_and_one_is_cancelled(self):
        self.begin(DELAYED)
        for number in range(12):
            self.admin.publish(f"$delayed/{900 - 10 * number}/cmd/{number}", str(number), qos=1)
        items = self.admin.items("/delayed", limit=5)
        self.assertEqual([one["message"]["topic"] for one in items], [f"cmd/{number}" for number in range(11, -1, -1)])
        [one] = self.admin.items("/delayed", filter="cmd/3")
        self.admin.call("DELETE", "/delayed/{id}", id=one["id"])
        self.assertEqual([self.admin.problem("DELETE", "/delayed/{id}", id=given).status for given in (one["id"], "x", "999-1", "0-", "0-" + "9" * 20)],
                         [404, 400, 400, 400, 400])
        self.assertEqual(self.admin.problem("POST", "/publish", topic="$delayed/soon/a", payload="x").status, 409)
        self.godwit.kill()
        self.godwit.start()
        self.assertEqual(len(self.admin.items("/delayed")), 11)


class AtAnEdge(SteeredCluster):
    def test_an_edge_node_learns_of_the_limit(self):
        self.begin("[delayed]\nmessages_max = 5\n")
        for number in range(5):
            self.admin_at(self.nodes[0]).publish(f"$delayed/600/cmd/{number}", qos=1)
        self.wait(lambda: self.node.metric("godwit_delayed_messages") == 5, "the count at the edge")
        self.assertEqual(self.connected(self.node, "device").publish("$delayed/1/a", qos=1), QUOTA)
        self.ctl("delayed", "cancel", self.admin.items("/delayed")[0]["id"])
        self.assertEqual(len(self.admin.items("/delayed")), 4)


if __name__ == "__main__":
    unittest.main()
