"""Stored users: the import, drawn secrets, their way to other nodes, and the feature level."""

import base64
import hashlib
import json
import os
import pathlib
import subprocess
import unittest

from identity.harness import BAD_CREDENTIALS, example
from kit.administration import AdminOfCluster, AdminOfOne
from kit.broker import DEADLINE_SECONDS, environment, program, run, wait_until
from kit.members import KEPT, lose_disk
from kit.released import SECOND_RELEASE, release_in

SECRET = "5" * 64
HASH = "$drawn$" + base64.b64encode(hashlib.sha256(SECRET.encode()).digest()).decode()


def lines_of(names):
    return "".join(f"{name}:{HASH}\n" for name in names)


class Logins:
    def reason(self, where, name, password=SECRET):
        return self.attempt(where, "", user_name=name, password=password.encode())[1].reason


class OneNode(Logins, AdminOfOne):
    def setUp(self):
        self.start_with_admin("limits.retained_messages_max=8", "io_threads=2", files={"access.password_file": ""})
        self.folder = self.broker.folder

    def import_users(self, text, *flags, code=0, encoding="utf-8"):
        """Returns the three numbers of a success, or the message of a failure."""
        (self.folder / "list").write_bytes(text.encode(encoding))
        done = self.ctl("users", "import", "list", "--json", *flags, cwd=self.folder)
        self.assertEqual((done.returncode, bool(done.stdout)), (code, code == 0), done.stderr)
        return done.stderr if code else [json.loads(done.stdout)[key] for key in ("added", "replaced", "unchanged")]

    def secrets(self, file="secrets"):
        return dict(line.split(":") for line in (self.folder / file).read_text().splitlines())

    def test_the_example_of_the_page(self):
        path = f"{pathlib.Path(program()).parent}:{os.environ['PATH']}"
        subprocess.run(["sh", "-ec", example("users.md", language="sh")], cwd=self.folder, env=environment(PATH=path),
                       stdout=subprocess.DEVNULL, timeout=DEADLINE_SECONDS, check=True)
        self.assertEqual([self.reason(self.broker, *one) for one in self.secrets("secrets.txt").items()], [0] * 3)
        self.assertEqual((self.folder / "secrets.txt").stat().st_mode & 0o777, 0o600)

    def test_many_users_survive_a_kill_and_leave_the_retained_limit_alone(self):
        names = [f"d{number}" for number in range(10_100)]
        self.assertEqual(self.import_users(lines_of(names)), [len(names), 0, 0])
        wait_until(lambda: "d0 to d" in "".join(self.broker.log()), "the audit line")
        self.assertNotIn(HASH, "".join(self.broker.log()))
        self.broker.process.kill()
        self.broker.join()
        self.broker.restart()
        listed = json.loads(self.ctl("users", "list", "--limit", "0", "--json").stdout)["items"]
        self.assertEqual([one["name"] for one in listed], sorted(names))
        client = self.connected(self.broker, "", user_name=names[-1], password=SECRET.encode())
        self.assertLess(client.publish("t", b"x", qos=1, retain=True), 0x80)

    def test_only_a_refusal_costs_a_slow_hash(self):
        tokens = [self.ctl("users", "set", "stored", "--token").stdout,
                  run("passwd", "access.password_file", "filed", "--token", cwd=self.folder).stdout]
        self.broker.reload()
        for token in tokens:
            self.assertEqual(self.reason(self.broker, *base64.b64decode(token).decode().split(":")), 0)
        self.assertEqual(self.broker.metric("godwit_password_checks_total", by="hash"), 0)
        for name in "stored", "filed", "unknown":
            self.assertEqual(self.reason(self.broker, name), BAD_CREDENTIALS)
        self.assertEqual(self.broker.metric("godwit_password_checks_total", by="hash"), 3)

    def test_a_second_run_keeps_the_secrets_and_stores_the_rest(self):
        self.assertEqual(self.import_users("a\nb\n", "--secrets", "secrets", "--check"), [2, 0, 0])
        self.assertFalse((self.folder / "secrets").exists())
        self.assertEqual(self.import_users("a\nb\n", "--secrets", "secrets"), [2, 0, 0])
        first = self.secrets()
        self.ctl("users", "reset", "b").check_returncode()
        self.assertEqual(self.import_users("a\nb\nc\n", "--secrets", "secrets"), [2, 0, 1])
        self.assertLess(first.items(), self.secrets().items())
        self.assertEqual([self.reason(self.broker, *one) for one in self.secrets().items()], [0] * 3)

    def test_other_passwords_and_removals_stay_without_replace(self):
        self.import_users(lines_of("ab"))
        client = self.connected(self.broker, "kept", user_name="b", password=SECRET.encode(), **KEPT)
        self.ctl("users", "remove", "b").check_returncode()
        self.expect_expelled(client)
        self.assertRegex(self.import_users("c\nb\na\n", "--secrets", "secrets", code=1), "list:3: .*\nlist:2: .*--replace")
        self.assertEqual(self.admin.problem("POST", "/users", users=lines_of("cb")).status, 409)
        self.assertEqual([self.reason(self.broker, name) for name in "abc"], [0, BAD_CREDENTIALS, BAD_CREDENTIALS])
        self.assertEqual(self.import_users("c\nb\na\n", "--secrets", "secrets", "--replace"), [1, 2, 0])
        self.assertEqual([self.reason(self.broker, "a"), self.reason(self.broker, "b", self.secrets()["b"])],
                         [BAD_CREDENTIALS, 0])

    def test_a_mistake_is_named_by_its_line_and_changes_nothing(self):
        for line in ("b:plain-secret", "b,plain-secret", "a", f":{HASH}", f"b:{HASH[:-2]}", "b\u200b", "Our devices",
                     "3.5E+14", "x" * 257, f"#b:{HASH}"):
            said = self.import_users(f"a\n{line}\n", "--secrets", "secrets", code=2)
            self.assertIn("list:2: ", said)
            self.assertNotIn("plain-secret", said)
        self.assertIn("heading", self.import_users("All our users\na\n", "--secrets", "secrets", code=2))
        self.assertIn("--secrets", self.import_users("a\n", code=2))
        self.assertIn("second column", self.import_users("a,plain\n", code=2))
        self.assertIn("no users", self.import_users("# nobody\n", code=2))
        self.assertIn("another file", self.import_users("a\n", "--secrets", "list", code=2))
        self.assertIn("absent/", self.import_users("a\n", "--secrets", "absent/secrets", code=1))
        for batch in "a", "a:", "a:plain", lines_of("aa"), lines_of(["a\0"]), lines_of(range(1_001)):
            self.assertEqual(self.admin.problem("POST", "/users", users=batch).status, 400)
        self.assertEqual(self.admin.items("/users"), [])

    def test_files_as_people_save_them(self):
        for name, flags in ("ä", []), ("b", ["--scram"]):
            run("passwd", "made", name, "--stdin", *flags, input_text="chosen", cwd=self.folder)
        text = (self.folder / "made").read_text()
        self.assertEqual(self.import_users(text), [2, 0, 0])
        self.assertEqual([self.reason(self.broker, name, "chosen") for name in "äb"], [0, 0])
        for row in " {} : {} # note\r\n", '"{}:{}",,\n,,\n', '"{}","{}"\n', "{};{}\r", "{}\t{}\n\n":
            saved = "".join(row.format(*line.split(":", 1)) for line in text.splitlines())
            for encoding in "utf-8-sig", "utf-16":
                self.assertEqual(self.import_users(saved, encoding=encoding), [0, 0, 2], row)


class Cluster(Logins, AdminOfCluster):
    def test_every_node_gets_the_users(self):
        nodes = self.start_steered()
        self.wait(lambda: all(node.metric("godwit_cluster_level") >= 3 for node in nodes), "feature level 3")
        self.admin_at(nodes[0]).call("POST", "/users", users=lines_of(range(1_000)))
        [edge] = self.start_edges(nodes[0], 1)
        self.expect_edges(nodes, [edge])
        self.assertEqual(self.admin_at(edge).call("POST", "/users", users=lines_of(range(1_000, 2_000)))["missing"], [])
        self.assertEqual([self.reason(node, name) for node in (edge, *nodes) for name in ("1999", "7")], [0] * 8)
        lose_disk(nodes[2])
        nodes[2].start()
        self.wait_until_whole(*nodes)
        self.assertEqual(len(self.admin_at(nodes[2]).items("/users", limit=1_000)), 2_000)

    def test_beside_a_release_only_what_that_reads_is_stored(self):
        nodes = self.make_steered()
        nodes[1].command[0] = str(release_in(SECOND_RELEASE, self.new_folder()))
        self.start(*nodes)
        self.wait_until_even(*nodes)
        for node, name in (nodes[0], 'new "one"'), (nodes[1], "old"):
            self.assertEqual(self.admin_at(node).call("PUT", "/users/{name}", name=name, password=SECRET)["missing"], [])
            self.assertEqual([self.reason(one, name) for one in nodes], [0] * 3)
        admin = self.admin_at(nodes[0])
        for problem in (admin.problem("POST", "/users", users=lines_of("a")),
                        admin.problem("POST", "/users/{name}/token", name="a"),
                        admin.problem("PUT", "/rules/{name}", name="r", rule="deny role guest publish #")):
            self.assertEqual((problem.status, "feature level 3" in problem.detail), (409, True))


if __name__ == "__main__":
    unittest.main()
