"""Supports the tests in which nodes change their program and their feature level."""

import json

from kit.administration import AdminOfCluster
from kit.broker import program
from kit.members import status_of, steer
from kit.released import SECOND_RELEASE, release_in

NEWEST = 4
HINT = f"Feature level {NEWEST} is available"


def identity_of(node):
    return dict(line.split() for line in (node.folder / "FORMAT").read_text().splitlines())


def formats_of(*nodes):
    return [int(identity_of(node)["version"]) for node in nodes]


class LevelTest(AdminOfCluster):
    RELEASE = SECOND_RELEASE

    def setUp(self):
        super().setUp()
        self.old, self.new = str(release_in(self.RELEASE, self.new_folder())), program()
        self.nodes = self.make_steered()

    def expect_level(self, level):
        self.wait_until_whole(*self.nodes)
        self.wait(lambda: all(node.view()["level"] == node.metric("godwit_cluster_level") == level
                              for node in self.nodes), f"level {level}")

    def expect_hint(self, node):
        self.wait(lambda: HINT in status_of(node).stdout, "the hint")

    def raise_at(self, node):
        """Returns whether the level was lower before."""
        done = steer(node, "raise-level", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        answer = json.loads(done.stdout)
        self.assertEqual(answer["level"], NEWEST)
        self.assertNotIn(HINT, status_of(node).stdout)
        return answer["raised"]

    def expect_failure(self, node, words):
        done = steer(node, "raise-level")
        self.assertEqual((done.returncode, done.stdout), (1, ""))
        self.assertIn(words, done.stderr)

    def expect_shut_out(self, node):
        def rows():
            return {file: file.read_bytes() for file in (node.folder / "rows").iterdir()}

        node.kill()
        before, node.command[0] = rows(), self.old
        self.expect_no_start(node, f"format version {NEWEST}", "or a newer one")
        self.assertEqual(rows(), before)
