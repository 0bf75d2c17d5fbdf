"""What a new node acknowledges enters the connectors of its file, from the first message on."""

import contextlib
import os
import pathlib
import time
import unittest

from connectors.harness import ConnectorTest, connector
from connectors.targets.webhook import Webhook
from kit import coap
from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS
from kit.raw_client import RawClient

NOT_AUTHORIZED = 0x87
LETTER = "$dead/expired/t"
LETTERS = '[[queue]]\nclient_id = "tiny"\ndead_letters = true\n'
TOPICS = [f"t/{number}" for number in range(20)]  # They reach every part.


def udp_port_of(node):
    """Returns the port of the node's UDP socket once it is bound. The log names it only later."""
    process = pathlib.Path(f"/proc/{node.process.pid}")
    with contextlib.suppress(FileNotFoundError):
        sockets = {os.readlink(one) for one in (process / "fd").iterdir()}
        rows = [line.split() for line in (process / "net/udp").read_text().splitlines()[1:]]
        return next((int(row[1].split(":")[1], 16) for row in rows if f"socket:[{row[9]}]" in sockets), None)


class Start(ConnectorTest):
    def setUp(self):
        self.hook = self.enterContext(Webhook())
        self.table = connector("hook", "webhook", url=self.hook.url, out=["t/#"], parts=4)

    def launch(self, config, nodes=1):
        self.godwit = self.make_godwit(nodes)
        self.godwit.configure(config)
        for node in self.godwit.nodes:
            node.start()

    def send_first(self, port, topics):
        """Sends all packets as soon as the port is open, without a pause. Returns the codes of the PUBACKs."""
        client, deadline = None, time.monotonic() + DEADLINE_SECONDS
        while client is None:
            self.assertLess(time.monotonic(), deadline, "the port does not open")
            with contextlib.suppress(ConnectionRefusedError):
                client = self.enterContext(RawClient(port))
        client.send(mqtt.Connect(client_id="", version=mqtt.V5).encode())
        for topic in topics:
            client.send_publish(topic, topic.encode(), qos=1)
        self.assertEqual(client.expect(mqtt.CONNACK).reason, 0)
        return [client.expect(mqtt.PUBACK).reason for _ in topics]

    def check_first_messages(self, port):
        self.assertEqual(self.send_first(port, [LETTER, *TOPICS]), [NOT_AUTHORIZED] + [0] * len(TOPICS))
        self.expect_all_topics()

    def expect_all_topics(self):
        self.godwit.wait(lambda: set(self.hook.payloads()) == {topic.encode() for topic in TOPICS}, "all messages")
        self.assertEqual(self.godwit.events("ready_without_connector"), [])

    def test_the_first_client_of_a_single_node(self):
        self.launch(self.table)
        self.check_first_messages(self.godwit.port)

    def test_the_first_datagrams_of_a_single_node(self):
        self.launch(coap.LISTENER + self.table)
        device = self.enterContext(coap.Device(self.godwit.wait(lambda: udp_port_of(self.godwit.nodes[0]), "a UDP port")))
        for topic in TOPICS:
            device.request(coap.POST, f"/ps/{topic}", topic.encode()).expect("2.04")
        self.expect_all_topics()

    def test_a_changed_filter_holds_for_the_first_client(self):
        self.godwit = self.start_godwit(self.table.replace("t/#", "other"))
        self.godwit.stop()
        self.godwit.configure(self.table)
        self.godwit.nodes[0].start()
        self.check_first_messages(self.godwit.port)

    def test_the_first_client_writes_no_dead_letter(self):
        self.launch(LETTERS)
        self.assertEqual(self.send_first(self.godwit.port, [LETTER]), [NOT_AUTHORIZED])

    def test_the_first_ready_node_of_a_cluster(self):
        self.launch(self.table, nodes=3)
        ready = self.godwit.wait(lambda: [node for node in self.godwit.nodes if node.is_ready()], "a ready node")
        self.check_first_messages(ready[0].ports.mqtt)

    def test_a_blocked_connector_does_not_hold_the_start(self):
        self.godwit = self.start_godwit()
        with RawClient(self.godwit.port) as client:
            client.connect()
            self.assertEqual(client.publish("$dead/kept", b"x", qos=1, retain=True), 0)
        self.godwit.stop()
        self.godwit.configure(self.table)
        self.godwit.start()
        self.assertIn("$dead/kept", self.godwit.expect_status("hook", state="blocked")["last_error"])
        self.assertEqual(self.godwit.events("ready_without_connector"), [])


if __name__ == "__main__":
    unittest.main()
