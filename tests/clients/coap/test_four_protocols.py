"""A message enters by MQTT, HTTP, CoAP or AMQP and leaves by each of them unchanged, also when a node dies."""

import collections
import contextlib
import itertools
import unittest

from coap_nodes import CoapClusterTest
from kit import amqp, coap, http_door
from kit import mqtt_packets as mqtt
from kit.broker import wait_until
from kit.members import KEPT

TOPIC = "plant/line.7/state"
TYPES = {42: "application/octet-stream", 60: "application/cbor", 110: "application/senml+json", 23: "image/png"}
FORMATS = {name: number for number, name in TYPES.items()}


class FourProtocols(CoapClusterTest):
    """Each `send_…` returns whether its message was confirmed. Each `read_…` opens a durable subscription,
    and returns an iterator of its payloads with their content types."""

    def send_mqtt(self, node, payload, content_type):
        return self.admitted(node, "").publish(TOPIC, payload, qos=1, properties={"content_type": content_type}) == 0

    def read_mqtt(self, node):
        client = self.admitted(node, "reader", **KEPT)
        client.send_subscribe(TOPIC, qos=1)
        client.expect_past_messages(mqtt.SUBACK)
        return ((one.payload, one.properties["content_type"]) for one in iter(client.receive_message, None))

    def send_http(self, node, payload, content_type):
        with http_door.DoorClient(self.cluster.port_of(node, "http_door")) as door:
            return door.topic("POST", TOPIC, payload, {"Content-Type": content_type}).status == 200

    def read_http(self, node):
        port = self.cluster.port_of(node, "http_door")

        def fetch(**query):
            return http_door.insist(port, "POST", "/v1/queues/reader", filter=TOPIC, **query).expect(200).json()

        def messages(batch):
            while True:
                yield from ((http_door.payload_of(one), one["content_type"]) for one in batch["messages"])
                batch = fetch(ack=batch["ack"], wait=300)

        return messages(fetch())

    def send_coap(self, node, payload, content_type):
        return self.device(node).request(coap.POST, f"/ps/{TOPIC}", payload, format=FORMATS[content_type]).code == "2.04"

    def read_coap(self, node):
        device = self.device(node)
        device.observe(f"/ps/{TOPIC}?client=reader")
        return ((one.expect("2.05").payload, TYPES[one.number("format")]) for one in iter(device.notification, None))

    def link(self, node, attach):
        """Returns an AMQP link, and tries again while an election is under way."""

        def attempt():
            with contextlib.suppress(amqp.Ended):
                return attach(self.enterContext(amqp.AmqpClient(self.cluster.port_of(node, "amqp"))))

        return wait_until(attempt, "an AMQP link")

    def send_amqp(self, node, payload, content_type):
        return self.link(node, lambda client: client.sender(TOPIC)).send(payload, content_type=content_type) == "accepted"

    def read_amqp(self, node):
        receiver = self.link(node, lambda client: client.receiver(TOPIC, durable="reader"))
        return ((one.settle().payload, str(one.message.content_type)) for one in iter(receiver.receive, None))

    def send_by_each(self, nodes, label):
        senders = (self.send_mqtt, self.send_http, self.send_coap, self.send_amqp)
        for send, node, content_type in zip(senders, itertools.cycle(nodes), FORMATS):
            message = (f"{label} {send.__name__}".encode() + http_door.BINARY, content_type)
            wait_until(lambda: send(node, *message), f"the success of {send.__name__}")
            self.sent.add(message)

    def read_by_each(self, nodes):
        readers = (self.read_mqtt, self.read_http, self.read_coap, self.read_amqp)
        return {read.__name__: read(node) for read, node in zip(readers, itertools.cycle(nodes))}

    def expect_all(self, readers):
        for name, messages in readers.items():
            with self.subTest(name):
                while self.found[name] != self.sent:
                    self.assertIn(message := next(messages), self.sent)
                    self.found[name].add(message)

    def test_in_by_each_and_out_by_each_while_a_node_dies(self):
        self.sent, self.found = set(), collections.defaultdict(set)
        victim, *survivors = self.start_cluster(http_door.LISTENER + amqp.LISTENER)
        readers = self.read_by_each([victim])
        self.send_by_each(survivors, "early")
        self.expect_all(readers)
        self.send_by_each([victim], "just before the death")
        self.cluster.kill(victim)
        self.send_by_each(survivors, "after the death")
        self.expect_all(self.read_by_each(survivors[::-1]))


if __name__ == "__main__":
    unittest.main()
