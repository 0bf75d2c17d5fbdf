"""Runs large_run.py at a small size, and tests that its generator notices a loss."""

import json
import subprocess
import sys
import unittest

from bench.harness import programs
from kit import broker
from kit.raw_client import RawClient


class LargeRun(broker.BrokerTest):
    def test_a_small_one_passes(self) -> None:
        words = "--sessions 1500 --connections-max 100 --keep-alive 4 --seconds 6".split()
        done = subprocess.run([sys.executable, programs.BENCH / "large_run.py", "--godwit", broker.program(), *words],
                              capture_output=True, text=True, check=False, timeout=600)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertRegex(done.stdout, r"\| steady \| \d+ \| 880 \|")

    def test_messages_that_a_member_outside_the_run_takes_count_as_lost(self) -> None:
        node = self.start_open_broker()
        thief = self.enterContext(RawClient(node.port))
        thief.connect("thief", keep_alive=0)
        thief.subscribe("$share/backends/bench/up/#")
        words = f"--mode devices --port {node.port} --connections 20 --keep-alive 1 --qos 1 --protocol 5 --kept all --drain 1"
        with subprocess.Popen([programs.find_own("godwit_load", None), *words.split()], text=True,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE) as generator:
            thief.receive_message()
            last = json.loads(generator.communicate()[0].splitlines()[-1])
        self.assertGreater(last["lost"], 0)


if __name__ == "__main__":
    unittest.main()
