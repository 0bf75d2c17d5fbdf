"""The tiles tell the truth about real nodes, also while nodes are away. Grafana's code gives their texts and colors."""

import re
import unittest

from kit.broker import run
from kit.reserved_ports import HOST, reserve_ports
from kit.small_disk import SmallDisk
from watched_cluster import WatchedCluster, panels

TILES = {name.removeprefix("godwit-"): tile for name, tile in panels("stat")}
AGE = r"[\d.]+ (ms|s|mins?)"
CONNECTORS = "godwit: Connectors"
# These tiles remember what nodes said before they went away.
REMEMBERING = {"storage: Age of the backup", "storage: Full disks", "storage: Least room", "godwit: Alerts"}


class Tiles(WatchedCluster):
    def start_idle(self):
        self.start(*self.nodes)
        self.wait_until_whole(*self.nodes)
        self.until(self.prometheus.is_ready, "Prometheus to start")
        self.expect("godwit: Nodes ready", "100%", "green")

    def expect(self, name, text, color, node=None):
        """Waits until a tile has this color and a text that matches."""
        seen = []

        def is_shown():
            seen[:] = self.shown_by(TILES[name], node)
            return re.fullmatch(text, seen[0]) and seen[1] == color

        try:
            self.until(is_shown, f"{name} to show {text} in {color}")
        except AssertionError as error:
            error.add_note(f"It shows {seen}.")
            raise

    def kill(self, *nodes):
        """Returns when Prometheus has missed the nodes."""
        for node in nodes:
            node.kill()
        for node in nodes:
            self.until(lambda: self.ask('up{instance="$node"} == 0 unless godwit_build_info', node), "a failed scrape")

    def ctl(self, node, *words):
        self.until(lambda: run("ctl", *words, "--directory", str(node.folder)).returncode == 0, " ".join(words))

    def test_while_one_node_after_the_other_dies(self):
        first, second, third = self.nodes
        self.start_idle()
        for name, text in {"storage: Age of the backup": "none in a week", "node: Certificate lasts": "none",
                           "tenants: Connections": "none", "godwit: Acknowledged in": "no samples"}.items():
            self.expect(name, text, "text")
        backup = run("backup", "--directory", str(first.folder), str(self.folder / "backup"))
        self.assertEqual(backup.returncode, 0, backup.stderr)
        self.expect("storage: Age of the backup", AGE, "text")

        self.kill(first)
        self.assertRegex(self.shown_by(TILES["storage: Age of the backup"]).text, AGE)
        self.expect("godwit: Nodes ready", "66.7%", "orange")
        self.expect("cluster: Nodes away", "1", "orange")
        self.expect("cluster: Votes of a shard", "2", "orange")
        self.expect("cluster: Links down", "2", "orange")
        self.expect("cluster: Leaderless shards", "0", "green")
        for name in (name for name in TILES if name.startswith("node: ")):
            self.expect(name, "no answer", "red", first)
        self.expect("node: Ready", "yes", "green", second)

        self.kill(second, third)
        self.assertRegex(self.shown_by(TILES["storage: Age of the backup"]).text, AGE)
        # A tile with a range answers until the range has passed, which is an hour for the stalls.
        for name in TILES.keys() - REMEMBERING - {"storage: Write stalls"}:
            self.expect(name, "no answer", "red")

    def test_a_full_disk_stays_full_when_its_node_ends(self):
        first = self.nodes[0]
        disk = SmallDisk(self, first.folder)
        first.command = [*disk.wrapper, *first.command]
        self.start_idle()
        self.expect("storage: Full disks", "0", "green")
        disk.leave_free(8)
        self.expect("storage: Full disks", "1", "red")
        self.kill(first)
        self.assertEqual(self.shown_by(TILES["storage: Full disks"]), ("1", "red"))
        self.assertEqual(self.shown_by(TILES["storage: Least room"]).text, "0 B")

    def test_connectors_are_no_clients(self):
        self.use_webhook(parts=3)
        self.start_idle()
        self.client(self.nodes[0]).connect("meter")
        self.until(lambda: self.ask('sum(godwit_connections{job="$job"}) == 4'), "three parts and a client")
        self.expect("godwit: Connected", "1", "text")
        for node, clients in zip(self.nodes, "100"):
            self.expect("node: Connected", clients, "text", node)

    def test_the_worst_state_of_the_connectors(self):
        hook = self.use_webhook()
        self.start_idle()
        first = self.nodes[0]
        self.expect(CONNECTORS, "running", "green")
        self.ctl(first, "connectors", "pause", "hook")
        self.expect(CONNECTORS, "paused", "orange")
        self.ctl(first, "connectors", "resume", "hook")

        publisher = self.client(first)
        publisher.connect("meter")
        hook.answer = 503
        self.assertEqual(publisher.publish("hook", b"waits", qos=1), 0)
        self.expect(CONNECTORS, "backlog", "red")
        hook.answer = 400
        self.expect(CONNECTORS, "dead letters", "orange")
        self.ctl(first, "dead", "clear")
        hook.answer = 200
        self.assertEqual(publisher.publish("hook", b"passes", qos=1), 0)
        self.expect(CONNECTORS, "running", "green")

        self.kill(*sorted(self.nodes, key=lambda node: node.metric("godwit_connector_owned"))[1:])
        self.expect(CONNECTORS, "no owner", "red")

    def test_connectors_without_a_target_or_a_definition(self):
        commands = [list(node.command) for node in self.nodes]
        self.use_webhook(kind="mqtt", url=f"mqtt://{HOST}:{reserve_ports(1)[0]}")
        self.start_idle()
        self.expect(CONNECTORS, "target away", "orange")
        self.kill(*self.nodes)
        for node, command in zip(self.nodes, commands):
            node.command = command
        self.start_idle()
        self.expect(CONNECTORS, "undefined", "orange")
        self.ctl(self.nodes[0], "connectors", "remove", "hook")
        self.expect(CONNECTORS, "none", "text")


if __name__ == "__main__":
    unittest.main()
