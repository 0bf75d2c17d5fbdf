"""An observation is a subscription whose messages wait in a session until the device acknowledges them."""

import unittest

from coap_nodes import HASTY, LARGEST, CoapTest, numbered
from connectors.traffic import Publisher
from kit.broker import table
from kit.coap import CON, EMPTY, GET, RST, block
from kit.seeds import noise

TARGET = "/ps/t?client=lamp"
SESSION = "$coap//lamp:t"


class Observe(CoapTest):
    def observer(self, target=TARGET):
        device = self.device()
        self.token = device.observe(target).token
        return device

    def test_the_state_comes_first_and_then_each_message_in_turn(self):
        self.start_coap(table("coap", ack_timeout_milliseconds=60000))
        device = self.device()
        self.assertEqual(device.observe("/ps/other").payload, b"")
        self.publish("t", b"state", retain=True)
        last = device.observe("/ps/t")
        self.assertEqual(last.payload, b"state")
        self.publish("t", *numbered(20), properties={"content_type": "application/json"})
        for payload in numbered(20):
            one = device.receive().expect("2.05")
            self.assertEqual((one.kind, one.token, one.number("format"), one.payload), (CON, last.token, 50, payload))
            self.assertGreater(one.number("observe"), last.number("observe"))
            self.assertEqual(device.until_pong(), [])
            last = device.acknowledge(one)

    def test_one_notification_is_under_way_for_all_topics_of_a_device(self):
        self.start_coap(table("coap", ack_timeout_milliseconds=60000))
        device = self.device()
        topics = {device.observe(f"/ps/{topic}?client=lamp").token: topic for topic in "abc"}
        for topic in "abc":
            self.publish(topic, topic.encode())
        while topics:
            one = device.receive()
            self.assertEqual((one.payload.decode(), device.until_pong()), (topics.pop(one.token), []))
            device.acknowledge(one)

    def test_four_unanswered_repeats_leave_the_message_in_the_session(self):
        self.start_coap(HASTY)
        device = self.observer()
        self.publish("t", b"first", b"second")
        self.wait_for_fate(SESSION, "absent")
        self.assertEqual([one.payload for one in device.until_pong()], [b"first"] * 5)
        for name, count in (("retransmissions", 4), ("unanswered", 1), ("notifications", 0)):
            self.assertEqual(self.broker.metric(f"godwit_coap_{name}_total"), count)
        self.broker.stop()
        self.broker.configure((self.broker.folder / "godwit.toml").read_text().replace(HASTY, ""))
        self.broker.restart()
        back = self.observer()
        self.assertEqual([back.notification().payload for _ in range(2)], [b"first", b"second"])

    def test_the_numbers_go_on_rising_from_a_new_port_after_a_burst(self):
        self.start_coap()
        for target in (TARGET, "/ps/t"):
            with self.subTest(target=target):
                device = self.observer(target)
                Publisher([self.broker.port]).send([("t", payload) for payload in numbered(2000)])
                last = [device.notification() for _ in range(2000)][-1].number("observe")
                again = self.device().request(GET, target, observe=0, token=self.token).expect("2.05").number("observe")
                self.assertIn((again - last) % 2**24, range(1, 2**23))

    def test_a_reset_keeps_what_was_not_acknowledged(self):
        self.start_coap()
        device = self.observer()
        self.publish("t", b"taken", b"refused")
        device.notification()
        device.acknowledge(device.receive(), RST)
        self.wait_for_fate(SESSION, "absent")
        self.assertEqual(self.observer().notification().payload, b"refused")

    def test_deregistration_ends_the_session_unless_it_is_kept(self):
        self.start_coap()
        for query, reason in (("&keep=true", "absent"), ("", "no_session"), ("&keep=true&sessionExpiry=0", "no_session")):
            device = self.observer(TARGET + query)
            self.wait_for_fate(SESSION, "connected")
            self.assertIsNone(device.request(GET, TARGET + query, observe=1, token=self.token).option("observe"))
            self.wait_for_fate(SESSION, reason)

    def test_a_device_at_a_new_port_takes_over_with_what_was_under_way(self):
        self.start_coap()
        old = self.observer()
        self.publish("t", b"under way", b"behind")
        old.receive()
        new = self.observer()
        self.assertEqual([new.notification().payload for _ in range(2)], [b"under way", b"behind"])

    def test_a_second_registration_replaces_the_first(self):
        self.start_coap()
        device = self.observer()
        token = device.observe(TARGET).token
        self.publish("t", *numbered(2))
        self.assertEqual([(one.token, one.payload) for one in (device.notification(), device.notification())],
                         [(token, b"0"), (token, b"1")])

    def test_a_large_message_is_acknowledged_by_its_last_block(self):
        self.start_coap()
        old, payload = self.observer(), noise(LARGEST)
        self.publish("t", payload, b"behind")
        old.notification()
        for number in range(1, 63):
            old.request(GET, TARGET, block2=block(number)).expect("2.05")
        self.assertEqual(old.response_to(old.send(old.message(GET, TARGET, block2=block(63)))).kind, CON)
        new = self.observer()
        self.assertEqual(new.download(TARGET, new.notification()), payload)
        self.assertEqual(new.notification().payload, b"behind")

    def test_a_stale_echo_does_not_stop_the_blocks_of_a_notification(self):
        """npm's coap repeats all options of its registration, however long ago that was."""
        self.start_coap()
        device = self.observer()
        self.publish("t", bytes(2000), b"behind")
        first = device.notification()
        last = device.request(GET, TARGET, token=self.token, observe=0, echo=b"old!", block2=block(1)).expect("2.05")
        self.assertEqual((last.number("observe"), device.notification().payload), (first.number("observe"), b"behind"))

    def test_a_node_that_stops_tells_its_observers(self):
        self.start_coap()
        device = self.observer()
        self.broker.stop()
        self.assertEqual(device.receive().expect("5.03").token, self.token)

    def test_a_message_that_is_too_large_holds_up_no_other(self):
        self.start_coap()
        device = self.observer()
        self.publish("t", bytes(4 * LARGEST), b"small")
        self.assertEqual(device.notification().payload, b"small")
        self.assertEqual(self.broker.metric("godwit_messages_dropped_total", reason="too_large"), 1)


class Pings(CoapTest):
    def test_an_idle_observer_stays_while_it_answers(self):
        self.start_coap(table("coap", ping_seconds=1, ack_timeout_milliseconds=50))
        device = self.device()
        device.observe(TARGET)
        device.acknowledge(device.receive().expect(EMPTY), RST)
        self.publish("t", b"still there")
        self.assertEqual(device.notification().payload, b"still there")
        self.wait_for_fate(SESSION, "absent")


if __name__ == "__main__":
    unittest.main()
