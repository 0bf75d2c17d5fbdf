"""The table of odd files runs against the flags of commands."""

import json
import re
import unittest

from files import forms
from files.columns import closed_port
from files.samples import SECRET, USERS, samples
from kit.broker import TOP, BrokerTest, run, table
from kit.reserved_ports import HOST
from kit.tls_broker import listener

TOKEN = forms.TEXT | forms.each("empty empty-first-line quotes", forms.refused("first line|quot"))
PASSWORD = forms.TEXT | forms.each("empty empty-first-line trailing-blank quotes", forms.kept("look at .*--password-file"))
DOCUMENT = forms.TEXT | forms.each("quotes truncated wrong-kind", forms.refused(r"JSON|\d: \w"))
# A command shares the code of its flags with its neighbours: pub with sub and bench, ctl with backup and cluster.
FLAGS = {
    "pub": {"--ca-file": ("ca", forms.AUTHORITIES), "--cert-file": ("certificate", forms.CERTIFICATE),
            "--key-file": ("key", forms.SERVER_KEY),
            "--password-file": ("secret", PASSWORD)},
    "ctl": {"--ca-file": ("ca", forms.AUTHORITIES), "--token-file": ("token", TOKEN),
            "--file": ("definition", DOCUMENT | {"empty": forms.refused("JSON")})},
    "config": {"--config": ("config", DOCUMENT | {"empty": forms.ANOTHER_GOOD_FILE})},
}
WITHOUT_COLUMN = {"--cafile": "--ca-file", "--cert": "--cert-file", "--key": "--key-file", "--rules-file": "access.rules_file",
                  "--secrets": "a file that the command writes"}


class CommandFiles(BrokerTest):
    def start(self):
        good = samples().good
        return self.start_broker(config=(
            table("access", password_file=good["passwords"]) + table("connectors", hosts=[f"{HOST}:{closed_port()}"])
            + table("http", tokens_file=good["tokens"], certificate_file=good["certificate"], key_file=good["key"])
            + listener(samples().own, client_certificates="required", client_ca_file=good["ca"])))

    def judge(self, command, *words, output=""):
        good = {flag: samples().good[content] for flag, (content, _) in FLAGS[command].items()}
        for flag, (content, verdicts) in FLAGS[command].items():
            for form, verdict in verdicts.items():
                with self.subTest(f"{command} {flag} [{form}]"):
                    path = str(samples().make(content, form))
                    done = run(command, *words, *(word for pair in (good | {flag: path}).items() for word in pair))
                    self.assertEqual(done.returncode != 0, bool(verdict.cause), done.stderr)
                    if verdict.is_refusal:  # What a command keeps, the node refuses at once.
                        self.assertIn(path, done.stderr)
                    if verdict.cause:
                        self.assertRegex(done.stderr, verdict.cause)
                    elif verdict.is_as_meant:
                        self.assertIn(output, done.stdout)
                    self.assertNotRegex(done.stderr, f"{SECRET}|{samples().tokens[0]}")

    def test_each_flag_has_a_column(self):
        named = re.findall(r" (--[\w-]+) FILE\b", (TOP / "tests/data/interface/commands.txt").read_text())
        self.assertEqual(set(named), {flag for flags in FLAGS.values() for flag in flags} | set(WITHOUT_COLUMN))

    def test_pub(self):
        self.judge("pub", "-h", HOST, "-p", str(self.start().ports_of("tls")[0]), "-u", USERS[0], "-t", "t", "-m", "m", "-q", "1")

    def test_ctl(self):
        definition = {"kind": "webhook", "url": f"http://{HOST}:{closed_port()}/", "out": ["küche/#"]}
        samples().add("definition", json.dumps(definition, indent=2, ensure_ascii=False) + "\n")
        self.judge("ctl", "connectors", "set", "hook", "--http", f"https://{HOST}:{self.start().http_port}")

    def test_config(self):
        samples().add("config", '[tracing]\nservice_name = "küche"\n')
        self.judge("config", "show", "--development", output='"küche"')


if __name__ == "__main__":
    unittest.main()
