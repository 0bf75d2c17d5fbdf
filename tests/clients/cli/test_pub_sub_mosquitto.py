"""`godwit pub` and `godwit sub` with the flags of mosquitto_pub and mosquitto_sub."""

import json
import shutil
import socket
import subprocess
import unittest

from kit.broker import DEADLINE_SECONDS, program, run, table
from kit.certificates import Authority, openssl
from kit.raw_client import RawClient
from pub_sub import PubSubTest


class Flags(PubSubTest):
    def setUp(self):
        self.broker = self.start_broker(flags=["--development", "--set", "storage.enabled=false"])

    def output(self, command, *arguments):
        done = subprocess.run([*command, *self.flags(), *arguments], capture_output=True,
                              timeout=DEADLINE_SECONDS, check=True)
        return done.stdout

    def retain(self, topics, payload=b"x"):
        with RawClient(self.broker.port) as client:
            client.connect()
            for topic in topics:
                client.publish(topic, payload, qos=1, retain=True)

    def test_a_picture_is_saved_as_it_is(self):
        picture = bytes(range(256))
        self.retain(["picture"], picture)
        saved = self.broker.folder / "picture.jpg"
        for flags, added in ((["-N"], b""), ([], b"\n")):
            with saved.open("wb") as file:
                command = [program(), "sub", *self.flags(), "-t", "picture", "-C", "1", *flags]
                done = subprocess.run(command, stdout=file, stderr=subprocess.PIPE,
                                      timeout=DEADLINE_SECONDS, check=True)
            self.assertEqual(saved.read_bytes(), picture + added)
            self.assertEqual(b"-N leaves it out" in done.stderr, bool(added))

    def test_the_output_is_that_of_mosquitto_sub(self):
        self.publish("-t", "a/b", "-m", '{"é": [1]}', "-r", "-q", "1",
                     "-D", "publish", "content-type", "t/p", "-D", "publish", "user-property", "k", "v",
                     "-D", "publish", "response-topic", "r", "-D", "publish", "correlation-data", "c")

        def both(*flags):
            return [self.output(command, "-t", "a/b", "-q", "1", "-C", "1", *flags)
                    for command in ([program(), "sub"], ["mosquitto_sub"])]

        fields = r"%l|%m|%X|%C|%D|%R|%P|%S|%E|%6t|%-6t|%.1t|%04l|%p\0\e"
        identifier = ["-D", "subscribe", "subscription-identifier", "7"]
        for flags in (["-V", "5", "-N", "-F", fields, *identifier], ["-V", "mqttv31", "-v"]):
            self.assertEqual(*both(*flags))
        for flags in (["-F", "%j"], ["-F", "%J", "--pretty"]):
            ours, theirs = (json.loads(text) | {"tst": ""} for text in both("-V", "5", *flags))
            self.assertEqual(ours, theirs)
        ours, theirs = ([line.split(b" (")[0] for line in text.splitlines()]
                        for text in both("-V", "311", "-d", "-i", "me"))
        self.assertEqual(ours, theirs)

    def test_more_retained_messages_are_removed_than_the_window_holds(self):
        self.retain([f"r/{number}" for number in range(20)] + ["r/keep/1"])
        code, lines = self.run_sub("-t", "r/#", "-T", "r/keep/#", "--remove-retained", "-M", "2",
                                   "-C", "20")
        self.assertEqual((code, lines), (0, ["x"] * 20))
        subscriber = self.start_sub("-t", "r/#", "-F", "%t")
        subscriber.wait_for_line("r/keep/1")
        self.publish("-t", "r/end", "-n")
        subscriber.wait_for_line("r/end")
        self.assertEqual(subscriber.lines(), ["r/keep/1", "r/end"])

    def test_live_messages_keep_retain_and_may_be_left_to_chance(self):
        subscriber = self.start_sub("-t", "a", "-C", "1", "-F", "%r", "--retain-as-published")
        self.retain(["a"])
        self.assertEqual(subscriber.end(), (0, ["1"]))
        self.assertEqual(self.run_sub("-t", "a", "-C", "1", "--random-filter", "0"), (0, []))

    def test_quiet_leaves_only_the_exit_code(self):
        self.assertEqual(self.pub("-t", "$SYS/a", "-n", "-q", "1", "--quiet"), (1, ""))

    def test_it_connects_from_the_address_that_is_named(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            server.settimeout(DEADLINE_SECONDS)
            command = [program(), "pub", "-h", "127.0.0.1", "-p", str(server.getsockname()[1]),
                       "-A", "127.0.0.7", "-t", "a", "-n", "--quiet"]
            with subprocess.Popen(command):
                connection, (address, _) = server.accept()
                connection.close()
        self.assertEqual(address, "127.0.0.7")

    def test_a_folder_of_certificates_is_trusted(self):
        authority = Authority(self.broker.folder)
        server = authority.issue("server")
        broker = self.start_open_broker(config=table(
            "listener.tls", bind="127.0.0.1:0", certificate_file=server.certificate,
            key_file=server.key))
        folder = self.broker.folder / "trusted"
        folder.mkdir()
        shutil.copy(authority.certificate, folder)
        command = ["pub", "-h", "127.0.0.1", "-p", str(broker.ports_of("tls")[0]),
                   "--capath", folder, "-t", "a", "-n", "-q", "1"]
        self.assertIn("openssl rehash", run(*command).stderr)
        openssl("rehash", str(folder))
        self.assertEqual(run(*command).returncode, 0)


if __name__ == "__main__":
    unittest.main()
