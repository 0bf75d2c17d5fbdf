"""The HTTP door of one node: topics, streams, and the ways in which a request may arrive."""

import itertools
import json
import subprocess
import unittest

from kit.broker import DEADLINE_SECONDS, SPREAD, table, wait_until
from kit.http_door import BINARY, DoorTest, encode, login, payload_of
from kit.raw_client import RawClient

MIB = 1 << 20
SHARED_CLIENTS = 2048


class OneThread(DoorTest):
    CONFIG = "io_threads = 1\n"

    def setUp(self):
        self.start_door(self.CONFIG)

    def subscriber(self, topic_filter):
        client = self.enterContext(RawClient(self.broker.port))
        client.connect()
        client.subscribe(topic_filter, qos=1)
        return client

    def test_a_state_is_set_read_and_forgotten(self):
        door = self.door()
        for topic in ("home/door", "/", "a//b/", "a/../b", "K\u00fcche 1?&%"):
            with self.subTest(topic):
                self.assertEqual(door.topic("GET", topic).problem, (404, "no_value"))
                door.topic("PUT", topic, b"open", {"Content-Type": "text/plain"}).expect(200)
                door.publish(topic, b"an event is no state")
                value = door.topic("GET", topic)
                self.assertEqual((value.body, value.fields["Content-Type"]), (b"open", "text/plain"))
                self.assertEqual(door.topic("HEAD", topic).fields["Content-Length"], "4")
                door.topic("POST", topic, BINARY, retain="true").expect(200)
                door.topic("PUT", topic, b"").expect(400)
                value = door.topic("GET", topic)
                self.assertEqual((value.body, value.fields["Content-Type"]), (BINARY, "application/octet-stream"))
                door.topic("DELETE", topic).expect(204)
                door.topic("GET", topic).expect(404)

    def test_parameters_become_properties(self):
        subscriber, stream, door = self.subscriber("t"), self.door().listen("t"), self.door()
        door.topic("POST", "t", b"x", messageExpiry=600, responseTopic="re/ply", correlationData="+/8=",
                   userProperty=["a:1", "a:2:3"]).expect(200)
        message = subscriber.receive_message()
        self.assertEqual((message.qos, message.properties["response_topic"], message.properties["correlation_data"]),
                         (1, "re/ply", b"\xfb\xff"))
        self.assertIn(message.properties["message_expiry_interval"], range(500, 601))
        self.assertEqual(stream.event()["data"]["user_properties"], [["a", "1"], ["a", "2:3"]])
        door.topic("POST", "t", qos=0).expect(202)
        message = subscriber.receive_message()
        self.assertEqual((message.qos, message.payload), (0, b""))

    def test_a_stream_has_retained_and_live_messages_of_its_filters(self):
        door, stream = self.door(), self.door()
        door.topic("PUT", "home/1/door", b"kept").expect(200)
        head = stream.request("GET", "/v1/events?filter=home/+/door&filter=alarms/%23").expect(200).fields
        self.assertEqual((head.get_content_type(), head["Cache-Control"], head["X-Accel-Buffering"]),
                         ("text/event-stream", "no-store", "no"))
        first = stream.event()
        self.assertIn("retry", first)
        self.assertEqual(first["data"], {"topic": "home/1/door", "qos": 0, "retain": True, "payload": "kept"})
        door.publish("home/1/window", b"other")
        door.publish("alarms/fire", b"live")
        second = stream.event()
        self.assertEqual((second["id"], second["event"], second["data"]["payload"], second["data"]["retain"]),
                         ("2", "message", "live", False))

    def test_a_closed_stream_leaves_nothing(self):
        with self.door().listen("t"):
            self.assertEqual(self.broker.metric("godwit_sessions"), 1)
        for name in ("godwit_sessions", "godwit_door_connections", "godwit_door_held_bytes"):
            wait_until(lambda: self.broker.metric(name) == 0, name)

    def test_a_stream_of_qos_1_that_is_read_late_misses_nothing(self):
        stream = self.door().listen("t", qos=1)
        payloads = [b"%05d" % number * 20_000 for number in range(100)]
        self.door().publish("t", *payloads)
        for payload in payloads:
            self.assertEqual(payload_of(stream.event()["data"]), payload)

    def test_200_publishers_share_one_client(self):
        subscriber = self.subscriber("t")
        self.door().fetch("slow", "t")  # With a queue, each answer waits for the disk.
        doors = [self.door() for _ in range(200)]
        for number, door in enumerate(doors):
            door.ask("POST", "/v1/topics/$SYS/t" if number % 10 == 0 else "/v1/topics/t", b"%d" % number)
        self.assertEqual([door.answer().status for door in doors], ([403] + [200] * 9) * 20)
        self.assertEqual(sorted(int(subscriber.receive_message().payload) for _ in range(180)),
                         [number for number in range(200) if number % 10])
        self.assertEqual(self.broker.metric("godwit_connections"), 3)

    def test_a_stop_ends_streams_and_waiting_requests_with_a_reason(self):
        streams, idle = [self.door().listen("t") for _ in range(20)], self.door()
        idle.publish("other", b"x")
        waiting = self.door().ask("POST", "/v1/queues/q", filter="t", wait=300)
        self.wait_for_requests("fetch", 1)
        self.broker.signal()
        for stream in streams:
            last = stream.event()
            self.assertEqual((last["event"], last["data"]["error"], stream.rest()), ("end", "unavailable", b""))
        self.assertEqual(waiting.answer().problem, (503, "unavailable"))
        self.assertEqual(idle.rest(), b"")


class TwoThreads(OneThread):
    CONFIG = "io_threads = 2\n" + SPREAD


class LocalClients(DoorTest):
    def test_only_mqtt_clients_cause_client_events(self):
        self.start_door("io_threads = 1\n" + table("mqtt", client_events=True))
        door, stream = self.door(), self.door().listen("$SYS/clients/#")
        door.fetch("q", "$SYS/clients/#")
        door.publish("t", b"x")
        door.topic("GET", "t").expect(404)
        with RawClient(self.broker.port) as client:
            client.connect("meter")
            client.subscribe("t")
            client.disconnect()
        wait_until(lambda: len(door.fetch("q", "$SYS/clients/#")["messages"]) >= 3, "three events")
        for messages in ([stream.event()["data"] for _ in range(3)], door.fetch("q", "$SYS/clients/#")["messages"]):
            events = [json.loads(one["payload"]) for one in messages]
            self.assertEqual([(one["client_id"], one["event"]) for one in events],
                             [("meter", name) for name in ("connected", "subscribed", "disconnected")])

    def test_only_so_many_logins_stay_connected(self):
        self.start_door()
        door = self.door()
        for number in range(SHARED_CLIENTS + 50):
            door.topic("POST", "t", fields=login(number, "")).expect(200)
        wait_until(lambda: self.broker.metric("godwit_connections") <= SHARED_CLIENTS, "the others to leave")
        door.fetch("q", "t")
        door.publish("t", b"x")
        self.assertTrue(door.fetch("q", "t", ack=door.fetch("q", "t")["ack"])["acknowledged"])


class Framing(DoorTest):
    def test_curl_sets_and_reads(self):
        self.start_door()
        url = f"http://127.0.0.1:{self.broker.ports_of('http_door')[0]}/v1/topics/t"
        for arguments in (["--upload-file", "-"], []):
            done = subprocess.run(["curl", "--fail", "--noproxy", "*", *arguments, url], input=BINARY,
                                  capture_output=True, timeout=DEADLINE_SECONDS, check=True)
        self.assertEqual(done.stdout, BINARY)

    def test_a_body_is_asked_for_and_comes_in_chunks(self):
        self.start_door()
        door = self.door()
        door.topic("PUT", "t", fields={"Expect": "100-continue", "Transfer-Encoding": "chunked"}).expect(100)
        door.send(b"2;name=value\r\n\r\n\r\n100\r\n" + BINARY + b"\r\n0\r\nTrailer: x\r\n\r\n").answer().expect(200)
        self.assertEqual(door.topic("GET", "t").body, b"\r\n" + BINARY)

    def test_pipelined_requests_are_answered_in_order(self):
        self.start_door()
        door = self.door().send(b"".join(
            encode("PUT", "/v1/topics/t", b"%d" % number) + encode("GET", "/nothing")
            + encode("POST", "/v1/topics/u", b"x", qos=0) + encode("GET", "/v1/topics/t") for number in range(30)))
        for number in range(30):
            answers = [door.answer() for _ in range(4)]
            self.assertEqual(([one.status for one in answers], answers[-1].body), ([200, 404, 202, 200], b"%d" % number))

    def test_a_large_message_arrives_whole_also_before_a_close(self):
        self.start_door()
        payload = BINARY * (4 * MIB // len(BINARY) - 1)
        door, stream = self.door(), self.door().listen("t")
        door.fetch("q", "t")
        door.topic("PUT", "t", payload).expect(200)
        self.assertEqual(payload_of(stream.event()["data"]), payload)
        self.assertEqual(payload_of(door.fetch("q", "t", wait=300)["messages"][0]), payload)
        self.assertEqual(door.topic("GET", "t", fields={"Connection": "close"}).body, payload)
        self.assertEqual(door.rest(), b"")

    def test_a_message_beyond_the_largest_packet_is_refused(self):
        self.start_door(table("limits", maximum_packet_size=4096))
        statuses = [self.door().topic("POST", "t", bytes(size)).status for size in range(4080, 4100)]
        self.assertEqual([status for status, _ in itertools.groupby(statuses)], [200, 413])
        announced = self.door().topic("POST", "t", fields={"Content-Length": 1 << 40, "Expect": "100-continue"})
        self.assertEqual(announced.problem, (413, "too_large"))
        chunked = self.door().ask("POST", "/v1/topics/t", fields={"Transfer-Encoding": "chunked"})
        chunked.send((b"100\r\n" + BINARY + b"\r\n") * 17).answer().expect(413)


if __name__ == "__main__":
    unittest.main()
