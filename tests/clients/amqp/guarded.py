"""This base starts a node with users, rules, both AMQP listeners and the administration."""

from kit.administration import Admin
from kit.amqp import LISTENER, AmqpTest
from kit.broker import run, table, wait_until
from kit.http_door import SMALL_STORE
from kit.raw_client import RawClient
from kit.tls_broker import TlsTest, listener

ANN, BOB = ("ann", "secret"), ("bob", "s\u00e9cret")
RULES = """allow authenticated any users/%u/#
allow authenticated any fleet/#
allow user bob subscribe $SYS/clients/#
"""


class GuardedTest(AmqpTest, TlsTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for user, password in (ANN, BOB):
            run("passwd", "passwords", user, "--stdin", input_text=f"{password}\n", cwd=cls.folder)
        cls.token = run("token", "tokens", "test", "--role", "all", cwd=cls.folder).stdout.strip()

    def start_guarded(self, config=""):
        config += table("access", password_file="passwords", rules_file="rules")
        config += table("http", tokens_file=str(self.folder / "tokens")) + SMALL_STORE + LISTENER
        config += listener(self.server, "amqps", client_certificates="optional", identity="common_name",
                           client_ca_file=self.authority.certificate)
        self.broker = self.make_broker(config=config)
        self.broker.write("rules", RULES)
        self.broker.write("passwords", (self.folder / "passwords").read_text())
        self.admin = Admin(self.broker.start().http_port, self.token)

    def tearDown(self):
        self.assertEqual(len(self.broker.events("amqp_process_started")), 1, "\n".join(self.broker.log()))

    def mqtt(self, *filters):
        client = self.enterContext(RawClient(self.broker.port))
        self.assertEqual(client.connect(user_name=BOB[0], password=BOB[1].encode()).reason, 0)
        if filters:
            self.assertEqual(client.subscribe(*filters, qos=1), [1] * len(filters))
        return client

    def wait_for_metric(self, name, value, **labels):
        wait_until(lambda: self.broker.metric(name, **labels) == value, f"{name} {labels} to be {value}")
