"""A backup is whole or fails, whatever happens to its answers on the way."""

import http.client
import http.server
import os
import pathlib
import subprocess
import threading
import unittest

from kit.administration import AdminOfCluster
from kit.broker import DEADLINE_SECONDS, program, run
from kit.members import alone
from kit.raw_client import RawClient
from kit.released import SECOND_RELEASE, release_in
from kit.reserved_ports import HOST
from kit.seeds import noise

MESSAGES, MESSAGE_BYTES = 4, 400_000
CUT_AT = 150_000


class Relay(http.server.BaseHTTPRequestHandler):
    """Passes a request on. The server's `spoil` changes the body of the answer, but not its length field."""

    def do_POST(self):
        node = http.client.HTTPConnection(HOST, self.server.node_port, timeout=DEADLINE_SECONDS)
        node.request(self.command, self.path, self.rfile.read(int(self.headers.get("Content-Length", 0))) or None,
                     dict(self.headers))
        answer = node.getresponse()
        body = answer.read()
        node.close()
        self.send_response_only(answer.status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(self.server.spoil(body))

    do_GET = do_DELETE = do_POST


def cut(body):
    return body[:CUT_AT]


def change_a_bit(body):
    return body if len(body) <= CUT_AT else body[:CUT_AT] + bytes([body[CUT_AT] ^ 1]) + body[CUT_AT + 1:]


class Transfer(AdminOfCluster):
    def setUp(self):
        super().setUp()
        self.file = self.new_folder() / "backup"
        self.node, self.other, _ = self.make_steered()
        self.token = self.token_file.with_name("token")
        self.token.write_text(self.tokens["all"])

    def start_filled(self, node, godwit=None):
        node.command = [godwit or program(), *alone(node.command)[1:]]
        node.start()
        self.wait_until_ready(node)
        with RawClient(node.ports.mqtt) as publisher:
            publisher.connect("publisher")
            for number in range(MESSAGES):
                self.assertEqual(publisher.publish(f"large/{number}", noise(MESSAGE_BYTES, number), 1, retain=True), 0)

    def relay(self, spoil, node=None):
        server = self.enterContext(http.server.HTTPServer((HOST, 0), Relay))
        server.node_port, server.spoil = (node or self.node).ports.http, spoil
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.shutdown)
        return "--http", f"{HOST}:{server.server_port}"

    def back_up(self, spoil, node=None):
        return run("backup", str(self.file), *self.relay(spoil, node), "--token-file", str(self.token))

    def expect(self, done, exit_code, words=""):
        self.assertEqual(done.returncode, exit_code, done.stderr)
        self.assertIn(words, done.stdout + done.stderr)

    def expect_restorable(self):
        self.expect(run("restore", str(self.file), "--directory", str(self.new_folder())), 0)
        self.assertGreater(self.file.stat().st_size, MESSAGES * MESSAGE_BYTES)

    def test_cut_answers_are_fetched_again(self):
        self.start_filled(self.node)
        for spoil in (cut, lambda body: b"" if b"The backup is whole" in body else body):
            self.expect(self.back_up(spoil), 0, "is whole")
            self.expect_restorable()
        self.assertEqual(self.node.metric("godwit_backups_total", "made"), 2)

    def test_one_that_does_not_arrive_whole_leaves_the_earlier_file(self):
        self.start_filled(self.node)
        self.file.write_text("earlier")
        self.expect(self.back_up(change_a_bit), 1, "not whole: it is damaged")
        self.expect(self.back_up(lambda body: body[:1000]), 1, "cut off after 1000 of")
        self.assertEqual([one.read_text() for one in self.file.parent.iterdir()], ["earlier"])
        self.assertEqual([self.node.metric("godwit_backups_total", result) for result in ("made", "failed")], [0, 2])

    def test_no_other_command_takes_a_cut_answer(self):
        """Without its last byte, the answer is still JSON."""
        self.start_filled(self.node)
        relay = self.relay(lambda body: body[:-1])
        self.expect(run("cluster", "status", *relay), 1, "cut off")
        self.expect(run("ctl", "clients", "list", *relay, "--token-file", str(self.token)), 1, "cut off")

    def test_command_and_node_may_be_of_different_releases(self):
        released = release_in(SECOND_RELEASE, self.new_folder())
        self.start_filled(self.node)
        subprocess.run([released, "backup", self.file, "--directory", self.node.folder], capture_output=True, check=True)
        self.expect_restorable()
        self.start_filled(self.other, released)
        self.expect(self.back_up(bytes, self.other), 0)
        self.expect(self.back_up(cut, self.other), 1, "cut off")
        self.expect_restorable()

    def test_a_node_outside_the_cluster_says_that_the_backup_is_not_its_own(self):
        for node in (self.node, self.other):
            self.start_filled(node)
        own, other = self.admin_at(self.node), self.admin_at(self.other)
        backup = own.call("POST", "/backups")["id"]
        self.assertIn("has never begun it", other.problem("POST", "/backups/{id}/next", id=backup).detail)
        other.call("POST", "/backups")
        self.assertIn("has never begun it", other.problem("DELETE", "/backups/{id}", id=backup).detail)
        self.assertIn("from 0 to 0", own.problem("POST", "/backups/{id}/next", id=backup, offset=1).detail)

    def test_its_thread_is_only_a_little_behind_the_others(self):
        self.start_filled(self.node)
        self.expect(self.back_up(bytes), 0)
        process = self.node.process.pid
        [thread] = [int(one.parent.name) for one in pathlib.Path(f"/proc/{process}/task").glob("*/comm")
                    if "backup" in one.read_text()]
        self.assertEqual(os.getpriority(os.PRIO_PROCESS, thread), min(19, os.getpriority(os.PRIO_PROCESS, process) + 5))

    def test_a_file_is_verified_later(self):
        self.start_filled(self.node)
        subprocess.run([program(), "backup", "verify", "--directory", self.node.folder], cwd=self.file.parent,
                       capture_output=True, check=True)  # Without a second name, this is the name of the file.
        whole = self.file.with_name("verify").read_bytes()
        for content, exit_code, words in ((whole, 0, "is whole. It has 4 shards"), (b"", 1, "empty"),
                                          (cut(whole), 1, "cut off"), (whole[:-9], 1, "cut off"),
                                          (whole + whole[-9:], 1, "damaged"), (change_a_bit(whole), 1, "damaged")):
            self.file.write_bytes(content)
            self.expect(run("backup", "verify", str(self.file)), exit_code, words)
        subprocess.run([program(), "backup", "verify", "-"], input=whole, capture_output=True, check=True)
        self.expect(run("backup", "verify", ""), 1, "cannot open")
        self.expect(run("backup", "check", str(self.file)), 2)
        self.expect(run("backup", "verify", str(self.file), "--stopped"), 2)


if __name__ == "__main__":
    unittest.main()
