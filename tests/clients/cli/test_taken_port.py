"""The message about a port that is in use suggests a remedy, and that remedy works."""

import re
import socket
import tempfile
import unittest

from kit.broker import BrokerTest, run, table

FREE = "127.0.0.1:0"


class TakenPort(BrokerTest):
    def setUp(self):
        self.port = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        self.taken = f"localhost:{self.port}"

    def follow_the_advice(self, config, flag, section):
        with tempfile.NamedTemporaryFile("w") as file:
            print(config, file=file, flush=True)
            done = run("serve", "--development", "-c", file.name, "--set", "storage.enabled=false")
        self.assertEqual((done.returncode, done.stderr.count("cannot listen")), (2, 1), done.stderr)
        other = re.search(rf"`{flag}(localhost:\d+)`", done.stderr)[1]
        self.assertNotEqual(other, self.taken)
        self.assertIn(f'`bind = "{other}"` under [{section}]', done.stderr)
        self.start_open_broker(config=config, flags=(flag + FREE).split(), bind=(), http_bind=None)

    def test_of_mqtt(self):
        config = table("listener.tcp", bind=self.taken) + table("http", bind=FREE)
        self.follow_the_advice(config, "--bind ", "listener.tcp")

    def test_of_http(self):
        config = table("listener.tcp", bind=FREE) + table("http", bind=self.taken)
        self.follow_the_advice(config, "--http-bind ", "http")

    def test_of_one_listener_among_several(self):
        config = (table("listener.ws", bind=FREE) + table("listener.ws", bind=self.taken)
                  + table("http", bind=FREE))
        self.follow_the_advice(config, "--set listener.ws.1.bind=", "listener.ws")


if __name__ == "__main__":
    unittest.main()
