"""access.first_user lets one user in without a password file, and stays a secret."""

import unittest

from kit.broker import BrokerTest, run, table, wait_until
from kit.broker_cluster import BrokerCluster
from kit.raw_client import RawClient

VARIABLE = "GODWIT_ACCESS__FIRST_USER"
PASSWORD = "s3cret: with=signs ä"
BAD_CREDENTIALS, NOT_AUTHORIZED = 0x86, 0x87


def login(port, user=None, password=None):
    with RawClient(port) as client:
        return client.connect(user_name=user, password=password and password.encode()).reason


class FirstUser(BrokerTest):
    def start(self, broker=None):
        return (broker or self.make_broker()).start(wrapper=["env", f"{VARIABLE}=ann:{PASSWORD}"])

    def succeed(self, broker, *words, text=None):
        done = run(*words, cwd=broker.folder, input_text=text)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def ctl(self, broker, *words, text=None):
        return self.succeed(broker, "ctl", *words, "--directory", "godwit-data", text=text)

    def test_nobody_else_gets_in(self):
        port = self.start().port
        self.assertEqual(login(port, "ann", PASSWORD), 0)
        self.assertEqual(login(port, "ann", "s3cret"), BAD_CREDENTIALS)
        self.assertEqual(login(port, "bob", PASSWORD), BAD_CREDENTIALS)
        self.assertEqual(login(port), NOT_AUTHORIZED)

    def test_a_reload_keeps_the_user_and_sees_no_change(self):
        broker = self.start()
        self.assertTrue(broker.reload())
        broker.wait_for_event("reloaded", changed="0")
        self.assertEqual(login(broker.port, "ann", PASSWORD), 0)

    def test_a_reload_takes_a_new_password_from_the_configuration_file(self):
        broker = self.start_broker(config=table("access", first_user="ann:s3cret-old"))
        self.assertEqual(login(broker.port, "ann", "s3cret-old"), 0)
        broker.configure(table("access", first_user="ann:s3cret-new"))
        self.assertTrue(broker.reload())
        broker.wait_for_event("reloaded", users_changed="1")
        self.assertEqual(login(broker.port, "ann", "s3cret-old"), BAD_CREDENTIALS)
        self.assertEqual(login(broker.port, "ann", "s3cret-new"), 0)
        self.assertNotIn("s3cret", "".join(broker.log()))

    def test_the_password_file_adds_users_and_wins(self):
        broker = self.make_broker(flags=["--password-file", "passwords"])
        self.succeed(broker, "passwd", "passwords", "bob", "--stdin", text="his\n")
        port = self.start(broker).port
        self.assertEqual([login(port, "ann", PASSWORD), login(port, "bob", "his")], [0, 0])
        self.succeed(broker, "passwd", "passwords", "ann", "--stdin", text="hers\n")
        self.assertTrue(broker.reload())
        broker.wait_for_event("first_user_ignored")
        self.assertEqual([login(port, "ann", PASSWORD), login(port, "ann", "hers")], [BAD_CREDENTIALS, 0])

    def test_ctl_replaces_removes_and_brings_back_the_user(self):
        broker = self.start()
        for words, expected in ((("set", "ann", "--stdin"), [BAD_CREDENTIALS, 0]),
                                (("remove", "ann"), [BAD_CREDENTIALS, BAD_CREDENTIALS]),
                                (("reset", "ann"), [0, BAD_CREDENTIALS])):
            self.ctl(broker, "users", *words, text="stored\n")
            wait_until(lambda: [login(broker.port, "ann", one) for one in (PASSWORD, "stored")] == expected, words)

    def test_nothing_shows_the_password(self):
        broker = self.start(self.make_broker(flags=["--log-level", "trace"]))
        self.assertEqual(login(broker.port, "ann", PASSWORD), 0)
        shown = [run("config", "show", *flags, env={VARIABLE: f"ann:{PASSWORD}"}).stdout for flags in ([], ["--json"])]
        shown.append(self.ctl(broker, "config", "show"))
        for text in shown:
            self.assertIn(VARIABLE, text)
        self.assertNotIn("s3cret", "".join([*shown, self.ctl(broker, "users", "list"), *broker.log()]))

    def test_a_mistake_is_explained_without_the_value(self):
        for value, words in (("s3cret", "NAME:PASSWORD"), (":s3cret", "a name"), ("s3cret:", "a password"),
                             ("ann:s3cret\n", "line end"), ("ann:" + "s3cret" * 200, "1024 bytes"),
                             ("", "nobody could connect")):
            done = run("config", "check", env={VARIABLE: value})
            self.assertEqual(done.returncode, 2)
            self.assertIn(VARIABLE, done.stderr)
            self.assertIn(words, done.stderr)
            self.assertNotIn("s3cret", done.stderr)
        unquoted = self.make_broker().write("godwit.toml", "[access]\nfirst_user = ann:s3cret\n")
        for flags in (["--set", "access.first_user:ann:s3cret"], ["--config", unquoted]):
            done = run("config", "check", *flags)
            self.assertEqual(done.returncode, 2)
            self.assertNotIn("s3cret", done.stderr)

    def test_every_node_of_a_cluster_checks_the_password(self):
        cluster = BrokerCluster(table("access", first_user=f"ann:{PASSWORD}")).start()
        self.addCleanup(lambda: self.assertEqual(cluster.stop(), []))
        for port in cluster.ports["tcp"]:
            self.assertEqual([login(port, "ann", PASSWORD), login(port, "ann", "wrong")], [0, BAD_CREDENTIALS])


if __name__ == "__main__":
    unittest.main()
