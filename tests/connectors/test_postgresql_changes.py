"""The connector for PostgreSQL with odd errors, a table that changes, and a server that fails over."""

import unittest

from connectors.test_postgresql import PostgresqlTest
from connectors.traffic import numbered


class Changes(PostgresqlTest):
    def start_with(self, table, statement, **options):
        self.sql(f"{table}; grant all on all tables in schema public to godwit; grant all on all sequences in schema public to godwit")
        self.start(statement=statement, **{"parameters": ["payload"]} | options)

    def send(self, *payloads):
        self.godwit.publish([("telemetry/a", one.encode()) for one in payloads])

    def column(self, name="v", order="xmin::text::bigint, ctid"):
        return [row[0] for row in self.server.rows(f"select {name} from t order by {order}")]

    def test_errors_outside_the_classes_of_values_make_letters_if_a_later_row_passes(self):
        upsert = "insert into t select * from jsonb_to_recordset($1) as r(v int) on conflict (v) do update set v = excluded.v"
        for state, table, statement, form, bad in (
                ("0A000", "create table t (v int, n serial)", "insert into t values (round($1::numeric))", "%d", "nan"),
                ("21000", "create table t (v int primary key, n serial)", upsert, '[{"v": %d}]', '[{"v": 0}, {"v": 0}]'),
                ("44000", "create table t (v int, n serial); create view w as select * from t where v >= 0 with check option",
                 "insert into w values ($1)", "%d", "-1")):
            with self.subTest(state):
                self.sql("drop table if exists t cascade")
                self.start_with(table, statement, tries_max=3, pause_seconds_max=30)
                self.send(*(bad if number % 100 == 50 else form % number for number in range(1000)))
                self.godwit.expect_status("db", delivered=990, dead=10, waiting=0)
                self.assertEqual(self.column(order="n"), [number for number in range(1000) if number % 100 != 50])
                self.assertIn(state, self.godwit.ctl("dead", "list"))
                self.godwit.stop()

    def test_a_function_that_refuses_every_row_keeps_the_backlog(self):
        function = "create or replace function f(v int) returns int language plpgsql as $$ begin %s end $$"
        self.start_with("create table t (v int); " + function % "raise exception 'no';", "insert into t values (f($1))", tries_max=3)
        self.send(*map(str, range(200)))
        self.godwit.wait_for_error("db", "all of them wait")
        self.sql(function % "return v;")
        self.godwit.expect_status("db", delivered=200, dead=0)
        self.assertEqual(self.column(), list(range(200)))

    def test_a_widened_column_takes_the_next_value_whole(self):
        for before, after, value in (("real", "double precision", 123456789.25), ("int", "bigint", 3_000_000_000)):
            with self.subTest(after):
                self.start_with(f"drop table if exists t; create table t (v {before})", "insert into t values ($1)")
                self.send("1")
                self.godwit.expect_status("db", delivered=1)
                self.sql(f"alter table t alter v type {after}")
                self.send(str(value))
                self.godwit.expect_status("db", waiting=0, taken=2)
                self.assertEqual(self.column(), [1, value])
                self.godwit.stop()

    def test_columns_of_select_become_parameters(self):
        self.start_with("create table t (v int)", "insert into t values ($1)", parameters=["column:twice"],
                        select="select 2 * (payload ->> 'n') as twice from message where payload ->> 'n' <> 1")
        self.godwit.publish(numbered(range(3)))
        self.godwit.expect_status("db", delivered=2, filtered=1)
        self.assertEqual(self.column(), [0, 4])

    def test_a_position_that_has_gone_back_gets_a_warning(self):
        self.start()
        self.godwit.publish(numbered(range(12)))
        self.godwit.expect_status("db", delivered=12)
        self.sql("update godwit_positions set sequence = 2; select pg_terminate_backend(pid) from pg_stat_activity where usename = 'godwit'")
        self.godwit.wait_for_error("db", "gone back from message 12 to 2")

    def test_a_cancelled_wait_for_the_standby_delivers_nothing(self):
        def set_standby(name):
            self.sql(f"alter system set synchronous_standby_names = '{name}'; select pg_reload_conf()")
            self.godwit.wait(lambda: self.sql("show synchronous_standby_names") == name, "the setting")

        self.start()
        self.addCleanup(set_standby, "")
        set_standby("away")
        self.godwit.publish(numbered([0]))
        self.godwit.wait(lambda: self.sql("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'"), "a wait")
        self.godwit.wait_for_error("db", "synchronous standby")
        self.godwit.expect_status("db", delivered=0, waiting=1)
        set_standby("")
        self.godwit.expect_status("db", delivered=1)
        self.assertEqual(self.numbers(), [0])


if __name__ == "__main__":
    unittest.main()
