"""Each row of "When a user comes, goes or changes" in docs/operations/access.md is tried."""

import contextlib
import pathlib
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import Admin, AdminOfCluster, Problem, WithClients, make_tokens
from kit.broker import BrokerTest, run, table, wait_until
from kit.http_door import LISTENER, SMALL_STORE, DoorClient, login, payloads_of
from kit.members import KEPT, with_settings

PAGE = pathlib.Path(__file__).parents[3] / "docs/operations/access.md"
OLD, NEW = "old password", "new password"


def rows_of_the_manual():
    """Returns the first word of each cell, by the change."""
    section = PAGE.read_text().split("## When a user comes, goes or changes")[1].split("\n## ")[0]
    rows = [line.strip("| ").split(" | ") for line in section.splitlines() if line.startswith("| ")]
    return {change: [cell.split()[0].rstrip(",") for cell in cells] for change, *cells in rows[1:]}


def will(topic, delay=0):
    return mqtt.Will(topic, b"gone", qos=1, retain=True, properties={"will_delay_interval": delay})


def as_bob(password):
    return KEPT | ({"user_name": "bob", "password": password.encode()} if password else {})


class OneNode(WithClients, BrokerTest):
    """A change is a generator. It starts a broker and yields the password, changes the user and yields, and lets the
    name in again and yields the password."""

    def start(self, **access):
        self.broker = self.make_broker(flags=["--directory", "data", "--set", "http.tokens_file=tokens"])
        self.configure(**access)
        token = make_tokens(self.broker.folder / "tokens")["all"]
        for file, user in ("with-bob", "ann"), ("with-bob", "bob"), ("without", "ann"):
            self.passwd(file, user, "--stdin", "--scram", password=OLD)
        self.broker.start()
        self.admin = Admin(self.broker.http_port, token)

    def configure(self, **access):
        self.broker.configure(SMALL_STORE + LISTENER + table("access", **access))

    def reload(self, **access):
        self.configure(**access)
        self.assertTrue(self.broker.reload())

    def passwd(self, *words, password=NEW):
        self.assertEqual(run("passwd", *words, input_text=password, cwd=self.broker.folder).returncode, 0)

    def set_in_file(self):
        self.passwd("with-bob", "bob", "--stdin")
        self.reload(password_file="with-bob")
        return NEW

    def set_by_api(self, password=NEW):
        self.admin.call("PUT", "/users/{name}", name="bob", password=password)
        return password

    def put_file_back(self):
        self.reload(password_file="with-bob")
        return OLD

    def reset(self):
        self.admin.call("DELETE", "/users/{name}/stored", name="bob")
        return OLD

    def new_password(self, change):
        self.start(password_file="with-bob")
        yield OLD
        yield change()
        yield NEW

    def leaves_file(self, comes_back):
        self.start(password_file="with-bob")
        yield OLD
        yield self.reload(password_file="without")
        yield comes_back()

    def removed(self, comes_back, file="with-bob"):
        self.start(password_file="with-bob")
        yield OLD
        self.reload(password_file=file)
        yield self.admin.call("DELETE", "/users/{name}", name="bob")
        yield comes_back()

    def forgotten(self):
        self.start(password_file="without")
        yield self.set_by_api(OLD)
        yield self.reset()
        yield self.set_by_api()

    def banned(self, kind, name):
        self.start(password_file="with-bob")
        yield OLD
        self.admin.call("PUT", "/bans/{kind}/{name}", kind=kind, name=name)
        yield self.door(OLD).topic("POST", "t", b"x").expect(403)
        self.admin.call("DELETE", "/bans/{kind}/{name}", kind=kind, name=name)
        yield OLD

    def first_user(self, add):
        self.start(allow_anonymous=True)
        yield OLD
        yield add()
        yield OLD

    def anonymous_off(self):
        self.start(password_file="without", allow_anonymous=True)
        yield None
        yield self.reload(password_file="without")
        yield self.reload(password_file="without", allow_anonymous=True)

    def door(self, password):
        return self.enterContext(DoorClient(self.broker.ports_of("http_door")[0], password and login("bob", password)))

    def observe(self, change):
        """Returns the cells of a row."""
        password = next(change)
        self.absent(self.broker, "away", "mail", **as_bob(password))
        self.door(password).fetch("inbox", "mail")
        self.connected(self.broker, "late", will=will("wills/late", 3600), **as_bob(password)).disconnect(reason=4)
        here = self.connected(self.broker, "here", "live", will=will("wills/here"), **as_bob(password))
        stream = self.door(password).listen("live")
        self.door(password).fetch("poll", "live")
        poll = self.door(password).ask("POST", "/v1/queues/poll", filter="live", wait=20)
        self.admin.publish("mail", "before", qos=1)
        wait_until(lambda: self.broker.metric("godwit_door_requests_total", route="fetch") == 3, "the waiting request")

        next(change)
        self.admin.publish("live", qos=1)
        heard = here.receive().kind, stream.event()["data"].get("error"), poll.answer().status
        connections = {(mqtt.PUBLISH, None, 200): "stay", (mqtt.DISCONNECT, "forbidden", 403): "end"}.get(heard, heard)
        wills = self.fate_of_wills()
        self.admin.publish("mail", "after", qos=1)

        password = next(change)
        _, answer = self.attempt(self.broker, "away", **as_bob(password))
        found = answer.reason, answer.session_present, bool(payloads_of(self.door(password).fetch("inbox", "mail")))
        return [connections, *wills, {(0, True, True): "stay", (0, False, False): "end"}.get(found, found)]

    def fate_of_wills(self):
        for client_id in "here", "late":
            with contextlib.suppress(Problem):  # The change may have ended the session.
                self.admin.call("DELETE", "/sessions/{client_id}", client_id=client_id)

        def published():
            return self.admin.column("topic", "/retained", filter="wills/#")

        wait_until(lambda: len(published()) + self.broker.metric("godwit_authorization_denied_total", action="will") == 2, "both wills")
        return ["published" if f"wills/{name}" in published() else "dropped" for name in ("here", "late")]

    def test_each_row_of_the_table(self):
        changes = {
            "A new password, in the file or by `users set`": [self.new_password(self.set_in_file), self.new_password(self.set_by_api)],
            "The name leaves the file, and comes back with the same line": [
                self.leaves_file(self.put_file_back),
                self.leaves_file(lambda: self.set_by_api(OLD) and self.put_file_back() and self.reset())],
            "The name leaves the file, and is added anew": [self.leaves_file(self.set_in_file), self.leaves_file(self.set_by_api)],
            "`users remove`": [self.removed(self.set_by_api), self.removed(self.reset), self.removed(self.set_by_api, "without")],
            "`users reset` of a user whom no node has in its file": [self.forgotten()],
            "`bans add user`": [self.banned("user", "bob")],
            "`bans add address`, [a banned or revoked certificate](../identity/certificates.md)":
                [self.banned("address", "127.0.0.1")],
            "An open broker gets its first user": [
                self.first_user(lambda: self.set_by_api(OLD)),
                self.first_user(lambda: self.reload(password_file="with-bob", allow_anonymous=True))],
            "`allow_anonymous` is turned off": [self.anonymous_off()],
        }
        manual = rows_of_the_manual()
        self.assertEqual(list(manual), list(changes))
        for row, ways in changes.items():
            for number, change in enumerate(ways):
                with self.subTest(row, way=number):
                    self.assertEqual(self.observe(change), manual[row])


class ThreeNodes(AdminOfCluster):
    def test_a_user_in_the_file_of_one_node_is_not_taken_for_removed(self):
        nodes, file = self.make_steered(), self.new_folder() / "passwords"
        self.assertEqual(run("passwd", str(file), "bob", "--stdin", input_text=OLD).returncode, 0)
        nodes[0].command = with_settings(nodes[0].command, {"access.password_file": file})
        self.start(*nodes)
        self.wait_until_even(*nodes)
        reader, names = self.connected(nodes[1], "reader", "wills/#"), [f"wills/{number}" for number in range(12)]
        for name in names:
            self.connected(nodes[0], name, will=will(name), **as_bob(OLD)).cut()
        self.assertCountEqual([reader.receive_message().topic for _ in names], names)
        admin = self.admin_at(nodes[1])
        admin.call("PUT", "/users/{name}", name="bob", password=NEW)
        admin.call("DELETE", "/users/{name}/stored", name="bob")
        self.assertCountEqual(admin.column("client_id", "/sessions", user="bob"), names)

    def test_a_removal_ends_what_the_user_had_at_other_nodes_and_at_a_dead_one(self):
        nodes = self.start_steered()
        admin = self.admin_at(nodes[0])
        admin.call("PUT", "/users/{name}", name="bob", password=OLD)
        for number in range(30):
            self.connected(nodes[number % 3], f"device-{number}", "mail", will=will("wills/x", 3600), **as_bob(OLD))
        self.absent(nodes[1], "bystander", "mail")
        admin.publish("mail", qos=1)
        nodes[2].kill()
        self.wait(lambda: admin.raw("DELETE", "/users/bob")[0] == 200, "the removal")
        self.assertEqual(admin.column("client_id", "/sessions"), ["bystander"])
        self.assertEqual(sum(node.metric("godwit_wills_published_total") for node in nodes[:2]), 0)


if __name__ == "__main__":
    unittest.main()
