"""Runs three nodes and an edge node, whose listeners give a client one of two tenants, or none."""

import concurrent.futures
import contextlib
import itertools
import tempfile
import threading
import unittest

from guards.sites import password_line
from identity.harness import TENANT_LEVEL, Godwit, listener
from kit.administration import Admin
from kit.broker import program, table
from kit.node_set import CHEAP
from kit.leaders import leaders_are_at_rest
from kit.nodes import NODES, LocalCluster, Ports
from kit.reserved_ports import reserve_ports

NAMES = ("acme", "acme2")  # One begins with the other, so a comparison that ignores the `/` mixes them up.
BACKEND = "backend"
LISTENERS = (*NAMES, BACKEND)
KINDS = {"tcp": "tcp", "http": "http_door", "coap": "coap", "amqp": "amqp"}  # The values are their names in the log.


class Entrance:
    """The listeners of one name at one node. It stands in for a `Broker` or a node of the kit."""

    def __init__(self, cluster, node, name):
        self._cluster, self.node, self._index = cluster, node, LISTENERS.index(name)

    def ports_of(self, kind):
        return [self._cluster.listening[self.node, kind][self._index]]

    @property
    def port(self):
        return self.ports_of("tcp")[0]


class Side:
    """The cluster as the clients of one tenant, or the backend, reach it."""

    def __init__(self, cluster, listener_name, name=None):
        self.listener, self.name, self.mount = listener_name, name, name and f"tenants/{name}/"
        first, *others, edge = (Entrance(cluster, node, listener_name) for node in cluster.nodes)
        self.entrances = [first, edge, *others]  # A test that is written for three nodes meets the edge node too.
        self._turns = itertools.cycle(self.entrances)

    def next(self):
        """Returns the entrance of the next node that runs."""
        return next(one for one in self._turns if one.node.runs)

    def full_id(self, client_id):
        return f"$tenant/{self.name}/{client_id}"


class TenantCluster(Godwit):
    """`tables` are further tables of the file. Each of `users` has the password SECRET of guards.sites."""

    SUBJECT = "tenant"

    def __init__(self, tables="", users=(), kinds=tuple(KINDS)):
        self._exit = contextlib.ExitStack()
        super().__init__(self._exit.enter_context(tempfile.TemporaryDirectory(prefix="godwit-tenants-")))
        self._exit.callback(self.stop)
        self._kinds = kinds
        self._tables = (tables + "".join(listener(kind, name=name) for kind in kinds for name in LISTENERS)
                        + table("tenants", required=True, exempt_users=[BACKEND]))
        self.access = {"allow_anonymous": True}
        if users:
            self.access["password_file"] = self.write("passwords", "".join(map(password_line, users)))
        cluster = LocalCluster(program(), self.folder, [Ports(*reserve_ports(3)) for _ in range(NODES)],
                               ["--config", self.configure(""), *CHEAP])
        self.nodes = [*cluster.nodes, cluster.add_edge(Ports(*reserve_ports(3)))]
        for node in self.nodes:
            node.command.insert(0, "nohup")  # Otherwise SIGHUP ends a node that runs with --development.
        self.backend = Side(self, BACKEND)
        self._serials = itertools.count(1)
        self.configure(self._with_tenants(NAMES))

    def _with_tenants(self, names, levels=""):
        self.tenants = [Side(self, *pair) for pair in zip(NAMES, names)]
        return self._tables + "".join(
            table("[tenant]", name=one.name, listener=one.listener, **({"mount": one.mount + levels} if levels else {}))
            for one in self.tenants)

    def __enter__(self):
        with contextlib.ExitStack() as on_failure:
            on_failure.push(self)
            self.start()
            self.admin = Admin(self.nodes[0].ports.http, None)
            self.wait(lambda: leaders_are_at_rest(self.admin), "the leaders to come to rest")
            on_failure.pop_all()
        return self

    def __exit__(self, *_):
        with self._exit:
            edge = self.nodes[-1]  # It needs the others to leave.
            edge.stop()
            edge.wait()

    def start(self):
        super().start()
        self.wait(lambda: all(node.metric("godwit_cluster_level") >= TENANT_LEVEL for node in self.nodes),
                  "the feature level of tenants")
        self.listening = {(node, KINDS[kind]): self.ports_of(KINDS[kind], node) for node in self.nodes for kind in self._kinds}
        return self

    def renew(self, levels=""):
        """Gives the listeners two new tenants, which is cheaper than a new cluster. `levels` end their mounts."""
        if self.running() != self.nodes:
            self.start()
        serial = next(self._serials)
        self.reload(self._with_tenants([f"t{serial}-{name}" for name in NAMES], levels))
        return self.tenants


class Meeting(threading.Barrier):
    """The threads of the two tenants wait here for each other, unless one of them has ended."""

    def __init__(self):
        super().__init__(len(NAMES))

    def attend(self):
        with contextlib.suppress(threading.BrokenBarrierError):
            self.wait()


def at_once(tenants, function):
    """Calls `function(tenant, meeting)` for both tenants, each on a thread. Returns the results by name."""
    meeting = Meeting()

    def call(tenant):
        try:
            meeting.attend()
            return function(tenant, meeting)
        finally:
            meeting.abort()

    with concurrent.futures.ThreadPoolExecutor(len(tenants)) as pool:
        return dict(zip((one.name for one in tenants), pool.map(call, tenants)))


class TenantsTest(unittest.TestCase):
    """The tests of a class share a cluster, and each has two tenants of its own."""

    TABLES = ""
    USERS = ()

    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(TenantCluster(cls.TABLES, cls.USERS))

    def setUp(self):
        self.tenants = self.cluster.renew()
