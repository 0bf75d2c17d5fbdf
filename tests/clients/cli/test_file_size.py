"""A file at its size limit ends the broker as any disk error does, with a log event."""

import resource
import unittest

from kit.broker import BrokerTest
from kit.raw_client import Closed, RawClient

EXIT_DISK = 3
PAYLOAD = b"x" * 10_000


class FileSize(BrokerTest):
    def test_the_log_says_which_file(self):
        broker = self.start_open_broker()
        broker.expected_exit_code = EXIT_DISK
        with RawClient(broker.port) as client:
            client.connect("kept", clean=False, properties={"session_expiry_interval": 600})
            client.subscribe("news", qos=1)
            log = max((broker.folder / "godwit-data" / "rows").glob("*.log"))
            # The markers are rewritten at any time, so the limit must lie behind their end.
            most = max(log.stat().st_size, (broker.folder / "godwit-data" / "markers").stat().st_size) + len(PAYLOAD)
            resource.prlimit(broker.process.pid, resource.RLIMIT_FSIZE, (most, most))
            with self.assertRaises(Closed):
                for _ in range(most // len(PAYLOAD) + 10):
                    client.publish("news", PAYLOAD, qos=1)
        self.assertEqual(broker.join(), EXIT_DISK)
        [failure] = broker.events("disk_failed")
        self.assertIn(log.name, failure["what"])


if __name__ == "__main__":
    unittest.main()
