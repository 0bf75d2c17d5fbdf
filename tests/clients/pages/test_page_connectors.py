"""The page shows and steers connectors and dead letters."""

import unittest

from connectors.steering import SteeredNode
from page import WithPage

MARKUP = "<img src=x onerror=alert(1)>"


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
        page.click("Test")
        page.expect("reaches the target", within="#toast")
        page.click("Pause")
        page.expect("Paused")


if __name__ == "__main__":
    unittest.main()
