"""Beside a node of the third release there are no tenants. They come with the rise of the level."""

import unittest

from kit.broker import run, table
from kit.released import THIRD_RELEASE
from levels import NEWEST, LevelTest

UNAVAILABLE = 0x88


class Tenants(LevelTest):
    RELEASE = THIRD_RELEASE

    def test_clients_and_definitions_are_refused_until_the_level_rises(self):
        first, second, third = self.nodes
        self.run_with(self.old, *self.nodes)
        self.expect_level(3)
        self.absent(third, "backend", "tenants/+/t")
        file = self.new_folder() / "godwit.toml"
        file.write_text(table("[tenant]", name="acme", listener="tcp"), encoding="utf-8")
        first.command += ["--config", str(file)]

        def define():
            return run("ctl", "tenants", "set", "globex", "--user", "globex-*", "--directory", str(first.folder))

        for client_id, upgraded in (("beside-old", [first]), ("among-new", [second, third])):
            for node in upgraded:
                self.run_with(self.new, node)
                self.wait_until_ready(*self.nodes)
            self.assertEqual(self.attempt(first, client_id)[1].reason, UNAVAILABLE)
            self.assertIn("feature level 4", self.admin_at(first).client(client_id)["last_refused"]["detail"])
            self.assertIn("feature level 4", self.wait_for_event(first, "connect_refused", client=client_id)["detail"])
            refused = define()
            self.assertEqual((refused.returncode, "feature level 4" in refused.stderr), (1, True), refused.stderr)
            for listing in ("/clients", "/sessions", "/groups"):
                self.assertIn("feature level 4", self.admin_at(first).problem("GET", listing, tenant="acme").detail)
            self.expect_level(3)

        self.expect_hint(first)
        self.assertTrue(self.raise_at(first))
        self.expect_level(NEWEST)
        self.assertEqual(self.connected(first, "backend").publish("t", b"x", qos=1), 0)
        self.assertEqual(self.connected(third, "backend", clean=False).receive_message().topic, "tenants/acme/t")
        self.assertEqual(define().returncode, 0)
        self.assertEqual(self.admin_at(third).column("name", "/tenants"), ["globex"])


if __name__ == "__main__":
    unittest.main()
