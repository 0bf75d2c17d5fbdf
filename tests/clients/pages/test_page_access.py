"""The page changes users, rules and bans, and clients feel each change."""

import base64
import unittest

from identity.user_lists import EMQX_CSV, HASHES, MAC, NAMES, PASSWORDS, hash_of
from kit.administration import AdminOfOne
from page import ROWS, WithPage

MARKUP = "<img src=x onerror=alert(1)>/../?&#%"
BAD_LOGIN, NOT_AUTHORIZED, BANNED = 0x86, 0x87, 0x8A
HASH = "$drawn$" + base64.b64encode(bytes(32)).decode()
ENABLED = "(within) => [...document.querySelectorAll(`${within} button:enabled`)].map((one) => one.textContent)"


class PageAccessTest(WithPage, AdminOfOne):
    def begin(self, view, *settings, role="all"):
        self.start_with_admin(*settings, files={"access.password_file": f"filed:{HASH}\n"})
        self.open_page(self.broker.http_port, self.tokens[role], view)

    def login(self, user, password):
        return self.attempt(self.broker, "", user_name=user, password=password.encode())[1].reason

    def test_a_user_from_its_first_password_to_its_end(self):
        self.begin("users")
        page = self.page
        page.do("Add user", {"User name": MARKUP, "Password": "first", "Password again": "frist"}, "Add user")
        page.expect("passwords differ", within="dialog")
        self.inspect("user-add")
        page.do({"Password again": "first"}, "Add user")
        page.expect(f"{MARKUP} stored", "filed password file")
        self.assertEqual(self.login(MARKUP, "first"), 0)
        self.inspect("users")
        page.click(MARKUP)
        self.inspect("user")
        page.do("New token", "New token")
        page.expect("Shown only once", within="dialog")
        self.inspect("user-token")
        secret, token = page.run("() => [...document.querySelectorAll('textarea')].map((one) => one.value)")
        self.assertEqual(base64.b64decode(token).decode(), f"{MARKUP}:{secret}")
        self.assertEqual([self.login(MARKUP, one) for one in (secret, "first")], [0, BAD_LOGIN])
        page.do("Close", MARKUP)
        self.assertEqual(page.count("textarea, main img"), 0)
        self.assertNotIn(secret, page.run("() => JSON.stringify([location.href, localStorage, sessionStorage])"))
        self.confirm("Remove")
        page.expect("removed", within=ROWS)
        self.assertEqual(self.login(MARKUP, secret), BAD_LOGIN)
        page.click(MARKUP)
        self.confirm("Forget")
        page.expect("filed", within=ROWS)

    def test_adding_replaces_no_user_and_no_rule(self):
        self.begin("users")
        page, rule = self.page, "deny everyone any a"
        self.admin.call("PUT", "/users/{name}", name=MARKUP, password="first")
        self.admin.call("PUT", "/rules/{name}", name=MARKUP, rule=rule)
        for steps in (("Add user", {"User name": MARKUP, "Password": "other", "Password again": "other"}, "Add user"),
                      ("Add with token", {"User name": "filed"}, "Add with token"),
                      ("Rules", "Add rule", {"Name": MARKUP, "Rule": "allow everyone any a"}, "Save")):
            page.do(*steps)
            page.expect("of this name exists", within="dialog")
            page.click("Cancel")
        self.assertIn("of this name exists", self.ctl("users", "set", MARKUP, "--token", "--only-new").stderr)
        self.assertEqual(self.login(MARKUP, "first"), 0)
        self.assertEqual(self.admin.column("source", "/users"), ["file", "stored"])
        self.assertEqual(self.admin.items("/rules")[0]["rule"], rule)
        self.admin.call("DELETE", "/users/{name}", name="filed")
        page.do("Users", "Add with token", {"User name": "filed"}, "Add with token", "Close", "filed", "New token")
        page.expect("New token", within="dialog .danger")

    def test_a_search_ignores_source_and_kind(self):
        self.begin("")
        for name in ("ann", "stored-user"):
            self.admin.call("PUT", "/users/{name}", name=name, password="secret")
            self.admin.call("PUT", "/rules/{name}", name=name, rule="deny everyone any a")
            self.admin.call("PUT", "/bans/{kind}/{name}", kind="user", name=name)
        for view in ("users?search=stored", "rules?search=stored", "bans?search=user"):
            self.page.load(f"{self.url}#/{view}")
            self.page.expect("stored-user", "1 row,")

    def test_an_import_checks_every_batch_before_it_stores_one(self):
        self.begin("users")
        page, folder = self.page, self.broker.folder
        page.command("Page.setDownloadBehavior", behavior="allow", downloadPath=str(folder))
        names = "# A comment.\r\n" + "".join(f"meter-{number:04}\r\n" for number in range(1100))
        page.do("Import", "Draw secrets for names without a hash")
        for number, (last, fault) in enumerate({"ann:plain": "is no NAME:HASH", "meter-0001": "repeats a name",
                                                "ann,plain": "may have several columns", "filed": "names a user"}.items()):
            self.broker.write(f"list{number}", names + last)
            page.attach(folder / f"list{number}")
            page.click("Check")
            page.expect(f"Line 1102 {fault}", within="dialog")
        self.inspect("users-import")
        page.do("Replace other passwords and removed users", "Check", "Store users")
        page.expect("1,100 added, 1 replaced", "Save the secrets first", within="dialog")
        self.assertEqual(self.admin.column("source", "/users"), ["file"])
        page.click("Download secrets")
        saved = folder / "godwit-secrets.txt"
        lines = page.wait(lambda: saved.exists() and saved.read_text().split(), "the download")
        page.do("I have saved the secrets", "Store users")
        page.expect("The users are stored: 1,100 added")
        self.assertEqual([self.login(*lines[at].split(":")) for at in (0, 1099, 1100)], [0, 0, 0])
        page.do({"Search": "1099"}, "Show")
        page.expect("meter-1099", "1 row,")

    def check_list(self, text, encoding="utf-8"):
        """Returns what the dialog says after the check of a file."""
        page, file = self.page, self.broker.folder / "list"
        file.write_bytes(text.encode(encoding))
        page.load(f"{self.url}#/users")
        page.do("Import", "Draw secrets for names without a hash")
        page.attach(file)
        page.click("Check")
        page.wait(lambda: " added" in page.text("dialog") or page.text("dialog .fault"), "the check")
        return page.text("dialog")

    def test_an_import_takes_no_heading_for_a_user(self):
        self.begin("users")
        for text in NAMES + HASHES:
            with self.subTest(text):
                self.assertIn("2 added", self.check_list(text, "utf-8-sig"))
        self.assertIn("3 added", self.check_list(f"{HASHES[0]}{MAC},{hash_of('secret')}\r\n", "utf-16"))
        self.page.click("Store users")
        self.page.expect("The users are stored: 3 added")
        self.assertEqual([self.login(*one) for one in (PASSWORDS | {MAC: "secret"}).items()], [0] * 3)

    def test_an_import_leaves_json_and_the_tables_of_emqx_to_the_command(self):
        self.begin("users")
        for text in '[\n  "kitchen",\n  "porch"\n]\n', '[{"user_id": "kitchen"}]', EMQX_CSV:
            self.assertIn("EMQX, use godwit ctl users import", self.check_list(text))

    def test_a_rule_is_added_edited_and_removed(self):
        self.begin("rules")
        page, client, rule = self.page, self.connected(self.broker, "reader"), "deny everyone subscribe <b>"
        page.do("Add rule", {"Name": MARKUP, "Rule": "forbid it"}, "Save")
        page.expect("allow", within="dialog .fault")
        page.do({"Rule": rule}, "Save")
        page.expect(f"{rule} stored as {MARKUP} allow the rest")
        self.inspect("rules")
        self.assertEqual(client.subscribe("<b>", qos=1), [NOT_AUTHORIZED])
        page.do(rule, "Edit rule", {"Rule": f"{rule}/a"}, "Save", f"{rule}/a")
        self.assertEqual(client.subscribe("<b>", qos=1), [1])
        self.confirm("Remove")
        page.expect("allow the rest", within=ROWS)

    def test_a_client_is_banned_from_its_view_and_let_in_again(self):
        self.begin("bans", role="steer")
        page = self.page
        for kind, other in (("client", 0), ("address", BANNED)):
            client = self.connected(self.broker, MARKUP)
            page.do("Clients", MARKUP)
            page.expect("Keep Alive")
            page.do("Ban", ("Kind", kind), {"Seconds": "36000", "Reason": MARKUP})
            self.assertEqual("load balancer or NAT" in page.text("dialog"), kind == "address")
            self.inspect("ban")
            page.do("Ban", "Access", "Bans")
            client.expect_closed()
            page.expect(f"{kind} in 10 h {MARKUP}")
            self.inspect("bans")
            self.assertEqual([self.attempt(self.broker, one)[1].reason for one in (MARKUP, "other")], [BANNED, other])
            self.confirm("Lift")
            page.expect("No ban is stored")

    def test_a_viewer_can_change_nothing(self):
        self.begin("users", "flapping.connects_max=2", "flapping.window_seconds=3600", role="look")
        page = self.page
        self.admin.call("PUT", "/bans/{kind}/{name}", kind="user", name="ann")
        self.assertEqual([self.attempt(self.broker, MARKUP)[1].reason for _ in range(3)], [0, 0, BANNED])
        page.click("filed")
        self.assertEqual(page.run(ENABLED, "main"), ["Show", "filed", "Close"])
        page.click("Close")
        for tab, text in {"Rules": "allow the rest", "Bans": "ann", "Flapping": MARKUP, "System": "alone",
                          "Configuration": "storage.shards", "Log levels": "shards"}.items():
            page.click(tab)
            page.expect(text, within=":is(table, [role=table])")
            self.assertLessEqual(set(page.run(ENABLED, "main")), {"Show", text})
            if tab in ("Flapping", "System"):
                self.inspect(f"{tab.lower()}-viewer")


if __name__ == "__main__":
    unittest.main()
