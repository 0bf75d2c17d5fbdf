"""Each bridge runs in Mosquitto, and in Godwit after `godwit import mosquitto`. Both must do the same."""

import contextlib
import re
import socket
import time
import unittest

from connectors.harness import ConnectorTest
from connectors.proxy import Proxy
from connectors.targets.mqtt import Mosquitto
from kit import mqtt_packets as mqtt
from kit.broker import run, wait_until
from kit.certificates import Authority

V3, V5 = "bridge_protocol_version mqttv311\n", "bridge_protocol_version mqttv50\n"
AS_PUBLISHED = 8


class Road(Proxy):
    """The way to the remote broker, which can be closed. `turned_back` counts the attempts that the bridge has given up."""

    is_open = True
    turned_back = 0

    def _lead(self, client):
        if self.is_open:
            super()._lead(client)
            return
        with contextlib.suppress(OSError):
            client.shutdown(socket.SHUT_WR)
            while client.recv(1 << 16):
                pass
        self.turned_back += 1


class Cases:
    """`start_bridge(text)` starts the broker under test, and returns its port."""

    def begin(self, lines, remote="", is_open=True, wait=True):
        self.far = self.enterContext(Mosquitto(self.make_folder(), remote))
        self.road = self.enterContext(Road(self.far.port))
        self.road.is_open = is_open
        self.near_port = self.start_bridge(f"connection far\naddress 127.0.0.1:{self.road.port}\nremote_clientid site\nrestart_timeout 1\n"
                                           f"notifications false\n{lines}\ntopic hello in 1\n")
        if is_open and wait:
            self.wait_for_bridge(1)

    def wait_for_bridge(self, connections):
        wait_until(lambda: self.far.log().count("site 1 hello\n") >= connections, "the bridge to subscribe")

    def interrupt(self):
        """Returns between two attempts: during one, Mosquitto keeps messages with QoS 0 for its bridge."""
        self.road.is_open = False
        attempts = self.road.turned_back
        self.road.cut()
        wait_until(lambda: self.road.turned_back > attempts, "the bridge to notice")

    def retain(self, port, topic, payload):
        client = self.client(port)
        client.publish(topic, payload, retain=True)
        client.ping()

    def retained(self, port):
        """A SUBSCRIBE's retained messages come before those of the next."""
        client = self.client(port)
        client.publish("end", b"end", qos=1, retain=True)
        client.send_subscribe("s/#")
        client.send_subscribe("end")
        found = {}
        while (packet := client.receive()).kind != mqtt.PUBLISH or packet.topic != "end":
            if packet.kind == mqtt.PUBLISH and packet.retain:
                found[packet.topic] = packet.payload
        client.disconnect()
        return found

    def expect_retained(self, port, wanted):
        differences = []

        def has_them():
            time.sleep(0.05)
            differences[:] = sorted(self.retained(port).items() ^ wanted.items())
            return not differences

        try:
            wait_until(has_them, f"{len(wanted)} retained messages")
        except AssertionError as error:
            raise AssertionError(f"{error}; {len(differences)} are missing or not wanted: {differences[:10]}") from error

    def test_retained_states_cross_at_each_connection_both_ways(self):
        for version in (V3, V5):
            with self.subTest(version):
                self.begin(version + "topic s/out/# out 1\ntopic s/in/# in 1\ntopic s/fast/# out 0", is_open=False)
                for state in (b"closed", b"open"):
                    for port, topic in ((self.near_port, "s/out/door"), (self.near_port, "s/fast/door"), (self.far.port, "s/in/door")):
                        self.retain(port, topic, state)
                    self.road.is_open = True
                    for port in (self.near_port, self.far.port):
                        self.expect_retained(port, dict.fromkeys(("s/out/door", "s/fast/door", "s/in/door"), state))
                    self.interrupt()

    def test_a_clean_session_sends_no_old_command(self):
        for lines in ("cleansession true\ntopic W/# out 0", "cleansession true\ntopic W/# out 1", "topic W/# out 0"):
            with self.subTest(lines):
                self.begin(lines)
                here, there = self.client(self.near_port), self.client(self.far.port, "W/#")
                self.interrupt()
                here.publish("W/valve", b"old", qos=1)
                self.road.is_open = True
                self.wait_for_bridge(2)
                self.wait_until_up()
                here.publish("W/valve", b"new", qos=1)
                message = there.receive_message()
                self.assertEqual((message.payload, message.qos), (b"new", int(lines[-1])))

    def test_readings_stay_qos_0_and_push_no_alarm_out_of_a_queue(self):
        self.begin("topic N/# in 0")
        kept = {"client_id": "absent", "clean": False, "properties": {"session_expiry_interval": 600}}
        absent = self.client(self.near_port, "N/#", **kept)
        absent.disconnect()
        here, there = self.client(self.near_port, "N/last"), self.client(self.far.port)
        here.publish("N/alarm", qos=1)
        there.send(mqtt.packet(mqtt.PUBLISH, 0, mqtt.text("N/reading") + b"\0" + b"1") * 12_000)
        there.publish("N/last", qos=1)
        self.assertEqual(here.receive_message().qos, 0)
        here.publish("N/end", qos=1)
        absent = self.client(self.near_port, **kept)
        self.assertEqual([absent.receive_message().topic for _ in range(2)], ["N/alarm", "N/end"])

    def expect_crossings(self, *crossings):
        """Each is a direction, a topic, and what it becomes. A copy too many shows as a wrong next message."""
        self.wait_until_up()
        here, there = self.client(self.near_port), self.client(self.far.port)
        for client in (here, there):
            client.subscribe("#", qos=1 | 4 | AS_PUBLISHED)
        for direction, sent, received in crossings:
            sender, receiver = (here, there) if direction == "out" else (there, here)
            sender.publish(sent, direction.encode(), qos=0, retain=sent.endswith("!"))
            message = receiver.receive_message()
            self.assertEqual((message.topic, message.payload, message.retain), (received, direction.encode(), sent.endswith("!")))

    def test_several_pairs_of_prefixes_share_one_connection(self):
        self.begin('topic # out 1 a/ site/a/\ntopic # in 1 cmd/ site/cmd/\ntopic "" out 0 alarm all/alarm\ntopic x/+ in 1 "" b/')
        self.expect_crossings(("out", "a/1", "site/a/1"), ("in", "site/cmd/2", "cmd/2"), ("out", "alarm", "all/alarm"), ("in", "b/x/3", "x/3"))
        self.assertEqual(self.far.log().count(" as site"), 1)

    def test_both_with_3_1_1_has_no_echo_and_keeps_retain(self):
        self.begin(V3 + "topic t/# both 1")
        self.expect_crossings(("out", "t/1", "t/1"), ("in", "t/2!", "t/2!"), ("out", "t/3", "t/3"), ("in", "t/4", "t/4"))
        self.assertIn(" as site (p2,", self.far.log())  # That is Mosquitto's name for 3.1.1.

    def test_a_broker_that_offers_only_qos_0_gets_messages(self):
        self.begin(V5 + "topic t/# both 0", remote="max_qos 0", wait=False)
        wait_until(lambda: " hello\n" in self.far.log(), "the bridge to subscribe")
        self.expect_crossings(("out", "t/1", "t/1"), ("in", "t/2", "t/2"))

    def test_bridge_insecure_takes_another_name(self):
        self.authority = Authority(self.make_folder())
        own = self.authority.issue("server", subject="/CN=other.example", names="DNS:other.example")
        self.begin(f"bridge_cafile {self.authority.certificate}\nbridge_insecure true\ntopic t/# out 1",
                   remote=f"certfile {own.certificate}\nkeyfile {own.key}")
        self.wait_until_up()
        self.client(self.near_port).publish("t/1", qos=1)
        wait_until(lambda: "'t/1'" in self.far.log(), "the message")


class InMosquitto(Cases, ConnectorTest):
    def start_bridge(self, text):
        self.near = self.enterContext(Mosquitto(self.make_folder(), text))
        return self.near.port

    def wait_until_up(self):
        """It subscribes to its own topics before it reads the SUBACKs."""
        wait_until(lambda: "Received SUBACK from local.site" in self.near.log(), "the bridge")


class InGodwit(Cases, ConnectorTest):
    def start_bridge(self, text):
        self.godwit = self.make_godwit()
        file = self.godwit.write("mosquitto.conf", f"persistence true\npersistence_location {self.godwit.folder}/\n" + text)
        done = run("import", "mosquitto", file, "--output", self.godwit.folder, "--force")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.godwit.start().wait(lambda: self.godwit.events("connector_started"), "the connector")
        return self.godwit.port

    def wait_until_up(self):
        self.godwit.wait_until_up("far")

    def test_bridge_insecure_takes_another_name(self):
        super().test_bridge_insecure_takes_another_name()
        self.godwit.wait_for_error("far", "check_host_name is false")
        stranger = Authority(self.make_folder())
        config = (self.godwit.folder / "godwit.toml").read_text()
        self.godwit.reload(config.replace(str(self.authority.certificate), str(stranger.certificate)))
        self.godwit.expect_status("far", state="blocked")

    def test_a_change_on_either_side_wins_where_mosquitto_swaps_the_values(self):
        for version in (V3, V5):
            with self.subTest(version):
                self.begin(version + "cleansession true\ntopic s/# both 0")
                self.wait_until_up()
                for topic in ("s/here", "s/there"):
                    self.retain(self.near_port, topic, b"closed")
                self.expect_retained(self.far.port, {"s/here": b"closed", "s/there": b"closed"})
                self.interrupt()
                self.retain(self.near_port, "s/here", b"open")
                self.retain(self.far.port, "s/there", b"open")
                taken = self.godwit.expect_status("far", waiting=1)["taken"]
                self.road.is_open = True
                self.godwit.expect_status("far", taken=taken + 2, waiting=0)  # The copy has gone out.
                for port in (self.near_port, self.far.port):
                    self.expect_retained(port, {"s/here": b"open", "s/there": b"open"})

    def test_more_retained_states_cross_than_any_window_holds(self):
        self.begin("topic s/# out 0", is_open=False)
        states = {f"s/{number}": b"%d" % number for number in range(25_000)}
        self.godwit.stream(states.items(), retain=True)
        self.road.is_open = True
        # A state that is still on its way into the queue when the bridge connects crosses twice.
        topics = re.compile(r"Received PUBLISH from site \(.*'(s/\d+)'")
        wait_until(lambda: time.sleep(0.2) or states.keys() == set(topics.findall(self.far.log())), "the copy")
        self.expect_retained(self.far.port, states)

    def test_a_retained_message_that_ends_connections_stops_no_copy(self):
        for way, qos in ((1, 1), (0, 0), (1, 0)):
            with self.subTest(way=way, qos=qos):
                self.begin(V5 + f"topic s/# out {way}", is_open=False)
                device = self.client(self.near_port)
                states = {f"s/{number}": b"x" for number in range(100)}
                self.godwit.stream(states.items(), retain=True)
                device.publish("s/bad", b"x", qos=qos, retain=True, properties={"user_property": [("k", "a\n")]})
                device.publish("s/witness", qos=1)
                self.road.is_open = True
                self.godwit.wait(lambda: self.godwit.expect_status("far")["dead"], "a dead letter")
                self.expect_retained(self.far.port, states)
                self.assertIn(self.godwit.expect_status("far", state="running", waiting=0)["dead"], range(1, 5))
                device.publish("s/bad", b"x", qos=qos, retain=True)
                self.expect_retained(self.far.port, states | {"s/bad": b"x"})

    def test_overlapping_filters_get_a_warning(self):
        self.begin("topic t/# in 1\ntopic +/alarm in 1")
        self.godwit.wait_for_error("far", "overlapping filters `t/#` and `+/alarm`")


if __name__ == "__main__":
    unittest.main()
