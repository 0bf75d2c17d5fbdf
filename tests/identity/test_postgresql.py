"""Logins by a query, against the real PostgreSQL."""

import hashlib
import tempfile
import unittest

from connectors.proxy import Proxy, Server
from connectors.targets.postgresql import PASSWORD, Postgresql
from files.forms import odd_passwords, odd_tls_files
from identity.harness import BAD_CREDENTIALS, UNAVAILABLE, authenticator, example
from identity.remote import NAME, RULES, SECRET, RemoteTest
from kit import mqtt_packets as mqtt
from kit.certificates import Authority

FILES = {"database-password": PASSWORD + "\n"}
SLEEPERS = "from pg_stat_activity where wait_event = 'PgSleep'"
SLOW = "select password_hash from devices, pg_sleep(case $1::text when 'slow' then 600 else 0 end) where name = 'pump'"


def select(columns):
    return f"select {columns} from devices where name = $1"


class Logins(RemoteTest):
    """All tests share one server. Each begins with the table of the page."""

    @classmethod
    def setUpClass(cls):
        cls.authority = Authority(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="godwit-authority-")))
        cls.server = cls.enterClassContext(Postgresql(cls.authority))

    def setUp(self):
        self.sql = self.server.sql
        self.sql(f"select pg_terminate_backend(pid) {SLEEPERS}; drop table if exists devices;"
                 + example("postgresql.md", {"'bf', 10": "'bf', 4"}, "sql"))

    def config(self, through=None, **options):
        url = f"postgresql://godwit@127.0.0.1:{through.port}/iot?sslmode=disable" if through else self.server.url
        return authenticator(NAME, "postgresql", **{"url": url, "password_file": "database-password", "cache_seconds": 0,
                                                    "query": select("password_hash"), "requests_max": 1} | options)

    def start(self, **options):
        return self.start_godwit(self.config(**options), files=FILES, rules=RULES)

    def assert_passed(self, godwit, user, **connect):
        before = godwit.logins("passed", NAME)
        self.assertEqual(self.attempt(godwit, user, SECRET, **connect).connack.reason, BAD_CREDENTIALS)
        self.assertEqual(godwit.logins("passed", NAME), before + 1)

    def test_the_example_of_the_page(self):
        config = example("postgresql.md", {"postgresql://godwit@db.example/iot": self.server.url})
        godwit = self.start_godwit(config, files=FILES, rules=RULES)
        self.assert_rights(self.login(godwit, "pump", SECRET), ["sites/oslo/t"], ["sites/rome/t"])
        self.refused(godwit, "the password is wrong", password="another horse")
        self.assert_passed(godwit, "unknown")

    def test_each_form_of_hash(self):
        godwit = self.start()
        derived = {name: hashlib.pbkdf2_hmac(name, SECRET.encode(), b"\0\xff", 9).hex() for name in ["sha256", "sha512"]}
        verifier = self.sql(f"create role x password '{SECRET}'; select rolpassword from pg_authid where rolname = 'x'")
        for stored, salt, options in [
                (f"encode(sha256('{SECRET}ab'), 'hex')::char(100)", "'ab'::char(40)", {"hash": "sha256"}),
                (f"sha256('ab{SECRET}')", "'ab'", {"hash": "sha256", "salt_position": "prefix"}),
                (f"encode(sha256('{SECRET}'), 'base64')", "null", {"hash": "sha256"}),
                ("password_hash::bytea", "'ab'", {"hash": "sha256"}), (f"'{verifier}'", "null", {}),
                *[(f"'{digest}'", r"'\x00ff'::bytea", {"hash": f"pbkdf2-{name}", "iterations": 9})
                  for name, digest in derived.items()]]:
            with self.subTest(stored):
                godwit.reload(self.config(query=select(f"{stored} password_hash, {salt} salt"), **options))
                self.login(godwit, "pump", SECRET)
                self.refused(godwit, "the password is wrong", password=SECRET.encode() + b"\0\xff")

    def test_columns_give_rights(self):
        godwit = self.start()
        topics = ["sites/oslo/t", "own/pump", "locked"]
        for columns, allowed in [
                ("'a sensor' roles", topics[:1]), ("to_jsonb(roles) roles", topics[:1]),
                (r"""array['a\"{', null, 'sensor'] roles""", topics[:1]), ("""array['a",sensor,"b'] roles""", []),
                ("'{}'::text[] roles, null acl, false is_superuser, 99999999999 expire_at", []),
                ("true is_superuser", topics[:2]), ("1 is_superuser", topics[:2]),
                ("""'[{"permission":"allow","action":"all","topic":"own/${username}"}]' acl""", topics[1:2])]:
            with self.subTest(columns):
                godwit.reload(self.config(query=select(f"password_hash, attributes, {columns}")))
                self.assert_rights(self.login(godwit, "pump", SECRET), allowed, [one for one in topics if one not in allowed])

    def test_rows_that_are_not_understood_refuse_the_login(self):
        self.sql(f"alter table devices add plain text default '{SECRET}'")
        godwit = self.start()
        for columns, cause in [
                ("null password_hash", "NULL"), ("plain password_hash", "no known form"),
                ("sha256(plain::bytea) password_hash", "check the option hash"),
                ("replace(password_hash, '$04$', '$31$') password_hash", "costs too much"),
                ("password_hash, generate_series(1, 2) salt", "more than one row"), ("password_hash, '' acl", "acl"),
                ("password_hash, '{{a}}' roles", "nested"), ("""password_hash, '{"a}' roles""", "malformed"),
                ("password_hash, '[1]' attributes", "attributes"), ("password_hash, now() expire_at", "expire_at")]:
            with self.subTest(columns):
                godwit.reload(self.config(query=select(columns)))
                self.refused(godwit, cause)

    def test_absent_and_empty_credentials_never_reach_the_database(self):
        self.assert_no_request_without_credentials(self.start())

    def test_names_are_never_sql_and_passwords_are_bytes(self):
        godwit = self.start(query=select("password_hash") + " and $2 = 'it''s'", hash="sha256")
        for text in ["' or ''='", "pump'; drop table devices; --", "pump' --", "\\", "%", "$2"]:
            self.assert_passed(godwit, text, client_id="it's")
            self.assert_passed(godwit, "pump", client_id=text)
        self.sql(r"""insert into devices values ('o''né"\', encode(sha256('\xff0001'), 'hex'))""")
        self.login(godwit, "o'né\"\\", b"\xff\0\1", client_id="it's")

    def test_wrong_queries_servers_and_certificates(self):
        own = self.authority.issue_client("certified")
        self.sql("drop user if exists certified; create user certified; grant select on devices to certified")
        godwit = self.start(url=self.server.url.replace("godwit@", "certified@"), password_file=None,
                            ca_file=self.authority.certificate, certificate_file=own.certificate, certificate_key_file=own.key)
        self.login(godwit, "pump", SECRET)
        stranger = self.enterContext(Server(lambda peer: (peer.recv(999), peer.sendall(b"HTTP/1.1 400 No\r\n\r\n"))))
        for options, cause in [
                ({"query": select("missing")}, "does not exist"), ({"query": select("roles")}, "no column password_hash"),
                ({"query": select("password_hash, null acls")}, "column acls"),
                ({"query": select("password_hash, null acl, null acl")}, "repeated"),
                ({"query": "select password_hash from devices -- $1"}, "must take $1"),
                ({"query": "select password_hash from devices where 7 = $1"}, "as text"),
                ({"query": select("password_hash::int")}, "SQLSTATE 22P02"),
                ({"query": select("password_hash, repeat('x', 66000) salt")}, "64 KiB"),
                ({"query": select("password_hash, repeat('x', 10000000) salt")}, "64 KiB"),
                ({"password_file": godwit.write("wrong", SECRET)}, "password authentication failed"),
                ({"ca_file": Authority(self.make_folder()).certificate}, "certificate verify failed"),
                ({"through": stranger}, "expected authentication request")]:
            with self.subTest(options):
                godwit.reload(self.config(**options))
                self.unavailable(godwit, cause)
        self.assert_not_logged(godwit, PASSWORD)
        self.assert_not_logged(godwit, self.sql("select password_hash from devices"))

    def test_odd_files_are_read_as_meant(self):
        self.sql("drop user if exists certified; create user certified in role godwit")
        own = self.authority.issue_client("certified")
        certified = {"url": self.server.url.replace("godwit@", "certified@"), "password_file": None}
        logins = [certified | files for files in odd_tls_files(self.authority, own, "certificate_key_file")]
        for options in logins + odd_passwords(self.make_godwit().write("password", PASSWORD + "\n")):
            with self.subTest(options):
                self.login(self.start(**options), "pump", SECRET)

    def test_a_stale_connection_refuses_nobody(self):
        proxy = self.enterContext(Proxy(self.server.port))
        godwit = self.start(through=proxy, timeout_seconds=3)
        self.login(godwit, "pump", SECRET)
        for command in ["select pg_terminate_backend(pid, 9000) from pg_stat_activity where usename = 'godwit'",
                        "alter table devices alter password_hash type varchar(99)"]:
            self.sql(command)
            self.login(godwit, "pump", SECRET)
        proxy.hang()
        client = self.begin_login(godwit, "pump")
        godwit.wait(lambda: proxy.swallowed, "the query")
        proxy.resume()
        self.assertEqual(client.expect(mqtt.CONNACK).reason, 0)
        self.login(godwit, "pump", SECRET)
        self.assertEqual(len(proxy.connections), 4)

    def test_a_database_that_is_down_slow_or_silent(self):
        godwit = self.start(query=SLOW, timeout_seconds=3)
        self.unavailable(godwit, "too slow", "slow")
        self.server.kill()
        try:
            self.unavailable(godwit, "Connection refused")
        finally:
            self.server.start()
        self.login(godwit, "pump", SECRET)
        proxy = self.enterContext(Proxy(self.server.port))
        proxy.hang()
        godwit.reload(self.config(through=proxy, timeout_seconds=1, requests_max=3))
        self.assert_refused(godwit, "pump", SECRET, NAME, "does not answer within 1 s", UNAVAILABLE)

    def test_a_failed_query_spares_the_waiting_and_a_slow_one_delays_no_stop(self):
        godwit = self.start(query=SLOW, timeout_seconds=60)
        clients = [self.begin_login(godwit, "slow")]
        godwit.wait(lambda: self.sql(f"select pid {SLEEPERS}"), "the slow query")
        clients += [self.begin_login(godwit, f"pump{number}") for number in range(5)]
        self.wait_for_queue(godwit, 5)
        self.sql(f"select pg_cancel_backend(pid) {SLEEPERS}")
        self.assertEqual([one.expect(mqtt.CONNACK).reason for one in clients], [UNAVAILABLE] + [0] * 5)
        self.begin_login(godwit, "slow")
        godwit.wait(lambda: self.sql(f"select pid {SLEEPERS}"), "the slow query")
        godwit.stop()

    def test_a_limit_of_connections_refuses_nobody(self):
        self.sql(f"create user limited connection limit 1 password $${PASSWORD}$$ in role godwit")
        godwit = self.start(url=self.server.url.replace("godwit@", "limited@"), requests_max=2, query=SLOW, timeout_seconds=60)
        # PostgreSQL may refuse both of two connections that arrive at once.
        godwit.wait(lambda: self.attempt(godwit, "pump", SECRET).connack.reason == 0, "the first connection")
        self.begin_login(godwit, "slow")
        godwit.wait(lambda: self.sql(f"select pid {SLEEPERS}"), "the slow query")
        clients = [self.begin_login(godwit, f"pump{number}") for number in range(20)]
        self.wait_for_queue(godwit, 20)
        self.assertIn("too many connections", godwit.wait_for_event("authenticator_failed")["cause"])
        self.sql(f"select pg_cancel_backend(pid) {SLEEPERS}")
        self.assertEqual({one.expect(mqtt.CONNACK).reason for one in clients}, {0})

    def test_mistakes_in_the_configuration(self):
        for options, text in [({"query": "select ${username}"}, "write $1"), ({"requests_max": 65}, "at most 64"),
                              ({"password_file": "missing"}, "password_file"),
                              ({"ca_file": "database-password"}, "holds no certificate")]:
            self.assert_bad_config(self.config(**options), text, FILES)


if __name__ == "__main__":
    unittest.main()
