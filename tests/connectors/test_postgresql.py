"""The connector for PostgreSQL, against the real server."""

import os
import shutil
import socket
import tempfile
import threading
import unittest
import unittest.mock

from connectors.harness import ConnectorTest, connector, example
from connectors.kills import KillsOut
from connectors.past import history
from connectors.proxy import Proxy, Server
from connectors.targets.postgresql import PASSWORD, Postgresql
from connectors.traffic import numbered
from files.forms import odd_passwords, odd_tls_files
from kit.broker import readable, run
from kit.certificates import Authority


class PostgresqlTest(ConnectorTest):
    """All tests share one server. Each begins with the tables of the page."""

    server = None
    order_of_rows = "xmin::text::bigint, ctid"

    def setUp(self):
        if self.server is None:
            folder = unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="godwit-authority-"))
            PostgresqlTest.authority = Authority(folder)
            PostgresqlTest.server = unittest.enterModuleContext(Postgresql(self.authority))
            unittest.addModuleCleanup(setattr, PostgresqlTest, "server", None)
        self.sql, self.port = self.server.sql, self.server.port
        self.sql("drop schema public cascade; create schema public; grant usage on schema public to public;"
                 + example("postgresql.md", language="sql"))
        self.secret = self.make_folder() / "secret"
        self.secret.touch(0o600)
        self.secret.write_text(PASSWORD + "\n")

    def config(self, through=None, name="db", **options):
        url = "postgresql://godwit@127.0.0.1:" + (f"{through.port}/iot?sslmode=disable" if through else f"{self.port}/iot")
        options = {"url": url, "password_file": str(self.secret), "out": ["telemetry/#"], "parameters": ["id", "payload"],
                   "statement": "insert into readings (id, value) values ($1, $2)"} | options
        return connector(name, "postgresql", **{key: value for key, value in options.items() if value is not None})

    def start(self, more="", **options):
        self.godwit = self.start_godwit(more + self.config(**options))
        self.godwit.wait_until_up("db")
        self.folder = self.godwit.nodes[0].folder

    def command(self, *words, code=0):
        done = run(*words, "--directory", str(self.folder))
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def publish_as_backlog(self, messages):
        self.command("ctl", "connectors", "pause", "db")
        self.godwit.publish(messages)
        self.command("ctl", "connectors", "resume", "db")

    def numbers(self, table="readings"):
        return [row[0] for row in self.server.rows(f"select value->'n' from {table} order by {self.order_of_rows}")]

    def expect(self, numbers, table="readings"):
        """The last number is written last, so any repeat of another is there by then."""
        self.godwit.wait(lambda: numbers[-1] in self.numbers(table), f"the row {numbers[-1]}")
        self.assertEqual(self.numbers(table), list(numbers))


class Rows(PostgresqlTest):
    def test_the_example_of_the_page_works(self):
        config = example("postgresql.md", {"db.example": f"localhost:{self.port}"})
        self.godwit = self.start_godwit(config, files={"db.secret": PASSWORD + "\n"})
        self.godwit.wait_until_up("archive")
        self.godwit.publish(numbered([3]))
        self.expect([3])
        self.assertEqual(self.sql("select device, abs(extract(epoch from now() - time)) < 600 from readings"), "d3|t")

    def test_a_plain_insert_takes_many_rows_at_once(self):
        self.start()
        self.publish_as_backlog(numbered(range(1234)))
        self.expect(range(1234))
        self.assertEqual(self.sql("select count(*) from readings group by xmin::text, cmin::text order by 1 desc limit 1"), "100")

    def test_a_statement_sees_the_rows_before_it(self):
        self.sql("grant select on readings to godwit")
        self.start(statement="insert into readings (id, value) values ((select count(*) from readings), $1)",
                   parameters=["payload"])
        self.publish_as_backlog(numbered(range(150)))
        self.expect(range(150))
        self.assertEqual(self.sql("select bool_and(id = value->>'n') from readings"), "t")

    def test_a_trigger_runs_for_each_message_and_its_notices_stay_out_of_the_log(self):
        self.sql("""create table calls ();
            create function note() returns trigger security definer language plpgsql as
              $$ begin insert into calls default values; raise warning 'hidden'; return null; end $$;
            create trigger note after insert on readings execute function note()""")
        self.start()
        self.publish_as_backlog(numbered(range(150)))
        self.expect(range(150))
        self.assertEqual(self.sql("select count(*) from calls"), "150")
        self.assertNotIn("hidden", self.godwit.log())

    def test_bytea_takes_any_bytes_and_texts_stay_data(self):
        self.sql("create domain blob as bytea; create table raw (topic text, level text, a bytea, b blob, n serial);"
                 "grant all on raw, raw_n_seq to godwit")
        self.start(statement="insert into raw values ($1, $2, $3, $4)", parameters=["topic", "level9", "payload", "payload"])
        topic, payloads = "telemetry/'); drop table raw; --\r\n\\\"$1é", [b"a\0b", b"\xff", b"\\x41", b""] * 5
        payloads += [bytes(900_000)] * 4
        self.publish_as_backlog([(topic, payload) for payload in payloads])
        self.godwit.wait_for_figure("db", "delivered_total", len(payloads))
        self.assertTrue(self.server.rows("select topic, level, encode(a, 'hex'), a = b from raw order by n")
                        == [(topic, None, payload.hex(), True) for payload in payloads])

    def test_what_the_table_rejects_becomes_a_dead_letter(self):
        self.sql("alter table readings add check (value ? 'n'), add unique (value) initially deferred")
        self.start()
        letters = self.collect(self.godwit, "$dead/#")
        bad = {0: b"hidden", 40: b'{"n": 40}\0hidden', 41: b'"hidden\xff"', 42: b'{"hidden": 1}', 130: b'{"n": 1}',
               170: b"[" * 200_000}
        self.publish_as_backlog([(topic, bad.get(n, payload)) for n, (topic, payload) in enumerate(numbered(range(200)))])
        self.expect([number for number in range(200) if number not in bad])
        self.assertEqual([letter.payload for letter in letters.wait_for(len(bad))], list(bad.values()))
        self.assertIn("readings_value_check", str(letters.messages[3].properties))
        self.assertNotIn("hidden", self.godwit.log())

    def test_a_value_that_its_type_calls_a_syntax_error_blocks_nothing(self):
        self.start(statement="insert into readings (device, value) values ($1::tsvector, $2)", parameters=["level2", "payload"])
        self.godwit.publish([("telemetry/'", b"{}"), *numbered([1])])
        self.expect([1])
        self.godwit.wait_for_figure("db", "rejected_total", 1)


class ExactlyOnce(PostgresqlTest):
    def test_a_lost_reply_to_a_commit_repeats_nothing(self):
        proxy = self.enterContext(Proxy(self.port))
        self.start(through=proxy, timeout_seconds=600)
        client = self.client(self.godwit.port)
        for first, qos in [(0, 1), (2, 0)]:
            proxy.hang_after(b"commit\0")
            client.publish(*numbered([first])[0], qos=qos)
            self.expect(range(first + 1))
            self.godwit.wait(lambda: proxy.swallowed, "the reply")
            proxy.cut()
            proxy.resume()
            self.godwit.publish(numbered([first + 1]))
            self.expect(range(first + 2))
            self.godwit.wait(lambda: self.godwit.figure("db", "delivered_total") >= first + 2, "the next reply")
            proxy.swallowed = 0
        proxy.hang_after(b"commit\0")
        self.godwit.publish(numbered([4]))
        self.expect(range(5))
        self.godwit.kill()
        proxy.resume()
        self.godwit.start().publish(numbered([5]))
        self.expect(range(6))

    def test_the_open_transaction_of_a_dead_owner_is_ended(self):
        has_cut = threading.Event()

        def withhold_one_commit(client):
            with socket.create_connection(("127.0.0.1", self.port)) as server:
                while data := (source := readable([client, server], None)[0]).recv(1 << 16):
                    if b'{"n"' in data and not has_cut.is_set():
                        has_cut.set()
                        server.sendall(data.partition(b"commit\0")[0])
                        server.recv(1)
                        return
                    (server if source is client else client).sendall(data)

        self.start(through=self.enterContext(Server(withhold_one_commit)), timeout_seconds=600)
        self.godwit.publish(numbered(range(3)))
        self.godwit.wait(lambda: self.sql("select 1 from pg_locks where relation = 'readings'::regclass"), "the transaction")
        self.godwit.kill()
        self.assertEqual(self.numbers(), [])
        self.godwit.start()
        self.expect(range(3))

    def test_what_another_owner_has_written_is_not_written_again(self):
        self.start()
        self.godwit.publish(numbered([0]))
        self.expect([0])
        self.sql("""insert into readings (value) values ('{"n": 1}');
                    update godwit_positions set sequence = sequence + 1, time_milliseconds = time_milliseconds + 3600000""")
        self.godwit.publish(numbered([1, 2]))
        self.expect(range(3))
        self.godwit.wait_for_error("db", "another owner")

    def test_the_position_waits_for_a_dead_letter(self):
        self.start(more="[connectors]\ndead_messages_max = 10\n")
        for number in range(100):
            self.godwit.publish([("telemetry/a", b"bad"), *numbered([number])])
            self.godwit.wait(lambda: number in self.numbers() or self.godwit.errors("db", "refuses a dead letter"), "the outcome")
            if self.godwit.errors("db", "refuses a dead letter"):
                break
        self.godwit.kill()
        self.assertEqual(self.numbers(), list(range(number)))
        self.godwit.configure(self.config())
        self.godwit.start()
        self.expect(range(number + 1))
        self.godwit.wait_for_figure("db", "rejected_total", 1)

    def _write_a_saved_backlog(self, save):
        self.start()
        self.sql("revoke insert on readings from godwit")
        self.godwit.publish(numbered(range(5)))
        save()
        self.sql("grant insert on readings to godwit")
        self.godwit.start().publish(numbered(range(5, 50)))
        self.expect(range(50))
        self.godwit.stop()
        shutil.rmtree(self.folder)

    def test_a_restore_repeats_its_backlog_and_skips_nothing_new(self):
        file = str(self.make_folder() / "backup")
        self._write_a_saved_backlog(lambda: self.command("backup", file))
        self.command("restore", file)
        self.godwit.start().publish(numbered(range(50, 60)))
        self.expect([*range(50), *range(5), *range(50, 60)])
        self.assertEqual(self.sql("select count(*) from godwit_positions"), "2")

    def test_a_disk_snapshot_skips_nothing_new(self):
        copy = self.make_folder() / "copy"

        def save():
            self.godwit.stop()
            shutil.copytree(self.folder, copy)

        self._write_a_saved_backlog(save)
        copy.rename(self.folder)
        self.godwit.configure(self.config(batch_messages_max=2))  # Messages of one time then fall into several batches.
        self.godwit.start().publish(numbered(range(50, 70)))
        self.expect(range(70))

    def test_a_replay_writes_the_rows_again_with_their_times_also_on_a_disk_snapshot(self):
        self.start(history(), statement="insert into readings (id, time, value) values ($1, $2, $3)", parameters=["id", "time", "payload"])
        self.godwit.expect_status("week", is_subscribed=True)
        self.godwit.publish(numbered(range(10)))
        self.godwit.expect_status("db", delivered=10)
        self.godwit.stop()
        copy = shutil.copytree(self.folder, self.make_folder() / "copy")
        self.godwit.start().publish(numbered(range(10, 30)))
        self.expect(range(30))
        self.godwit.stop()
        shutil.rmtree(self.folder)
        copy.rename(self.folder)
        self.godwit.start().wait_until_up("db")
        self.command("ctl", "connectors", "replay", "db", "week")  # They get sequences that the table has passed.
        self.godwit.expect_status("db", delivered=20)
        self.assertEqual(self.numbers(), [*range(30), *range(10)])
        self.assertEqual(self.sql("select count(distinct id), count(distinct (time, value)) from readings"), "40|30")


class Faults(PostgresqlTest):
    def test_a_server_that_is_down_or_hangs_loses_nothing(self):
        self.start()
        self.server.kill()
        try:
            self.godwit.wait_for_error("db", "Connection refused")
            self.godwit.publish(numbered([0]))
        finally:
            self.server.start()
        proxy = self.enterContext(Proxy(self.port))
        self.godwit.reload(self.config(through=proxy, timeout_seconds=2))
        self.godwit.wait(lambda: proxy.connections, "the new connection")
        self.expect([0])
        proxy.hang()
        seen = len(proxy.connections)
        self.godwit.publish(numbered([1]))
        self.godwit.wait_for_error("db", "does not answer within 2 s")
        self.godwit.wait(lambda: len(proxy.connections) >= seen + 2, "a login to be given up too")
        proxy.resume()
        self.expect([0, 1])

    def test_wrong_settings_keep_the_backlog(self):
        self.sql("create procedure refuse(text, text) language plpgsql as $$ begin raise '%', $2; end $$")
        home = self.make_folder()
        (home / ".pgpass").touch(0o600)
        (home / ".pgpass").write_text("*:*:*:*:" + PASSWORD.replace("\\", "\\\\"))
        with unittest.mock.patch.dict(os.environ, HOME=str(home), PGPASSWORD=PASSWORD, PGOPTIONS="-c search_path=none"):
            self.start(statement="call refuse($1, $2)")
        self.godwit.publish([("telemetry/a", b'{"n": 0, "hidden": 1}')])
        self.godwit.wait_for_error("db", "P0001")
        for options, text in [
                ({"password_file": self.godwit.write("wrong", "hidden")}, "password authentication failed"),
                ({"password_file": None}, "no password supplied"),
                ({"url": self.server.url + "%27%20user%3Dx"}, '''"iot' user=x" does not exist'''),
                ({"statement": "insert into none values ($1, $2)"}, '"none" does not exist'),
                ({"statement": "select $1, '$2'"}, "takes 1 parameters"),
                ({"statement": "update readings set id = $1, value = $2"}, "permission denied for table readings"),
                # This spelling of the server's address gets the default of other hosts.
                ({"url": self.server.url.replace("127.0.0.1", "127.1")}, "certificate verify failed"),
                ({"ca_file": self.authority.certificate, "url": self.server.url.replace("127.0.0.1", "localhost")},
                 "does not match host name")]:
            self.godwit.reload(self.config(**options))
            self.godwit.wait_for_error("db", text)
            self.godwit.wait(lambda: "blocked" in self.command("ctl", "connectors", "show", "db"), f"a block by {text}")
        self.sql("drop user if exists certified; create user certified in role godwit")
        own = self.authority.issue_client("certified")
        self.godwit.reload(self.config(url=self.server.url.replace("godwit@", "certified@"), password_file=None,
                                       ca_file=self.authority.certificate, certificate_file=own.certificate, key_file=own.key))
        self.expect([0])
        self.assertNotIn("hidden", self.godwit.log())

    def test_odd_files_are_read_as_meant(self):
        self.sql("drop user if exists certified; create user certified in role godwit")
        certified = {"url": self.server.url.replace("godwit@", "certified@"), "password_file": None}
        logins = [certified | files for files in odd_tls_files(self.authority, self.authority.issue_client("certified"))]
        self.start()
        for options in logins + odd_passwords(self.secret):
            with self.subTest(options):
                self.godwit.reload(self.config(**options))
                self.command("ctl", "connectors", "test", "db")
        self.godwit.publish(numbered([0]))
        self.expect([0])

    def test_a_backlog_passes_although_a_full_batch_would_take_too_long(self):
        self.start(statement="insert into readings (id, value) select $1, $2 from pg_sleep(0.05)", timeout_seconds=1)
        self.publish_as_backlog(numbered(range(40)))
        self.expect(range(40))

    def test_a_huge_answer_is_cut_off(self):
        self.start(statement="with added as (insert into readings (id, value) values ($1, $2)) "
                             "select repeat('x', 1000) from generate_series(1, 10000)")
        self.godwit.publish(numbered([0]))
        self.godwit.wait_for_error("db", "answers with more than 8 MiB")
        self.godwit.reload(self.config())
        self.godwit.publish(numbered([1]))
        self.expect([0, 1])

    def test_the_connector_creates_its_table_and_a_trial_leaves_nothing(self):
        self.start()
        self.command("ctl", "connectors", "test", "db")
        self.assertEqual(self.godwit.errors("db"), [])
        self.command("ctl", "connectors", "pause", "db")
        self.sql("drop table godwit_positions")
        self.assertIn("godwit_positions: permission denied", self.command("ctl", "connectors", "test", "db", code=1))
        self.sql("grant create on schema public to godwit")
        self.command("ctl", "connectors", "test", "db")
        self.assertEqual(self.sql("select to_regclass('godwit_positions')"), "")
        self.publish_as_backlog(numbered([0]))
        self.expect([0])


class Kills(KillsOut, PostgresqlTest):
    exactly_once = True

    def prepare_out(self):
        return self.server, self.config()


if __name__ == "__main__":
    unittest.main()
