"""Brokers run with the variables, files and Secrets that the chart renders."""

import base64
import os
import pathlib
import re
import shlex
import subprocess
import tempfile
import unittest

from api_stand_in import ApiStandIn
from built import output_of
from chart import CHART
from kit.broker import DEADLINE_SECONDS, program
from kit.certificates import Authority
from manifest import variables_of
from pods import Pods, why_not

SMALL = """
preStopSeconds: 0
config:
  storage: {shards: 4, ballast_bytes: 0}
"""
ALL_LISTENERS = SMALL + """
  listener:
    tls: {client_certificates: required}
    ws: {path: /here}
replicaCount: 1
auth: {rules: "allow user admin publish hello\\nallow user admin subscribe hello\\n"}
listeners:
  mqtt: {proxyProtocol: true}
  mqtts: {enabled: true}
  ws: {enabled: true}
  wss: {enabled: true}
  http: {enabled: true}
  https: {enabled: true}
  coaps: {enabled: true, pskSecretName: device-keys}
  amqp: {enabled: true}
tls:
  clients: {secretName: server, caSecretName: server}
"""
DEVICE_KEY = "0123456789abcdef"
AMQP_RECEIVER = """
import sys, proton.utils
connection = proton.utils.BlockingConnection(sys.argv[1], allow_insecure_mechs=True)
print(connection.create_receiver("hello").receive().body)
connection.close()
"""
LOGIN = ("-u", "admin", "--password-file", "/credentials/password", "-t", "hello", "-q", "1")


@unittest.skipIf(why_not(), why_not())
class ChartPods(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.api = self.enterContext(ApiStandIn(self.folder))
        self.secrets = self.api.secrets

    def install(self, values: str):
        manifest, self.notes = self.api.dry_run(values)
        self.api.hold(manifest)
        self.pods = self.enterContext(Pods(manifest, self.folder, program(), self.secrets))
        self.start(*range(manifest.set["spec"]["replicas"]))

    def start(self, *numbers):
        for number in numbers:
            self.pods.start(number)
        self.pods.wait_until_ready(numbers)

    def godwit(self, number: int, *arguments) -> str:
        done = self.pods.execute(number, *arguments)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def follow_the_notes(self):
        names = [self.pods.name(number) for number in self.pods.processes]
        commands = re.findall(r"(?m)^  kubectl .* exec (\S+) .* -- godwit (.*)", self.notes)
        printed = [self.godwit(names.index(pod), *shlex.split(words)) for pod, words in commands]
        self.assertEqual(printed, ["", "Hello from Godwit\n"])

    def helm_test(self) -> str:
        (container,) = self.pods.manifest.find("Pod")["spec"]["containers"]
        (self.folder / "godwit").symlink_to(os.path.abspath(program()))
        return output_of(*self.pods.inside(1, *container["command"]),
                         PATH=f"{self.folder}:{os.environ['PATH']}",
                         **variables_of(container, "godwit-test", self.secrets))

    def renew_as_the_readme_says(self, secret: dict):
        for name, text in secret.items():
            (self.folder / f"part-{name}").write_text(text)
        command = re.search(r"(?m)^renewed=.*\n.*", (CHART / "README.md").read_text())[0]
        script = f'part() {{ cat "$0/part-$1"; }}; {command}; echo "$renewed"'
        renewed = subprocess.check_output(["bash", "-c", script, self.folder], stderr=subprocess.PIPE)
        (self.folder / "certificates" / "node.pem").write_bytes(base64.b64decode(renewed))

    def test_the_generated_secrets_serve_five_nodes_with_other_ordinals(self):
        self.install(SMALL + "ordinals: {start: 7}")
        self.follow_the_notes()
        self.assertIn("The message has arrived.", self.helm_test())

        self.renew_as_the_readme_says(self.secrets["godwit-certificates-7"])
        self.pods.scale_up(5)
        self.pods.wait_until_ready([3, 4])
        token = self.folder / "admin.token"
        token.write_text(self.secrets["godwit-credentials"]["token"])
        nodes = self.godwit(0, "ctl", "nodes", "--http", "godwit:9883", "--token-file", str(token))
        self.assertIn("godwit-11.godwit-nodes:7000", nodes)

    def test_every_listener_serves(self):
        authority = Authority(self.folder, "clients")
        server, client = authority.issue("server", names="DNS:godwit"), authority.issue_client("a")
        paths = {"tls.crt": server.certificate, "tls.key": server.key, "ca.crt": authority.certificate}
        self.secrets["server"] = {key: pathlib.Path(path).read_text() for key, path in paths.items()}
        self.secrets["device-keys"] = {"keys": f"admin:{DEVICE_KEY.encode().hex()}\n"}
        self.install(ALL_LISTENERS)
        self.follow_the_notes()
        trust = ("--ca-file", authority.certificate)
        for way in (("--cert-file", client.certificate, "--key-file", client.key, *trust),
                    ("--ws", "--ws-path", "/here"), ("--wss", *trust)):
            self.godwit(0, "pub", "-h", "godwit", "-m", "hello", *LOGIN, *way)
        login = f"admin:{self.secrets['godwit-credentials']['password']}"
        for door in ("http://godwit:8080", "https://godwit:8443"):
            curl = ("curl", "-sS", "--noproxy", "*", "--cacert", authority.certificate, "-u", login)
            self.assertIn("Hello from Godwit", output_of(*self.pods.inside(0, *curl, f"{door}/v1/topics/hello")))
        for command in (("coap-client-openssl", "-u", "admin", "-k", DEVICE_KEY, "coaps://127.0.0.1/ps/hello"),
                        ("/usr/bin/python3", "-c", AMQP_RECEIVER, f"amqp://{login}@godwit:5672")):
            self.assertIn("Hello from Godwit", output_of(*self.pods.inside(0, *command)))

    def test_one_node_becomes_three_and_does_not_start_alone_afterwards(self):
        self.install(SMALL + "replicaCount: 1")
        self.follow_the_notes()
        alone = self.pods.manifest
        identity = (self.folder / "godwit-0" / "node" / "FORMAT").read_text()
        self.secrets["godwit-cluster"] = {"id": re.search("(?m)^cluster (.*)", identity)[1]}
        self.pods.manifest = three = self.api.dry_run(SMALL)[0]
        self.api.hold(three)
        self.pods.scale_up(3)
        self.pods.stop(0)
        self.pods.start(0)
        self.pods.wait_until_ready(range(3))

        # A rollback does this, and no check of the chart can prevent it.
        for number in range(3):
            self.pods.kill(number)
        self.pods.manifest = alone
        self.pods.start(0)
        self.assertEqual(self.pods.processes[0].wait(DEADLINE_SECONDS), 2)
        self.pods.manifest = three
        self.start(0, 1, 2)
        self.assertIn("Hello", self.godwit(2, "sub", "-C", "1", "-W", "20", *LOGIN))


if __name__ == "__main__":
    unittest.main()
