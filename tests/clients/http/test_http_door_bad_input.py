"""The HTTP door refuses bad input, publishes nothing of it, and goes on serving others."""

import unittest

from kit import mqtt_packets as mqtt
from kit.http_door import DoorTest, encode, payload_of
from kit.raw_client import RawClient

POST = b"POST /v1/topics/t HTTP/1.1\r\nHost: localhost\r\n"
CHUNKED = b"Transfer-Encoding: chunked\r\n\r\n"
FRIEND = "https://app.example"


class BadInput(DoorTest):
    def setUp(self):
        self.start_door(origins=FRIEND)
        self.witness = self.door().listen("#")

    def check_nothing_is_published(self):
        self.door().publish("marker", b"x")
        self.assertEqual(self.witness.event()["data"]["topic"], "marker")

    def test_no_request_is_read_behind_one_without_a_clear_end(self):
        for name, status, data in (
            ("length and chunks", 400, POST + b"Content-Length: 5\r\n" + CHUNKED + b"0\r\n\r\n"),
            ("two lengths", 400, POST + b"Content-Length: 0\r\nContent-Length: 1\r\n\r\n"),
            ("negative length", 400, POST + b"Content-Length: -1\r\n\r\n"),
            ("another encoding", 400, POST + b"Transfer-Encoding: gzip\r\n\r\n"),
            ("two encodings", 400, POST + CHUNKED[:-2] + b"Transfer-Encoding: gzip\r\n\r\n0\r\n\r\n"),
            ("an endless extension", 400, POST + CHUNKED + b"1;" + b"x" * 5000),
            ("many extensions", 400, POST + CHUNKED + b"1;extension\r\nx\r\n" * 500 + b"0\r\n\r\n"),
            ("an endless head", 431, POST + b"Field: " + b"x" * 20_000),
            ("an unread body", 404, encode("POST", "/nothing", encode("POST", "/v1/topics/inner", b"x"))),
            ("HTTP/2", 505, b"GET / HTTP/2.0\r\nHost: localhost\r\n\r\n"),
            ("MQTT", 400, mqtt.Connect("lost").encode()),
        ):
            with self.subTest(name):
                door = self.door().send(data + encode("POST", "/v1/topics/smuggled", b"x"))
                self.assertEqual((door.answer().status, door.rest()), (status, b""))
        self.check_nothing_is_published()

    def test_a_body_that_is_cut_off_is_not_published(self):
        with self.door() as door:
            door.topic("POST", "t", fields={"Content-Length": 10, "Expect": "100-continue"}).expect(100)
            door.send(b"half")
        self.check_nothing_is_published()

    def test_a_topic_must_be_valid(self):
        for topic in ("", "%23", "a/%2B", "a/+", "a%00", "%ff", "%c0%af", "%ed%a0%80", "%", "%zz", "$share/g/t"):
            for method in ("POST", "PUT", "GET", "DELETE"):
                with self.subTest(topic, method=method):
                    self.assertEqual(self.door().request(method, "/v1/topics/" + topic, b"x").problem,
                                     (400, "bad_request"))
        self.check_nothing_is_published()

    def test_parameters_and_names_must_be_valid(self):
        door = self.door()
        for method, start, endings in (
            ("POST", "/v1/topics/t?", ("qos=3", "qos=1&qos=0", "retain=2", "messageExpiry=4294967296", "Qos=1",
                                       "responseTopic=%23", "correlationData=*", "userProperty=a", "userProperty=a:%00")),
            ("GET", "/v1/events", ("", "?filter=", "?filter=%23/a", "?filter=%ff", "?" + "filter=a&" * 65)),
            ("POST", "/v1/queues/q?filter=t&", ("max=257", "wait=-1", "wait=301", "sessionExpiry=0")),
            ("DELETE", "/v1/queues/", ("", "a/b", "a%2Fb", "q" * 65)),
        ):
            for ending in endings:
                with self.subTest(start + ending):
                    self.assertEqual(door.request(method, start + ending).problem, (400, "bad_request"))
        self.check_nothing_is_published()

    def test_line_ends_forge_no_event_and_no_field(self):
        forged = "x\r\nForged: 1\r\n\r\nevent: end\rdata: {}\n\n"
        with RawClient(self.broker.port) as client:
            client.connect()
            client.publish(forged, forged.encode(), qos=1, retain=True, properties={"content_type": forged})
        message = self.witness.event()["data"]
        self.assertEqual((message["topic"], payload_of(message)), (forged, forged.encode()))
        value = self.door().topic("GET", forged)
        self.assertEqual((value.body, value.fields["Forged"]), (forged.encode(), None))
        self.check_nothing_is_published()

    def test_a_browser_does_not_run_a_stored_page(self):
        self.door().topic("PUT", "t", b"<script></script>", {"Content-Type": "text/html"}).expect(200)
        fields = self.door().topic("GET", "t").fields
        self.assertIn("sandbox", fields["Content-Security-Policy"])
        self.assertEqual(fields["X-Content-Type-Options"], "nosniff")

    def test_a_foreign_page_is_refused(self):
        origins = ("https://other.example", "null", FRIEND + ".other.example", "http://localhost:1")
        for fields in (*({"Origin": one} for one in origins), {"Sec-Fetch-Site": "cross-site"}):
            for method in ("POST", "GET", "OPTIONS"):
                with self.subTest(fields, method=method):
                    answer = self.door(fields).topic(method, "t")
                    self.assertEqual(answer.problem, (403, "foreign_origin"))
                    self.assertNotIn("Access-Control-Allow-Origin", answer.fields)
        self.check_nothing_is_published()

    def test_the_own_page_and_a_named_one_are_served(self):
        self.door({"Origin": "http://localhost"}).publish("t", b"x")
        for method, status in (("OPTIONS", 204), ("POST", 200), ("GET", 404)):
            answer = self.door({"Origin": FRIEND}).topic(method, "t").expect(status)
            self.assertEqual(answer.fields["Access-Control-Allow-Origin"], FRIEND)


if __name__ == "__main__":
    unittest.main()
