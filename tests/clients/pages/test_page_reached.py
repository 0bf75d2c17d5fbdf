"""The page of the administration works by TLS, and behind a proxy that changes paths."""

import unittest

from kit.administration import AdminOfOne
from kit.proxies import Nginx
from kit.reserved_ports import HOST
from kit.tls_broker import TlsTest
from page import WithPage


class Reached(WithPage, AdminOfOne, TlsTest):
    def sign_in(self, url):
        self.page.open("about:blank")
        self.addCleanup(self._close_page)
        self.page.command("Security.setIgnoreCertificateErrors", ignore=True)  # The test has made the CA.
        self.page.load(url)
        self.page.fill("Token", self.tokens["all"])
        self.page.click("Sign in")
        self.page.expect("Sign out")

    def test_by_tls(self):
        self.start_with_admin()
        self.assertEqual(self.broker.stop(), 0)
        self.broker.configure(f'[http]\ncertificate_file = "{self.server.certificate}"\nkey_file = "{self.server.key}"\n')
        self.broker.restart()
        self.connected(self.broker, "device")
        self.sign_in(f"https://{HOST}:{self.broker.http_port}/#/clients")
        self.page.expect("device")

    def test_behind_nginx_an_id_with_a_slash_names_its_own_client(self):
        self.start_with_admin()
        for client_id in ("printer", "printer/queue"):
            self.absent(self.broker, client_id, "jobs")
        self.admin.publish("jobs")
        proxy = self.enterContext(Nginx({"admin": [self.broker.http_port]}))
        self.sign_in(proxy.url("admin") + "/#/clients/printer%2Fqueue")
        self.confirm("End session")
        self.page.expect("The client has no session")
        self.assertEqual([(one["client_id"], one["queue"]["messages"]) for one in self.admin.items("/sessions")],
                         [("printer", 1)])


if __name__ == "__main__":
    unittest.main()
