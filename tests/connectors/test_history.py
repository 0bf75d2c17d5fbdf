"""A history keeps what was published, and readers get it from a start on without a gap or a repeat."""

import pathlib
import socket
import time
import unittest

from bench.harness.wall_clock import DAY, WallClock
from connectors.harness import ConnectorTest, connector
from connectors.past import DELAYED, Past, by_topic, history, pairs_of, readings, take
from connectors.steering import ONE, SteeredCluster, SteeredNode
from kit import mqtt_packets as mqtt
from kit.broker import program, run
from kit.http_door import DoorClient
from kit.members import with_settings
from kit.node_set import example_of
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_ports
from kit.small_disk import WANTS_HALF, SmallDisk

GONE, UNKNOWN, NOT_AUTHORIZED, QUOTA = 0x83, 0x8F, 0x87, 0x97
MESSAGES, PLOT = "/histories/{name}/messages", "/histories/{name}/plot"


class WithHistory(ConnectorTest):
    def start(self, more="", nodes=1, files=None, **options):
        self.godwit = self.start_godwit(more + history(**options), nodes, files)
        self.await_history()

    def await_history(self, **wanted):
        return self.godwit.expect_status("week", state="running", is_subscribed=True, **wanted)

    def reader(self, start="first", topics="#", node=0, **login):
        client = self.client(self.godwit.ports[node], **login)
        self.assertEqual(client.subscribe(f"$history/week/{start}/{topics}", qos=1), [0])
        return client

    def read(self, count, *where, **more):
        client = self.reader(*where, **more)
        messages = take(client, count)
        client.expect_silence()
        client.disconnect()
        return messages

    def refusal(self, subscription, **login):
        client = self.client(self.godwit.port, **login)
        client.send_subscribe(subscription)
        answer = client.expect(mqtt.SUBACK)
        return answer.reasons[0], answer.properties.get("reason_string", "")


class Readers(WithHistory):
    def test_old_messages_and_then_new_ones_come_once_while_the_writer_goes_on(self):
        self.start(parts=4)
        self.godwit.publish(readings(range(10_000)))
        reader = self.reader()
        got = []
        for first in range(10_000, 12_000, 100):
            self.godwit.publish(readings(range(first, first + 100)))
            got += take(reader, 600)
        reader.expect_silence()
        self.assertEqual(by_topic(pairs_of(got)), by_topic(readings(range(12_000))))
        for at in (0, 5_000, 11_990):
            rest = self.read(len(got) - at - 1, got[at].position)
            self.assertEqual(by_topic(pairs_of(rest)), by_topic(pairs_of(got[at + 1:])))

    def test_the_index_finds_any_filter_before_and_after_a_kill(self):
        self.start()
        sent = [(f"telemetry/d{number % 1500}/{'tuv'[number % 3 // 2]}", b"%d" % number) for number in range(14_000)]
        self.godwit.publish(sent)
        for _ in range(2):
            for topics, levels in (("telemetry/d17/u", "d17/u"), ("+/d18/#", "d18/"), ("telemetry/+/u", "/u"), ("telemetry/none", "none")):
                wanted = [one for one in sent if levels in one[0]]
                self.assertEqual(pairs_of(self.read(len(wanted), "first", topics)), wanted)
                self.assertEqual(pairs_of(self.read(len(wanted[-3:]), "last-3", topics)), wanted[-3:])
            self.godwit.kill()
            self.godwit.start()

    def test_starts(self):
        self.start(parts=3)
        self.godwit.publish(readings(range(50)))
        border = self.read(50)[-1].time + 1
        self.godwit.wait(lambda: time.time() * 1000 > border + 50, "a later time")
        self.godwit.publish(readings(range(50, 70)))
        written = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(border // 1000)) + f".{border % 1000:03}Z"
        for start, numbers in ((border, range(50, 70)), (written, range(50, 70)), ("last-20", range(50, 70)), ("-1h", range(70)),
                               ("last-1000", range(70)), ("now", ()), ("2999-01-01T00:00:00Z", ())):
            with self.subTest(start):
                self.assertEqual(by_topic(pairs_of(self.read(len(numbers), start))), by_topic(readings(numbers)))

    def test_the_last_messages_have_their_positions_however_large_they_are(self):
        self.start(parts=3)
        sent = [(f"telemetry/d{number % 7}", b"%d " % number + b"x" * (9_000 if number % 7 == 0 else 0)) for number in range(70)]
        self.godwit.publish(sent)
        whole = self.read(70)
        for count in (5, 60):  # A reader keeps what it passes on its way back, unless that is too much.
            last = self.read(count, f"last-{count}")
            self.assertEqual([one.position for one in last], [one.position for one in whole[-count:]])
            self.assertEqual(pairs_of(last), pairs_of(whole[-count:]))

    def test_messages_of_any_qos_lose_retain_and_keep_their_properties_until_they_expire(self):
        self.start()
        device = self.client(self.godwit.port)
        device.publish("telemetry/gone", b"x", 1, properties={"message_expiry_interval": 1})
        for qos in (0, 1, 2):
            device.publish("telemetry/a", b"%d" % qos, qos, True, {"user_property": [("godwit-time", "5")], "content_type": "text/plain"})
        self.godwit.wait(lambda: len(self.godwit.ctl("histories", "read", "week", "--json")["items"]) == 3, "the expiry")
        reader = self.reader()
        for qos in (0, 1, 2):
            packet = reader.receive()
            self.assertEqual((packet.flags, packet.topic, packet.payload), (0, "$history/week/first/telemetry/a", b"%d" % qos))
            self.assertEqual((packet.properties["content_type"], tuple(packet.properties["user_property"][0])), ("text/plain", ("godwit-time", "5")))
            self.assertAlmostEqual(Past.of(packet).time / 1000, time.time(), delta=60)

    def test_a_large_payload_comes_whole_at_each_node(self):
        self.start(nodes=3)
        sent = [("telemetry/a", b"1"), ("telemetry/a", bytes(range(256)) * 12_000), ("telemetry/a", b"2")]
        self.godwit.publish(sent)
        for node in range(3):
            self.assertEqual(pairs_of(self.read(3, node=node)), sent)

    def test_refusals_say_why(self):
        self.start("io_threads = 1\n[limits]\nhistory_readers_max = 2\n")
        for subscription, code, words in (("$history/month/first/#", UNKNOWN, "no history"), ("$history/week/yesterday/#", UNKNOWN, "last-N"),
                                          ("$history/week/first", UNKNOWN, "NAME/START/FILTER"), ("$history/#", UNKNOWN, "NAME/START/FILTER"),
                                          ("$history/week/0123456789ab-1/#", GONE, "restore"), ("$history/week/0123456789ab-1.1/#", GONE, "another")):
            with self.subTest(subscription):
                answer = self.refusal(subscription)
                self.assertEqual(answer[0], code)
                self.assertIn(words, answer[1])
        kept = {"client_id": "kept", "clean": False, "properties": {"session_expiry_interval": 60}}
        self.assertEqual(self.refusal("$history/week/first/#", **kept)[0], GONE)
        readers = [self.reader(), self.reader()]
        self.assertEqual(self.refusal("$history/week/first/#")[0], QUOTA)
        readers[0].send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, b"\0\1\0" + mqtt.text("$history/week/first/#")))
        self.assertEqual(readers[0].expect(mqtt.UNSUBACK).reasons, [0])
        self.reader()
        self.assertEqual(self.godwit.nodes[0].metric("godwit_history_read_errors_total", reason="other_life"), 2)

    def test_without_a_history_the_prefix_is_an_ordinary_one(self):
        self.godwit = self.start_godwit()
        client = self.client(self.godwit.port, "$history/week/first/#")
        self.godwit.publish([("$history/week/first/a", b"1")])
        self.assertEqual(client.receive_message().payload, b"1")
        self.godwit.wait(lambda: self.godwit.events("history_off"), "the warning")
        done = run("sub", "-p", str(self.godwit.port), "-V", "5", "--history", "week")
        self.assertEqual(done.returncode, 1)
        self.assertIn("there is no history of this name", done.stderr)

    def test_godwit_sub_prints_the_original_topics_and_times(self):
        self.godwit = self.start_godwit(example_of("history.md"))
        self.await_history()
        self.godwit.publish(readings(range(3)))
        times = [one.time // 1000 for one in self.read(3)]
        self.godwit.wait(lambda: time.time() > times[-1] + 1, "the next second")
        done = run("sub", "-p", str(self.godwit.port), "--history", "week", "--start", "-1h", "-t", "telemetry/d2/#", "-C", "1", "-F", "%t %p %U")
        self.assertEqual(done.stdout.partition(".")[0], f"telemetry/d2/t 2 {times[2]}", done.stderr)
        self.assertEqual(run("sub", "--history", "week", "--start", "noon").returncode, 2)

    def test_a_reader_sees_only_its_topics_and_ends_with_its_right(self):
        rules = "deny client some subscribe telemetry/d1/#\nallow anonymous any telemetry/#\n"
        named = "allow client some subscribe $history/week\n"
        access = '[access]\nrules_file = "rules"\n'
        self.start(access, files={"rules": rules + named})
        self.godwit.publish(readings(range(21)))
        self.assertEqual(self.refusal("$history/week/first/#", client_id="other")[0], NOT_AUTHORIZED)
        self.assertEqual(self.refusal("$history/week/first/telemetry/d1/#", client_id="some")[0], NOT_AUTHORIZED)
        reader = self.reader("last-10", client_id="some")
        self.assertEqual(pairs_of(take(reader, 10)), [one for one in readings(range(21)) if "d1" not in one[0]][-10:])
        self.godwit.write("rules", rules)
        self.godwit.reload(access + history())
        self.assertEqual(reader.expect(mqtt.DISCONNECT).reason, NOT_AUTHORIZED)


class Limits(WithHistory):
    def test_a_trimmed_start_is_an_error_and_trimming_is_no_loss(self):
        self.start(queue_messages_max=100)
        self.godwit.publish(readings(range(10)))
        early = self.read(10)[0]
        self.godwit.publish(readings(range(10, 9_000)))
        for start in (early.position, early.time, "-1h"):
            code, reason = self.refusal(f"$history/week/{start}/#")
            self.assertEqual((code, "removed" in reason), (GONE, True))
        self.assertEqual(pairs_of(self.read(100)), readings(range(8_900, 9_000)))
        self.await_history(kept=100, taken=9_000, waiting=0, missing=0, dead=0)
        self.assertEqual(self.godwit.nodes[0].metric("godwit_messages_dropped_total"), 0)
        self.assertEqual([one for one in self.godwit.ctl("queues", "list", "--json")["items"] if "week" in str(one)], [])

    def test_old_messages_leave_a_history_that_gets_no_more(self):
        self.start(keep_seconds=1, parts=2)
        self.godwit.publish(readings(range(100)))
        self.await_history(taken=100, kept=0, kept_bytes=0)

    def test_a_reader_that_stalls_holds_nothing_and_is_told_of_its_gap(self):
        self.start(queue_messages_max=3_000)
        reader = self.reader()
        reader.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        self.godwit.publish([("telemetry/a", b"%-4000d" % number) for number in range(9_000)])
        numbers = []
        while (packet := reader.receive()).kind == mqtt.PUBLISH:
            numbers.append(int(packet.payload))
        self.assertEqual((packet.kind, packet.reason, numbers), (mqtt.DISCONNECT, GONE, list(range(len(numbers)))))

    def test_times_never_fall_when_the_clock_goes_back(self):
        clock = WallClock()
        self.godwit = self.make_godwit()
        self.godwit.nodes[0].command[:0] = clock.believed_by(pathlib.Path(program()).parent)
        self.godwit.configure(history())
        for number in range(3):
            self.godwit.start()
            self.await_history()
            self.godwit.publish(readings([2 * number]))
            clock.set(-DAY * (number + 1), 0)
            self.godwit.publish(readings([2 * number + 1]))
            times = [one.time for one in self.read(2 * number + 2, "-10m")]
            self.assertEqual(times, sorted(times))
            self.godwit.kill()

    def test_a_full_disk_refuses_what_would_be_kept_or_delayed_and_reading_goes_on(self):
        self.godwit = self.make_godwit()
        node = self.godwit.nodes[0]
        disk = SmallDisk(self, node.folder)
        node.command = [*disk.wrapper, *with_settings(node.command, WANTS_HALF)]
        self.godwit.configure(DELAYED + history())
        self.godwit.start()
        self.godwit.wait(lambda: 'godwit_connector_up{connector="week"} 1' in node.page("metrics"), "the history")
        self.godwit.publish(readings(range(100)))
        disk.fill_beyond_half()
        device = self.client(self.godwit.port)
        self.godwit.wait(lambda: device.publish("$delayed/600/a", qos=1) == QUOTA, "a refusal")
        self.assertEqual(device.publish("telemetry/a", b"refused", 1), QUOTA)
        self.assertEqual(pairs_of(self.read(100)), readings(range(100)))
        disk.empty()
        self.godwit.wait(lambda: device.publish("telemetry/a", b"kept", 1) == 0, "room")
        self.assertEqual(pairs_of(self.read(101))[-1], ("telemetry/a", b"kept"))

    def test_a_queue_does_not_become_a_history_nor_the_reverse(self):
        self.start()
        self.godwit.publish(readings(range(5)))
        self.godwit.reload(connector("week", "webhook", url=f"http://{HOST}:{reserve_ports(1)[0]}/", out=["telemetry/#"]))
        self.assertIn("nor a history a queue", self.godwit.expect_status("week", state="blocked")["last_error"])
        self.godwit.reload("")
        reader = self.reader()
        take(reader, 5)
        self.godwit.ctl("connectors", "remove", "week")
        self.assertEqual(reader.expect(mqtt.DISCONNECT).reason, UNKNOWN)


class Http(WithHistory):
    def setUp(self):
        [self.port] = reserve_ports(1)
        self.start(f'[[listener.http]]\nbind = "{HOST}:{self.port}"\n', parts=2, queue_messages_max=1_000)

    def get(self, path="/v1/history/week", fields=None, **query):
        self.door = self.enterContext(DoorClient(self.port, fields))
        return self.door.request("GET", path, **query)

    def test_pages_go_on_from_each_other_and_later_too(self):
        self.godwit.publish(readings(range(250)))
        pages = [self.get(max=0).expect(200).json()]
        while pages[-1]["more"]:
            pages.append(self.get(start=pages[-1]["next"]).expect(200).json())
        got = [one for page in pages for one in page["messages"]]
        self.assertEqual(by_topic((one["topic"], one["payload"].encode()) for one in got), by_topic(readings(range(250))))
        self.assertNotIn("user_properties", got[0])
        self.godwit.wait(lambda: time.time() * 1000 > got[-1]["time_milliseconds"] + 50, "a later time")
        self.godwit.publish(readings([250]))
        [late] = self.get(start=pages[-1]["next"]).json()["messages"]
        self.assertEqual(late["payload"], "250")
        before = self.get(start="last-3", until=late["time_milliseconds"]).json()
        self.assertEqual((len(before["messages"]), before["more"]), (2, False))

    def test_a_stream_goes_on_behind_its_last_event(self):
        self.godwit.publish(readings(range(21)))
        self.get("/v1/events", history="week", filter="telemetry/d0/#").expect(200)
        first = self.door.event()
        self.get("/v1/events", {"Last-Event-ID": first["id"]}, history="week", filter="telemetry/d0/#").expect(200)
        events = [self.door.event() for _ in range(3)]
        self.godwit.publish(readings([21]))
        events.append(self.door.event())
        self.assertEqual([one["data"].get("payload", one["event"]) for one in (first, *events)], ["0", "7", "14", "live", "21"])

    def test_errors(self):
        early = self.get().json()["next"]
        self.godwit.publish(readings(range(3_000)))
        self.assertEqual(self.get(start=early).problem, (410, "start_gone"))
        self.assertEqual(self.get(start="-1h").problem, (410, "start_gone"))
        self.assertEqual(self.get(start="kept:-1h").json(), self.get(start="first").json())
        self.assertEqual(self.get("/v1/events", {"Last-Event-ID": early}, history="week").problem, (410, "start_gone"))
        self.assertEqual(self.get("/v1/history/month").problem, (404, "no_history"))
        for query in ({"start": "noon"}, {"until": "first"}, {"filter": "a/#/b"}, {"filter": "$share/g/a"}):
            self.assertEqual(self.get(**query).problem, (400, "bad_request"), query)
        self.assertEqual(self.get("/v1/events", {"Last-Event-ID": "7"}, history="week").problem, (400, "bad_request"))


class Administration(SteeredNode):
    def setUp(self):
        super().setUp()
        self.begin()
        self.admin.call("PUT", ONE, name="week", options={"kind": "history", "out": ["#"], "parts": 2})

    def test_list_read_and_plot(self):
        payloads = ["1", "NaN", "<b>", '{"a": {"b": [5, "6.5"]}}', "-1e308", "1e999", "true", " 3\n"]
        self.godwit.publish([("out/a", one.encode()) for one in payloads] + [("out/b", b"9")] * 300)
        self.wait(lambda: self.admin.column("kept", "/histories") == [308], "the count")
        self.assertEqual([one["message"]["payload"] for one in self.admin.items(MESSAGES, name="week", filter="out/a", limit=3)], payloads)
        self.assertEqual(len(self.ctl("histories", "read", "week", "--start", "last-200", "--limit", "0", "--json")["items"]), 200)
        for field, least, most, count in (("", -1e308, 3, 4), ("a.b.1", 6.5, 6.5, 1)):
            plot = self.admin.get(PLOT, name="week", topic="out/a", **{"field": field} if field else {})
            buckets = plot["buckets"]
            self.assertEqual((min(one["min"] for one in buckets), max(one["max"] for one in buckets), plot["without_number"], plot["is_complete"]),
                             (least, most, 8 - count, True))
        self.assertEqual([self.admin.problem("GET", MESSAGES, **asked).status for asked in (
            {"name": "month"}, {"name": "week", "start": "noon"}, {"name": "week", "start": "0123456789ab-1.1"})], [404, 400, 410])
        self.assertIn("no pause", self.ctl("connectors", "pause", "week", code=1))

    def test_a_replay_has_new_ids_and_the_old_times_and_leaves_room_for_live_messages(self):
        sent = [(f"{'out' if number % 4 else 'other'}/{number % 9}", b"%d" % number) for number in range(2_000)]
        self.godwit.publish(sent)
        times = {one["message"]["payload"]: one["time"] for one in self.admin.items(MESSAGES, name="week", limit=1000)}
        self.hook.answer = 503
        self.define(parts=3, queue_messages_max=300, in_flight_max=50, batch_messages_max=50, pause_seconds_max=1)
        step = self.act("replay", history="week")
        step = self.act("replay", history="week", cursor=step["next"])
        self.assertIn("waits until the queue is less than half full", step["message"])
        self.godwit.publish([("out/live", b"live")])
        self.hook.answer = 200
        while step["next"]:
            step = self.act("replay", history="week", cursor=step["next"])
        self.assertEqual((step["replayed"], step["left_out"]), (1_500, 500))
        self.expect_status(delivered=1_501, waiting=0)
        got = [one for one in {one["id"]: one for one in self.hook.messages()}.values() if one["payload"] != "live"]
        self.assertEqual(by_topic((one["topic"], one["payload"].encode()) for one in got), by_topic(one for one in sent if "out" in one[0]))
        self.assertEqual({one["payload"]: one["time"] for one in got}.items() - times.items(), set())
        self.assertIn("or beyond: 1,", self.ctl("connectors", "replay", "hook", "week", "--start", "last-1", "--filter", "out/1"))


class AtAnEdge(SteeredCluster):
    def test_an_edge_node_reads_and_replays(self):
        self.begin(history(out=["out/#"], parts=4))
        self.expect_status("week", is_subscribed=True)
        for number in range(20):
            self.admin.publish(f"out/{number % 5}", str(number), qos=1)
        self.assertEqual(len(self.admin.items(MESSAGES, name="week")), 20)
        with RawClient(self.node.ports.mqtt) as reader:
            reader.connect()
            self.assertEqual(reader.subscribe("$history/week/last-2/out/4"), [0])
            self.assertEqual(pairs_of(take(reader, 2)), [("out/4", b"14"), ("out/4", b"19")])
        self.define()
        self.assertEqual(self.ctl("connectors", "replay", "hook", "week", "--json")["replayed"], 20)
        self.expect_status(delivered=20)


if __name__ == "__main__":
    unittest.main()
