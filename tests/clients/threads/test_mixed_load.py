"""Nodes with several threads of each kind run, restart and stop under a mixed load.

The stage `tsan-load` runs this under ThreadSanitizer. A report in a node's log fails the test.
"""

import shutil
import unittest

from kit.broker import BROKEN
from kit.members import Data, with_settings
from kit.reserved_ports import HOST, reserve_ports
from mixed_load import MixedLoad
from threaded import ThreadsTest

PHASE_SECONDS = 15


class UnderMixedLoad(ThreadsTest):
    def endure(self, count):
        nodes = self.make_threaded(count, **{"mqtt.client_events": "true", "sys_interval_seconds": 1})
        self.doors, self.backup_errors = dict(enumerate(reserve_ports(count), 1)), []
        for node in nodes:
            node.command = with_settings(node.command, {"listener.http.bind": f"{HOST}:{self.doors[node.number]}"})
        self.start_with(nodes, 3, 2)
        self.admins = {node.number: self.admin_at(node) for node in nodes}
        data, last = Data(self, nodes[0]), nodes[-1]
        with MixedLoad(self, nodes).running() as load:
            load.go_on(PHASE_SECONDS)
            self.stop(last)
            self.start_with([last], 4)
            load.go_on(PHASE_SECONDS)
            last.kill()
            if count > 1:
                shutil.rmtree(last.folder)
            self.start_with([last], 2)
            if count > 1:
                self.wait_until_whole(*nodes)
                self.assertGreater(last.metric("godwit_snapshots_installed_total"), 0)
            load.go_on(PHASE_SECONDS)
        data.check_all(last)
        self.stop(*nodes)
        self.assertEqual([said for said in self.backup_errors if any(mark in said for mark in BROKEN)], [])
        print("rounds:", dict(load.rounds))

    def test_a_node_alone(self):
        self.endure(1)

    def test_three_nodes(self):
        self.endure(3)


if __name__ == "__main__":
    unittest.main()
