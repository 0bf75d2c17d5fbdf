"""An I/O thread that has stood still does not serve a client that has moved meanwhile (P-7, P-22)."""

import unittest

from kit.administration import WithClients
from kit.members import KEPT, MembersTest
from kit.paused_thread import paused_thread


class StalledThread(WithClients, MembersTest):
    def test_a_publish_of_the_old_connection_is_not_read(self):
        here, there, _ = self.start_nodes({"io_threads": 2, "connection_placement": "spread"})
        names = [f"device-{number}" for number in range(4)]
        devices = [self.connected(here, name, **KEPT) for name in names]
        process = here.process.pid
        with paused_thread(process, "io-1", before_next_call=True), paused_thread(process, "io-0", before_next_call=True):
            for name in names:
                self.wait(lambda: self.attempt(there, name, **KEPT)[1].reason == 0, f"the move of {name}")
            for device in devices:
                device.send_publish("t", b"old")
        for device in devices:
            self.assertEqual(device.expect_closed(), [])
        self.assertEqual(here.metric("godwit_publish_received_total"), 0)


if __name__ == "__main__":
    unittest.main()
