"""`godwit ctl` and `godwit bench` as scripts and people use them."""

import collections
import json
import re
import signal
import subprocess
import unittest

from kit.administration import AdminOfOne
from kit.broker import DEADLINE_SECONDS, TOP, BrokerTest, environment, program, run, table


class Ctl(AdminOfOne):
    def setUp(self):
        self.start_with_admin()

    def remote(self, role):
        return "--http", f"127.0.0.1:{self.broker.http_port}", "--token-file", self.broker.write(role, self.tokens[role])

    def test_exit_codes(self):
        for words, code in ((("nodes", *self.remote("look")), 0), (("nodes", *self.remote("look")[:2]), 6),
                            (("sessions", "end", "a", *self.remote("look")), 6),
                            (("sessions", "end", "a", *self.remote("steer")), 4),
                            (("retained", "delete", "#", *self.remote("steer")), 1),
                            (("clients", "list", "--limit", "many", *self.remote("look")), 2),
                            (("publish", "a", "--qos", "3", *self.remote("all")), 2),
                            (("nodes", "--directory", str(self.broker.folder)), 1),
                            (("nodes", "--http", f"127.0.0.1:{self.broker.port}"), 1),
                            (("cluster", "status", *self.remote("look")[:2]), 0),
                            (("cluster", "rebalance", *self.remote("all")), 1), (("log",), 2)):
            done = run("ctl", *words)
            self.assertEqual((done.returncode, bool(done.stderr)), (code, code != 0), done)

    def test_a_noun_without_a_verb_gives_its_list(self):
        self.absent(self.broker, "meter", "readings")
        self.admin.publish("readings")
        self.assertIn("meter", self.ctl("queues").stdout)
        lists = [one["x-command"].split()[2] for methods in self.admin.document["paths"].values() for one in methods.values()
                 if one.get("x-command", "").endswith(" list")]
        self.assertGreater(len(lists), 10)
        for noun in set(lists) - {"dead"}:  # That list needs an argument.
            self.assertEqual(self.ctl(noun, "--json").returncode, 0, noun)
        self.assertIn("clear", run("ctl", "queues", "--help").stdout)

    def test_all_commands_that_ask_a_node_find_it_by_the_same_flags(self):
        listed = (TOP / "tests/data/interface/commands.txt").read_text().splitlines()
        flags = collections.defaultdict(set)
        for line in listed:
            if found := re.match(r"(.*?) (--(?:config|directory|http|ca-file|token-file) .*)", line):
                flags[found[1]].add(found[2].replace("=localhost:9883", "").replace(" --stopped", ""))
        asking = {command: its for command, its in flags.items() if any(one.startswith("--http ") for one in its)}
        self.assertGreater(len(asking), 60)
        self.assertEqual([command for command, its in asking.items() if its != asking["godwit ctl nodes"]], [])

        config = self.broker.write("other.toml", '[storage]\ndirectory = "data"\n[access]\nallow_anonymous = true\n')
        for where in (("--directory", str(self.broker.folder / "data")), ("--config", config), self.remote("all")):
            for words in (("cluster", "status", "--check"), ("ctl", "cluster", "status"), ("ctl", "nodes"),
                          ("cluster", "raise-level"), ("backup", str(self.broker.folder / "backup"))):
                done = run(*words, *where)
                self.assertEqual(done.returncode, 0, done)
        absent = run("cluster", "status", "--directory", str(self.broker.folder))
        self.assertEqual((absent.returncode, "--directory names" in absent.stderr), (1, True), absent)

    def test_a_list_is_cut_unless_all_is_asked_for(self):
        publisher = self.connected(self.broker, "")
        for number in range(2500):
            publisher.publish(f"t/{number}", b"x", retain=True)
        publisher.ping()
        for flags, count, more in (((), 100, True), (("--limit", "1500"), 1500, True), (("--limit", "0"), 2500, False)):
            listed = json.loads(self.ctl("retained", "list", "--json", *flags).stdout)
            self.assertEqual((len({one["topic"] for one in listed["items"]}), listed["more"]), (count, more))
            table = self.ctl("retained", "list", *flags)
            self.assertEqual((table.stdout.count("\n"), "--limit 0" in table.stderr), (count + 1, more))

    def test_a_list_goes_on_after_a_topic_that_is_longer_than_the_head_of_a_request(self):
        publisher = self.connected(self.broker, "")
        for number in range(120):
            publisher.publish(f"{number}/{'t' * 30_000}", b"x", qos=1, retain=True)
        self.assertEqual(len(json.loads(self.ctl("retained", "list", "--json", "--limit", "0").stdout)["items"]), 120)

    def test_payload_and_password_come_from_standard_input(self):
        client = self.connected(self.broker, "c", "a")
        self.ctl("publish", "a", "--stdin", input_text="one\0two\n")
        self.assertEqual(client.receive_message().payload, b"one\0two\n")
        self.ctl("users", "set", "ann", "--stdin", input_text="secret\n")
        self.connected(self.broker, "", user_name="ann", password=b"secret")

    def test_a_backup_goes_over_http(self):
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="client", name="out")
        file, restored = str(self.broker.folder / "backup"), self.broker.folder / "restored"
        self.assertEqual([run("backup", file, *self.remote(role)).returncode for role in ("steer", "all")], [1, 0])
        self.assertEqual(run("restore", file, "--directory", str(restored)).returncode, 0)
        again = self.start_open_broker(flags=["--directory", str(restored), "--set", "storage.ballast_bytes=0",
                                              "--set", "storage.shards=4"])
        self.assertEqual(self.attempt(again, "out")[1].reason, 0x8A)

    def test_an_interrupt_stops_the_trace(self):
        for _ in range(5):  # Only four may run at a time.
            with subprocess.Popen([program(), "ctl", "trace", "--client-id", "c", *self.remote("steer")], text=True,
                                  env=environment(), stdout=subprocess.PIPE, stderr=subprocess.PIPE) as trace:
                self.assertIn("The trace runs", trace.stderr.readline())
                self.connected(self.broker, "c").disconnect()
                trace.send_signal(signal.SIGINT)
                printed, _ = trace.communicate(timeout=DEADLINE_SECONDS)
            self.assertEqual((trace.returncode, printed.count("\n")), (0, 4), printed)
            self.assertIn("closed    by the client: normal_disconnection", printed)

    def test_top_shows_rates_and_queues(self):
        self.absent(self.broker, "sleeper", "a")
        self.admin.publish("a")
        frames = self.ctl("top", "--frames", "2").stdout
        self.assertRegex(frames, r"(?s)local +yes +0 +1 +1 +- .*sleeper +no +1 .*local +yes +0 +1 +1 +0 ")


class WithoutConfiguration(BrokerTest):
    def test_commands_find_the_node_that_was_started_with_flags_in_their_folder(self):
        for flags, directory in (("--development", None), ("--allow-anonymous", "data")):
            broker = self.make_broker(flags=[flags, "--set", "storage.ballast_bytes=0", "--set", "storage.shards=1"],
                                      config=table("storage", directory=directory) if directory else "")
            config = ["--config", broker.configure(table("storage", directory=directory))] if directory else []

            def code_of(*words):
                return subprocess.run([program(), *words, *config], cwd=broker.folder, env=environment(), capture_output=True,
                                      timeout=DEADLINE_SECONDS, check=False).returncode

            broker.start()
            self.assertEqual([code_of("ctl", "nodes"), code_of("backup", "file")], [0, 0])
        broker.expected_exit_code = -signal.SIGKILL
        broker.process.kill()
        broker.join()
        self.assertEqual(code_of("ctl", "nodes"), 2, "the socket of a dead node counts")

    def test_a_node_in_the_working_directory_is_not_taken_for_a_named_one(self):
        broker = self.make_broker(flags=["--development", "--set", "storage.ballast_bytes=0", "--set", "storage.shards=1"]).start()
        other = broker.write("other.toml", "")
        for flags, variables in ((["--config", other], {}), ([], {"GODWIT_CONFIG": other}), ([], {"GODWIT_PROFILE": "hardened"})):
            self.assertEqual(run("ctl", "nodes", *flags, cwd=broker.folder, env=variables).returncode, 2, (flags, variables))


class Bench(AdminOfOne):
    def bench(self, *flags):
        done = run("bench", *flags, "-h", "127.0.0.1", "-p", str(self.broker.port), "--seconds", "1", "--json")
        return done.returncode, json.loads(done.stdout) if done.stdout else done.stderr

    def test_each_scenario_gets_all_its_messages(self):
        self.start_with_admin()
        for scenario, qos, copies in (("telemetry", 0, 1), ("commands", 2, 1), ("broadcast", 1, 20), ("backlog", 1, 1)):
            code, result = self.bench(scenario, "--devices", "20", "--servers", "2", "--rate", "200", "-q", str(qos))
            self.assertEqual((code, result["received"]), (0, result["published"] * copies), result)
            self.assertGreater(result["published"], 0)
            self.assertEqual(sum(count for _, count in result["delivery_us"]["histogram"]), result["received"])
        self.assertEqual(self.admin.items("/sessions"), [])

    def test_rate_0_is_as_fast_as_possible(self):
        self.start_with_admin()
        code, result = self.bench("--rate", "0", "--devices", "2", "-M", "1")
        self.assertGreater(result["published"], 0)
        self.assertEqual((code, result["received"]), (0, result["published"]))

    def test_it_says_that_a_rate_was_not_reached(self):
        self.start_with_admin()
        done = run("bench", "-h", "127.0.0.1", "-p", str(self.broker.port), "--seconds", "1", "--rate", "10000000",
                   "--devices", "2", "-M", "1")
        self.assertRegex(done.stderr, r"only \d+ of 10000000 messages were published")
        self.assertEqual(done.returncode, 0)

    def test_it_notices_a_loss(self):
        self.start_with_admin("limits.queue_messages_max=2")
        code, result = self.bench("backlog", "--devices", "3", "--rate", "200")
        self.assertEqual((code, result["received"], result["lost"]), (1, 6, result["published"] - 6))

    def test_it_says_why_it_cannot_run(self):
        self.start_with_admin(files={"access.rules_file": "allow everyone publish #\n"})
        for flags, code, said in (((), 1, "does not grant"), (("-u", "ann", "-P", "x", "-q", "0", "backlog"), 2, "QoS 1"),
                                  (("-t", "a/#"), 2, "--topic")):
            found, text = self.bench(*flags)
            self.assertEqual(found, code)
            self.assertIn(said, text)


if __name__ == "__main__":
    unittest.main()
