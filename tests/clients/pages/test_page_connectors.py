"""The page shows and steers connectors and dead letters."""

import json
import unittest

from connectors.harness import connector
from connectors.steering import ONE, SteeredCluster, SteeredNode
from page import WithPage

MARKUP = "<img src=x onerror=alert(1)>"
OPTIONS = "() => document.querySelector('textarea')?.value"


class PageConnectorsTest(WithPage, SteeredNode):
    def test_from_an_alarm_to_the_retry_of_a_dead_letter(self):
        page = self.page
        self.begin()
        self.define(pause_seconds_max=3600)
        self.define("idle", out=["idle"])
        self.hook.answer = 422
        self.admin.publish(f"out/{MARKUP}", MARKUP)
        self.expect_status(dead=1)
        self.hook.answer = 401
        self.admin.publish("out/a")
        self.open_page(self.admin.port, self.tokens["steer"])
        page.click("Show the connectors")
        page.expect("Blocked", "401", "2 taken = 0 delivered + 1 waiting + 1 dead", f"out/{MARKUP}", "1 dead letter")
        self.inspect("connectors")
        page.click("rejected")
        page.expect(MARKUP, "422", within="dialog")
        self.assertEqual(page.count("main img"), 0)
        page.click("Close")

        self.hook.answer = 200
        page.click("Resume")
        self.confirm("Retry")
        page.expect("3 taken = 2 delivered + 0 waiting + 1 dead", "0 dead letters")
        page.do("Test", "Test")
        page.expect("reaches the target", within="#toast")
        page.click("Pause")
        page.expect("Paused")

    def test_a_message_is_tried_and_one_is_skipped(self):
        page = self.page
        self.begin()
        self.define(select="select payload ->> 'a' as payload from message")
        self.hook.answer = 500
        self.admin.publish(f"out/{MARKUP}", '{"a": 1}')
        self.open_page(self.admin.port, self.tokens["all"], "connectors")
        page.do("Try a message", {"Topic": "out/1", "Payload": json.dumps({"a": MARKUP})}, "Try")
        page.expect("Sent", "New payload", within="dialog")
        self.inspect("connector-try")
        page.do({"Select": "select 1 where 0"}, "Try")
        page.expect("Filtered", within="dialog")
        page.click("Close")
        page.expect("Held up by")
        self.confirm("Skip message")
        page.expect("1 taken = 0 delivered + 0 waiting + 1 dead", "skipped")
        self.assertEqual(page.count("main img"), 0)

    def test_a_connector_is_defined_edited_and_removed(self):
        page = self.page
        self.begin()
        self.open_page(self.admin.port, self.tokens["all"], "connectors")
        page.do("Add connector", ("Begin with an example of", "postgresql"))
        self.assertEqual(json.loads(page.run(OPTIONS))["kind"], "postgresql")
        self.inspect("connector-add")
        page.do({"Name": "hook", "Options": "{"}, "Save")
        page.expect("must be a JSON object", within="dialog")
        page.do({"Options": json.dumps(self.options(secret_file="key", out=[MARKUP]))}, "Save", "Definition")
        page.expect(MARKUP, within="dialog")
        self.inspect("connector-definition")
        before = self.admin.get(ONE, name="hook")["definition"]
        page.click("Edit")
        page.do({"Options": page.until(OPTIONS).replace(MARKUP, "out/#")}, "Save", "Add connector")
        self.assertEqual(self.admin.get(ONE, name="hook")["definition"], before | {"out": ["out/#"]})
        page.do({"Name": "hook", "Options": json.dumps(self.options())}, "Save")
        page.expect("A connector has this name", within="dialog")
        page.click("Cancel")

        self.hook.answer = 422
        for topic in ("out/1", "out/2"):
            self.admin.publish(topic)
        self.expect_letters(2)
        page.do("Discard", {"Only the first so many": "1"}, "Discard")
        page.expect("holds 1 dead letter")
        self.confirm("Remove")
        page.expect("No connector")

    def test_a_focused_button_keeps_its_connector_and_its_act(self):
        page = self.page
        self.begin()
        self.define()
        self.open_page(self.admin.port, self.tokens["steer"], "connectors")
        page.expect("Pause")
        page.run("() => document.querySelector('.cards button').focus()")
        self.define("earlier")
        page.expect("earlier", within=".cards h2")
        page.press("Enter")
        page.expect("Paused")
        self.assertEqual([one["name"] for one in self.admin.items("/connectors") if one["state"] == "paused"], ["hook"])
        self.assertEqual(page.count("button:focus"), 0)

    def test_the_configuration_lists_a_masked_url(self):
        self.begin(connector("hook", **self.options()))
        self.open_page(self.admin.port, self.tokens["look"], "config?search=url")
        self.page.expect('connector[0].url "***" hidden')


class PageOfEdgeTest(WithPage, SteeredCluster):
    def test_a_masked_url_is_not_stored(self):
        self.begin()
        self.define()
        self.open_page(self.admin.port, self.tokens["all"], "connectors")
        self.page.do("Definition", "Edit", "Save")
        self.page.expect("hides a part of the url", within="dialog")
        self.assertEqual(self.admin_at(self.nodes[0]).get(ONE, name="hook")["definition"]["url"], self.hook.url)


if __name__ == "__main__":
    unittest.main()
