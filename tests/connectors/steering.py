"""Gives the tests of the administration one node, or three and an edge node, and a webhook."""

import json

from connectors.harness import ConnectorTest
from connectors.targets.webhook import Webhook
from kit.administration import Admin, AdminOfCluster, WithClients, make_tokens
from kit.broker import run
from kit.leaders import leaders_are_at_rest
from kit.reserved_ports import HOST

ONE = "/connectors/{name}"


class Steering(WithClients):
    """`self.admin` and `self.ctl` ask the node with the port `self.admin.port`."""

    def start_hook(self):
        self.hook = Webhook().start()
        self.addCleanup(self.hook.kill)

    def attempt(self, where, client_id, **settings):
        return super().attempt(where, client_id, **settings | {"keep_alive": 0})

    def options(self, **more):
        return {"kind": "webhook", "url": self.hook.url, "out": ["out/#"]} | more

    def define(self, name="hook", **more):
        return self.admin.call("PUT", ONE, name=name, options=self.options(**more))

    def act(self, act, name="hook", **arguments):
        return self.admin.call("POST", f"{ONE}/{act}", name=name, **arguments)

    def expect_status(self, name="hook", **wanted):
        self.wait(lambda: any(({"name": name} | wanted).items() <= one.items() for one in self.admin.items("/connectors")),
                  f"{name} to show {wanted}")

    def alarms(self):
        return [name for name in self.admin.column("name", "/alarms") if name.startswith("connector")]

    def letters(self, **choice):
        return self.admin.items("/dead-letters", **choice)

    def expect_letters(self, count):
        self.wait(lambda: self.admin.get("/dead-letters", limit=1)["waiting"] == count, f"{count} dead letters")

    def ctl(self, *words, code=0, **settings):
        token = self.folder / "token"
        token.touch(0o600)
        token.write_text(self.admin.token)
        done = run("ctl", *words, "--http", f"{HOST}:{self.admin.port}", "--token-file", str(token), **settings)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout) if "--json" in words else done.stdout + done.stderr


class SteeredNode(Steering, ConnectorTest):
    def setUp(self):
        self.start_hook()

    def begin(self, config=""):
        """`config` continues the table [connectors]."""
        self.godwit = self.make_godwit()
        self.folder, self.wait, self.node = self.godwit.folder, self.godwit.wait, self.godwit.nodes[0]
        self.tokens = make_tokens(self.folder / "tokens")
        self.godwit.write("allowed/key", "a key")
        self.frame = ('[http]\ntokens_file = "tokens"\n'
                      f'[connectors]\nfiles_folder = "allowed"\nhosts = ["{HOST}:{self.hook.port}"]\n')
        self.godwit.configure(self.frame + config)
        self.godwit.start()
        self.admin = Admin(self.node.ports.http, self.tokens["all"])


class SteeredCluster(Steering, AdminOfCluster):
    def begin(self, config="", count=3):
        """The edge node is asked. More than three storage nodes are spread."""
        self.start_hook()
        self.folder = self.new_folder()
        file = self.folder / "godwit.toml"
        file.write_text(f'[connectors]\nhosts = ["{HOST}:{self.hook.port}"]\n{config}')
        self.nodes = self.make_steered(count)
        for node in self.nodes:
            node.command += ["--config", str(file)]
        self.start(*self.nodes)
        (self.wait_until_even if count == 3 else self.spread)(*self.nodes)
        [self.node] = self.start_edges(self.nodes[0], 1)
        self.admin = self.admin_at(self.node)
        if count == 3:
            storage = self.admin_at(self.nodes[0])
            self.wait(lambda: leaders_are_at_rest(storage), "the leaders to come to rest")
