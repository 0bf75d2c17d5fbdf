"""A person signs on in Chromium, through oauth2-proxy and npm's oidc-provider, as the manual sets them up."""

import http.server
import json
import os
import socket
import threading
import time
import unittest

import conda_tools
from identity import real_provider
from identity.harness import IdentityTest
from identity.tokens import ISSUER, new_key
from kit.broker import wait_until
from kit.node_set import example_of
from kit.programs import Program
from kit.reserved_ports import HOST, reserve_ports
from page import WithPage

PAGE = "operations/sign-on.md"
TOKEN_SECONDS = 6


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex((HOST, port)) == 0


class OtherSite(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Type", "text/html")
        self.end_headers()
        self.wfile.write(b'<link rel=icon href="data:,">Another site')

    def log_message(self, *_):
        pass


class SignOn(WithPage, IdentityTest):
    def setUp(self):
        proxy = conda_tools.install(conda_tools.OAUTH2_PROXY, "oauth2-proxy")
        if not proxy.exists():
            self.skipTest("oauth2-proxy is not installed")
        provider_port, self.proxy_port = reserve_ports(2)
        issuer, self.url = f"http://{HOST}:{provider_port}", f"http://{HOST}:{self.proxy_port}"
        folder = self.make_folder()
        real_provider.start(self, "people.mjs", provider_port, real_provider.key_file(folder, new_key("RS256")),
                            f"{self.url}/oauth2/callback", TOKEN_SECONDS)
        self.godwit = self.start_godwit(example_of(PAGE, {ISSUER: issuer}), anonymous=True)
        config = folder / "proxy.cfg"
        config.write_text("cookie_secure = false\n" + example_of(PAGE, {
            ISSUER: issuer, "https://mq.example": self.url, ":4180": f":{self.proxy_port}",
            ":9883": f":{self.godwit.nodes[0].ports.http}", '"4m"': '"2s"'}, number=1))
        secrets = {"OAUTH2_PROXY_CLIENT_SECRET": "the-secret-of-the-proxy", "OAUTH2_PROXY_COOKIE_SECRET": os.urandom(16).hex()}
        self.addCleanup(Program([str(proxy), "--config", str(config)], env=secrets).kill)
        wait_until(lambda: listens(self.proxy_port), "the proxy")
        self.page.open("about:blank")
        self.addCleanup(self._close_page)
        self.page.command("Network.clearBrowserCookies")

    def sign_on(self, name):
        self.page.load(f"{self.url}/")
        self.answer_provider(name)

    def answer_provider(self, name):
        self.page.fill("Name", name)
        self.page.press("Enter")

    def end_sign_on(self):
        """Drops the cookies until the page has noticed: an answer under way may bring a renewed one."""
        def has_noticed():
            shown = self.page.text()
            self.page.command("Network.clearBrowserCookies")
            return "The proxy asks you to sign on again" in shown

        self.page.wait(has_noticed, "the request to sign on again")

    def test_a_person_steers_under_her_name_for_longer_than_a_token_lives(self):
        self.sign_on("ann")
        self.page.expect("ann@example.org · role operator", "The promise holds")
        self.page.expect_no("Sign out")
        first_token_has_ended = time.time() + TOKEN_SECONDS + 1
        self.page.wait(lambda: time.time() > first_token_has_ended, "the end of the first token")
        self.go("Live")
        self.page.click("Publish")
        act = self.godwit.wait_for_event("admin_act", act="POST publish")
        self.assertEqual((act["who"], act["authenticator"], act["outcome"]), ("ann@example.org", "people", "done"))

    def test_a_viewer_is_told_what_he_may_not_do_and_a_stranger_sees_nothing(self):
        self.sign_on("bob")
        self.go("Live")
        self.page.expect("Your sign-on has the role viewer")
        self.end_sign_on()
        self.inspect("sign-on")
        # `click` cannot confirm a click that leaves the page.
        self.page.run("() => [...document.querySelectorAll('button')].find((one) => one.textContent === 'Sign on again').click()")
        self.answer_provider("carl")
        self.page.expect("carl@example.org has signed on, but has none of the roles")

    def test_a_page_of_another_origin_publishes_nothing_although_the_browser_sends_the_cookie(self):
        self.sign_on("ann")
        self.page.expect("role operator")
        other = self.enterContext(http.server.ThreadingHTTPServer((HOST, 0), OtherSite))
        threading.Thread(target=other.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(other.shutdown)
        self.page.load(f"http://{HOST}:{other.server_port}/")
        self.page.run("(url, body) => fetch(url, {method: 'POST', mode: 'no-cors', credentials: 'include', body}).then(() => 0, () => 0)",
                      f"{self.url}/api/v1/publish", json.dumps({"topic": "t", "payload": "x"}))
        self.assertIn("another site", self.godwit.wait_for_event("admin_refused")["detail"])
        self.assertEqual(self.godwit.events("admin_act"), [])


if __name__ == "__main__":
    unittest.main()
