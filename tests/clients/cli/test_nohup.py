"""Under nohup the program outlives its terminal."""

import signal
import subprocess
import unittest

from kit import programs
from kit.broker import BrokerTest, environment, program, wait_until
from kit.raw_client import RawClient


class Nohup(BrokerTest):
    def test_a_broker_in_development_mode_reloads(self):
        broker = self.make_broker(flags=["--development"]).start(wrapper=["nohup"])
        self.assertTrue(broker.reload())

    def test_sub_goes_on(self):
        broker = self.start_open_broker()
        sub = programs.Program(["nohup", program(), "sub", "-p", str(broker.port), "-t", "t"],
                               stdin=subprocess.DEVNULL, env=environment())
        self.addCleanup(sub.kill)
        wait_until(lambda: broker.metric("godwit_subscriptions") == 1, "the subscription")
        sub.process.send_signal(signal.SIGHUP)
        with RawClient(broker.port) as client:
            client.connect()
            for word in ("one", "two"):
                client.publish("t", word.encode())
                sub.wait_for_line(word)


if __name__ == "__main__":
    unittest.main()
