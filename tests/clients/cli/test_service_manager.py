"""The broker tells a service manager how it is doing. A socket of the test plays the manager."""

import os
import secrets
import signal
import socket
import time
import unittest
from unittest import mock

from kit.broker import DEADLINE_SECONDS, BrokerTest


class Notifications(BrokerTest):
    def start(self, **variables):
        name = "godwit-test-" + secrets.token_hex(8)
        self.manager = self.enterContext(socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM))
        self.manager.bind("\0" + name)
        self.manager.settimeout(DEADLINE_SECONDS)
        with mock.patch.dict(os.environ, {"NOTIFY_SOCKET": "@" + name, **variables}):
            return self.start_open_broker(config="drain_seconds = 600\n")

    def told(self):
        return dict(line.split("=", 1) for line in self.manager.recv(4096).decode().split("\n"))

    def test_start_reload_and_stop(self):
        broker = self.start()
        self.assertEqual(list(self.told()), ["STATUS"])
        self.assertEqual(self.told()["READY"], "1")
        for config in ("", "colour = 1\n"):
            broker.configure(config)
            before = time.monotonic_ns() // 1000
            broker.process.send_signal(signal.SIGHUP)
            reloading = self.told()
            self.assertEqual(reloading["RELOADING"], "1")
            self.assertTrue(before <= int(reloading["MONOTONIC_USEC"]) <= time.monotonic_ns() // 1000)
            self.assertEqual(self.told()["READY"], "1")
        broker.signal()
        stopping = self.told()
        self.assertEqual(stopping["STOPPING"], "1")
        self.assertGreater(int(stopping["EXTEND_TIMEOUT_USEC"]), 600_000_000)

    def test_the_watchdog_is_fed_again_and_again(self):
        self.start(WATCHDOG_USEC="200000")
        self.assertGreaterEqual([self.told() for _ in range(5)].count({"WATCHDOG": "1"}), 3)
        self.manager.close()

    def test_a_watchdog_of_another_process_or_without_a_time_is_not_fed(self):
        for variables in ({"WATCHDOG_USEC": "1", "WATCHDOG_PID": "1"}, {"WATCHDOG_USEC": "1s"},
                          {"WATCHDOG_USEC": "0"}):
            with self.subTest(variables):
                broker = self.start(**variables)
                broker.reload()
                broker.signal()
                self.assertNotIn({"WATCHDOG": "1"}, [self.told() for _ in range(5)])

    def test_a_manager_that_is_not_there_stops_nothing(self):
        for address in ("@godwit-test-" + secrets.token_hex(8), "@" + "x" * 200):
            with self.subTest(address):
                broker = self.start(NOTIFY_SOCKET=address)
                broker.wait_for_event("notify_failed")
                self.assertEqual(broker.http("/livez")[0], 200)


if __name__ == "__main__":
    unittest.main()
