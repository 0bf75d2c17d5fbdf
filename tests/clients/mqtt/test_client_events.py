"""`mqtt.client_events` publishes what clients do (docs/operations/client-events.md)."""

import json
import signal
import time
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, run, spread_over, wait_until
from kit.members import KEPT, MembersTest, with_settings
from kit.raw_client import RawClient
from kit.threads import ONE_THREAD

ON = "[mqtt]\nclient_events = true\n"


def connected(test, port, name, **settings):
    client = test.enterContext(RawClient(port))
    test.assertEqual(client.connect(name, **settings).reason, 0)
    return client


def reader_of(test, port, topics, name="reader", qos=1, **settings):
    reader = connected(test, port, name, **settings)
    test.assertEqual(list(reader.subscribe(f"$SYS/clients/{topics}", qos=qos)), [qos])
    return reader


def next_event(reader):
    return json.loads(reader.receive_message().payload)


class OneNode(BrokerTest):
    def test_a_life_has_four_events(self):
        began = time.time()
        broker = self.start_open_broker(config=ON, flags=spread_over(2))
        reader = reader_of(self, broker.port, 'a%2f"b/+')
        device = connected(self, broker.port, 'a/"b', keep_alive=30)
        device.send_subscribe("x/#", "y", qos=2)
        device.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, b"\0\x09\0" + mqtt.text("y") + mqtt.text("never")))
        messages = [reader.receive_message() for _ in range(3)]
        common = {"client_id": 'a/"b', "user": None, "address": "%s:%d" % device.socket.getsockname(), "node": 1,
                  "connection": json.loads(messages[0].payload)["connection"]}
        device.disconnect()
        messages.append(reader.receive_message())
        expected = {
            "connected": {"protocol": "5.0", "keep_alive_seconds": 30, "session_present": False},
            "subscribed": {"filters": [{"filter": "x/#", "qos": 2}, {"filter": "y", "qos": 2}]},
            "unsubscribed": {"filters": [{"filter": "y"}]},
            "disconnected": {"by": "client", "reason": "normal_disconnection", "detail": ""},
        }
        last = 0
        for message, (kind, fields) in zip(messages, expected.items()):
            event = json.loads(message.payload)
            self.assertTrue(last < (last := event.pop("sequence")) < 2**53)
            self.assertTrue(began <= event.pop("time_ms") / 1000 <= time.time())
            self.assertEqual((message.topic, message.qos), (f'$SYS/clients/a%2f"b/{kind}', 1))
            self.assertEqual(event, {"event": kind} | common | fields)
        reader_of(self, broker.port, "+/disconnected", "late").expect_silence()

    def test_a_restart_tells_the_end_of_the_clients_of_a_killed_process(self):
        broker = self.start_open_broker(config=ON, flags=["--directory", "data", "--set", "storage.ballast_bytes=0"])
        reader_of(self, broker.port, "device/+", **KEPT).disconnect()
        connected(self, broker.port, "device")
        wait_until(lambda: broker.metric("godwit_queue_messages") == 1, "the first event")
        broker.signal(signal.SIGKILL)
        broker.join()
        broker.restart()
        reader = connected(self, broker.port, "reader", **KEPT)
        came, went = next_event(reader), next_event(reader)
        self.assertEqual((went["reason"], went["connection"]), ("node_lost", came["connection"]))
        connected(self, broker.port, "device")
        self.assertTrue(came["sequence"] < went["sequence"] < next_event(reader)["sequence"])

    def test_the_next_connect_does_not_overtake_a_disconnect_whose_event_waits_for_the_disk(self):
        broker = self.start_broker(config=f'{ONE_THREAD}\n{ON}[access]\nallow_anonymous = true\nfirst_user = "ann:pw"\n')
        reader_of(self, broker.port, "#", **KEPT)
        ends_session = mqtt.packet(mqtt.DISCONNECT, 0, b"\0\x05\x11\0\0\0\0")
        ann = {"user_name": "ann", "password": b"pw"}
        for number in range(20):
            first, goodbye, second = (KEPT, ends_session, KEPT) if number % 2 else (ann, mqtt.packet(mqtt.DISCONNECT, 0, b""), {})
            connected(self, broker.port, f"device-{number}", **first).send(goodbye)
            answer = self.enterContext(RawClient(broker.port)).connect(f"device-{number}", **second)
            self.assertEqual((answer.reason, answer.session_present), (0, False), number)

    def test_rules_decide_who_reads_and_nobody_writes(self):
        broker = self.make_broker()
        rules = broker.write("rules", "allow everyone any #\nallow user monitor any $SYS/clients/#\n")
        broker.configure(f'{ON}[access]\nallow_anonymous = true\nfirst_user = "monitor:pw"\nrules_file = "{rules}"\n')
        broker.start()
        reader = reader_of(self, broker.port, "device/subscribed", user_name="monitor", password=b"pw", **KEPT)
        self.assertEqual(reader.publish("$SYS/clients/device/subscribed", b"{}", qos=1), 0x87)
        device = connected(self, broker.port, "device", **KEPT)
        self.assertEqual(list(device.subscribe("$SYS/clients/#", "#", qos=1)), [0x87, 1])
        self.assertEqual(next_event(reader)["filters"], [{"filter": "#", "qos": 1}])
        device.expect_silence()


class ThreeNodes(MembersTest):
    def setUp(self):
        super().setUp()
        self.nodes = self.make_nodes({"mqtt.client_events": "true", "io_threads": 2, "connection_placement": "spread"})
        self.ports = [node.ports.mqtt for node in self.nodes]
        for node in self.nodes:
            node.command = with_settings(node.command, {"cluster.client_address": f"localhost:{node.ports.mqtt}"})
        self.start(*self.nodes)
        self.wait_until_whole(*self.nodes)

    def test_a_takeover_and_an_operator_are_seen_at_another_node(self):
        readers = [reader_of(self, self.ports[0], "device/+", f"reader-{qos}", qos) for qos in (0, 1)]
        readers.append(connected(self, self.ports[0], "member"))
        readers[-1].subscribe("$share/g/$SYS/clients/device/+", qos=1)
        connected(self, self.ports[1], "device")
        connected(self, self.ports[2], "device").subscribe("x")
        for words in ("subscriptions", "remove", "device", "x"), ("clients", "disconnect", "device"):
            done = run("ctl", *words, "--directory", str(self.nodes[0].folder))
            self.assertEqual(done.returncode, 0, done.stderr)
        for reader in readers:
            lives = {}
            for event in (next_event(reader) for _ in range(6)):
                lives.setdefault(event["connection"], []).append(event.get("reason", event["event"]))
            self.assertCountEqual(lives.values(), [["connected", "session_taken_over"],
                                                   ["connected", "subscribed", "unsubscribed", "administrative_action"]])
            reader.expect_silence()

    def test_a_presence_table_is_right_after_moves_and_kills(self):
        names = [f"device-{number}" for number in range(30)]
        reader_of(self, self.ports[0], "+/+", **KEPT).disconnect()
        for port in self.ports:
            for name in names:
                connected(self, port, name)
        lives = {}

        def present_after(count):
            """Reads until so many different events of devices have come, and goes by the highest number of each."""
            reader = connected(self, self.ports[0], "reader", **KEPT)
            while sum(len(lives.get(name, ())) for name in names) < count:
                event = next_event(reader)
                lives.setdefault(event["client_id"], {})[event["sequence"]] = event
            reader.disconnect()
            return [name for name in names if lives[name][max(lives[name])]["event"] == "connected"]

        self.assertEqual(present_after(150), names)
        self.nodes[2].kill()
        for name in names[:10]:
            connected(self, self.ports[1], name)
        self.assertEqual(present_after(190), names[:10])
        for node in self.nodes[:2]:
            node.kill()
        self.start(*self.nodes)
        self.wait_until_ready(*self.nodes)
        self.assertEqual(present_after(200), [])
        for name in names:
            life = [[event[field] for field in ("connection", "address", "node")] for _, event in sorted(lives[name].items())]
            self.assertEqual(life[0::2], life[1::2])

    def test_the_events_of_a_stop_wait_for_an_absent_reader(self):
        reader_of(self, self.ports[0], "+/disconnected", **KEPT).disconnect()
        names = [f"device-{number}" for number in range(50)]
        for name in names:
            connected(self, self.ports[1], name)
        self.stop(self.nodes[1])
        reader = connected(self, self.ports[2], "reader", **KEPT)
        events = [next_event(reader) for _ in range(len(names) + 1)]
        self.assertCountEqual([one["client_id"] for one in events if one["reason"] == "server_shutting_down"], names)
        reader.expect_silence()


if __name__ == "__main__":
    unittest.main()
