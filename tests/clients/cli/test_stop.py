"""A stop notifies clients, sends their pending messages, and ends with exit code 0."""

import signal
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import BrokerTest, spread_over
from kit.mqtt_packets import Will
from kit.raw_client import RawClient, eventually_refused
from kit.reserved_ports import HOST, reserve_ports

SERVER_SHUTTING_DOWN = 0x8B
# With these flags a stop waits for a client as long as the test does, however slow that is.
PATIENT = ("--set", "drain_seconds=3600", "--set", "limits.close_grace_seconds=3600")


class Stop(BrokerTest):
    io_threads = 1

    def start(self, *flags, **settings):
        return self.start_open_broker(flags=[*spread_over(self.io_threads), *flags], **settings)

    def test_clients_are_told(self):
        for number in (signal.SIGTERM, signal.SIGINT):
            with self.subTest(signal=number):
                broker = self.start()
                with RawClient(broker.port) as new, RawClient(broker.port, version=4) as old:
                    new.connect("new")
                    old.connect("old")
                    broker.signal(number)
                    farewell = new.expect_closed()
                    self.assertEqual(
                        [(p.kind, p.reason) for p in farewell],
                        [(mqtt.DISCONNECT, SERVER_SHUTTING_DOWN)],
                    )
                    self.assertEqual(old.expect_closed(), [])
                self.assertEqual(broker.join(), 0)
                self.assertTrue(broker.events("stopped"))

    def test_a_signal_ends_it_while_it_starts(self):
        for number in (signal.SIGTERM, signal.SIGINT):
            with self.subTest(signal=number):
                broker = self.make_broker(flags=["--allow-anonymous"])
                broker.launch()
                broker.wait_for_event("starting")
                broker.signal(number)
                self.assertEqual(broker.join(), 0)

    def test_what_is_owed_is_drained(self):
        broker = self.start(*PATIENT)
        count = 200
        with RawClient(broker.port, receive_buffer=4096) as slow, RawClient(broker.port) as fast:
            slow.connect("slow")
            slow.subscribe("bulk", qos=1)
            fast.connect("fast")
            for _ in range(count):
                fast.publish("bulk", bytes(4000), qos=1)
            broker.signal()
            fast.expect_closed()
            # Every acknowledged message is sent before the DISCONNECT.
            packets = slow.expect_closed()
            self.assertEqual(packets[-1].reason, SERVER_SHUTTING_DOWN)
            self.assertEqual(sum(p.kind == mqtt.PUBLISH for p in packets), count)
        self.assertEqual(broker.join(), 0)

    def test_a_client_that_does_not_read_does_not_hold_it_up(self):
        broker = self.start("--set", "drain_seconds=1")
        with RawClient(broker.port, receive_buffer=4096) as stuck, RawClient(broker.port) as fast:
            stuck.connect("stuck")
            stuck.subscribe("bulk")
            fast.connect("fast")
            for _ in range(300):
                fast.send_publish("bulk", bytes(10_000))
            fast.ping()
            broker.signal()
            self.assertEqual(broker.join(), 0)

    def test_nobody_is_let_in_meanwhile_and_a_second_signal_ends_it(self):
        # No other test's server gets a reserved port when the broker has closed it.
        broker = self.start(*PATIENT, bind=[f"{HOST}:{reserve_ports(1)[0]}"])
        with RawClient(broker.port, receive_buffer=4096) as stuck, RawClient(broker.port) as fast:
            stuck.connect("stuck")
            stuck.subscribe("bulk")
            fast.connect("fast")
            for _ in range(300):
                fast.send_publish("bulk", bytes(10_000))
            fast.ping()
            broker.signal()
            self.assertTrue(eventually_refused(broker.port))
            self.assertEqual(broker.http("/readyz"), (503, "not ready: stopping\n"))
            self.assertEqual(broker.http("/livez")[0], 200)
            # A second signal ends the broker at once.
            broker.expected_exit_code = 1
            broker.signal()
            self.assertEqual(broker.join(), 1)

    def test_wills_reach_those_who_are_connected(self):
        broker = self.start()
        with RawClient(broker.port) as watcher, RawClient(broker.port) as dying:
            watcher.connect("watcher")
            watcher.subscribe("will")
            dying.connect("dying", will=Will("will", b"gone"))
            broker.signal()
            packets = watcher.expect_closed()
            self.assertIn(b"gone", [packet.payload for packet in packets])
        self.assertEqual(broker.join(), 0)


class StopOfTwoThreads(Stop):
    io_threads = 2


if __name__ == "__main__":
    unittest.main()
