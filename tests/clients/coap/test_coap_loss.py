"""A relay loses a fifth of the datagrams in each direction, and 10,000 messages arrive all the same."""

import contextlib
import random
import selectors
import socket
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor

from coap_nodes import HASTY, CoapTest, numbered
from kit.broker import DEADLINE_SECONDS, table
from kit.coap import POST, Device
from kit.members import KEPT
from kit.reserved_ports import HOST
from kit.seeds import SEED, seeded

DEVICES = 25
PAYLOADS = numbered(10_000 // DEVICES)
LOSS = 0.2
SILENCE_SECONDS = 1  # The broker has given up a notification long before.


class LossyRelay(contextlib.ExitStack):
    """Passes datagrams between its `devices` and the broker, and notes in `fates` whether each was lost."""

    def __init__(self, port):
        super().__init__()
        self.fates = {"up": [], "down": []}
        self._broker, self._ends = (HOST, port), threading.Event()
        self._selector = self.enter_context(selectors.DefaultSelector())
        self.devices = [self._add_device() for _ in range(DEVICES)]
        thread = threading.Thread(target=self._run)
        thread.start()
        self.callback(thread.join)
        self.callback(self._ends.set)

    def _add_device(self):
        between = self.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM))
        between.bind((HOST, 0))
        device = self.enter_context(Device(between.getsockname()[1], repeat_seconds=0.03))
        self._selector.register(between, selectors.EVENT_READ, device.socket.getsockname())
        return device

    def _run(self):
        chance = random.Random(SEED)
        while not self._ends.is_set():
            for key, _ in self._selector.select(0.1):
                data, sender = key.fileobj.recvfrom(2048)
                way, receiver = ("down", key.data) if sender == self._broker else ("up", self._broker)
                self.fates[way].append(is_lost := chance.random() < LOSS)
                if not is_lost:
                    key.fileobj.sendto(data, receiver)


class AFifthIsLost(CoapTest):
    def setUp(self):
        self.start_coap(HASTY + table("limits", queue_messages_max=100_000))
        self.relay = self.enterContext(LossyRelay(self.broker.ports_of("coap")[0]))

    def on_all_devices(self, work):
        with ThreadPoolExecutor(DEVICES) as pool:
            return list(pool.map(work, range(DEVICES), self.relay.devices))

    def expect_losses(self):
        for fates in self.relay.fates.values():
            self.assertAlmostEqual(sum(fates) / len(fates), LOSS, delta=0.03)

    @seeded()
    def test_each_publish_arrives_once_and_in_order(self):
        def publish(number, device):
            for payload in PAYLOADS:
                device.request(POST, f"/ps/{number}", payload).expect("2.04")

        self.absent(self.broker, "reader", "#")
        self.on_all_devices(publish)
        reader, found = self.connected(self.broker, "reader", **KEPT), [[] for _ in range(DEVICES)]
        for _ in range(DEVICES * len(PAYLOADS)):
            message = reader.receive_message()
            found[int(message.topic)].append(message.payload)
        for payloads in found:
            self.assertEqual(payloads, PAYLOADS)
        self.expect_no_more(reader)
        self.expect_losses()

    @seeded()
    def test_each_notification_arrives_in_order(self):
        def observe(number, device):
            return device.observe(f"/ps/t?client={number}")

        def collect(number, device):
            """One notification in 165 fails five times, so the device observes again after a silence."""
            found, last = {}, time.monotonic()
            while PAYLOADS[-1] not in found and time.monotonic() < last + DEADLINE_SECONDS:
                try:
                    payload = device.notification(SILENCE_SECONDS).expect("2.05").payload
                except TimeoutError:
                    # If the response is lost, the first notification takes its place.
                    payload = observe(number, device).payload
                last = max(last, found.setdefault(payload, time.monotonic()))
            return [payload for payload in found if payload]  # The response to a registration is empty.

        self.on_all_devices(observe)
        self.publish("t", *PAYLOADS)
        for payloads in self.on_all_devices(collect):
            self.assertEqual(payloads, PAYLOADS)
        self.expect_losses()


if __name__ == "__main__":
    unittest.main()
