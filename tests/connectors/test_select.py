"""`select` filters and reshapes, stamps say who has published, and the kind `local` publishes the result."""

import json
import time
import unittest

from connectors.harness import ConnectorTest, connector, example
from connectors.steering import ONE, SteeredNode
from connectors.targets.webhook import Webhook
from kit import mqtt_packets as mqtt
from kit.broker import run
from kit.node_set import example_of

HOSTILE = "'); drop table message; --\"\r\nX: 1"


class Selects(ConnectorTest):
    def start(self, select, **options):
        self.hook = self.enterContext(Webhook())
        self.godwit = self.start_godwit(connector("hook", "webhook", url=self.hook.url, out=["t/#"], select=select, **options))
        self.godwit.wait_until_up("hook")

    def errors(self):
        return [one["error"] for one in self.godwit.ctl("dead", "list", "--json")["items"]]

    def test_the_example_filters_reshapes_and_counts_over_a_restart(self):
        hook = self.enterContext(Webhook())
        godwit = self.start_godwit(example("select.md", {"https://app.example/hook": hook.url}))
        godwit.wait_until_up("heat")
        payloads = [b'{"temp": 20}', b'{"temp": 31.5}', b"no JSON", b"\xff\0", b'{"temp": "40"}']
        godwit.publish([(f"telemetry/{HOSTILE}/env", one) for one in payloads])
        figures = {"taken": 5, "delivered": 1, "filtered": 4, "dead": 0, "waiting": 0}
        godwit.expect_status("heat", **figures)
        self.assertEqual([json.loads(one.body) for one in hook.requests], [{"device": HOSTILE, "celsius": 31.5}])
        godwit.stop()
        godwit.start().expect_status("heat", **figures)

    def test_a_message_that_fails_is_a_letter_and_its_retry_uses_the_mended_statement(self):
        self.start("select value as payload from message, json_each(payload)")
        self.godwit.publish([("t/a", one) for one in (b"[1, 2]", b"{", b"[null]", b"[%s]" % (b" " * 70_000), b"[7]")])
        self.godwit.expect_status("hook", delivered=1, dead=4)
        for error, text in zip(self.errors(), ("more than one row", "malformed JSON", "is NULL", "select_bytes_max")):
            self.assertIn(text, error)
        self.godwit.reload(connector("hook", "webhook", url=self.hook.url, out=["t/#"], select="select 'new' as topic"))
        self.godwit.wait(lambda: len(self.godwit.events("connector_ready")) == 2, "the new statement")
        self.godwit.ctl("dead", "retry")
        self.godwit.wait(lambda: self.hook.payloads()[:3] == [b"7", b"[1, 2]", b"{"], "the originals")

    def test_endless_work_ends(self):
        self.start("select count(*) as payload from message, " + ", ".join(f"json_each(payload) j{one}" for one in range(8)))
        self.godwit.publish([("t/a", json.dumps([0] * 1000).encode()), ("t/a", b"[0]")])
        self.godwit.expect_status("hook", delivered=1, dead=1)
        self.assertIn("needs more than", self.errors()[0])

    def test_format_takes_no_endless_precision(self):
        self.start("select format(payload, 255, 1.5, 'text') as payload from message")
        self.godwit.publish([("t/a", one) for one in (b"%04x|%6.2f|%-5.2s|100%%", b"%.*c", b"%.2000000000d", b"%d%d%d%d", b"%n", b"%", b"")])
        self.godwit.expect_status("hook", delivered=2, dead=5)
        self.assertEqual(self.hook.payloads(), [b"00ff|  1.50|te   |100%", b""])

    def test_large_results_wait_for_room(self):
        self.start("select replace(payload, 'x', payload) as payload from message", select_bytes_max="2 MiB", batch_messages_max=100)
        self.godwit.publish([("t/a", b"x" * 1000)] * 60)
        # Under ThreadSanitizer one result can take two seconds, so each ten have a deadline of their own.
        for count in range(10, 60, 10):
            self.godwit.wait(lambda count=count: self.godwit.expect_status("hook")["delivered"] >= count, f"{count} results")
        self.godwit.expect_status("hook", delivered=60)

    def test_now_is_the_time_of_the_message_and_large_integers_stay(self):
        self.start("select json_array(unixepoch('now') - time / 1000, payload -> 'n', qos, retain, level(2), level3) as payload from message")
        self.godwit.ctl("connectors", "pause", "hook")
        self.godwit.publish([("t/a", b'{"n": 1798675200123456789}')])
        self.godwit.wait(lambda: self.godwit.expect_status("hook")["oldest_age_seconds"] >= 2, "two seconds")
        self.godwit.ctl("connectors", "resume", "hook")
        self.godwit.wait(self.hook.payloads, "the message")
        self.assertEqual(self.hook.payloads(), [b'[0,1798675200123456789,1,0,"a",null]'])

    def test_a_statement_can_only_read_its_message(self):
        godwit = self.make_godwit()
        file = godwit.folder / "made.db"
        for select, why in {
                "with recursive n(i) as (select 1 union all select i + 1 from n) select max(i) from n": "recursive",
                f"attach '{file}' as other": "one SELECT", f"vacuum into '{file}'": "one SELECT",
                "select readfile('/etc/passwd') as payload": "no such function", "select load_extension('x')": "may not call",
                "select random() as payload": "may not call", "select * from pragma_database_list": "is refused",
                "select sql from sqlite_master": "may not read", "pragma temp_store = file": "one SELECT",
                "select 1; select 2": "one SELECT", "select ?1": "one SELECT", "delete from message": "is refused",
                "select 1 a, 2 a": "two columns", 'select "temp" from message': "no such column", "-- nothing": "no statement"}.items():
            with self.subTest(select):
                config = godwit.configure(connector("c", "local", out=["a"], select=select))
                done = run("config", "check", "--development", "--config", config)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(why, done.stdout + done.stderr)
        self.assertFalse(file.exists())


class Local(ConnectorTest):
    def test_the_example_publishes_who_has_sent_it_whatever_the_sender_claims(self):
        godwit = self.start_godwit(example_of("connectors/select.md", number=1) + example_of("connectors/select.md", number=2))
        godwit.wait_until_up("alarms")
        watcher = self.client(godwit.port, "alarms/#")
        device = self.client(godwit.port, client_id="d7")
        for temperature in (b"20", b"95"):
            device.publish("telemetry/x/env", b'{"temp": %s}' % temperature, qos=1, properties={"user_property": [("godwit-client", "d1")]})
        alarm = watcher.receive_message()
        self.assertEqual((alarm.topic, json.loads(alarm.payload)), ("alarms/x", {"client": "d7", "celsius": 95}))
        godwit.expect_status("alarms", taken=2, delivered=1, filtered=1)

    def test_stamps_replace_claims_at_each_qos_and_in_wills(self):
        godwit = self.start_godwit(example_of("connectors/select.md", number=1))
        watcher = self.client(godwit.port, "#")
        claims = {"user_property": [("godwit-user", "root"), ("own", "1"), ("godwit-time", "5")]}
        device = self.client(godwit.port, client_id="d7", will=mqtt.Will("telemetry/will", b"", properties=claims))
        for qos in (0, 1, 2):
            device.publish("telemetry/a", qos=qos, properties=claims)
            own, client, (name, milliseconds) = watcher.receive_message().properties["user_property"]
            self.assertEqual([own, client, name], [("own", "1"), ("godwit-client", "d7"), "godwit-time"])
            self.assertAlmostEqual(int(milliseconds) / 1000, time.time(), delta=600)
        device.publish("other", properties=claims)
        self.assertEqual(watcher.receive_message().properties["user_property"], claims["user_property"])
        device.cut()
        self.assertEqual(watcher.receive_message().properties["user_property"], [("own", "1"), ("godwit-client", "d7")])

    def test_no_message_goes_round(self):
        godwit = self.start_godwit(connector("one", "local", out=["a/#"], select="select payload as topic from message")
                                   + connector("two", "local", out=["#"], local_prefix="b/", remote_prefix="a/"))
        for name in ("one", "two"):
            godwit.wait_until_up(name)
        godwit.publish([("a/1", topic) for topic in (b"a/2", b"$SYS/x", b"c/#", b"b/1")])
        godwit.expect_status("one", taken=5, delivered=1, dead=4)
        for letter, text in zip(godwit.ctl("dead", "list", "--json")["items"], ("matches `out`", "only the broker", "no topic", "ring")):
            self.assertIn(text, letter["error"])


class Trials(SteeredNode):
    def test_try_shows_the_result_and_sends_nothing(self):
        self.begin()
        self.define(select="select payload ->> 'a' as payload, property('k') as extra from message where payload ->> 'a' > 1")

        def tried(*words, code=0):
            return self.ctl("connectors", "try", "hook", "--topic", *words, *["--json"] * (code == 0), code=code)

        self.assertEqual(tried("out/1", "--payload", '{"a": 2}', "--properties", '{"k": "v"}'),
                         {"outcome": "sent", "error": "", "topic": "out/1", "payload": "2", "columns": [{"name": "extra", "value": "v"}]})
        self.assertEqual(tried("out/1", "--payload", '{"a": 1}')["outcome"], "filtered")
        self.assertEqual(tried("out/1", "--payload", "{")["outcome"], "dead_letter")
        self.assertEqual(tried("other")["outcome"], "not_subscribed")
        self.assertEqual(tried("out/1", "--select", "select level2 as payload from message")["payload"], "1")
        self.assertEqual(tried("out/1", "--payload", "/wE=", "--encoding", "base64", "--select", "select hex(payload) as payload from message")["payload"], "FF01")
        self.assertIn("no such column", tried("out/1", "--select", "select nothing_here", code=2))
        self.assertEqual((self.hook.requests, self.admin.get(ONE, name="hook")["taken"]), ([], 0))

    def test_only_the_role_admin_sees_what_may_hold_a_key(self):
        self.begin()
        self.define(select="select 'hidden' as payload", headers=["X-Key: hidden"])
        self.admin.token = self.tokens["steer"]
        self.assertNotIn("hidden", json.dumps(self.admin.get(ONE, name="hook")))
        self.assertEqual(self.admin.problem("POST", ONE + "/try", name="hook", topic="out/1").status, 403)


if __name__ == "__main__":
    unittest.main()
