"""A node that is rolled back to 0.1.0 ends up with the state of the others (ADR 0076).

That version ignores a leader's verdicts. Here each kind is logged while the node is stopped.
"""

import unittest

from kit.broker import program, run
from kit.members import SHARDS, MembersTest, with_settings
from kit.released import first_release_in

CLIENTS = [f"device-{number}" for number in range(12)]  # They reach every shard.


class RolledBackReplica(MembersTest):
    def setUp(self):
        super().setUp()
        self.old, self.files = str(first_release_in(self.new_folder())), self.new_folder()
        (self.files / "rules").write_text("deny everyone subscribe t/denied\nallow everyone any #\n")
        for user in ("former", "present"):
            self.passwd(user, "--stdin")
        self.nodes = self.make_nodes({"access.rules_file": self.files / "rules",
                                      "access.password_file": self.files / "passwords"})
        self.first, self.second, self.third = self.nodes
        for its in (self.old, program()):
            self.run_with(its, *self.nodes)
            self.wait_until_ready(*self.nodes)
        for client_id in CLIENTS:
            with self.connected(client_id, "former") as client:
                client.subscribe("t/#", qos=1)
                client.disconnect()
        self.publish("t/allowed")

    def passwd(self, user, *flags):
        done = run("passwd", str(self.files / "passwords"), user, *flags, input_text="secret\n")
        self.assertEqual(done.returncode, 0, done.stderr)

    def connected(self, client_id, user):
        return self.wait_for_session(self.first, client_id, user_name=user, password=b"secret")[0]

    def publish(self, topic):
        with self.connected("publisher", "present") as client:
            self.assertEqual(client.publish(topic, b"x", qos=1), 0)
            client.disconnect()

    def restart_the_others(self, settings=None):
        """Restarts the first two nodes, while the third is stopped."""
        self.stop(self.first, self.second)
        for node in (self.first, self.second):
            node.command = with_settings(node.command, settings or {})
            node.start()
        self.wait_until_ready(self.first, self.second)

    def expect_queued(self, count):
        """A node counts the queues of the shards that it leads, so each must lead one."""
        def holds():
            led = [node.metric("godwit_shards_led") for node in self.nodes]
            queued = sum(node.metric("godwit_queue_messages") for node in self.nodes)
            return min(led) > 0 and sum(led) == SHARDS and queued == count

        self.wait(holds, f"{count} queued messages")

    def roll_back_and_expect(self, count):
        self.run_with(self.old, self.third)
        self.wait_until_ready(*self.nodes)
        self.expect_queued(count)
        self.assertEqual(self.first.view()["level"], 1)

    def test_a_denied_message_is_in_no_queue(self):
        self.stop(self.third)
        self.publish("t/denied")
        self.publish("t/allowed")
        self.publish("t/denied")
        self.roll_back_and_expect(2 * len(CLIENTS))

    def test_the_session_of_a_removed_user_is_gone(self):
        self.stop(self.third)
        self.passwd("former", "--delete")
        self.restart_the_others()
        for client_id in CLIENTS:
            with self.connected(client_id, "present") as client:
                client.disconnect()
        self.roll_back_and_expect(0)

    def test_a_lower_expiry_has_ended_the_sessions(self):
        self.stop(self.third)
        self.restart_the_others({"limits.session_expiry_seconds_max": 1})
        self.roll_back_and_expect(0)


if __name__ == "__main__":
    unittest.main()
