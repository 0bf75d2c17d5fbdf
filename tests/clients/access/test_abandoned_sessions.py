"""A session ends when its owner can no longer log in, or when the expiry limit is lowered."""

import tempfile
import unittest

from kit import tls_client
from kit.broker import run, table, wait_until
from kit.raw_client import RawClient
from kit.tls_broker import TlsTest, listener

ANOTHER_USERS_SESSION = 0x85
KEPT = {"clean": False, "properties": {"session_expiry_interval": 0xFFFFFFFF}}


class AbandonedSessionsTest(TlsTest):
    def passwd(self, user, *flags):
        done = run("passwd", "passwords", user, *flags, input_text="secret\n",
                   cwd=self.broker.folder)
        self.assertEqual(done.returncode, 0, done.stderr)

    def visit(self, client_id, user=None):
        """Connects and leaves. Returns the reason code and whether the session was present."""
        with RawClient(self.broker.port) as client:
            password = b"secret" if user else None
            answer = client.connect(client_id, user_name=user, password=password, **KEPT)
            if answer.reason == 0:
                client.disconnect()
        return answer.reason, answer.session_present

    def test_a_reload_frees_the_client_ids_of_those_who_are_gone(self):
        door = listener(self.server, client_certificates="required", identity="common_name",
                        client_ca_file=self.authority.certificate)
        door += table("listener.tcp", bind="127.0.0.1:0")
        certificate = self.authority.issue_client("porch", user="porch")
        for flags in ([], ["--set", "storage.enabled=false"]):
            with self.subTest(flags=flags):
                config = table("access", password_file="passwords", allow_anonymous=True)
                self.broker = self.make_broker(config=config + door, bind=(), flags=flags)
                for user in ("old", "stays", "new"):
                    self.passwd(user, "--stdin", "--scram")
                self.broker.start()
                for client_id, user in (("a", None), ("b", "old"), ("c", "stays")):
                    self.assertEqual(self.visit(client_id, user), (0, False))
                    self.assertEqual(self.visit(client_id, "new")[0], ANOTHER_USERS_SESSION)
                porch = self.client(self.broker.ports_of("tls")[0],
                                    tls=tls_client.context(self.authority, certificate))
                self.assertEqual(porch.connect("d", **KEPT).reason, 0)

                self.passwd("old", "--delete")
                self.broker.configure(table("access", password_file="passwords") + door)
                self.assertTrue(self.broker.reload())
                for client_id in "ab":
                    self.assertEqual(self.visit(client_id, "new"), (0, False))
                for client_id in "cd":
                    self.assertEqual(self.visit(client_id, "new")[0], ANOTHER_USERS_SESSION)
                self.assertEqual(self.broker.metric("godwit_sessions_abandoned_total"), 2)

    def test_a_start_with_a_lower_expiry_limit_ends_absent_sessions(self):
        folder = tempfile.TemporaryDirectory(prefix="godwit-test-")
        self.addCleanup(folder.cleanup)
        store = ["--directory", f"{folder.name}/data", "--set", "storage.ballast_bytes=0"]
        self.broker = self.start_open_broker(flags=store)
        self.assertEqual(self.visit("device"), (0, False))
        self.broker.stop()
        limit = ["--set", "limits.session_expiry_seconds_max=1"]
        self.broker = self.start_open_broker(flags=store + limit)
        wait_until(lambda: self.broker.metric("godwit_sessions_expired_total") == 1, "the expiry")
        self.assertEqual(self.visit("device"), (0, False))


if __name__ == "__main__":
    unittest.main()
