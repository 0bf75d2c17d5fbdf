"""The MQTT bridge with Mosquitto and with other Godwits."""

import collections
import subprocess

from connectors.harness import ConnectorTest, connector, example
from connectors.kills import KillsIn, KillsOut
from connectors.proxy import Proxy
from connectors.targets.mqtt import Mosquitto, SecondGodwit
from connectors.traffic import number_of, numbered
from kit.broker import run, table
from kit.certificates import Authority
from kit.reserved_ports import reserve_ports


def bridge(url, name="far", **options):
    return connector(name, "mqtt", url=url, **options)


def first_copies(payloads):
    return list(dict.fromkeys(map(number_of, payloads)))


class WithMosquitto(ConnectorTest):
    def mosquitto(self, config=""):
        return self.enterContext(Mosquitto(self.make_folder(), config))

    def start_bridge(self, url, **options):
        godwit = self.start_godwit(bridge(url, **options))
        godwit.wait_until_up("far")
        return godwit

    def test_the_example_works_once_its_password_is_right(self):
        passwords = self.make_folder() / "passwords"
        subprocess.run(["mosquitto_passwd", "-c", "-b", passwords, "godwit", "right-secret"], check=True)
        far = self.mosquitto(f"password_file {passwords}")
        config = example("mqtt.md", {"old.example:1883": f"127.0.0.1:{far.port}"}) + "pause_seconds_max = 1\n"
        godwit = self.start_godwit(config, files={"old.secret": "wrong-secret\n"})
        here, there = self.client(godwit.port, "telemetry/#"), self.client(far.port, "commands/#")
        godwit.wait_for_error("old-broker", "refuses the connection")
        here.publish("commands/1", b"open", qos=1)
        godwit.write("old.secret", "right-secret\n")
        self.assertEqual(there.receive_message().payload, b"open")
        there.publish("telemetry/1", b"21", qos=1)
        self.assertEqual(here.receive_message().payload, b"21")
        self.assertNotIn("-secret", godwit.log())

    def test_a_message_crosses_whole_and_does_not_come_back(self):
        far = self.mosquitto()
        godwit = self.start_bridge(far.url, out=["#"], in_=["#"], local_prefix="here/", remote_prefix="site/1/")
        sides = [(self.client(port, "#"), prefix, port) for port, prefix in ((godwit.port, "here/"), (far.port, "site/1/"))]
        payload = b"'\"\r\n\0\xff" * 100_000
        properties = {"content_type": "a/b", "correlation_data": b"\0", "response_topic": "r", "user_property": [("k", "v")]}
        for qos in (1, 2, 0):
            for (sender, its_prefix, _), (receiver, prefix, port) in (sides, sides[::-1]):
                topic = f"{qos}/{port}/'\"; ü"
                sender.publish(its_prefix + topic, payload, qos, True, properties | {"message_expiry_interval": 999})
                self.assertEqual(sender.receive_message().topic, its_prefix + topic)
                message = receiver.receive_message()
                self.assertEqual((message.topic, message.payload), (prefix + topic, payload))
                self.assertEqual(message.properties["user_property"].pop()[0], "godwit-via")
                self.assertIn(message.properties.pop("message_expiry_interval"), range(1, 1000))
                self.assertEqual(message.properties, properties)
                self.assertTrue(self.client(port, prefix + topic).receive_message().retain)
        self.assertEqual(godwit.errors("far", "form a ring"), [])

    def test_a_backlog_there_comes_in_order(self):
        for protocol in ("5.0", "3.1.1"):
            with self.subTest(protocol):
                far = self.mosquitto()
                godwit = self.start_bridge(far.url, in_=["telemetry/#"], protocol=protocol, in_flight_max=5)
                collector = self.collect(godwit, "#")
                godwit.stop()
                far.send(numbered(range(200)))
                godwit.start().wait_until_up("far")
                far.send(numbered(range(200, 400)))
                self.assertEqual([number_of(one.payload) for one in collector.wait_for(400)], list(range(400)))
                self.assertEqual(godwit.errors("far", "protocol"), [])

    def test_only_3_1_1_copies_old_retained_messages(self):
        far = self.mosquitto()
        self.client(far.port).publish("old", b"1", qos=1, retain=True)
        for protocol, first in (("5.0", "new"), ("3.1.1", "old")):
            here = self.client(self.start_bridge(far.url, in_=["#"], protocol=protocol).port, "#")
            far.send([("new", b"")])
            self.assertEqual(here.receive_message().topic, first)

    def test_forbidden_properties_that_mosquitto_forwards_are_left_out(self):
        far = self.mosquitto()
        godwit = self.start_bridge(far.url, in_=["#"])
        here, there = self.client(godwit.port, "#"), self.client(far.port)
        for wrong in ({"response_topic": "a/#"}, {"response_topic": ""}, {"payload_format_indicator": 7}):
            there.publish("a", b"whole", qos=1, properties={"user_property": [("k", "v")], **wrong, "content_type": "a/b"})
            message = here.receive_message()
            self.assertEqual((message.payload, message.properties.pop("user_property")[0]), (b"whole", ("k", "v")))
            self.assertEqual(message.properties, {"content_type": "a/b"})

    def test_a_trial_leaves_the_running_bridge_alone(self):
        far = self.mosquitto()
        godwit = self.start_bridge(far.url, in_=["a", "$share/group/b"])
        trial = ["ctl", "connectors", "test", "far", "--directory", godwit.nodes[0].folder]
        done = run(*trial)
        self.assertEqual(done.returncode, 0, done.stderr)
        far.send([("a", b""), ("b", b"")])
        godwit.wait_for_figure("far", "received_total", 2)
        self.assertEqual(len(godwit.events("connector_ready")), 1)
        self.assertNotIn(".test 1 $share", far.log())
        far.kill()
        self.assertIn("Connection refused", run(*trial).stderr)

    def test_only_a_lost_session_is_reported(self):
        far = self.mosquitto()
        godwit = self.start_bridge(far.url, in_=["a"])
        far.send([])
        for connections, warnings in ((2, 1), (3, 2)):
            far.kill()
            far.start()
            godwit.wait(lambda: len(godwit.events("connector_ready")) == connections, "a new connection")
            self.assertEqual(len(godwit.errors("far", "has no session")), warnings)
            far.store.unlink(missing_ok=True)

    def test_filters_that_have_left_the_definition_are_unsubscribed(self):
        far = self.mosquitto()
        old = {"a/+/c/#": "a/b/c/d/e", "b": "b", "/+/": "/x/", "c/#": "c"}
        godwit = self.start_bridge(far.url, in_=[*old, "kept/+"])
        here = self.client(godwit.port, "#")
        godwit.reload(bridge(far.url, in_=["kept/+"]))
        godwit.wait(lambda: len(godwit.events("connector_ready")) == 2, "the new definition")
        for _ in range(2):
            far.send([(topic, b"") for topic in (*old.values(), "kept/1")])
            self.assertEqual(here.receive_message().topic, "kept/1")
            godwit.wait(lambda: far.log().count("Sending UNSUBACK") == len(old), "each UNSUBSCRIBE")
        self.assertEqual(far.log().count("Sending PUBLISH to godwit-"), len(old) + 2)
        godwit.wait_for_error("far", "match no filter")

    def test_what_a_hanging_broker_has_swallowed_is_sent_again(self):
        far = self.mosquitto()
        proxy = self.enterContext(Proxy(far.port))
        godwit = self.start_bridge(f"mqtt://127.0.0.1:{proxy.port}", out=["telemetry/#"], timeout_seconds=2)
        proxy.hang()
        godwit.publish(numbered(range(300)))
        godwit.wait_for_error("far", "no PUBACK within 2 s")
        godwit.wait_for_error("far", "no CONNACK in time")
        proxy.resume()
        godwit.wait_for_figure("far", "delivered_total", 300)
        self.assertEqual(first_copies(payload for _, payload in far.arrived()), list(range(300)))

    def test_denied_messages_wait_for_the_right_rule(self):
        rules = self.make_folder() / "rules"
        rules.write_text("topic read #\n")
        far = self.mosquitto(f"acl_file {rules}")
        godwit = self.start_bridge(far.url, out=["telemetry/#"])
        godwit.publish(numbered(range(50)))
        godwit.wait_for_error("far", "0x87")
        far.kill()
        godwit.wait_for_error("far", "Connection refused")
        rules.write_text("topic readwrite #\n")
        far.start()
        godwit.wait_for_figure("far", "delivered_total", 50)
        self.assertEqual(first_copies(payload for _, payload in far.arrived()), list(range(50)))

    def test_keeps_to_announced_and_configured_limits(self):
        for options in ({}, {"protocol": "3.1.1", "retain": False, "packet_bytes_max": 500, "in_flight_max": 2}):
            with self.subTest(options):
                far = self.mosquitto("max_packet_size 500\nretain_available false\nmax_inflight_messages 2\nmax_qos 1")
                godwit = self.start_bridge(far.url, out=["telemetry/#"], **options)
                here = self.client(godwit.port, "$dead/#")
                here.publish("telemetry/large", bytes(500), qos=1)
                here.publish("telemetry/retained", b"r", qos=2, retain=True)
                godwit.publish(numbered(range(100)))
                self.assertEqual(here.receive_message().topic, "$dead/rejected/telemetry/large")
                godwit.wait_for_figure("far", "delivered_total", 101)
                self.assertEqual(godwit.errors("far", "connection"), [])

    def test_a_message_beyond_our_own_limits_does_not_block_the_way_in(self):
        far = self.mosquitto()
        godwit = self.start_godwit(table("limits", maximum_packet_size="64 KiB") + bridge(far.url, in_=["#"]))
        godwit.wait_until_up("far")
        here, there = self.client(godwit.port, "#", "$dead/#"), self.client(far.port)
        there.publish("large", bytes(100_000), qos=1)
        there.publish("many", qos=1, properties={"user_property": [("k", "v")] * 100})
        there.publish("last", qos=1)
        self.assertCountEqual([here.receive_message().topic.split("/")[-1] for _ in range(3)], ["large", "many", "last"])

    def test_tls_checks_both_certificates(self):
        folder = self.make_folder()
        authority = Authority(folder)
        server, own = authority.issue("server", "/CN=far", names="IP:127.0.0.1"), authority.issue_client("bridge")
        far = self.mosquitto(f"cafile {authority.certificate}\ncertfile {server.certificate}\nkeyfile {server.key}\n"
                             "require_certificate true")
        good = {"url": f"mqtts://127.0.0.1:{far.port}", "out": ["telemetry/#"], "ca_file": authority.certificate,
                "certificate_file": own.certificate, "key_file": own.key}
        wrong = {"certificate": {"ca_file": Authority(folder, "other").certificate},
                 "mismatch": {"url": f"mqtts://localhost:{far.port}"}}
        godwit = self.start_godwit(bridge(**good) + "".join(bridge(name=name, **good | its) for name, its in wrong.items()))
        godwit.wait_until_up("far")
        for name in wrong:
            godwit.wait_for_error(name, name)
        godwit.publish(numbered(range(10)))
        godwit.wait_for_figure("far", "delivered_total", 10)
        self.assertEqual(len(far.arrived()), 10)


class WithGodwits(ConnectorTest):
    def test_websocket_with_and_without_tls(self):
        authority = Authority(self.make_folder())
        server = authority.issue("server")
        plain, secure = reserve_ports(2)
        far = self.start_godwit(table("listener.ws", bind=f"127.0.0.1:{plain}") + table(
            "listener.wss", bind=f"127.0.0.1:{secure}", certificate_file=server.certificate, key_file=server.key))
        godwit = self.start_godwit(
            bridge(f"ws://127.0.0.1:{plain}", "ws", out=["ws/out"], in_=["ws/in"])
            + bridge(f"wss://127.0.0.1:{secure}/mqtt", "wss", out=["wss/out"], in_=["wss/in"], ca_file=authority.certificate))
        here, there = self.client(godwit.port, "+/in"), self.client(far.port, "+/out")
        for name in ("ws", "wss"):
            godwit.wait_until_up(name)
            here.publish(f"{name}/out", name.encode() * 200_000, qos=1)
            there.publish(f"{name}/in", there.receive_message().payload, qos=1)
            self.assertEqual(here.receive_message().payload, name.encode() * 200_000)

    def expect_copies_in_a_ring(self, copies, **directions):
        """The first broker publishes. Each message has crossed before the next, so a stray copy shows."""
        ring = [self.make_godwit() for _ in copies]
        for godwit, following in zip(ring, ring[1:] + ring):
            godwit.configure(bridge(f"mqtt://127.0.0.1:{following.port}", **directions))
            godwit.start()
        collectors = [self.collect(godwit, "#") for godwit in ring]
        for godwit in ring:
            godwit.wait_until_up("far")
        for number in range(10):
            ring[0].publish(numbered([number]))
            for collector, count in zip(collectors, copies):
                collector.wait_for(count * (number + 1))
        for collector, count in zip(collectors, copies):
            self.assertEqual(collections.Counter(number_of(one.payload) for one in collector.messages),
                             dict.fromkeys(range(10), count))
        ring[0].wait(lambda: any(godwit.errors("far", "form a ring") for godwit in ring), "a warning")

    def test_two_bridges_for_both_directions_bring_one_copy_each(self):
        self.expect_copies_in_a_ring([1, 2], out=["#"], in_=["#"])

    def test_a_ring_of_three_that_send(self):
        self.expect_copies_in_a_ring([1, 1, 1], out=["#"])

    def test_a_ring_of_three_that_take(self):
        self.expect_copies_in_a_ring([1, 1, 1], in_=["#"])


class Kills(KillsOut, KillsIn, ConnectorTest):
    def make_target(self):
        return self.enterContext(Mosquitto(self.make_folder()))

    def prepare_out(self):
        target = self.make_target()
        return target, bridge(target.url, out=["telemetry/#"])

    def prepare_in(self):
        target = self.make_target()
        return target, bridge(target.url, in_=["telemetry/#"])


class KillsWithGodwit(Kills):
    def make_target(self):
        return SecondGodwit(self)
