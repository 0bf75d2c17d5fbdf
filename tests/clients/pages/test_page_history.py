"""The page shows and plots the past, and four kinds of readers agree about it over faults."""

import json
import math
import subprocess
import unittest

from clients.admin.backups import BackupTest
from connectors.past import DELAYED, by_topic, history, readings
from connectors.steering import SteeredNode
from connectors.traffic import Publisher
from kit import programs
from kit.broker import DEADLINE_SECONDS
from kit.members import with_settings
from kit.reserved_ports import HOST, reserve_ports
from page import ROWS, WithPage

MARKUP = "<img src=x onerror=alert(1)>"


class PageHistoryTest(WithPage, SteeredNode):
    def test_a_history_is_defined_plotted_and_replayed(self):
        page = self.page
        self.begin()
        self.open_page(self.admin.port, self.tokens["all"], "history")
        page.do("Add history", {"Name": "week"}, "Save")
        page.expect("The history has no such message.")
        for number in range(90):
            self.admin.publish("telemetry/d1/t", json.dumps({"id": "d1", "room": {"temp": 21 + 2 * math.sin(number / 9)}}), qos=1)
        page.expect("telemetry/d1/t: room.temp", within=".plot")
        page.until("() => document.querySelector('.plot .area .line-0').getAttribute('d').split('L').length > 10")
        self.inspect("history")
        for payload in (MARKUP, "NaN", "1e999", "-1.7e308", "1.7e308"):
            self.admin.publish(f"telemetry/{MARKUP}", payload, qos=1)
        page.expect("Without such a number: 3 messages.")
        self.assertNotIn("NaN", page.run("() => document.querySelector('.plot').outerHTML"))
        self.assertEqual(page.count("main img"), 0)
        self.inspect("history-odd")
        page.do({"Topic or filter": "telemetry/d1/t", "JSON field to plot": "id"}, "Show")
        page.expect("has no number to plot")

        self.define(out=["telemetry/#"])
        self.go("Connectors")
        page.expect("95 messages")
        page.do("Replay", "Replay")
        page.expect("95 taken = 95 delivered")

    def test_a_start_that_is_trimmed_shows_what_is_left_and_says_so(self):
        self.begin(history(queue_messages_max=5))
        self.open_page(self.admin.port, self.tokens["all"], "history")
        self.page.expect("The history has no such message.")
        for number in range(9):
            self.admin.publish("telemetry/d1/t", str(number), qos=1)
        self.page.do(("From", "-1h"), "Show")
        self.page.expect("This is what is left.")
        self.page.expect("telemetry/d1/t", within=ROWS)
        self.inspect("history-trimmed")

    def test_a_delayed_message_is_listed_and_removed(self):
        self.begin(DELAYED)
        self.admin.publish(f"$delayed/600/cmd/{MARKUP}", MARKUP, qos=1)
        self.open_page(self.admin.port, self.tokens["steer"], "delayed")
        self.page.expect(f"cmd/{MARKUP}", within=ROWS)
        self.inspect("delayed")
        self.confirm("Remove")
        self.page.expect("No such message waits.")


# It goes on at the next node, from its position.
PAHO = """
import itertools, json, sys, time
import paho.mqtt.client as mqtt
start = "first"
def take(client, data, message):
    global start
    start = message.properties.UserProperty[-1][1]
    print(json.dumps([message.topic.split("/", 3)[3], message.payload.decode()]))
for port in itertools.cycle(sys.argv[1:]):
    client = mqtt.Client(protocol=mqtt.MQTTv5)
    client.on_message = take
    client.on_subscribe = lambda client, data, number, codes, properties: codes[0].value and client.disconnect()
    try:
        client.connect("127.0.0.1", int(port))
        client.subscribe(f"$history/week/{start}/#")
        while client.loop() == mqtt.MQTT_ERR_SUCCESS:
            pass
    except OSError:
        pass
    time.sleep(0.1)
"""
LISTEN = """() => {
  window.got = [];
  new EventSource('/v1/events?history=week').onmessage = ({data}) => got.push(JSON.parse(data));
}"""


class FourReadersTest(WithPage, BackupTest):
    def with_door(self, node):
        self.doors[node] = reserve_ports(1)[0]
        node.command = [*with_settings(node.command, {"listener.http.bind": f"{HOST}:{self.doors[node]}"}), "--config", str(self.config)]

    def make_nodes(self, *arguments, **more):
        nodes = super().make_nodes(*arguments, **more)
        for node in nodes:
            self.with_door(node)
        return nodes

    def curl(self, node, start):
        done = subprocess.run(["curl", "--silent", "--noproxy", "*", f"http://{HOST}:{self.doors[node]}/v1/history/week?max=256&start={start}"],
                              capture_output=True, timeout=DEADLINE_SECONDS, check=True)
        return json.loads(done.stdout)

    def read_by_curl(self, node):
        pages = [self.wait(lambda: "messages" in (page := self.curl(node, "first")) and page, "a page")]
        while pages[-1]["more"]:
            pages.append(self.curl(node, pages[-1]["next"]))
        return [(one["topic"], one["payload"]) for page in pages for one in page["messages"]], pages[-1]["next"]

    def read_by_mosquitto(self, node, count):
        code, lines = programs.mosquitto_sub(node.ports.mqtt, "-t", "$history/week/first/#", "-v", "-C", str(count)).end()
        self.assertEqual(code, 0)
        return [tuple(line.split("/", 3)[3].split()) for line in lines]

    def listen(self, node):
        self.page.open(f"http://{HOST}:{self.doors[node]}/")
        self.addCleanup(self.page.close_tab)
        self.page.run(LISTEN)
        paho = programs.python(PAHO, *(str(one.ports.mqtt) for one in self.doors if one.runs))
        self.addCleanup(paho.kill)
        return paho

    def expect_agreement(self, node, paho, sent):
        by_curl, position = self.read_by_curl(node)
        wanted = by_topic(by_curl)
        self.assertEqual(wanted, by_topic((topic, payload.decode()) for topic, payload in sent))
        self.page.until("(count) => got.length >= count", len(sent))
        while (count := len(paho.lines())) < len(sent):  # It is slow on a busy machine, but must not stall.
            self.wait(lambda: len(paho.lines()) > count, f"Paho to read more than {count}")
        self.assertEqual(by_topic(self.page.run("() => got.map((one) => [one.topic, one.payload])")), wanted)
        self.assertEqual(by_topic(map(json.loads, paho.lines())), wanted)
        self.assertEqual(by_topic(self.read_by_mosquitto(node, len(sent))), wanted)
        return position

    def test_they_read_the_same_over_kills_a_move_and_a_restore(self):
        self.doors, self.config = {}, self.new_folder() / "godwit.toml"
        self.config.write_text(DELAYED + history(parts=4))
        nodes = self.make_nodes({"storage.shards": 8}, count=5)
        self.start(*nodes[:3])
        self.wait_until_ready(*nodes[:3])
        self.wait(lambda: "messages" in self.curl(nodes[0], "first"), "the history")
        paho, sent = self.listen(nodes[0]), []

        def publish(node, count):
            sent.extend(more := readings(range(len(sent), len(sent) + count)))
            Publisher([node.ports.mqtt]).send(more)

        publish(nodes[0], 20_000)
        for place in range(3):
            nodes[place].kill()
            self.wait_until_ready(nodes[(place + 1) % 3])
            publish(nodes[(place + 1) % 3], 200)
            self.start(nodes[place])
            self.wait_until_ready(*nodes[:3])
        self.start(*nodes[3:])
        self.spread(*nodes)
        publish(nodes[4], 200)
        position = self.expect_agreement(nodes[4], paho, sent)
        Publisher([nodes[0].ports.mqtt]).send([("$delayed/600/cmd/a", b"late")])

        self.expect(self.back_up(nodes[0]), 0)
        paho.kill()
        for node in nodes:
            node.kill()
        [node] = self.restored(1, "--shards", "16", settings={"storage.shards": 16})
        self.read_by_curl(node)
        self.assertEqual(self.curl(node, position)["error"], "start_gone")
        self.assertEqual(self.curl(node, "-1h").get("error"), "start_gone")
        self.assertEqual(self.curl(node, "kept:-1h")["messages"][0]["topic"], self.curl(node, "first")["messages"][0]["topic"])
        self.expect_agreement(node, self.listen(node), sent)
        self.assertEqual(node.metric("godwit_delayed_messages"), 1)


if __name__ == "__main__":
    unittest.main()
