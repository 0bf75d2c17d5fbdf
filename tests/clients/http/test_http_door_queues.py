"""Queues of the HTTP door at one node: a message stays until its batch is acknowledged."""

import unittest

from kit.broker import SPREAD, wait_until
from kit.http_door import DoorTest, payloads_of


class Queues(DoorTest):
    def setUp(self):
        self.start_door("io_threads = 2\n" + SPREAD)
        self.client = self.door()
        self.assertEqual(self.fetch(), {"created": True, "acknowledged": False, "ack": "", "messages": []})

    def fetch(self, **query):
        return self.client.fetch("q", "t", **query)

    def test_a_batch_comes_again_until_it_is_acknowledged(self):
        self.client.publish("t", b"1", b"2", b"3")
        first = self.fetch(max=2)
        self.assertEqual((first["created"], payloads_of(first)), (False, [b"1", b"2"]))
        for wrong in ("", "2", "2-0000000000000000", "3" + first["ack"][1:], "9" * 30):
            self.assertEqual(self.fetch(max=2, ack=wrong), first)
        second = self.fetch(ack=first["ack"])
        self.assertEqual((second["acknowledged"], payloads_of(second)), (True, [b"3"]))
        self.assertTrue(self.fetch(ack=second["ack"], max=0, wait=300)["acknowledged"])
        self.assertEqual(payloads_of(self.fetch()), [])

    def test_a_repeated_acknowledgement_drops_no_equal_message(self):
        self.client.publish("t", b"same", b"same")
        ack = self.fetch(max=1)["ack"]
        batches = [self.fetch(ack=ack) for _ in range(2)]
        self.assertEqual([(one["acknowledged"], payloads_of(one)) for one in batches],
                         [(True, [b"same"]), (False, [b"same"])])

    def test_an_acknowledgement_fits_no_other_queue(self):
        self.client.fetch("other", "t")
        self.client.publish("t", b"same")
        self.assertEqual(payloads_of(self.client.fetch("other", "t", ack=self.fetch()["ack"])), [b"same"])

    def test_an_acknowledgement_fits_no_later_queue_of_that_name(self):
        self.client.publish("t", b"same")
        ack = self.fetch()["ack"]
        self.client.request("DELETE", "/v1/queues/q").expect(204)
        self.fetch()
        self.client.publish("t", b"same")
        self.assertEqual(payloads_of(self.fetch(ack=ack)), [b"same"])

    def test_an_acknowledgement_holds_after_a_restart(self):
        self.client.publish("t", b"1", b"2")
        with self.client:
            ack = self.fetch(max=1)["ack"]
        self.assertEqual((self.broker.stop(), self.broker.faults()), (0, []))
        self.broker.restart()
        self.assertEqual(payloads_of(self.door().fetch("q", "t", ack=ack)), [b"2"])

    def test_a_wait_ends_with_a_message_or_with_its_time(self):
        self.assertEqual(payloads_of(self.fetch(wait=1)), [])
        self.client.ask("POST", "/v1/queues/q", filter="t", wait=300)
        self.wait_for_requests("fetch", 3)
        self.door().publish("t", b"now")
        self.assertEqual(payloads_of(self.client.answer().json()), [b"now"])

    def test_a_newer_request_takes_the_queue_over(self):
        older = self.door().ask("POST", "/v1/queues/q", filter="t", wait=300)
        self.wait_for_requests("fetch", 2)
        self.fetch()
        self.assertEqual(older.answer().problem, (409, "queue_in_use"))

    def test_a_reader_that_hangs_up_loses_nothing(self):
        with self.door().ask("POST", "/v1/queues/q", filter="t", wait=300):
            self.wait_for_requests("fetch", 2)
        self.client.publish("t", b"kept")
        self.assertEqual(payloads_of(self.fetch()), [b"kept"])

    def test_a_retained_message_comes_once(self):
        self.client.topic("PUT", "state", b"kept").expect(200)
        batch = self.client.fetch("q", "state", wait=300)
        self.assertEqual(payloads_of(batch), [b"kept"])
        self.client.fetch("q", "state", ack=batch["ack"])
        self.client.publish("state", b"next")
        self.assertEqual(payloads_of(self.client.fetch("q", "state")), [b"next"])

    def test_a_deleted_queue_begins_anew(self):
        self.client.publish("t", b"gone")
        for _ in range(2):
            self.client.request("DELETE", "/v1/queues/q").expect(204)
        batch = self.fetch()
        self.assertEqual((batch["created"], batch["messages"]), (True, []))
        wait_until(lambda: self.broker.metric("godwit_door_held_bytes") == 0, "freed messages")


if __name__ == "__main__":
    unittest.main()
