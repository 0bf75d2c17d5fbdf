"""The page shows the use of tenants, narrows its lists to one, and adds, changes, suspends and removes them."""

import unittest

from kit import websocket_client
from kit.administration import AdminOfOne
from kit.members import KEPT
from kit.raw_client import RawClient
from page import ROWS, WithPage

MARKUP = "<img src=x onerror=alert(1)>"
ONE = "/tenants/{name}"
BARS = "() => [...document.querySelectorAll('.quota svg')].map((one) => one.ariaLabel)"
RATE = "() => parseFloat(document.querySelector('.tenants td:nth-child(6)')?.textContent) || 0"

# Makes the first answer to a removal one that asks for another request, and holds that request.
HOLD_REMOVAL = """() => {
  const real = fetch;
  window.fetch = async (target, request) => {
    if (request.method !== 'DELETE') return real(target, request);
    if (!target.includes('cursor=more')) {
      return Response.json({message: '', sessions: 7, retained: 8, delayed: 9, remains: [], next: 'more', missing: []});
    }
    await new Promise((go) => window.release = go);
    return real(target.replace(/[?&]cursor=more/, ''), request);
  };
}"""


class PageTenantsTest(WithPage, AdminOfOne):
    def begin(self, *settings):
        """Clients that come by WebSocket belong to the tenant with the listener `ws`."""
        self.start_with_admin("listener.ws.bind=127.0.0.1:0", "delayed.messages_max=10", *settings)

    def visit(self, view="tenants", role="all"):
        self.open_page(self.broker.http_port, self.tokens[role], view)

    def of_tenant(self, client_id, reason=0):
        client = self.enterContext(RawClient(self.broker.ports_of("ws")[0], wrap=websocket_client.wrap()))
        self.assertEqual(client.connect(client_id, keep_alive=0, **KEPT).reason, reason)
        return client

    def test_a_tenant_is_added_and_changed(self):
        page = self.page
        self.begin()
        self.visit()
        page.expect("There is no tenant")
        self.inspect("tenants-none")
        page.do("Add tenant", {"Name": "acme", "Mount": f"{MARKUP}/", "User": MARKUP, "Connections": "5",
                               "Bytes a second": "100001", "Retained bytes": "much"}, "Save")
        page.expect("much is no size", within="dialog")
        self.inspect("tenant-add")
        page.do({"Retained bytes": "64 MiB"}, "Save", "acme")
        page.expect(f"Mount {MARKUP}/", f"User {MARKUP}", "0 B of 64 MiB")
        self.assertEqual(page.count("main img"), 0)
        before = self.admin.get(ONE, name="acme")
        page.do("Change", {"Connections": "", "Sessions": "7"}, "Save")
        page.expect("0 of 7")
        self.assertEqual(self.admin.get(ONE, name="acme"), before | {"quotas": {
            "connections_max": 0, "sessions_max": 7, "retained_bytes_max": 64 << 20, "messages_per_second": 0,
            "bytes_per_second": 100001}})
        page.do("tenants", "Add tenant", {"Name": "acme", "User": "other"}, "Save")
        page.expect("A tenant of this name exists", within="dialog .fault")
        self.assertEqual(self.admin.get(ONE, name="acme")["user"], MARKUP)

    def test_the_use_stands_beside_the_quotas(self):
        page = self.page
        self.begin("tenant.name=filed", "tenant.user=filed-*")
        self.admin.call("PUT", ONE, name="acme", listener="ws", connections_max=2, sessions_max=8, messages_per_second=900)
        client, _ = self.of_tenant("one"), self.of_tenant("two")
        self.of_tenant("three", 0x97)
        self.visit(role="look")
        page.wait(lambda: page.run(BARS) == [f"{share} % of the quota" for share in (100, 25, 0)], "the bars")
        page.wait(lambda: (client.publish("a", qos=1), page.run(RATE))[1] > 0, "a rate")
        self.inspect("tenants")
        page.do({"Search": "acm"}, "Show")
        page.expect_no("filed")
        page.click("acme")
        page.expect("2 of 2", "2 of 8", "Connections refused 1")
        self.assertEqual((page.count(".cards button"), page.count(".cards button:disabled")), (3, 3))
        self.inspect("tenant")
        page.do("tenants", "filed")
        page.expect("Change it in the file")
        page.expect_no("Remove", within=".cards")

    def test_a_long_list_has_pages(self):
        self.begin()
        for number in range(101):
            self.admin.call("PUT", ONE, name=f"t{number:03}", user=str(number))
        self.visit()
        self.page.click("Next page")
        self.page.expect("t100")
        self.page.expect_no("t000")
        self.page.click("First page")
        self.page.expect("t000")

    def test_the_lists_are_narrowed_to_a_tenant(self):
        page = self.page
        self.begin()
        self.admin.call("PUT", ONE, name="acme", listener="ws")
        for word, client in (("inside", self.of_tenant("inside")), ("outside", self.connected(self.broker, "outside", **KEPT))):
            client.subscribe(f"$share/g/{word}")
            client.publish(f"{word}/kept", b"x", qos=1, retain=True)
            client.publish(f"$delayed/3600/{word}", b"x", qos=1)
        self.visit("tenants/acme")
        for link in ("Clients", "Sessions", "Subscriptions", "Shared groups", "Delayed", "Retained"):
            with self.subTest(link):
                page.load(f"{self.url}#/tenants/acme")
                page.click(link, within="main")
                page.expect("inside", "1 row,")
                self.assertEqual(page.count(ROWS), 1)
        page.do({"Topic filter": "#"}, "Show")
        page.until("() => location.hash.includes('filter=')")
        self.assertNotIn("Delete all matches", page.text())
        self.inspect("tenant-retained")
        page.do({"Tenant": ""}, "Show")
        page.expect("outside/kept", "Delete all matches")
        page.load(f"{self.url}#/clients?tenant=acme")
        page.click("Sessions")
        page.expect("The stored sessions", "1 row,")
        self.inspect("tenant-sessions")

    def test_a_tenant_is_suspended_resumed_and_removed(self):
        page = self.page
        self.begin()
        self.admin.call("PUT", ONE, name="acme", listener="ws")
        self.of_tenant("one").publish("kept", b"x", qos=1, retain=True)
        self.visit("tenants/acme")
        self.confirm("Suspend")
        page.expect("State ! suspended")
        self.of_tenant("two", 0x8A)
        page.click("Resume")
        page.expect("active")

        word = "This cannot be undone. Type acme to confirm"
        page.do("Remove", {word: "acm"}, "Remove")
        page.expect("Type acme", within="dialog .fault")
        self.assertEqual(self.admin.get(ONE, name="acme")["state"], "active")
        page.run(HOLD_REMOVAL)
        page.do({word: "acme"}, "Remove")
        page.expect("Erased 7 sessions, 8 retained and 9 delayed", within="dialog")
        page.until("() => window.release && (release(), delete window.release)")
        page.expect("Sessions erased 1 Retained erased 1 Delayed erased 0", "What remains", "backups", within="dialog")
        self.inspect("tenant-removed")
        page.load(f"{self.url}#/tenants/acme")
        page.expect("removed", within=".cards")
        page.do("Remove", "Forget the tenant too, so that it keeps no client out", {word: "acme"}, "Remove", "Close")
        page.expect("No such tenant")

    def test_a_removal_names_all_that_it_erases(self):
        self.begin()
        self.admin.call("PUT", ONE, name="acme", listener="ws", mount="site/%c/data/")
        self.visit("tenants/acme")
        self.page.click("Remove")
        self.page.expect("below site/ are erased", within="dialog")


if __name__ == "__main__":
    unittest.main()
