"""What an earlier version has backed up or left on a disk is restored with all its content."""

import shutil
import unittest

from golden_lists import LISTS, GoldenTest, without
from golden_store import ACCESS_FILES, BACKUP, access_settings, back_up_stopped, copy_files_beside
from kit.broker import run
from kit.members import SHARDS


def restored(listed):
    """A restore releases the packet ids of publishers, so none of them repeats a publish. Connectors give new ids."""
    return listed | {"client": {name: without(its, "repeats") for name, its in listed["client"].items()},
                     "connector": {name: without(its, "held") for name, its in listed.get("connector", {}).items()}}


class GoldenBackup(GoldenTest):
    def succeed(self, *words):
        done = run(*map(str, words))
        self.assertEqual(done.returncode, 0, done.stderr)

    def restore(self, source, *flags):
        """Returns a folder with the store of the first node, the access files and the cluster's id."""
        folder = self.new_folder()
        self.succeed("restore", source / BACKUP, "--directory", folder / "node-1", "--access-files", folder, *flags)
        lines = (folder / "node-1" / "FORMAT").read_text().splitlines()
        (folder / "cluster-id").write_text(next(line.split()[1] for line in lines if line.startswith("cluster ")))
        copy_files_beside(source, folder)
        return folder

    def check_backups(self, count, shards=SHARDS):
        for name in self.names_of("backup"):
            with self.subTest(name):
                folder = self.restore(self.unpacked(name), "--shards", shards)
                self.assertEqual({file: (folder / file).read_text() for file in ACCESS_FILES}, ACCESS_FILES)
                settings = access_settings(folder) | {"storage.shards": shards}
                self.check_with_a_restart(self.start(folder, count, settings), restored(LISTS[name]))

    def test_every_backup_makes_a_node_alone(self):
        self.check_backups(1)

    def test_every_backup_makes_a_cluster(self):
        self.check_backups(3)

    def test_every_backup_makes_a_cluster_with_more_shards(self):
        self.check_backups(3, 3 * SHARDS)

    def test_every_store_of_a_node_alone_gets_more_shards(self):
        for name in self.names_of("alone"):
            with self.subTest(name):
                folder = self.unpacked(name)
                self.succeed("backup", folder / BACKUP, "--stopped", "--directory", folder / "node-1")
                shutil.rmtree(folder / "node-1")
                self.succeed("restore", folder / BACKUP, "--directory", folder / "node-1", "--shards", 4 * SHARDS)
                self.check_with_a_restart(self.start(folder, 1, {"storage.shards": 4 * SHARDS}), restored(LISTS[name]))

    def test_the_fifth_of_five_nodes_has_all_data_as_a_survivor(self):
        for name in self.names_of("five"):
            with self.subTest(name):
                source = self.unpacked(name)
                self.succeed("backup", source / BACKUP, "--stopped", "--accept-loss", "--directory", source / "node-5")
                self.check_with_a_restart(self.start(self.restore(source), 1), restored(LISTS[name]))

    def test_the_stores_of_six_nodes_make_one_backup(self):
        for name in self.names_of("six"):
            with self.subTest(name):
                source = self.unpacked(name)
                back_up_stopped(source)
                self.check_with_a_restart(self.start(self.restore(source), 1), restored(LISTS[name]))


if __name__ == "__main__":
    unittest.main()
