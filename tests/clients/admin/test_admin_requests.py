"""The administration takes only valid requests with a token, and what clients choose stays text."""

import contextlib
import json
import re
import socket
import unittest

from kit import mqtt_packets as mqtt
from kit.administration import HOSTILE, ROLES, Admin, AdminOfOne
from kit.broker import DEADLINE_SECONDS, TOP, run, wait_until
from kit.reserved_ports import HOST

STEERS_A_TERMINAL = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]")


class Development(AdminOfOne):
    def start_developing(self, *flags):
        self.broker = self.start_broker(flags=["--development", *flags])
        self.admin = Admin(self.broker.http_port, None)

    def test_programs_of_this_machine_need_no_token_and_other_sites_get_nothing(self):
        self.start_developing()
        self.assertEqual(self.admin.get("/me"), {"name": "(development)", "role": "all", "node": "local"})
        for host, origin, status in (
                ("localhost:9883", "http://localhost:9883", 200), ("[::1]:1", None, 200), ("127.0.0.2", None, 200),
                ("localhost:9883", "http://localhost:8000", 403), ("localhost:9883", "https://site.example", 403),
                ("localhost:9883", "null", 403), ("site.example:9883", "http://site.example:9883", 403),
                ("127.0.0.1.site.example", None, 403), ("localhost.site.example", None, 403), ("[", None, 403)):
            headers = {"Host": host} | ({"Origin": origin} if origin else {})
            self.assertEqual(self.admin.raw("POST", "/publish", '{"topic": "a"}', headers)[0], status, (host, origin))

    def test_a_tokens_file_closes_it_even_if_it_is_empty(self):
        self.start_developing()
        self.broker.configure(f'http.tokens_file = "{self.broker.write("tokens", "")}"\n')
        self.admin.call("POST", "/config/reload")
        self.assertEqual(self.admin.problem("GET", "/me").status, 401)

    def test_no_other_mode_is_open(self):
        self.broker = self.start_broker(flags=["--allow-anonymous"])
        self.assertEqual(Admin(self.broker.http_port, None).problem("GET", "/me").status, 401)


class Watches(AdminOfOne):
    def test_their_number_and_rate_are_bounded_and_they_leave_room_for_traces(self):
        self.start_with_admin()
        ids = [self.admin.call("POST", "/watches", filter="#", per_second=1)["id"] for _ in range(8)]
        self.assertEqual(self.admin.problem("POST", "/watches", filter="#").status, 409)
        self.admin.call("POST", "/traces", client_id="nobody")
        self.assertEqual(self.admin.problem("POST", "/watches", filter="$share/a/b").status, 400)
        client = self.connected(self.broker, "flood")
        for _ in range(999):
            client.send_publish("a" * 5000, b"x" * 5000)
        client.publish("last", qos=1)
        seen = self.admin.get("/watches/{id}", id=ids[0])
        self.assertEqual(len(seen["items"]) + seen["left_out"], 1000)
        self.assertGreater(seen["left_out"], 900)
        first = seen["items"][0]["message"]
        self.assertEqual((first["topic"], first["payload"], first["payload_bytes"]), ("a" * 1024 + "...", "x" * 256, 5000))
        self.admin.call("DELETE", "/watches/{id}", id=ids[0])
        self.admin.call("POST", "/watches", filter="#")


class Tokens(AdminOfOne):
    def setUp(self):
        self.start_with_admin()

    def test_every_route_needs_a_token_of_its_role(self):
        for method, path in sorted(self.admin.routes()):
            needed = ROLES.index(self.admin.document["paths"][path][method.lower()]["x-role"])
            self.assertTrue(needed > 0 or method == "GET" or path.startswith("/watches"), path)
            target = re.sub(r"\{\w+\}", "x", path) + "?unknown=1"  # So nothing happens.
            for token, status in ((None, 401), ("godwit_" + "0" * 64, 401),
                                  *((self.tokens[role], 403 if rank < needed else 400)
                                    for rank, role in enumerate(ROLES))):
                headers = {"Authorization": f"Bearer {token}"} if token else {}
                found, fields, body = self.admin.raw(method, target, headers=headers)
                self.assertEqual((found, json.loads(body)["status"], fields["Content-Type"]),
                                 (status, status, "application/problem+json"), (method, path))
        self.assertEqual(self.broker.metric("godwit_admin_requests_total", outcome="unauthenticated"),
                         2 * len(self.admin.routes()))
        self.broker.wait_for_event("admin_refused")
        self.assertEqual([self.broker.http(page)[0] for page in ("/metrics", "/readyz", "/cluster")], [200] * 3)

    def test_the_file_has_no_token_and_a_reload_revokes_one(self):
        file = self.broker.folder / "tokens"
        self.assertFalse(any(token.removeprefix("godwit_") in file.read_text() for token in self.tokens.values()))
        self.assertEqual(file.stat().st_mode & 0o077, 0)
        looker = Admin(self.broker.http_port, self.tokens["look"])
        looker.get("/nodes")
        self.assertEqual([run("token", str(file), "look", "--delete").returncode for _ in range(2)], [0, 2])
        self.admin.call("POST", "/config/reload")
        self.assertEqual(looker.problem("GET", "/nodes").status, 401)
        file.write_text("somebody:king:" + "0" * 64)
        [refused] = self.admin.call("POST", "/config/reload")["items"]
        self.assertIn("tokens:1: the role must be", refused["reload"]["problems"][0])
        self.assertEqual(self.admin.column("name", "/alarms"), ["reload_failed"])
        self.assertEqual(self.ctl("config", "reload").returncode, 1)

    def test_a_token_for_backups_makes_one_and_can_do_nothing_else(self):
        token = run("token", str(self.broker.folder / "tokens"), "nightly", "--role", "backup").stdout.strip()
        self.admin.call("POST", "/config/reload")
        headers = {"Authorization": f"Bearer {token}"}
        allowed = {route for route in self.admin.routes()
                   if self.admin.raw(route[0], re.sub(r"\{\w+\}", "x", route[1]) + "?unknown=1", headers=headers)[0] != 403}
        self.assertEqual(allowed, {("POST", "/backups"), ("POST", "/backups/{id}/next"), ("DELETE", "/backups/{id}")})
        done = run("backup", str(self.broker.folder / "backup"), "--http", f"127.0.0.1:{self.broker.http_port}",
                   "--token-file", self.broker.write("nightly", token))
        self.assertEqual(done.returncode, 0, done)
        self.assertEqual(self.broker.wait_for_event("admin_act", act="POST backups")["who"], "nightly")

    def test_a_second_file_has_only_tokens_for_backups_and_a_reload_revokes_them(self):
        file = str(self.broker.folder / "more")
        token = run("token", file, "nightly", "--role", "backup").stdout.strip()
        self.assertEqual(self.broker.metric("godwit_backup_tokens"), 0)
        self.assertEqual(self.broker.stop(), 0)
        self.broker.configure('[http]\nbackup_tokens_file = "more"\n')
        self.broker.restart()
        admin, nightly = (Admin(self.broker.http_port, one) for one in (self.tokens["all"], token))
        self.assertEqual(self.broker.metric("godwit_backup_tokens"), 1)
        self.assertEqual(nightly.problem("DELETE", "/backups/{id}", id=7).status, 409)
        for name, role, fault in (("nightly", "admin", "only the role backup"), ("all", "backup", "the same name")):
            self.broker.write("more", "")
            run("token", file, name, "--role", role).check_returncode()
            refused = admin.call("POST", "/config/reload")["items"][0]["reload"]
            self.assertIn(fault, refused["problems"][0])
            self.assertIn("nightly", " ".join(refused["still_in_force"]))
        self.broker.write("more", "")
        admin.call("POST", "/config/reload")
        self.assertEqual((nightly.problem("POST", "/backups").status, self.broker.metric("godwit_backup_tokens")), (401, 0))

    def test_roles_and_components_have_their_usual_names_too(self):
        file = self.broker.folder / "tokens"
        tokens = [run("token", str(file), role, "--role", role).stdout.strip() for role in ("viewer", "operator", "admin")]
        self.assertIn("\noperator:steer:", file.read_text())  # Every version reads that line.
        file.write_text(file.read_text().replace("admin:all:", "admin:admin:"))
        self.admin.call("POST", "/config/reload")
        self.assertEqual([Admin(self.broker.http_port, token).get("/me")["role"] for token in tokens],
                         ["look", "steer", "all"])
        self.assertEqual(self.ctl("log", "set", "debug", "--component", "net").returncode, 0)
        for name in ("component", "room"):
            self.assertEqual(self.admin.column("level", "/log-levels", **{name: "net"}), ["debug"])
        self.assertEqual(self.admin.column("level", "/log-levels", component="front"), ["info"])
        self.assertEqual(self.admin.problem("GET", "/log-levels", component="net", room="net").status, 400)

    def test_each_operation_has_an_id_of_its_own(self):
        ids = {one["operationId"] for methods in self.admin.document["paths"].values() for one in methods.values()}
        self.assertEqual(len(ids), len(self.admin.routes()))
        self.assertIn("delete_sessions_by_client_id_queue", ids)

    def test_the_document_in_the_tree_is_the_one_that_is_served(self):
        self.assertEqual(self.admin.document, json.loads((TOP / "docs/operations/openapi.json").read_text()),
                         "curl localhost:9883/api/v1/openapi.json > docs/operations/openapi.json")

    def test_each_act_has_an_audit_line_without_secrets_at_any_level(self):
        self.admin.call("PUT", "/log-levels", level="off")
        self.admin.call("PUT", "/users/{name}", name="ann", password="open sesame")
        self.admin.publish("a" * 5000, "open sesame", retain=True)
        self.admin.problem("DELETE", "/sessions/{client_id}", client_id="nobody")
        self.admin.get("/nodes")
        self.assertEqual(self.ctl("bans", "add", "client", "x").returncode, 0)
        self.broker.wait_for_count("admin_act", 5)
        self.assertEqual([(one["who"], one["act"], one["outcome"]) for one in self.broker.events("admin_act")[1:]],
                         [("all", "PUT users/{name}", "done"), ("all", "POST publish", "done"),
                          ("all", "DELETE sessions/{client_id}", "not_found"),
                          ("(local)", "PUT bans/{kind}/{name}", "done")])
        self.assertIn("retain", self.broker.events("admin_act")[2]["arguments"])
        self.assertNotIn("sesame", "".join(self.broker.log()))


class BadInput(AdminOfOne):
    def setUp(self):
        self.start_with_admin()

    def first_line(self, head):
        with socket.create_connection((HOST, self.broker.http_port), DEADLINE_SECONDS) as connection:
            connection.sendall(f"POST /api/v1/publish HTTP/1.1\r\nHost: a\r\n{head}\r\n\r\n".encode())
            return connection.recv(4096).split(b"\r\n")[0].decode()

    def test_a_body_is_judged_before_it_is_read(self):
        token = f"Authorization: Bearer {self.tokens['all']}\r\n"
        for head, status in (("Content-Length: 100000000", 401), (token + "Content-Length: 100000000", 413),
                             (token + "Content-Length: " + "9" * 30, 413), (token + "Transfer-Encoding: gzip", 411),
                             (token + "Content-Length: 1\r\nContent-Length: 2", 400),
                             (token + "Content-Length: -1", 400), (token + "Expect: more", 417),
                             (token + "Content-Length: 2\r\nExpect: 100-continue", 100)):
            self.assertTrue(self.first_line(head).startswith(f"HTTP/1.1 {status} "), head)

    def test_wrong_arguments_are_refused_with_their_names(self):
        many = json.dumps({str(number): 1 for number in range(200_000)})
        for method, target, body, said in (
            ("GET", "/clients?serach=a", None, "`serach` is not known"), ("GET", "/clients?limit=0", None, "`limit`"),
            ("GET", "/clients?limit=1&limit=2", None, "twice"), ("GET", "/clients?search=%zz", None, "two digits"),
            ("GET", "/clients?search=%ff", None, "UTF-8"), ("GET", "/clients/%00", None, "U+0000"),
            ("GET", "/clients?cursor=AAAA", None, "`cursor`"), ("GET", "/clients?address=a", None, "IP address"),
            ("GET", "/subscribers?topic=a/%23", None, "no wildcard"), ("GET", "/retained?filter=a/b%2B", None, "whole levels"),
            ("GET", "/retained?filter=%23/a", None, "filter"), ("GET", "/explain?topic=a", None, "is missing"),
            ("POST", "/publish", "[" * 100_000, "JSON object"), ("POST", "/publish", many, "JSON object"),
            ("POST", "/publish", '{"topic":"a","payload":"","payload_base64":""}', "not both"),
            ("POST", "/publish", '{"topic": 5}', "a text"), ("POST", "/publish", '{"topic":"a","qos":3}', "0 to 2"),
            ("POST", "/publish", '{"topic":"a","payload":"!","encoding":"base64"}', "Base64"),
            ("POST", "/traces", "{}", "Name a client"), ("PUT", "/rules/a", '{"rule":"allow"}', "rule:1"),
            ("PUT", "/rules/a", '{"rule":"deny everyone any a\\nallow everyone any #"}', "one line"),
            ("PUT", "/users/a:b", '{"password":"x"}', "user name"), ("PUT", "/bans/planet/x", None, "one of"),
        ):
            status, _, answer = self.admin.raw(method, target, body)
            self.assertEqual(status, 400, target)
            self.assertIn(said, json.loads(answer)["detail"])
        status, fields, _ = self.admin.raw("PATCH", "/retained")
        self.assertEqual((status, fields["Allow"]), (405, "GET, DELETE"))
        self.assertEqual([self.admin.raw("GET", target)[0] for target in ("/", "/x", "/clients/a/b")], [404] * 3)

    def test_ten_thousand_slow_requests_keep_nobody_out(self):
        for _ in range(20):
            with contextlib.ExitStack() as slow:
                for _ in range(500):
                    connection = slow.enter_context(socket.create_connection((HOST, self.broker.http_port)))
                    connection.send(b"GET /api/v1/clients HTT")
                self.assertEqual(self.broker.http("/readyz")[0], 200)
                self.admin.get("/clients")
        self.assertGreaterEqual(self.broker.metric("godwit_http_connections_refused_total"), 20 * 400)

    def test_a_filter_that_matches_everything_is_paged_and_deletes_only_on_request(self):
        publisher = self.connected(self.broker, "")
        topics = sorted(f"t/{number}" for number in range(700))
        for topic in topics:
            publisher.publish(topic, b"x", qos=1, retain=True)
        self.assertEqual(max(len(page["items"]) for page in self.admin.pages("/retained", filter="#")), 100)
        self.assertEqual(self.admin.column("topic", "/retained", limit=7), topics)
        for everything in ("#", "+/#"):
            self.assertEqual(self.admin.problem("DELETE", "/retained", filter=everything).status, 409)
        self.assertEqual(self.admin.call("DELETE", "/retained", filter="#", everything=True)["deleted"], 700)
        self.assertEqual(self.admin.items("/retained"), [])

    def test_what_clients_choose_stays_text(self):
        self.absent(self.broker, HOSTILE, HOSTILE, f"$share/{HOSTILE}/x")
        self.admin.publish(HOSTILE, HOSTILE, retain=True)
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="user", name=HOSTILE, reason=HOSTILE)
        self.assertEqual(self.admin.column("client_id", "/sessions", search=HOSTILE), [HOSTILE])
        [queued] = self.admin.get("/sessions/{client_id}/queue", client_id=HOSTILE)["items"]
        self.assertEqual((queued["message"]["topic"], queued["message"]["payload"]), (HOSTILE, HOSTILE))
        for words, lines in ((("sessions", "list"), 2), (("retained", "list"), 2), (("groups", "list"), 2),
                             (("bans", "list"), 2), (("subscriptions", "match", HOSTILE), 2),
                             (("queues", "show", HOSTILE), 12), (("retained", "show", HOSTILE), 14)):
            done = self.ctl(*words)
            self.assertEqual((done.returncode, done.stdout.count("\n")), (0, lines), done)
            self.assertIsNone(STEERS_A_TERMINAL.search(done.stdout), done.stdout)
            self.assertIn("<b>", done.stdout)
        self.assertEqual(json.loads(self.ctl("clients", "show", HOSTILE, "--json").stdout)["client_id"], HOSTILE)
        self.broker.wait_for_count("admin_act", 2)
        self.assertIsNone(STEERS_A_TERMINAL.search("".join(self.broker.log())))

    def test_a_payload_is_cut_and_need_not_be_text(self):
        publisher = self.connected(self.broker, "")
        for payload, shown in ((b"\xff\x00", ("base64", "/wA=", False)), ("aää".encode(), ("text", "aä", True))):
            publisher.publish("a", payload, qos=1, retain=True)
            message = self.admin.get("/retained/message", topic="a", payload_bytes=4)
            self.assertEqual((message["encoding"], message["payload"], message["truncated"]), shown)


class Logs(AdminOfOne):
    def test_a_room_gets_its_own_level_until_a_reload(self):
        self.start_with_admin()
        self.admin.call("PUT", "/log-levels", level="debug", room="front")
        self.assertEqual({one["room"] for one in self.admin.items("/log-levels") if one["level"] == "debug"}, {"front"})
        self.connected(self.broker, "a").disconnect()
        self.broker.wait_for_event("connection_closed")
        self.broker.reload()
        self.assertEqual(set(self.admin.column("level", "/log-levels")), {"info"})

    def test_json_lines_have_the_keys_of_logfmt(self):
        self.start_with_admin()
        self.broker.configure('[log]\nformat = "json"\n')
        self.broker.reload()
        client = self.connected(self.broker, HOSTILE)
        client.send(mqtt.packet(mqtt.PINGRESP, 0, b""))
        self.broker.faults = list
        line = wait_until(lambda: [one for one in self.broker.log() if "client_disconnected" in one], "the line")[0]
        self.assertTrue(line.isascii())
        event = json.loads(line)
        self.assertEqual((list(event)[:3], event["client"]), (["time", "level", "event"], HOSTILE))
        self.assertRegex(self.admin.get("/config")["toml"], r'format = "json" +# .*godwit.toml:2')


if __name__ == "__main__":
    unittest.main()
