"""`godwit passwd --token` sets a random password and prints it as a bearer token."""

import base64
import subprocess
import unittest

from kit.broker import DEADLINE_SECONDS, BrokerTest, environment, program, run
from kit.raw_client import RawClient


class PasswdToken(BrokerTest):
    def setUp(self):
        self.broker = self.make_broker()
        self.file = str(self.broker.write("passwords", ""))

    def new_password(self, *flags):
        (token,) = run("passwd", self.file, "alice", "--token", *flags).stdout.splitlines()
        login = base64.b64decode(token, validate=True)
        self.assertRegex(login, rb"\Aalice:[0-9a-f]{64}\Z")
        return login.removeprefix(b"alice:")

    def test_only_the_latest_token_logs_in(self):
        old, new = self.new_password("--scram"), self.new_password()
        self.broker.configure(f'[access]\npassword_file = "{self.file}"\n')
        self.broker.start()
        for password in new, old:
            with RawClient(self.broker.port) as client:
                self.assertEqual(client.connect(user_name="alice", password=password).reason == 0, password == new)

    def test_a_refusal_prints_no_token(self):
        self.new_password()
        for words in ["alice", "--stdin"], ["alice", "--delete"], ["a:b"]:
            done = run("passwd", self.file, *words, "--token", input_text="secret\n")
            self.assertEqual((done.returncode, done.stdout), (2, ""))

    def test_a_token_that_cannot_be_printed_is_a_failure(self):
        with open(self.file, "rb") as read_only:
            done = subprocess.run([program(), "passwd", self.file, "alice", "--token"], stdout=read_only,
                                  stderr=subprocess.DEVNULL, env=environment(), timeout=DEADLINE_SECONDS, check=False)
        self.assertEqual(done.returncode, 1)


if __name__ == "__main__":
    unittest.main()
