"""Connectors and logins share a small pool of PgBouncer with each other and with another application."""

import unittest

from connectors import test_postgresql as direct
from connectors.kills import KillsOut
from connectors.targets.pgbouncer import Application, Pgbouncer
from connectors.traffic import numbered
from identity.harness import BAD_CREDENTIALS, authenticator
from kit.raw_client import RawClient

# PgBouncer itself passes the name of an application on.
SESSION = """select name, setting from pg_settings where source = 'session' and name <> 'application_name'
             union all select name, statement from pg_prepared_statements"""
SLEEPERS = "from pg_stat_activity where wait_event = 'PgSleep'"


class PooledTest(direct.PostgresqlTest):
    POOL = {}

    def setUp(self):
        super().setUp()
        self.pooler = self.enterContext(Pgbouncer(self.server, **self.POOL))
        self.port = self.pooler.port
        if "mode" not in self.POOL:
            self.others = [self.enterContext(Application(self.pooler)) for _ in range(self.pooler.size)]
            self.ask_each_connection("select")

    def ask_each_connection(self, query):
        answers = {other.sql(f"begin; {query}") for other in self.others}
        for other in self.others:
            other.sql("commit")
        return answers

    def start_two(self):
        self.sql("create table alarms (like readings); grant insert on alarms to godwit")
        self.start(self.config(name="alarms", out=["alarms/#"], statement="insert into alarms (id, value) values ($1, $2)"))
        self.godwit.wait_until_up("alarms")

    def publish_to_both(self, numbers):
        """An alarm has the negative number, so a row in the wrong table shows."""
        self.godwit.publish([one for n in numbers for one in (*numbered([n]), ("alarms/a", b'{"n": %d}' % -n))])

    def expect_in_both(self, numbers):
        self.expect(numbers)
        self.expect([-number for number in numbers], "alarms")

    def start_logins(self, table):
        """The table has one user, whose name and password are the table's name."""
        self.sql(f"create table {table} as select '{table}' as name, sha256('{table}') password_hash;"
                 f"grant select on {table} to godwit")
        return self.start_godwit(
            "[access]\nallow_anonymous = false\n"
            + authenticator(table, "postgresql", url=self.pooler.url, password_file=str(self.secret), hash="sha256",
                            query=f"select password_hash from {table} where name = $1", cache_seconds=0, requests_max=1))

    def answer_to(self, godwit, user):
        with RawClient(godwit.port) as client:
            return client.connect(user_name=user, password=user.encode()).reason


class EachMode:
    def test_two_connectors_keep_to_their_tables(self):
        self.start_two()
        for number in range(1, 50):
            self.publish_to_both([number])
        self.publish_to_both(range(50, 1000))
        self.command("ctl", "connectors", "test", "db")
        self.expect_in_both(range(1, 1000))
        self.assertEqual(self.godwit.errors("db") + self.godwit.errors("alarms"), [])

    def test_two_authenticators_keep_to_their_tables(self):
        nodes = {table: self.start_logins(table) for table in ("devices", "staff")}
        for table, godwit in [*nodes.items()] * 2:
            for user in [*nodes] * 4:
                self.assertEqual(self.answer_to(godwit, user), 0 if user == table else BAD_CREDENTIALS, f"{user} in {table}")
            self.assertEqual(godwit.events("authenticator_failed"), [])


class SessionMode(EachMode, PooledTest):
    POOL = {"mode": "session", "size": 4}


class OneConnection(EachMode, PooledTest):
    POOL = {"size": 1}


class ResetAfterEachTransaction(EachMode, PooledTest):
    POOL = {"server_reset_query_always": 1}


class TransactionMode(EachMode, PooledTest):
    def test_deaths_in_a_transaction_repeat_nothing_and_keep_the_order(self):
        self.start_two()
        self.sql("""create table holds ();
            create function hold() returns trigger security definer language plpgsql as
              $$ begin while exists (select from holds) loop perform pg_sleep(0.02); end loop; return null; end $$;
            create trigger hold after insert on readings execute function hold();
            create constraint trigger hold after insert on alarms initially deferred for each row execute function hold()""")
        deaths = [lambda: (self.godwit.kill(), self.godwit.start()), lambda: (self.pooler.kill(), self.pooler.start()),
                  lambda: self.sql("select pg_terminate_backend(pid) from pg_stat_activity where usename = 'godwit'")]
        for turn, die in enumerate(deaths):
            self.sql("insert into holds default values")
            self.publish_to_both(range(300 * turn, 300 * (turn + 1)))
            self.godwit.wait(lambda: self.sql(f"select count(*) {SLEEPERS}") == "2", "an insert and a commit under way")
            die()
            self.sql("delete from holds")
            self.expect_in_both(range(300 * (turn + 1)))

    def test_nothing_stays_in_the_sessions_of_the_pool(self):
        before = self.ask_each_connection(SESSION)
        self.start()
        self.assertEqual(self.ask_each_connection(SESSION), before)
        self.publish_as_backlog([("telemetry/a", b"no JSON"), *numbered(range(123))])
        self.expect(range(123))
        self.command("ctl", "connectors", "test", "db")
        self.assertEqual(self.answer_to(self.start_logins("staff"), "staff"), 0)
        self.assertEqual(self.ask_each_connection(SESSION), before)

    def test_our_transactions_are_durable_whatever_the_other_application_has_set(self):
        self.sql("alter table readings add settings text default "
                 "current_setting('synchronous_commit') || ' ' || current_setting('statement_timeout')")
        self.start(timeout_seconds=17)
        self.ask_each_connection("set synchronous_commit = off; set statement_timeout = 0; deallocate all")
        self.publish_as_backlog([*numbered(range(20)), ("telemetry/a", b"no JSON"), *numbered(range(20, 40))])
        self.expect(range(40))
        self.assertEqual(self.sql("select distinct settings from readings"), "on 17s")
        self.assertEqual(self.ask_each_connection("show synchronous_commit"), {"off"})

    def test_a_new_owner_ends_no_transaction_of_the_other_application(self):
        self.start()
        name = self.sql("select max(application_name) from pg_stat_activity where application_name like 'godwit %'")
        self.assertTrue(name)
        self.godwit.kill()
        self.others[0].sql(f"""begin; set local application_name = '{name}'; insert into readings (value) values ('{{"n": 0}}')""")
        self.godwit.start().wait_until_up("db")
        self.others[0].sql("commit")
        self.godwit.publish(numbered([1]))
        self.expect([0, 1])

    def test_a_full_pool_delays_rows_and_loses_none(self):
        self.start(timeout_seconds=2)
        for other in self.others:
            other.sql("begin")
        self.godwit.publish(numbered(range(150)))
        self.godwit.wait_for_error("db", "does not answer")
        for other in self.others:
            other.sql("commit")
        self.expect(range(150))

    test_a_trial = direct.Faults.test_the_connector_creates_its_table_and_a_trial_leaves_nothing


class Rows(PooledTest, direct.Rows):
    """Batches, other statements, bytea and dead letters are as without a pooler."""


class ExactlyOnce(PooledTest, direct.ExactlyOnce):
    """So are lost replies, dead owners and restores."""


class Kills(KillsOut, PooledTest):
    exactly_once = True

    def prepare_out(self):
        return self.pooler, self.config()


if __name__ == "__main__":
    unittest.main()
