"""Starts nodes that have authenticators and rules, logs clients in, and checks refusals."""

import json
import pathlib
import re
import tempfile
import unittest

from kit import mqtt_packets as mqtt
from kit.broker import parse_logfmt, run
from kit.node_set import NodeSet, example_of
from kit.raw_client import RawClient

BAD_CREDENTIALS = 0x86
NOT_AUTHORIZED = 0x87
UNAVAILABLE = 0x88
GRANT_LEVEL = 3  # Below this feature level no grant is issued.
TENANT_LEVEL = 4


def _lines(options):
    return "".join(f"{key} = {json.dumps(value)}\n" for key, value in options.items() if value is not None)


def authenticator(name, kind, **options):
    """Returns a table [[authenticator]]. An option whose value is None is left out."""
    return "[[authenticator]]\n" + _lines({"name": name, "kind": kind} | options)


def listener(kind, **options):
    """Returns the table of a listener on a free port, which `Godwit.ports_of` finds."""
    return f"[[listener.{kind}]]\n" + _lines({"bind": "127.0.0.1:0"} | options)


def example(page, replacements=None, language="toml", number=0):
    """Returns an example of a page in docs/identity. Each text to replace must occur in it."""
    return example_of(f"identity/{page}", replacements, language, number)


class Godwit(NodeSet):
    """`access` has the options of [access] that a configuration gets unless it sets them itself."""

    SUBJECT = "authenticator"

    def __init__(self, folder, count=1):
        self.access = {"allow_anonymous": False}
        super().__init__(folder, count)

    def configure(self, config):
        self.config = config
        before, _, after = config.partition("[access]\n")
        own = re.findall(r"^(\w+) *=", after.split("\n[")[0], re.MULTILINE)
        missing = {key: value for key, value in self.access.items() if key not in own}
        return super().configure(f"{before}\n[access]\n{_lines(missing)}{after}")

    def start(self):
        """A configuration with [[listener.tcp]] chooses the ports, which then change at each start."""
        for node in self.nodes:
            if "listener.tcp" in self.config and "--bind" in node.command:
                at = node.command.index("--bind")
                del node.command[at:at + 2]
        super().start()
        self.ports = [self.ports_of("tcp", node)[0] for node in self.nodes]
        self.port = self.ports[0]
        if len(self.nodes) > 1:
            self.wait(lambda: all(node.metric("godwit_cluster_level") >= GRANT_LEVEL for node in self.nodes),
                      "the feature level of grants")
        return self

    def reload(self, config=None):
        super().reload(self.config if config is None else config)

    def ports_of(self, kind, node=None):
        """Returns a node's ports of a kind, such as "ws" or "http_door", in the order of the file."""
        log = (node or self.nodes[0]).log

        def latest_start():
            text = log.read_text(errors="replace").rpartition("event=starting ")[2]
            return "event=ready" in text and text

        events = map(parse_logfmt, self.wait(latest_start, "the listeners").splitlines())
        return [int(one["address"].rsplit(":", 1)[1]) for one in events
                if one.get("event") == "listener_ready" and one["kind"] == kind]

    def metric(self, name, **labels):
        """Returns the sum over the running nodes."""
        return sum(node.metric(name, **labels) for node in self.running())

    def logins(self, outcome, by):
        """Returns godwit_logins_OUTCOME_total of an authenticator."""
        return self.metric(f"godwit_logins_{outcome}_total", authenticator=by)

    def wait_for_event(self, event, **fields):
        return self.wait(lambda: self.events(event, **fields), f"the event {event} {fields}")[-1]

    def ctl(self, *words, node=None, input_text=None):
        """Runs `godwit ctl`, which must succeed. Returns its output."""
        done = run("ctl", *words, "--directory", str((node or self.nodes[0]).folder), input_text=input_text)
        if done.returncode:
            raise AssertionError(f"godwit ctl {words} has ended with {done.returncode}: {done.stderr}")
        return done.stdout

    def check(self, *flags):
        """Runs `godwit config check`, and returns the finished process."""
        return run("config", "check", "--config", str(self.folder / "godwit.toml"),
                   "--directory", str(self.folder / "checked"), *flags)


class IdentityTest(unittest.TestCase):
    """Everything that these functions start ends with the test."""

    def make_folder(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-identity-")))

    def make_godwit(self, config="", nodes=1, rules=None, users=None, files=None, anonymous=False):
        """`rules` becomes the file "rules". `users` maps names to passwords, and `files` names to texts."""
        godwit = Godwit(self.make_folder(), nodes)
        self.addCleanup(godwit.stop)
        godwit.access["allow_anonymous"] = anonymous
        for name, text in (files or {}).items():
            godwit.write(name, text)
        if rules is not None:
            godwit.access["rules_file"] = godwit.write("rules", rules)
        if users is not None:
            godwit.access["password_file"] = file = godwit.write("passwords", "")
            for name, password in users.items():
                run("passwd", file, name, "--stdin", input_text=password).check_returncode()
        godwit.configure(config)
        return godwit

    def start_godwit(self, config="", **settings):
        return self.make_godwit(config, **settings).start()

    def attempt(self, godwit, user_name=None, password=None, port=None, version=mqtt.V5,
                wrap=lambda plain: plain, **connect):
        """Returns a raw client, whose `connack` is the answer. `connect` has further fields of CONNECT."""
        client = self.enterContext(RawClient(port or godwit.port, version=version, wrap=wrap))
        password = password.encode() if isinstance(password, str) else password
        client.connack = client.connect(user_name=user_name, password=password, **{"keep_alive": 0} | connect)
        return client

    def login(self, godwit, user_name=None, password=None, **connect):
        """Works as `attempt`, and the client must get in."""
        client = self.attempt(godwit, user_name, password, **connect)
        if client.connack.reason:
            self.fail(f"the login is refused with {client.connack.reason:#x}:\n{godwit.log()[-2000:]}")
        return client

    def assert_refused(self, godwit, user_name, password, by, cause, reason=BAD_CREDENTIALS, outcome=None, **connect):
        """The authenticator `by` must count the refusal, and log a cause that contains `cause`.

        `outcome` names the counter if the reason does not imply it. The log keeps a burst of 50 refusals.
        """
        outcome = outcome or ("unavailable" if reason == UNAVAILABLE else "refused")
        counted, logged = godwit.logins(outcome, by), godwit.events("login_refused", authenticator=by)
        self.assertEqual(self.attempt(godwit, user_name, password, **connect).connack.reason, reason)
        godwit.wait(lambda: godwit.logins(outcome, by) > counted, f"a login that counts as {outcome}")
        news = godwit.wait(lambda: [one for one in godwit.events("login_refused", authenticator=by)
                                    if one not in logged], "the refusal in the log")
        self.assertIn(cause, "\n".join(one["cause"] for one in news))
        self.assert_not_logged(godwit, password or "")

    def assert_not_logged(self, godwit, secret):
        """Looks for each part of a token too. Fewer than 8 characters could be there by chance."""
        text = secret.decode(errors="replace") if isinstance(secret, bytes) else secret
        for part in {text, *text.split(".")}:
            if len(part) >= 8:
                self.assertNotIn(part, godwit.log())
