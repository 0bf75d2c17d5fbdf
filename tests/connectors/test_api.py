"""An operator defines, steers and removes connectors by the API and by `godwit ctl`."""

import concurrent.futures
import json
import unittest

from connectors.harness import connector
from connectors.steering import ONE, SteeredCluster, SteeredNode
from connectors.targets.webhook import Webhook
from kit.administration import HOSTILE, Admin
from kit.reserved_ports import HOST


class Life:
    def test_a_connector_from_its_definition_to_its_removal(self):
        self.begin()
        self.define()
        self.admin.publish("out/a", "first")  # Success has meant that it is subscribed.
        self.act("test")
        self.expect_status(state="running", source="api", taken=1, delivered=1)
        self.assertEqual(self.act("try", topic="out/a", payload="x")["outcome"], "sent")
        self.assertIn("Nothing is skipped", self.admin.problem("POST", ONE + "/skip", name="hook").detail)
        self.assertEqual(self.admin.get(ONE, name="hook")["definition"], self.options(url=self.shown_url()))

        self.act("pause")
        self.define(out=["other/#"])
        for topic in ("out/a", "other/a"):
            self.admin.publish(topic, topic)
        self.expect_status(state="paused", taken=2, delivered=1, waiting=1, missing=0)
        self.assertEqual(self.hook.payloads(), [b"first"])
        self.act("resume")
        self.expect_status(delivered=2, waiting=0)

        self.act("pause")
        for _ in range(3):
            self.admin.publish("other/a")
        self.assertEqual(self.admin.call("DELETE", ONE, name="hook")["discarded"], 3)
        self.assertEqual((self.admin.items("/connectors"), self.admin.items("/sessions", search="hook")), ([], []))
        self.assertEqual(self.admin.problem("DELETE", ONE, name="hook").status, 404)

        self.define()
        self.admin.publish("out/a", "anew")
        self.expect_status(state="running", taken=1, delivered=1)
        self.assertEqual((self.hook.payloads(), self.letters(), self.alarms()), ([b"first", b"other/a", b"anew"], [], []))
        unused = [one for one in self.admin.routes() - self.admin.used if "connectors" in one[1]]
        self.assertCountEqual(unused, [("POST", ONE + "/skip"), ("POST", ONE + "/replay")])  # See test_bad_messages and test_history.


class OneNode(Life, SteeredNode):
    def shown_url(self):
        return self.hook.url

    def test_ctl_takes_pairs_json_a_file_and_standard_input(self):
        self.begin()
        wanted = self.options(out=["a/#", "b"], timeout_seconds=7, secret_file="key")
        file = self.godwit.write("hook.json", json.dumps(wanted | {"out": ["replaced"]}))
        self.ctl("connectors", "set", "pairs", "kind=webhook", f"url={self.hook.url}", "out=a/#", "out=b",
                 "timeout_seconds=7", "secret_file=key")
        self.ctl("connectors", "set", "object", json.dumps(wanted))
        self.ctl("connectors", "set", "file", "--file", file, 'out=["a/#", "b"]')
        self.ctl("connectors", "set", "input", "--stdin", input_text=json.dumps(wanted))
        for name in ("pairs", "object", "file", "input"):
            self.assertEqual(self.ctl("connectors", "show", name, "--json")["definition"], wanted)
        self.assertRegex(self.ctl("connectors", "list"), r"pairs +webhook +api +local")
        self.assertRegex(self.ctl("connectors", "show", "pairs"), r"(?s)missing +0\n.*out +a/#, b")
        for words in ((), ("webhook",), ("{",), ("--file", file + "x")):
            self.ctl("connectors", "set", "bad", *words, code=2)
        self.ctl("connectors", "pause", "bad", code=4)

    def test_a_bad_definition_is_refused_and_stays_out_of_the_log(self):
        self.begin()
        other = Webhook().start()
        self.addCleanup(other.kill)
        outside = self.godwit.write("outside", "a key")
        (self.folder / "allowed/link").symlink_to(outside)
        for options, words in (({"url": other.url}, "connectors.hosts"), ({"password": "sesame"}, "password"),
                               ({"url": self.hook.url.replace("//", "//a:sesame@")}, "url"), ({"out": ["a/#/b"]}, "out"),
                               ({"url": f"http://{HOST}:{self.hook.port}/***"}, "hides a part"),
                               *(({"token_file": file}, "files_folder") for file in (outside, "../outside", "link"))):
            problem = self.admin.problem("PUT", ONE, name="hook", options=self.options(**options))
            self.assertEqual(problem.status, 400)
            self.assertIn(words, problem.detail)
        for name, options in (("$dead", self.options()), (HOSTILE, self.options()), ("hook", "text"), ("hook", {})):
            self.assertEqual(self.admin.problem("PUT", ONE, name=name, options=options).status, 400)
        steerer = Admin(self.admin.port, self.tokens["steer"])
        self.assertEqual([steerer.problem(method, ONE, name="hook").status for method in ("PUT", "DELETE")], [403] * 2)
        self.assertEqual((self.admin.items("/connectors"), other.requests), ([], []))
        self.define()
        self.wait(lambda: self.godwit.events("admin_act", act="PUT connectors/{name}", outcome="done"), "the audit")
        self.assertNotIn("sesame", self.godwit.log())

    def test_only_an_admin_sees_path_and_query_of_a_url(self):
        origin = f"http://{HOST}:{self.hook.port}"
        self.begin("".join(connector(name, **self.options(url=f"{origin}/sesame?key=sesame")) for name in ("a", "b")))
        self.define(url=f"{origin}/?key=sesame")
        for role in ("look", "steer", "all"):
            admin = Admin(self.admin.port, self.tokens[role])
            for answer in (admin.get(ONE, name="a"), admin.get(ONE, name="hook"), admin.get("/config")):
                self.assertIn("webhook", str(answer))
                self.assertEqual("sesame" in str(answer), role == "all", role)

    def test_two_bridges_cannot_share_a_session(self):
        self.begin()
        options = self.options(kind="mqtt", url=f"mqtt://{HOST}:{self.hook.port}", client_id="same")
        for _ in range(2):
            self.define("first", **options)
        problem = self.admin.problem("PUT", ONE, name="second", options=options)
        self.assertEqual(problem.status, 400)
        self.assertIn("has the same one at that broker", problem.detail)
        self.define("second", **options | {"client_id": "other"})

    def test_at_most_64_are_stored(self):
        self.begin()
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            list(pool.map(self.define, (f"hook-{number}" for number in range(64))))
        self.assertIn("64 connectors", self.admin.problem("PUT", ONE, name="more", options=self.options()).detail)
        self.define("hook-0", out=["changed"])

    def test_the_api_wins_over_the_file_and_only_a_removal_discards(self):
        self.begin(connector("hook", **self.options()))
        self.godwit.wait_until_up("hook")
        self.act("pause")
        self.admin.publish("out/a")
        self.assertIn("file defines", self.admin.problem("DELETE", ONE, name="hook").detail)
        self.define(out=["other"])
        self.godwit.kill()
        self.godwit.start()
        self.expect_status(source="api", state="paused", waiting=1)
        self.assertIn("keeps its backlog", self.ctl("connectors", "remove", "hook"))
        self.expect_status(source="file", state="paused", waiting=1)

        for session in ("$connector/hook", "$connector/$dead"):
            for words in (("sessions", "end", session), ("queues", "clear", session), ("bans", "add", "client", session),
                          ("subscriptions", "remove", session, "out/#")):
                self.assertIn("belongs to the connectors", self.ctl(*words, code=1))
        self.assertIn("dead clear", self.ctl("connectors", "remove", "$dead", code=1))

        self.godwit.reload(self.frame)
        self.expect_status(state="undefined", waiting=1)
        self.assertEqual(self.alarms(), ["connector_undefined"])
        self.assertIn("no definition", self.ctl("connectors", "resume", "hook", code=1))
        self.assertIn("discarded: 1", self.ctl("connectors", "remove", "hook"))
        self.assertEqual(self.alarms(), [])

    def test_resume_ends_the_wait_of_a_blocked_connector(self):
        self.begin()
        self.hook.answer = 401
        self.define(pause_seconds_max=3600)
        self.admin.publish("out/a")
        self.expect_status(state="blocked")
        self.assertRegex(self.ctl("alarms"), "connector_blocked.*401")
        self.hook.answer = 200
        self.act("resume")
        self.expect_status(state="running", delivered=1)
        self.hook.kill()
        self.assertIn("has failed at node local", self.ctl("connectors", "test", "hook", code=1))
        self.admin.publish("out/b")
        self.expect_status(state="retrying")
        self.assertEqual(self.alarms(), ["connector_retrying"])


class ThreeNodes(Life, SteeredCluster):
    def shown_url(self):
        return f"http://{HOST}:{self.hook.port}/***"  # An edge node passes on no role.

    def test_a_removal_needs_every_storage_node_and_no_edge_node(self):
        self.begin()
        self.define()
        self.act("pause")
        self.admin.publish("out/a")
        owner = self.admin.get(ONE, name="hook")["owner"]
        silent, *others = sorted(self.nodes, key=lambda node: node.address == owner)
        self.admin = self.admin_at(others[0])
        self.node.kill()
        silent.kill()
        self.wait_until_ready(*others)
        problem = self.admin.problem("DELETE", ONE, name="hook")
        self.assertEqual(problem.status, 503)
        self.assertRegex(problem.detail, f"keeps its backlog.*{silent.address}")
        self.start(silent)
        self.wait_until_even(*self.nodes)
        self.expect_status(source="api", state="paused", waiting=1)
        self.assertEqual(self.admin.call("DELETE", ONE, name="hook")["discarded"], 1)

    def test_every_node_shows_the_owner_or_that_there_is_none(self):
        def agreed_owner():
            """The connector follows the leader of its shard, which may move between two questions."""
            owners = {self.admin_at(node).get(ONE, name="hook")["owner"] for node in self.nodes if node.runs}
            return len(owners) == 1 and owners.pop()

        self.begin()
        self.define()
        self.act("pause")
        self.admin.publish("out/a")
        for _ in range(2):
            self.expect_status(state="paused", waiting=1)
            owner = self.wait(agreed_owner, "one owner")
            next(node for node in self.nodes if node.address == owner).kill()
            survivor = next(node for node in self.nodes if node.runs)
            self.admin = self.admin_at(survivor)
        self.expect_status(state="unowned", owner=None, waiting=1)
        self.assertEqual(self.alarms(), ["connector_without_owner"])
        self.assertIn(survivor.address, self.act("test", node=survivor.address)["message"])
        self.assertEqual(self.admin.problem("DELETE", ONE, name="hook").status, 503)


if __name__ == "__main__":
    unittest.main()
