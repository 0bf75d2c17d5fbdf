"""The table of odd files runs against the options of listeners and of the node itself."""

import re
import unittest
import urllib.request

from files.columns import COLUMNS, cells_of
from files.harness import TableTest
from files.samples import SECRET, USERS, samples
from identity.harness import NOT_AUTHORIZED
from kit import tls_client
from kit.broker import DEADLINE_SECONDS, TOP
from kit.raw_client import RawClient
from kit.tls_broker import listener


class NodeFiles(TableTest):
    def setUp(self):
        self.tls = tls_client.context(samples().authority, samples().own)

    def test_each_option_and_kind_has_a_column(self):
        options = (TOP / "tests/data/interface/options.txt").read_text()
        self.assertEqual(set(re.findall(r"(?m)^(\S+): path\b", options)),
                         {f"{section}.{option}" for (section, _), columns in COLUMNS.items() for option in columns})
        for section in ("connector", "authenticator"):
            kinds = re.search(rf"(?m)^{section}\.kind: choice, (.*?), default", options)[1].split(", ")
            self.assertEqual(set(kinds), {kind for its, kind in COLUMNS if its == section})

    def test_tls_listeners(self):
        revoked = tls_client.context(samples().authority, samples().revoked)
        ports = {}

        def check(_, cell):
            if cell.option != "psk_file":
                with tls_client.connect(ports[cell.name], self.tls) as client:
                    self.assertEqual(client.connect().reason, 0)
            if cell.option == "crl_file":
                self.assertIn("REVOKED", tls_client.alert_of(ports[cell.name], revoked).upper())

        def prove(node, cells):
            ports.update(zip([cell.name for cell in cells], node.ports_of("tls"), strict=True))
            self.for_each_as_meant(check)(node, cells)

        self.judge(cells_of("listener.tls"), prove=prove)

    def test_other_listeners(self):
        self.judge([cell for section, _ in COLUMNS if section.startswith("listener.") and section != "listener.tls"
                    for cell in cells_of(section)])

    def test_certificates_by_server_name(self):
        cells = cells_of("tls.certificate")
        # A file that cannot be read hides the faults of the others.
        unread = [cell for cell in cells if cell.form in ("missing", "folder", "pkcs12")]
        for some in (unread, [cell for cell in cells if cell not in unread]):
            self.judge(some, beside=listener(samples().own))

    def test_sections_that_a_node_has_once(self):
        def check(node, cell):
            if cell.section == "access":
                for user in USERS if cell.option == "password_file" else [None]:
                    with RawClient(node.port) as client:
                        self.assertEqual(client.connect(user_name=user, password=user and SECRET.encode()).reason, 0)
                        if cell.option == "rules_file":
                            self.assertEqual([client.publish(to, qos=1) == NOT_AUTHORIZED for to in ("locked", "open")], [True, False])
            if cell.option == "backup_tokens_file":
                self.assertEqual(node.metric("godwit_backup_tokens"), len(USERS))
            elif cell.section == "http":
                path = "api/v1/listeners" if cell.option == "tokens_file" else "version"
                for token in samples().tokens:
                    request = urllib.request.Request(f"https://127.0.0.1:{node.http_port}/{path}", None, {"Authorization": f"Bearer {token}"})
                    urllib.request.urlopen(request, timeout=DEADLINE_SECONDS, context=self.tls).close()

        self.judge(cells_of("access") + cells_of("http") + cells_of("tracing"), prove=self.for_each_as_meant(check))

    def test_cluster(self):
        self.judge(cells_of("cluster"), flags=["--allow-anonymous", "--directory", "data", "--set", "storage.ballast_bytes=0", "--set", "storage.shards=1"])


if __name__ == "__main__":
    unittest.main()
