"""The columns of the table, the form of a row, and what a cell can do."""

import collections.abc
import contextlib
import dataclasses
import itertools
import unittest

from guards import gateways, ways
from guards.sites import USUAL, new_payload
from guards.ways import REFUSALS, Login, Message

COLUMNS = {"mqtt": [ways.Mqtt, ways.Delayed, ways.Past],
           "http": [gateways.Http, gateways.KeyedHttp, gateways.DelayedByHttp, gateways.PastByHttp],
           "coap": [gateways.Coap, gateways.DelayedByCoap], "amqp": [gateways.Amqp, gateways.DelayedByAmqp], "edge": [ways.Edge],
           "will": [ways.Will, ways.StoredWill, ways.DelayedWill], "bridge": [ways.Bridge], "connector": [ways.Connector]}
RUN = "run"


@dataclasses.dataclass(frozen=True)
class Exempt:
    """A guard does not apply, because this page of the manual has these words."""

    page: str
    words: str


NO_RULES = Exempt("connectors/README.md", "Access rules do not apply to connectors")
NO_LOGIN = Exempt("operations/bridges.md", "opens one from this side")
NO_SESSION = Exempt("operations/limits.md", "Those of sessions and connections do not apply to it")
ONLY_PUBLISHED = Exempt("identity/sessions.md", "The will is published")  # It reads nothing.

# They name each column, so that a new column has empty cells.
ALL = dict.fromkeys(("mqtt", "http", "coap", "amqp", "edge", "will", "bridge", "connector"), RUN)
CLIENTS = ALL | {"connector": NO_LOGIN}
RULED = ALL | {"connector": NO_RULES}
READERS = ALL | {"will": ONLY_PUBLISHED, "connector": NO_SESSION}


@dataclasses.dataclass
class Row:
    name: str
    check: collections.abc.Callable
    cells: dict
    options: list
    profile: str


ROWS: list[Row] = []


def row(cells, options="", profile=USUAL, **other_cells):
    """Makes a row of a function that takes a Cell. `options` names those that it covers."""

    def add(check):
        ROWS.append(Row(check.__name__, check, cells | other_cells, options.split(), profile))
        return check

    return add


class Cell(unittest.TestCase):
    """Each cell has a name of its own for users and topics, and takes back its changes."""

    numbers = itertools.count()
    site = way = column = None

    def setUp(self):
        self.name = f"n{next(self.numbers)}"
        self.topic, self.other, self.witness = f"open/{self.name}/a", f"open/{self.name}/b", self.site.witness
        self._additions = {}
        self.addCleanup(lambda: self._additions and self.site.reload())

    def reload(self, **additions):
        self._additions |= additions
        self.site.reload(**self._additions)

    def store(self, *path, **body):
        self.site.api("PUT", *path, **body)
        self.addCleanup(self.site.api, "DELETE", *path)

    def rule(self, text):
        self.store("rules", f"r{next(self.numbers):06}", rule=text)

    def login(self, user=None, signer=None, **claims):
        """Returns a login by a token."""
        user = user or self.name
        return Login(user, (signer or self.site.signer).token(user, **claims), f"c{next(self.numbers)}")

    def client(self, login=None, way=None):
        return self.enterContext((way or self.way)(self, login or self.login()))

    def reader(self, login=None, durable=False):
        """Returns a client that reads `topic` and `other`, and has got a message."""
        reader = self.client(login)
        reader.subscribe(self.topic, self.other, durable=durable)
        self.gets(reader, self.topic)
        return reader

    def clear_retained_later(self):
        self.addCleanup(self.site.api, "DELETE", "retained", query="filter=open/%23")

    def gets(self, reader, topic):
        self.assertEqual(self.witness.say(topic), reader.take())

    def message(self, topic=None, size=0, **fields):
        return Message(topic or self.topic, new_payload(size), **fields)

    def passes(self, client, topic=None, **fields):
        """Returns the message as the witness got it."""
        message = self.message(topic, **fields)
        client.prepare(message)()
        return self.witness.wait_for(message.payload)

    def stopped(self, client, topic=None, **fields):
        message = self.message(topic, **fields)
        self._expect_nothing(client, message, lambda: client.prepare(message)())

    @contextlib.contextmanager
    def stopped_after(self, client, topic=None):
        """The client can publish, and is connected during the block. Afterwards it cannot."""
        self.passes(client, topic)
        message = self.message(topic)
        publish = client.prepare(message)
        yield
        self._expect_nothing(client, message, publish)

    def _expect_nothing(self, client, message, publish):
        is_told = is_refused(publish)
        self.witness.say("open/mark") if is_told else client.catch_up()
        self.assertFalse(message.payload in self.witness.seen, f"the message to {message.topic} has passed")
        self.witness.forbidden[message.payload] = self.id()
        self.assertTrue(is_told or not client.TELLS or not message.qos, "a dropped message is confirmed")

    def refused(self, action, *arguments, **settings):
        self.assertTrue(is_refused(action, *arguments, **settings), f"{action.__name__} is not refused")

    def cut_off(self, reader):
        self.witness.say(self.topic)
        self.refused(reader.take)

    def wait(self, condition, what):
        return self.site.godwit.wait(condition, what)


def is_refused(action, *arguments, **settings):
    try:
        action(*arguments, **settings)
    except REFUSALS:
        return True
    return False
