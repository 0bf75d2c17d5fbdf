"""The page compares and changes the nodes of a cluster."""

import time
import unittest

from kit.administration import AdminOfCluster
from kit.members import address_of, events, ids_seen_by, lose_disk
from kit.outage import Outage
from kit.released import SECOND_RELEASE, release_in
from page import WithPage


class PageSystemTest(WithPage, AdminOfCluster):
    def test_lost_shards_show_their_filters_and_are_excluded(self):
        nodes = self.make_steered(5)
        self.start(*nodes)
        self.wait_until_even(*nodes)
        vouched_at, outage = time.monotonic() + 4, Outage(nodes, clients=1)
        self.absent(nodes[0], outage.lost[0], "<b>bold</b>/#")
        self.wait(lambda: time.monotonic() > vouched_at, "the witnesses to know the nodes")
        outage.begin()
        self.wait(lambda: (outage.survivors[0].view()["outage"] or {}).get("lost") == sorted(outage.shards), "lost shards")
        self.open_page(outage.survivors[0].ports.http, self.tokens["all"], "nodes")
        self.page.expect("<b>bold</b>/#")
        self.page.do("Exclude", {"This cannot be undone. Type exclude to confirm": "exclude"}, "Exclude")
        self.page.expect("miss what is published now")

    def test_a_cluster_is_rebalanced_spread_and_made_smaller(self):
        page, nodes = self.page, self.start_steered(4)
        first, second = nodes[:2]
        for number in range(40):
            self.connected(second, f"meter-{number}")
        self.open_page(second.ports.http, self.tokens["all"], "nodes")
        page.expect("are uneven", "0 to 40 clients")
        self.inspect("nodes")
        page.do("Rebalance", {"Clients that each node moves in a second": "1"}, "Rebalance")
        page.expect("A rebalance moves clients")
        page.click("Stop")
        page.expect_no("A rebalance moves clients")

        self.start(nodes[3])
        self.wait_until_ready(*nodes)
        page.do("Keep three copies", "Keep three copies")
        page.expect("Type three", within=".fault")
        self.assertFalse(second.view()["is_spread"])
        page.do({"This cannot be undone. Type three to confirm": "three"}, "Keep three copies")
        self.wait_until_settled(*nodes)
        page.expect("All replicas are in their places")
        page.do("Remove", {f"This cannot be undone. Type {address_of(first)} to confirm": address_of(first)})
        self.inspect("node-remove")
        page.click("Remove")
        self.expect_end(first)
        page.expect(f"{address_of(first)} is removed")
        self.inspect("node-removed")

    def test_the_level_can_be_raised_once_after_an_upgrade(self):
        page, nodes = self.page, self.make_steered()
        for program in (str(release_in(SECOND_RELEASE, self.new_folder())), nodes[0].command[0]):
            for node in nodes:
                if node.runs:
                    node.kill()
                node.command[0] = program
            self.start(*nodes)
            self.wait_until_even(*nodes)
        self.open_page(nodes[0].ports.http, self.tokens["all"], "nodes")
        page.do("Raise level", {"This cannot be undone. Type raise to confirm": "raise"}, "Raise level")
        page.expect("is at level 4", "No higher level", within=".cards")
        page.expect_no("Raise level")

    def test_a_removal_spares_a_successor_and_admits_doubt(self):
        page, nodes = self.page, self.start_steered()
        first, second, _ = nodes
        question = ("Remove", "Agree to fewer than three nodes, of which only one is a voter",
                    {f"This cannot be undone. Type {address_of(first)} to confirm": address_of(first)})
        self.open_page(second.ports.http, self.tokens["all"], "nodes")
        page.do(*question)
        lose_disk(first)
        first.start()
        self.wait(lambda: 4 in ids_seen_by(second), "the successor")
        self.wait_until_whole(*nodes)
        page.click("Remove")
        page.expect("was replaced meanwhile", within="dialog")
        self.assertEqual(events(second, "admin_act", act="POST cluster/remove"), [])
        overdue = page.run("(cluster) => removal_verdict({member: cluster.nodes[0], asked_ms: -Infinity}, cluster)",
                           self.admin_at(second).get("/cluster"))
        self.assertIn("is not confirmed", overdue["title"])

    def test_nodes_that_differ_refuse_or_are_away_are_named(self):
        page, nodes, folder = self.page, self.make_steered(), self.new_folder()
        files = [folder / f"<b>{number}.toml" for number in range(3)]
        for node, file in zip(nodes, files):
            file.write_text("")
            node.command += ["--config", str(file)]
        self.start(*nodes)
        self.wait_until_even(*nodes)
        first, second, third = map(address_of, nodes)
        self.open_page(nodes[0].ports.http, self.tokens["all"], "shards")
        page.expect(first, second, third, within="table")
        self.inspect("shards")
        page.click("Listeners")
        page.expect(*(f":{node.ports.mqtt}" for node in nodes), "mqtt over tcp", within="table")
        self.inspect("listeners")

        page.do("Configuration", "Different", {"Search": "flapping"})
        page.expect("No option matches")
        files[0].write_text("[flapping]\nconnects_max = 77\n")
        files[1].write_text("no_such_option = 1\n")
        page.do("Reload", "Reload")
        page.expect(f"{first} has reloaded Changed", f"{second} has refused Problems", "no_such_option", within="dialog")
        self.inspect("reload")
        page.click("Close")
        page.expect("flapping.connects_max", f"77 at {first}", "<b>0.toml", within="table")
        page.fill("Search", "")
        self.inspect("configuration")
        page.click("All")
        toml = self.admin_at(nodes[0]).get("/config")["toml"]
        self.assertEqual(page.count("tbody tr"), sum(" = " in line for line in toml.splitlines()))

        page.do("Log levels", "Set level", ("Level", "error"), ("Component", "net"), ("Node", second), "Set level")
        page.expect(f"error at {second}", within="table")
        self.inspect("log-levels")
        nodes[2].kill()
        page.do("Set level", ("Level", "info"), "Set level")
        page.expect("Not confirmed by every node", "at 2 nodes", third, within="dialog")


if __name__ == "__main__":
    unittest.main()
