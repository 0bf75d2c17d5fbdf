"""A node of a cluster gives up damaged replicas and copies them anew, if the others are whole."""

import unittest

from kit.members import GROUPS, Data, MembersTest, copy_folder, ids_seen_by, put_back, set_aside

MARKERS = "markers"  # Without this file a node cannot tell whether its logs are complete.


class DamagedReplicas(MembersTest):
    def setUp(self):
        super().setUp()
        self.nodes = self.start_nodes()
        self.data = Data(self, self.nodes[0])

    def test_are_copied_anew(self):
        first, _, third = self.nodes
        third.kill()
        (third.folder / MARKERS).unlink()
        third.start()
        self.assertIn("Check the disk", self.wait_for_event(third, "replicas_damaged")["detail"])
        self.wait_until_whole(*self.nodes)
        self.assertEqual(third.metric("godwit_replicas_renewed_total"), GROUPS)
        self.assertEqual(ids_seen_by(third), [1, 2, 3])
        first.kill()
        self.data.check_all(third)

    def test_on_two_nodes_stay_until_one_has_its_files_back(self):
        first, second, third = self.nodes
        for node in (second, third):
            node.kill()
        whole = copy_folder(second, second.folder.with_suffix(".whole"))
        for node in (second, third):
            (node.folder / MARKERS).unlink()
            node.start()
        self.expect_wait(first, "incomplete", third, "as it was before the damage")
        for node in (second, third):
            self.wait_for_event(node, "replicas_damaged")
            self.assertFalse(node.is_ready())
            self.assertEqual(node.metric("godwit_replicas_renewed_total"), 0)
        put_back(second, whole)
        second.start()
        self.wait_until_whole(*self.nodes)
        first.kill()
        self.data.check(third)

    def test_a_store_that_does_not_open_is_moved_away(self):
        third = self.nodes[2]
        third.kill()
        (third.folder / "rows" / "CURRENT").write_text("no manifest")
        self.expect_no_start(third, str(third.folder), "move the directory away")
        set_aside(third)
        third.start()
        self.wait_until_whole(*self.nodes)
        self.data.check(third)

    def test_a_damaged_table_file_is_refused_although_its_shard_could_be_copied(self):
        third = self.nodes[2]
        for _ in range(2):  # The first stop saves the states, and the next start makes tables of them.
            third.stop()
            third.wait()
            third.start()
            self.wait_until_whole(*self.nodes)
        third.kill()
        tables = [table for table in (third.folder / "rows").glob("*.sst")
                  if b"session" in table.read_bytes()]  # A table names its column family.
        self.assertTrue(tables)
        for table in tables:
            data = bytearray(table.read_bytes())
            data[10] ^= 0xFF
            table.write_bytes(data)
        self.expect_no_start(third, "checksum", "the directory away")

    def test_an_old_copy_is_cast_out_and_copied_anew(self):
        first, _, third = self.nodes
        third.kill()
        backup = copy_folder(third, third.folder.with_suffix(".backup"))
        third.start()
        self.wait_until_whole(*self.nodes)
        # Only a leader that outlives the kill knows what the third node had acknowledged. Leaders
        # that are spread evenly stay where they are, and each SUBACK waits for the third node.
        self.wait(lambda: [one["shards_led"] for one in first.view()["nodes"]] == [2, 1, 1],
                  "the leaders to be spread")
        later = Data(self, third, "later")
        put_back(third, backup)
        third.start()
        self.wait_for_event(third, "node_cast_out")
        self.wait(lambda: third.metric("godwit_replicas_renewed_total"), "new replicas")
        self.wait_until_whole(*self.nodes)
        later.check(third)


if __name__ == "__main__":
    unittest.main()
