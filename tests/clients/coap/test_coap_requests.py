"""What the methods and options of CoAP mean for MQTT clients, and the other way round."""

import unittest

from coap_nodes import LARGEST, CoapTest
from kit.broker import wait_until
from kit.coap import ACK, CON, DELETE, GET, NON, POST, PUT, block
from kit.http_door import BINARY
from kit.seeds import noise


class Requests(CoapTest):
    def setUp(self):
        self.start_coap()

    def test_post_publishes_at_the_qos_of_its_type(self):
        device, subscriber = self.device(), self.subscriber("#")
        for kind, answer, qos, payload in ((CON, ACK, 1, BINARY), (NON, NON, 0, BINARY), (CON, ACK, 1, b"")):
            self.assertEqual(device.request(POST, "/ps/a.b//\u00e4 %", payload, kind=kind).expect("2.04").kind, answer)
            message = subscriber.receive_message()
            self.assertEqual((message.topic, message.payload, message.qos), ("a.b//\u00e4 %", payload, qos))
        device.request(GET, "/ps/a.b//\u00e4 %").expect("4.04")

    def test_a_state_is_put_read_and_deleted(self):
        device = self.device()
        device.request(PUT, "/ps/home/door", BINARY).expect("2.04")
        device.request(PUT, "/ps/home/door").expect("4.00")
        self.assertEqual(self.device().request(GET, "/ps/home/door").expect("2.05").payload, BINARY)
        self.assertTrue(self.subscriber("home/+").receive_message().retain)
        device.request(DELETE, "/ps/home/door").expect("2.02")
        device.request(GET, "/ps/home/door").expect("4.04")

    def test_content_formats_are_content_types(self):
        device, subscriber = self.device(), self.subscriber("t")
        for number, name in ((None, None), (0, "text/plain; charset=utf-8"), (50, "application/json"),
                             (60, "application/cbor"), (65001, "application/x-coap-format-65001")):
            device.request(PUT, "/ps/t", b"x", format=number).expect("2.04")
            self.assertEqual(subscriber.receive_message().properties.get("content_type"), name)
            self.assertEqual(device.request(GET, "/ps/t").expect("2.05").number("format"), number)
        self.publish("t", b"x", retain=True, properties={"content_type": "no/such"})
        self.assertIsNone(device.request(GET, "/ps/t").expect("2.05").option("format"))

    def test_max_age_is_the_expiry(self):
        device, subscriber = self.device(), self.subscriber("t")
        device.request(PUT, "/ps/t", b"x", max_age=1000).expect("2.04")
        self.assertIn(subscriber.receive_message().properties["message_expiry_interval"], range(900, 1001))
        self.assertIn(device.request(GET, "/ps/t").number("max_age"), range(900, 1001))

    def test_a_repeat_is_answered_again_and_published_once(self):
        device, subscriber = self.device(), self.subscriber("t")
        request = device.message(POST, "/ps/t", b"once")
        for _ in range(3):
            device.send(request)
        response = device.response_to(request).expect("2.04")
        device.until_pong()
        self.assertEqual(device.response_to(device.send(request)), response)
        # A device that has restarted may use the same id for another message.
        request.payload = b"another"
        for sender in (device, self.device()):
            sender.response_to(sender.send(request)).expect("2.04")
        self.assertEqual([subscriber.receive_message().payload for _ in range(3)], [b"once", b"another", b"another"])
        self.expect_no_more(subscriber)

    def test_no_response_silences_the_classes_that_it_names(self):
        device, subscriber = self.device(), self.subscriber("t")
        device.send(device.message(POST, "/ps/t", b"x", NON, no_response=2))
        subscriber.receive_message()
        self.assertEqual(device.until_pong(), [])
        device.request(POST, "/ps/#", kind=NON, no_response=2).expect("4.00")

    def test_blocks_carry_64_kibibytes_both_ways(self):
        device, subscriber = self.device(), self.subscriber("t")
        for payload, size in ((noise(LARGEST), 1024), (noise(1025), 1024), (noise(300), 16)):
            device.upload(PUT, "/ps/t", payload, size).expect("2.04")
            self.assertEqual(subscriber.receive_message().payload, payload)
            first = device.request(GET, "/ps/t", block2=block(0, size=size)).expect("2.05")
            self.assertEqual((len(first.payload), device.download("/ps/t", first)), (size, payload))

    def test_an_empty_request_tag_differs_from_none(self):
        device, subscriber = self.device().prove(), self.subscriber("t")
        uploads = ((None, b"a"), (b"", b"b"), (b"\0", b"c"))
        for tag, letter in uploads:
            device.request(POST, "/ps/t", letter * 16, block1=block(0, True, 16), request_tag=tag).expect("2.31")
        for tag, letter in uploads:
            device.request(POST, "/ps/t", letter, block1=block(1, False, 16), request_tag=tag).expect("2.04")
            self.assertEqual(subscriber.receive_message().payload, letter * 17)

    def test_blocks_of_two_states_are_never_mixed_unnoticed(self):
        device = self.device()
        self.publish("t", b"a" * 2000, retain=True)
        first = device.request(GET, "/ps/t")
        self.publish("t", b"b" * 2000, retain=True)
        for reader in (device, self.device()):
            second = reader.request(GET, "/ps/t", block2=block(1)).expect("2.05")
            self.assertEqual(second.option("etag") == first.option("etag"), second.payload.startswith(b"a"))

    def test_devices_without_a_name_do_not_displace_each_other(self):
        devices = [self.device() for _ in range(20)]
        for device in devices:
            device.observe("/ps/t")
        requests = [device.send(device.message(POST, "/ps/other", b"x")) for device in devices]
        self.publish("t", b"all")
        for device, request in zip(devices, requests):
            device.acknowledge(device.response_to(request)).expect("2.04")
            self.assertEqual(device.notification().payload, b"all")
        wait_until(lambda: self.broker.metric("godwit_coap_observations") == len(devices), "the count of observations")


if __name__ == "__main__":
    unittest.main()
