"""For each reason of a drop or refusal, `explain` names it, and the message then meets that fate."""

import signal
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import AdminOfCluster, AdminOfOne
from kit.broker import wait_until
from kit.members import KEPT
from kit.released import SECOND_RELEASE, release_in
from kit.small_disk import WANTS_HALF_AS_WORDS, SmallDisk
from kit.threads import ONE_THREAD

MEBIBYTE = 1 << 20
NO_LOCAL = 4


class Explain(AdminOfOne):
    def expect(self, outcome, reason, client_id="c", topic="a", **message):
        said = self.admin.get("/explain", client_id=client_id, topic=topic, **message)
        self.assertEqual((said["outcome"], said["reason"]), (outcome, reason), said)
        return said

    def expect_drop(self, reason, topic="a", payload="x", **message):
        """Publishes, and waits for the counter that has the name of the reason."""
        before = self.broker.metric("godwit_messages_dropped_total", reason=reason)
        self.admin.publish(topic, payload, **message)
        wait_until(lambda: self.broker.metric("godwit_messages_dropped_total", reason=reason) > before, reason)

    def expect_refusal(self, reason, code, topic="a", qos=1, retain=False, size=1, **said):
        self.expect("refused", reason, topic=topic, qos=qos, retain=retain, bytes=size, **said)
        self.assertEqual(self.admin.problem("POST", "/publish", topic=topic, qos=qos, retain=retain,
                                            payload="x" * size).status, 409)
        publisher = self.connected(self.broker, "")
        publisher.send_publish(topic, b"x" * size, qos, retain)
        self.assertEqual(publisher.receive().reason, code)

    def test_it_arrives_now_or_later(self):
        self.start_with_admin()
        client = self.connected(self.broker, "c", "+", **KEPT | {"properties": KEPT["properties"] | {"receive_maximum": 1}})
        client.subscribe("a", qos=0)
        self.assertEqual(self.expect("delivered", "connected")["subscription"]["filter"], "+")
        self.admin.publish("a")
        client.expect(mqtt.PUBLISH)
        self.expect("queued", "behind")
        client.cut()
        wait_until(lambda: not self.admin.client("c")["session"]["connected"], "the end of the connection")
        self.assertIn("connection_lost", self.expect("queued", "absent")["detail"])
        self.expect("unrouted", "absent_at_qos_0", qos=0)
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="c")
        self.assertIn("ban", self.expect("queued", "absent")["detail"])

    def test_nobody_is_there(self):
        self.start_with_admin()
        self.expect("unrouted", "no_session")
        client = self.connected(self.broker, "c", "b", qos=1 | NO_LOCAL)
        self.expect("unrouted", "no_subscription")
        self.expect("unrouted", "no_local", topic="b", publisher="c")
        client.publish("b", qos=1)
        client.expect_silence()
        client.subscribe("$SYS/broker/uptime", qos=1)
        self.expect("delivered", "connected", topic="$SYS/broker/uptime")

    def test_rules(self):
        self.start_with_admin(files={"access.rules_file": "deny client c subscribe a/secret\nallow client c any a/#\n"})
        self.connected(self.broker, "c", "a/#")
        said = self.expect("dropped", "not_authorized", topic="a/secret")
        self.assertIn("`deny client c subscribe a/secret`", said["detail"])
        self.expect_drop("not_authorized", "a/secret")
        self.assertIn("No rule", self.expect("refused", "publisher_not_authorized", publisher="p")["detail"])
        self.assertEqual(self.connected(self.broker, "p").publish("a", qos=1), 0x87)

    def test_a_full_queue_and_an_expiry(self):
        self.start_with_admin("limits.queue_messages_max=2", "limits.queue_bytes_max=65536")
        self.absent(self.broker, "c", "a")
        self.expect("dropped", "queue_full", bytes=70_000)
        self.expect_drop("queue_full", payload="x" * 70_000)
        self.admin.publish("a")
        self.expect("queued", "absent")
        self.admin.publish("a")
        self.expect("queued", "queue_full")
        self.expect_drop("queue_full")
        self.connected(self.broker, "d", "b", properties={"receive_maximum": 1})
        self.admin.publish("b")
        self.expect("dropped", "expired", "d", "b", expiry_seconds=0)
        self.expect_drop("expired", "b", expiry_seconds=0)

    def test_the_size_that_the_client_takes(self):
        self.start_with_admin()
        client = self.connected(self.broker, "c", "a", "$share/g/b", properties={"maximum_packet_size": 200})
        self.expect("delivered", "connected", bytes=191)
        self.admin.publish("a", "x" * 191)
        client.receive_message()
        self.expect("dropped", "too_large", bytes=192)
        self.expect_drop("too_large", payload="x" * 192)
        self.expect("dropped", "refused_by_share", topic="b", bytes=192)
        self.expect_drop("refused_by_share", "b", "x" * 192)

    def fill_until(self, reason):
        """The client `c` does not read."""
        self.connected(self.broker, "c", "a", qos=0, receive_buffer=4096)
        wait_until(lambda: self.admin.publish("a", "x" * MEBIBYTE, qos=0)
                   and self.broker.metric("godwit_messages_dropped_total", reason=reason), reason)
        self.expect("dropped", reason, qos=0)

    def test_a_client_that_does_not_read(self):
        self.start_with_admin()
        self.fill_until("write_buffer_full")
        [slow] = self.admin.items("/slow-subscribers")
        self.assertGreaterEqual(slow["unsent_bytes"], MEBIBYTE)
        wait_until(lambda: self.admin.column("name", "/alarms") == ["messages_dropped"], "the alarm")

    def test_the_memory_budget(self):
        self.start_with_admin("limits.memory_budget_bytes=16 MiB", "limits.write_buffer_max=64 MiB",
                              "limits.retained_bytes_max=1 MiB", "limits.queue_bytes_max=4 MiB", ONE_THREAD)
        publisher = self.connected(self.broker, "p")
        self.fill_until("memory_budget")
        self.expect("refused", "memory_budget")
        self.assertEqual(publisher.publish("a", qos=1), 0x97)

    def test_what_the_broker_does_not_offer(self):
        self.start_with_admin("mqtt.maximum_qos=1", "mqtt.retained_messages=false", "limits.maximum_packet_size=1024",
                              "limits.topic_levels_max=8")
        self.expect_refusal("reserved_topic", 0x87, topic="$SYS/a", publisher="p")
        self.expect_refusal("reserved_topic", 0x90, topic="$share/g/a")
        self.expect_refusal("too_many_levels", 0x90, topic="a/" * 9)
        self.expect_refusal("qos_not_supported", 0x9B, qos=2)
        self.expect_refusal("retain_not_supported", 0x9A, retain=True)
        self.expect_refusal("packet_too_large", 0x95, size=1024)

    def test_no_place_for_a_retained_message(self):
        self.start_with_admin("limits.retained_messages_max=1", ONE_THREAD)
        self.admin.publish("first", retain=True)
        self.expect_refusal("retained_full", 0x97, retain=True)
        self.assertEqual(self.admin.problem("POST", "/publish", topic="a", payload="x", qos=0, retain=True).status, 409)
        self.expect("unrouted", "no_session", topic="first", retain=True)

    def test_a_full_disk(self):
        self.start_with_admin(*WANTS_HALF_AS_WORDS,
                              wrapper_for=lambda folder: SmallDisk(self, folder).fill_beyond_half().wrapper)
        self.expect_refusal("disk_full", 0x97)
        self.assertIn("disk_space_low", self.admin.column("name", "/alarms"))


class InACluster(AdminOfCluster):
    def test_a_node_is_away_and_a_message_is_too_large_to_replicate(self):
        first, second, _ = nodes = self.make_steered(3, **{"limits.maximum_packet_size": "64 MiB"})
        # A founder of the release keeps the cluster below feature level 3, which has no such limit.
        nodes[2].command[0] = str(release_in(SECOND_RELEASE, self.new_folder()))
        self.start(*nodes)
        self.wait_until_even(*nodes)
        admin = self.admin_at(first)
        self.connected(second, "c", "a")
        self.assertEqual(admin.get("/explain", client_id="c", topic="a")["outcome"], "delivered")
        self.assertEqual(admin.get("/explain", client_id="c", topic="a", bytes=60 * MEBIBYTE)["reason"],
                         "too_large_to_replicate")
        self.assertEqual(self.connected(first, "").publish("a", b"x" * 60 * MEBIBYTE, qos=1), 0x97)
        second.kill()
        self.wait(lambda: admin.get("/explain", client_id="c", topic="a")["reason"] == "node_away", "the reason")

    def test_a_link_is_full(self):
        first, second, _ = self.start_steered()
        admin = self.admin_at(first)
        self.connected(second, "flooded", "a", qos=0)
        self.connected(second, "c", "b", qos=0)
        publisher = self.connected(first, "p", "b", qos=0)
        trace = admin.call("POST", "/traces", filter="a")["id"]

        def reason_for(client_id):
            return admin.get("/explain", client_id=client_id, topic="b")["reason"]

        def overflows():
            for _ in range(20):
                publisher.send_publish("a", b"x" * (MEBIBYTE // 2), 0, False)
            return first.metric("godwit_messages_dropped_total", "node_full") > 0

        self.assertEqual(reason_for("c"), "connected")
        second.process.send_signal(signal.SIGSTOP)
        self.wait(overflows, "a drop")
        second.process.send_signal(signal.SIGCONT)
        self.wait(lambda: reason_for("c") == "node_full", "the reason")
        self.assertNotEqual(reason_for("p"), "node_full")
        admin.call("DELETE", "/traces/{id}", id=trace)
        self.assertIn("node_full topic=a", [one["text"] for one in admin.items("/traces/{id}", id=trace)])


if __name__ == "__main__":
    unittest.main()
