"""Messages of QoS 0 go into the queues that take them, and the figures count them either way."""

import os
import unittest

from connectors.harness import ConnectorTest, connector
from connectors.targets.webhook import Webhook
from connectors.traffic import number_of, numbered
from kit import mqtt_packets as mqtt

MESSAGES = int(os.environ.get("GODWIT_CONNECTOR_MESSAGES", 100_000))
KEPT = {"clean": False, "properties": {"session_expiry_interval": 3600}}
NO_RETAINED_MESSAGES = 2 << 4  # The subscription option Retain Handling.


class Connectors(ConnectorTest):
    def start(self, nodes=1, **options):
        self.hook = self.enterContext(Webhook())
        self.godwit = self.start_godwit(
            connector("hook", "webhook", url=self.hook.url, out=["telemetry/#"], batch_messages_max=500, **options), nodes)
        return self.godwit.wait_until_up("hook")

    def test_without_the_option_the_figures_show_the_loss_and_raise_no_alarm(self):
        self.start()
        self.godwit.stream(numbered(range(170)))
        self.godwit.expect_status("hook", taken=170, delivered=170)
        self.hook.kill()
        self.godwit.stream(numbered(range(130)))
        self.godwit.expect_status("hook", taken=300, delivered=170, missing=130, missing_qos0=130, waiting=0)
        self.assertEqual(self.godwit.figure("hook", "missing_messages"), 0)
        self.assertFalse(self.godwit.events("connector_alarm"))

    def test_all_arrive_in_order_over_an_outage_and_a_kill_of_the_owner(self):
        for nodes in (1, 3):
            with self.subTest(nodes=nodes):
                self.start(nodes, queue_qos0=True)
                self.hook.kill()
                self.godwit.stream(numbered(range(MESSAGES)))
                self.godwit.wait_for_figure("hook", "waiting_messages", MESSAGES)
                self.godwit.kill(self.godwit.owner("hook"))
                self.hook.start()
                self.godwit.start()
                self.godwit.wait_for_figure("hook", "waiting_messages", 0)
                # If the restarted node becomes the owner again, a batch may come twice, with the same ids.
                self.assertEqual(list(map(number_of, dict(self.hook.arrived()).values())), list(range(MESSAGES)))
                self.assertEqual({one["qos"] for one in self.hook.messages()}, {0})
                self.godwit.stop()

    def test_the_backlog_outlasts_the_option(self):
        self.start(queue_qos0=True)
        self.hook.kill()
        self.godwit.stream(numbered(range(100)))
        self.godwit.expect_status("hook", waiting=100)
        self.godwit.reload(connector("hook", "webhook", url=self.hook.url, out=["telemetry/#"]))
        self.godwit.wait(lambda: len(self.godwit.events("connector_started")) == 2, "the new definition")
        self.hook.start()
        self.godwit.expect_status("hook", delivered=100, filtered=0)

    def test_qos_0_fills_only_half_of_a_queue(self):
        self.start(queue_qos0=True, queue_messages_max=100)
        self.godwit.ctl("connectors", "pause", "hook")
        self.godwit.stream(numbered(range(200)))
        self.godwit.publish(numbered(range(200, 230)))
        self.godwit.expect_status("hook", taken=230, waiting=80, missing=150, missing_qos0=150)
        self.godwit.ctl("connectors", "resume", "hook")
        self.godwit.wait(lambda: list(map(number_of, self.hook.payloads())) == [*range(50), *range(200, 230)], "the messages")


class Clients(ConnectorTest):
    def test_retained_values_keep_their_order_whatever_their_qos(self):
        godwit = self.start_godwit('beat = "fixed"\n[[queue]]\nclient_id = "logger"\nqueue_qos0 = true\n', 3)
        logger = self.client(godwit.ports[0], client_id="logger", **KEPT)
        # A value at QoS 0 that is written during the subscription's read could come as a retained message too.
        self.assertEqual(logger.subscribe("t/#", qos=1 | NO_RETAINED_MESSAGES), [1])
        for topic in map("t/{}".format, range(20)):
            device = self.client(godwit.ports[1])
            device.send(b"".join(mqtt.packet(mqtt.PUBLISH, 1 | qos << 1, mqtt.text(topic) + b"\0\1" * qos + b"\0%d" % qos) for qos in (0, 1)))
            self.assertEqual([logger.receive_message().payload for _ in range(2)], [b"0", b"1"])

    def test_only_the_chosen_sessions_get_it_from_their_queues_and_nobody_twice(self):
        godwit = self.start_godwit('[[queue]]\nclient_id = "logger"\nqueue_qos0 = true\n')
        logger = self.client(godwit.port, "t/#", client_id="logger", **KEPT)
        other = self.client(godwit.port, "t/#", client_id="other", **KEPT)
        godwit.stream([("t/live", b"1")])
        godwit.publish([("t/end", b"")])
        for client, qos in ((logger, 1), (other, 0)):
            self.assertEqual([(one.topic, one.qos) for one in (client.receive_message(), client.receive_message())],
                             [("t/live", qos), ("t/end", 1)])
            client.disconnect()

        watcher = self.client(godwit.port, "t/will")
        self.client(godwit.port, will=mqtt.Will("t/will", b"gone")).cut()
        watcher.receive_message()
        godwit.stream([("t/kept", b"2")], retain=True)
        godwit.publish([("t/end", b"")])
        for name, topics in (("logger", ["t/will", "t/kept", "t/end"]), ("other", ["t/end"])):
            client = self.client(godwit.port, client_id=name, **KEPT)
            self.assertEqual([client.receive_message().topic for _ in topics], topics)


if __name__ == "__main__":
    unittest.main()
