"""The cases that the HTTP door and the administration both have to pass, however they are reached.

test_http_cases.py runs them directly, and behind each proxy. Consecutive requests reach different nodes.
"""

import base64
import contextlib
import datetime
import email.utils
import http.client
import itertools
import json
import pathlib
import socket
import tempfile
import urllib.parse

from kit.administration import WithClients, make_tokens
from kit.broker import DEADLINE_SECONDS, BrokerTest, run, table, wait_until
from kit.broker_cluster import BrokerCluster
from kit.http_door import BINARY, SMALL_STORE, Answer, encode
from kit.reserved_ports import HOST

ALLOWED = "https://app.example"
DOOR = table("listener.http", bind="127.0.0.1:0", origins=ALLOWED)
NAMES = itertools.count()


class Server:
    """One of the two servers. Each request has a connection of its own, to the next of `ports`."""

    def __init__(self, ports, prefix, fields=None):
        self.ports, self.prefix, self.fields = itertools.cycle(ports), prefix, fields or {}

    def url(self):
        return f"http://{HOST}:{next(self.ports)}{self.prefix}"

    def connect(self):
        return socket.create_connection((HOST, next(self.ports)), DEADLINE_SECONDS)

    def encode(self, method, path, body=None, fields=None, **query):
        return encode(method, self.prefix + path, body, self.fields | (fields or {}), **query)

    @staticmethod
    def answer_on(connection):
        with contextlib.closing(http.client.HTTPResponse(connection)) as answer:
            answer.begin()
            return Answer(answer.status, answer.headers, answer.read())

    def exchange(self, data):
        """Sends all bytes before it reads, as most libraries do."""
        with self.connect() as connection:
            connection.sendall(data)
            return self.answer_on(connection)

    def request(self, *arguments, **query):
        return self.exchange(self.encode(*arguments, **query))


class Door(Server):
    readable = "/v1/openapi.yaml"

    def publication(self, topic, payload, **options):
        """Returns the path and the body of a POST."""
        return f"/v1/topics/{topic}?{urllib.parse.urlencode(options)}", payload.encode()


class Administration(Server):
    readable = "/api/v1/me"

    def publication(self, topic, payload, **options):
        return "/api/v1/publish", json.dumps({"topic": topic, "payload": payload, **options}).encode()

    def get(self, path, **query):
        return self.request("GET", "/api/v1" + path, **query).expect(200).json()


class HttpCases(WithClients, BrokerTest):
    proxy = None  # This is a class of kit.proxies.

    @classmethod
    def reach(cls, enter, doors, admins, token=None):
        """Returns a client of the door and one of the administration."""
        prefix = ""
        if cls.proxy:
            proxy = enter(cls.proxy({"door": doors, "admin": admins}))
            doors, admins, prefix = [proxy.ports["door"]], [proxy.ports["admin"]], proxy.prefix
        return Door(doors, prefix), Administration(admins, prefix, token and {"Authorization": f"Bearer {token}"})

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="godwit-test-")))
        cls.tokens = make_tokens(cls.folder / "tokens")
        (cls.folder / "token").write_text(cls.tokens["all"])
        cluster = BrokerCluster(SMALL_STORE + table("http", tokens_file=str(cls.folder / "tokens")) + DOOR).start()
        cls.addClassCleanup(lambda: cls().assertEqual(cluster.stop(), []))
        cls.nodes = cluster.nodes
        cls.servers = cls.door, cls.admin = cls.reach(
            cls.enterClassContext, [cluster.port_of(node, "http_door") for node in cls.nodes],
            [node.ports.http for node in cls.nodes], cls.tokens["all"])

    def alone(self, config="", token=None):
        """Starts a node of its own in development mode."""
        self.broker = self.start_broker(config=config + SMALL_STORE + DOOR, flags=["--development"])
        return self.reach(self.enterContext, self.broker.ports_of("http_door"), [self.broker.http_port], token)

    def for_both(self, check):
        for server in self.servers:
            with self.subTest(type(server).__name__):
                check(server)

    def listener(self, qos=1):
        """Returns a new topic and a client that has subscribed to it."""
        topic = f"topic{next(NAMES)}"
        return topic, self.connected(self.nodes[0], topic, topic, qos=qos)

    def publish(self, server, topic, payload, fields=None, **options):
        return server.request("POST", *server.publication(topic, payload, **options), fields)

    def expect_only(self, topic, client, *payloads, qos=1):
        """A last message shows that no other is on its way."""
        self.publish(self.door, topic, "end", qos=qos).expect(200)
        found = list(iter(lambda: client.receive_message().payload.decode(), "end"))
        self.assertEqual(found, list(payloads))

    def ctl(self, *words):
        return run(*words, "--http", self.admin.url(), "--token-file", str(self.folder / "token"))

    # --- the message ---

    def test_every_answer_has_the_date(self):
        def check(server):
            for path in (server.readable, server.readable + "/nothing"):
                date = email.utils.parsedate_to_datetime(server.request("GET", path).fields["Date"])
                self.assertLess(abs(datetime.datetime.now(datetime.UTC) - date).total_seconds(), 600)

        self.for_both(check)

    def test_a_target_may_be_a_whole_url(self):
        self.for_both(lambda server: server.exchange(
            server.encode("GET", server.readable).replace(b"GET ", b"GET http://localhost", 1)).expect(200))

    def test_an_empty_line_may_precede_a_request(self):
        self.for_both(lambda server: server.exchange(b"\r\n" + server.encode("GET", server.readable)).expect(200))

    def test_a_connection_of_http_1_0_stays_only_if_the_answer_says_so(self):
        def check(server):
            request = server.encode("GET", server.readable, fields={"Connection": "keep-alive"})
            request = request.replace(b"HTTP/1.1", b"HTTP/1.0", 1)
            with server.connect() as connection:
                connection.sendall(request)
                says = server.answer_on(connection).expect(200).fields["Connection"]
                self.assertIn(says, ("keep-alive", "close"))
                if says == "keep-alive":
                    connection.sendall(request)
                    server.answer_on(connection).expect(200)
                else:
                    self.assertEqual(connection.recv(1), b"")

        self.for_both(check)

    def test_a_body_may_come_in_chunks(self):
        def check(server):
            topic, client = self.listener()
            path, body = server.publication(topic, "in chunks")
            chunks = b"".join(b"%x\r\n%s\r\n" % (len(one), one) for one in (body[:3], body[3:], b""))
            server.exchange(server.encode("POST", path, fields={"Transfer-Encoding": "chunked"}) + chunks).expect(200)
            self.expect_only(topic, client, "in chunks")

        self.for_both(check)

    def test_an_early_refusal_arrives_however_much_is_sent(self):
        def check(server):
            for _ in range(10):
                self.publish(server, "t", "x" * 1_000_000, {"Authorization": "Bearer wrong"}).expect(401)
            for _ in range(3):
                self.publish(server, "t", "x" * 9_000_000).expect(413)

        self.for_both(check)

    def test_an_error_has_the_members_of_both_forms(self):
        def check(server):
            answer = self.publish(server, "t", "x", qos=3).expect(400)
            error = answer.json()
            self.assertEqual((error["status"], error["type"], error["message"]),
                             (400, "urn:godwit:problem:" + error["error"], error["detail"]))
            self.assertIn("qos", error["detail"])
            self.assertTrue(error["title"])
            self.assertEqual(answer.fields["Content-Type"],
                             "application/json" if server is self.door else "application/problem+json")

        self.for_both(check)

    # --- fields that change the meaning ---

    def test_a_field_that_cannot_be_honoured_is_refused_and_nothing_happens(self):
        refused = (("If-Match", '"x"', 412), ("If-None-Match", "*", 501), ("Content-Range", "bytes 0-0/2", 400),
                   ("X-HTTP-Method-Override", "DELETE", 400))

        def check(server):
            topic, client = self.listener()
            for name, value, status in refused:
                self.publish(server, topic, name, {name: value}).expect(status)
            self.publish(server, topic, "true", {"If-None-Match": '"x"', "Content-Encoding": "identity"}).expect(200)
            self.expect_only(topic, client, "true")

        self.for_both(check)

    def test_a_condition_protects_a_retained_message(self):
        self.door.request("PUT", "/v1/topics/lock", b"mine").expect(200)
        self.door.request("PUT", "/v1/topics/lock", b"yours", {"If-None-Match": "*"}).expect(501)
        self.door.request("DELETE", "/v1/topics/lock", None, {"If-Match": '"x"'}).expect(412)
        self.admin.request("DELETE", "/api/v1/retained", None, {"If-Match": '"x"'}, filter="lock").expect(412)
        self.assertEqual(self.door.request("GET", "/v1/topics/lock").body, b"mine")

    def test_a_repeated_idempotency_key_publishes_once(self):
        topic, client = self.listener(qos=2)
        key = {"Idempotency-Key": f'"{topic}"'}
        for _ in range(4):
            fields = self.publish(self.door, topic, "once", key).expect(200).fields
            self.assertEqual((fields["Godwit-Key-Seconds"], fields["Godwit-Ignored"]), ("600", None))
        self.assertEqual(client.receive_message().payload, b"once")
        self.publish(self.door, topic, "once", {"Idempotency-Key": "another"}).expect(200)
        self.assertEqual(client.receive_message().payload, b"once")
        self.publish(self.door, topic, "another message", key).expect(200)
        self.assertEqual(client.receive_message().payload, b"another message")
        self.expect_only(topic, client, qos=2)

    def test_the_answer_names_the_fields_that_are_ignored(self):
        def check(server):
            topic, client = self.listener()
            sent = {"Content-Encoding": "utf-8", "Idempotency-Key": "k", "If-Match": "*"}
            fields = self.publish(server, topic, "x", sent, retain=1).expect(200).fields
            self.assertEqual((fields["Godwit-Key-Seconds"], fields["Godwit-Ignored"]), (None, ", ".join(sent)))
            self.expect_only(topic, client, "x")

        self.for_both(check)
        path = f"/v1/topics/{self.listener()[0]}"
        for request in ("POST", f"{path}?qos=0", b"x"), ("PUT", path, b"x"), ("DELETE", path, None), ("DELETE", "/v1/queues/keyed", None):
            answer = self.door.request(*request, {"Idempotency-Key": "k"})
            self.assertEqual((answer.status // 100, answer.fields["Godwit-Ignored"]), (2, "Idempotency-Key"))

    # --- spellings ---

    def test_booleans_may_be_written_as_back_ends_do(self):
        def check(server):
            for word, is_retained in ((1, True), (0, False), ("True", True), ("false", False), (True, True)):
                topic = f"flag{next(NAMES)}"
                self.publish(server, topic, "x", retain=word).expect(200)
                self.door.request("GET", f"/v1/topics/{topic}").expect(200 if is_retained else 404)
            self.publish(server, "flag", "x", retain=2).expect(400)

        self.for_both(check)

    def test_a_message_may_have_qos_2(self):
        def check(server):
            topic, client = self.listener(qos=2)
            self.publish(server, topic, "x", qos=2).expect(200)
            self.assertEqual(client.receive_message().qos, 2)

        self.for_both(check)

    def test_a_plus_in_a_filter_is_the_wildcard_and_bytes_are_payload_base64(self):
        text = base64.b64encode(BINARY).decode()
        body = json.dumps({"topic": "plus/a/b", "payload_base64": text, "retain": True}).encode()
        self.admin.request("POST", "/api/v1/publish", body).expect(200)
        listed = self.admin.get("/retained?filter=plus/+/b&payload_bytes=256")["items"]
        self.assertEqual([(one["payload_base64"], one["payload"]) for one in listed], [(text, text)])
        shown = self.admin.get("/retained/message", topic="plus/a/b", payload_bytes=256)
        self.assertEqual(shown["payload_base64"], text)
        batch = wait_until(lambda: self.door.request("POST", "/v1/queues/plus?filter=plus/+/b").json()["messages"], "it")
        self.assertEqual(batch[0]["payload_base64"], text)

    # --- browsers ---

    def test_development_mode_serves_no_page_of_another_site(self):
        self.servers = self.alone()

        def check(server):
            foreign = {"Host": "foreign.test", "Origin": "http://foreign.test"}
            self.publish(server, "t", "x", foreign, retain=True).expect(403)
            server.request("GET", server.readable, fields={"Host": "foreign.test"}).expect(403)
            self.publish(server, "t", "x", {"Origin": "http://localhost"}).expect(200)

        self.for_both(check)
        door = self.servers[0]
        door.request("GET", "/v1/topics/t", fields={"Host": "app.example"}).expect(404)

    def test_the_own_page_is_served_although_a_proxy_has_dropped_the_port_of_host(self):
        self.servers = self.alone()

        def check(server):
            page = {"Host": "localhost", "Origin": "http://localhost:8000"}
            self.publish(server, "t", "x", page).expect(403)
            self.publish(server, "t", "x", page | {"Sec-Fetch-Site": "same-origin"}).expect(200)
            self.publish(server, "t", "x", page | {"X-Requested-With": "godwit"}).expect(200)

        self.for_both(check)

    def test_an_allowed_page_can_read_every_refusal(self):
        page = {"Origin": ALLOWED}
        for status, payload, fields in ((413, "x" * 5_000_000, {}), (412, "x", {"If-Match": '"x"'}),
                                        (401, "x", {"Authorization": "Bearer wrong"})):
            answer = self.publish(self.door, "t", payload, page | fields).expect(status)
            self.assertEqual(answer.fields["Access-Control-Allow-Origin"], ALLOWED)
            self.assertIn("Retry-After", answer.fields["Access-Control-Expose-Headers"])
        asked = {"Access-Control-Request-Method": "POST", "Access-Control-Request-Headers": "traceparent"}
        answer = self.door.request("OPTIONS", "/v1/topics/t", fields=page | asked).expect(204)
        self.assertIn("traceparent", answer.fields["Access-Control-Allow-Headers"])
        self.door.request("OPTIONS", "/v1/topics/t", fields={"Origin": "https://foreign.test"} | asked).expect(403)

    def test_a_passing_failure_leaves_an_event_source_trying(self):
        door, _ = self.alone(table("mqtt", server_reference="elsewhere.example"))
        door.request("GET", "/v1/events", filter="t").expect(503)
        source = {"Accept": "text/event-stream"}
        answer = door.request("GET", "/v1/events", fields=source, filter="t").expect(200)
        self.assertTrue(answer.fields["Content-Type"].startswith("text/event-stream"))
        self.assertRegex(answer.body, rb'\Aretry: \d+\n\nevent: end\ndata: {"error":"unavailable".*}\n\n\Z')
        door.request("GET", "/v1/events", fields=source, filter="#/#").expect(400)

    # --- probes ---

    def test_no_caller_fails_a_probe(self):
        _, admin = self.alone(table("http", tokens_file=str(self.folder / "tokens")), self.tokens["look"])
        without_body = admin.encode("GET", admin.readable, fields={"Content-Length": 2})
        unread_pages = admin.encode("GET", "/metrics") * 3
        for request in (without_body, unread_pages, without_body[:-2]):
            with self.subTest(request[:60]), contextlib.ExitStack() as callers:
                for _ in range(110):
                    callers.enter_context(admin.connect()).sendall(request)
                for path in ("/livez", "/readyz") * 3:
                    self.assertEqual(self.broker.http(path), (200, "ok\n"))

    # --- balancers ---

    def test_any_node_continues_a_list(self):
        ids = [f"listed-{number}" for number in range(7)]
        for client_id in ids:
            self.absent(self.nodes[0], client_id, "$share/listed/t", "listed")
        for path, query in (("/sessions", {"search": "listed-"}), ("/subscribers", {"topic": "listed"}),
                            ("/groups/members", {"filter": "$share/listed/t"})):
            with self.subTest(path):
                pages = [self.admin.get(path, limit=2, **query)]
                while pages[-1]["next"]:
                    pages.append(self.admin.get(path, limit=2, cursor=pages[-1]["next"], **query))
                self.assertEqual(sorted(one["client_id"] for page in pages for one in page["items"]), ids)

    def test_any_node_continues_a_backup(self):
        for number in range(4):
            self.door.request("PUT", f"/v1/topics/large/{number}", BINARY * (4_000 + number)).expect(200)
        path = f"/api/v1/backups/{self.admin.request('POST', '/api/v1/backups').expect(200).json()['id']}"
        for _ in self.nodes:
            self.admin.request("POST", path + "/next", b'{"offset": 0}').expect(200)
        self.admin.request("DELETE", path).expect(200)
        self.assertIn("is over", self.admin.request("POST", path + "/next").expect(409).json()["detail"])
        file = self.folder / "backup"
        done = self.ctl("backup", str(file))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(file.stat().st_size, 4_000_000)
        self.assertEqual(run("backup", "verify", str(file)).returncode, 0)

    def test_an_id_in_the_query_names_its_client_and_no_other(self):
        odd = ["printer/queue", "printer/../printer", "printer?", "..", "-", "a+b c%2F"]
        for client_id in ("printer", *odd):
            self.absent(self.nodes[0], client_id, "jobs")
        self.publish(self.door, "jobs", "one").expect(200)
        for client_id in odd:
            self.assertEqual(self.admin.get("/clients/-", client_id=client_id)["session"]["client_id"], client_id)
            done = self.ctl("ctl", "sessions", "end", client_id)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.admin.request("GET", "/api/v1/sessions/-/queue", client_id=client_id).expect(404)
        self.assertEqual(self.admin.get("/clients/printer")["session"]["queue"]["messages"], 1)
        self.admin.request("GET", "/api/v1/clients/printer", client_id="other").expect(400)

    def test_a_topic_in_the_query_keeps_its_levels(self):
        for topic in ("odd//levels", "odd/../levels", "/odd/"):
            self.door.request("PUT", "/v1/topics/-", topic.encode(), topic=topic).expect(200)
            self.assertEqual(self.admin.get("/retained/message", topic=topic)["payload"], topic)
            self.assertEqual(self.door.request("GET", "/v1/topics/-", topic=topic).body, topic.encode())
        self.door.request("GET", "/v1/topics/other", topic="odd//levels").expect(400)
