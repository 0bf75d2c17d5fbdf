"""Supports tests in which the nodes of a cluster lose, swap or get back their directories."""

import pathlib
import shutil
import tempfile
import unittest

from kit.broker import BROKEN, DEADLINE_SECONDS, parse_logfmt, program, run, wait_until
from kit.nodes import NODES, LocalCluster, Node, Ports, put_into_zones
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_ports
from kit.spread import MOVES_SECONDS, ask_for_copies, why_unsettled

SHARDS = 4
GROUPS = SHARDS + 1  # The meta group has a replica on every node too.
SMALL = ["--set", f"storage.shards={SHARDS}", "--set", "storage.ballast_bytes=0"]
EXIT_REFUSED = 2
KEPT = {"clean": False, "properties": {"session_expiry_interval": 3600}}
LOG_LINES_SHOWN = 25


def address_of(node):
    return f"{HOST}:{node.ports.cluster}"


def log_of(node):
    """Returns the log of all starts of the node."""
    return node.log.read_text(errors="replace") if node.log.exists() else ""


def events(node, name, **fields):
    wanted = {"event": name, **fields}
    return [one for one in map(parse_logfmt, log_of(node).splitlines()) if wanted.items() <= one.items()]


def with_settings(command, settings):
    """Returns the command of a node with these options in place of the values that it has."""
    words = list(command)
    for name, value in settings.items():
        places = [at for at, word in enumerate(words) if word.startswith(f"{name}=")]
        if places:
            words[places[0]] = f"{name}={value}"
        else:
            words += ["--set", f"{name}={value}"]
    return words


def make_room_for_relay(node):
    """Lets the node listen at a new port, `cluster_bind`, so that a relay can take the port that the others call."""
    [node.ports.cluster_bind] = reserve_ports(1)
    node.command = with_settings(node.command, {"cluster.bind": f"{HOST}:{node.ports.cluster_bind}"})


def alone(command):
    """Returns the command of a node without the options of its cluster."""
    gone = {at + shift for at, word in enumerate(command) if word.startswith("cluster.") for shift in (-1, 0)}
    return [word for at, word in enumerate(command) if at not in gone]


def ids_seen_by(node):
    return [one["id"] for one in node.view().get("nodes", ())]


def status_of(node, *flags):
    return run("cluster", "status", "--http", f"{HOST}:{node.ports.http}", *flags)


def steer(node, *words):
    """Runs `godwit cluster` on the machine of the node."""
    return run("cluster", *words, "--directory", str(node.folder))


def votes_of(*nodes):
    return [node.replicas().get("voting", 0) for node in nodes]


def copy_folder(node, to):
    """Copies a node's directory without the socket that a killed node leaves there."""
    return shutil.copytree(node.folder, to, ignore=shutil.ignore_patterns("control"))


def set_aside(node):
    """Kills the node and moves its directory away. Returns where it is now."""
    node.kill()
    return node.folder.rename(tempfile.mkdtemp(prefix="aside-", dir=node.folder.parent))


def put_back(node, folder):
    """Kills the node and gives it `folder` in place of its directory."""
    node.kill()
    shutil.rmtree(node.folder, ignore_errors=True)
    folder.rename(node.folder)


def lose_disk(node):
    node.kill()
    shutil.rmtree(node.folder)


class Data:
    """Sessions with queued messages, and retained messages, enough to reach every shard."""

    CLIENTS = 12
    MESSAGES = [(1, b"first"), (1, b"second"), (2, b"third")]

    def __init__(self, test, node, name="data"):
        """Without a node, the data is taken to be there already."""
        self._test = test
        self._names = [f"{name}-{number}" for number in range(self.CLIENTS)]
        if node is None:
            return
        for client_id in self._names:
            with RawClient(node.ports.mqtt) as client:
                client.connect(client_id, **KEPT)
                client.subscribe(f"queued/{client_id}", qos=2)
                client.disconnect()
        with RawClient(node.ports.mqtt) as publisher:
            publisher.connect(f"{name}-publisher")
            for client_id in self._names:
                for qos, payload in self.MESSAGES:
                    test.assertEqual(publisher.publish(f"queued/{client_id}", payload, qos=qos), 0)
                test.assertEqual(publisher.publish(f"kept/{client_id}", b"kept", 1, retain=True), 0)

    def check(self, node):
        """Takes the queued messages at `node`, which are gone afterwards."""
        for client_id in self._names:
            with self._resumed(node, client_id) as client:
                got = [client.receive_message() for _ in self.MESSAGES]
                self._test.assertEqual(sorted((one.qos, one.payload) for one in got), self.MESSAGES)
                client.expect_silence()
                client.disconnect()

    def check_all(self, node):
        """Takes the retained messages too. After a kill, SUBACK waits for the end of a lease."""
        self.check(node)
        with self._resumed(node, self._names[0]) as client:
            client.subscribe("kept/#", qos=1)
            missing = {f"kept/{client_id}" for client_id in self._names}
            while missing:
                kept = client.receive_message()
                self._test.assertEqual((kept.payload, kept.retain), (b"kept", True))
                missing.discard(kept.topic)

    def _resumed(self, node, client_id):
        client, answer = self._test.wait_for_session(node, client_id)
        self._test.assertTrue(answer.session_present, client_id)
        return client


class MembersTest(unittest.TestCase):
    """Base of tests whose nodes are killed, and whose logs are checked, after each test."""

    def setUp(self):
        self._all = []

    def new_folder(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="godwit-members-")))

    def make_nodes(self, settings=None, folder=None, count=NODES, zones=0):
        """Returns nodes that have not started. The first three are cluster.members."""
        ports = [Ports(*reserve_ports(3)) for _ in range(count)]
        nodes = LocalCluster(program(), folder or self.new_folder(), ports, SMALL).all_nodes
        put_into_zones(nodes, zones)
        for node in nodes:
            node.command = with_settings(node.command, settings or {})
            self._watch(node)
        return nodes

    def start_nodes(self, settings=None, folder=None):
        nodes = self.make_nodes(settings, folder)
        self.start(*nodes)
        self.wait_until_whole(*nodes)
        return nodes

    def start_spread(self, count, settings=None, zones=0, copies=3):
        """Returns the nodes of a new cluster with so many copies of each shard, all in their places."""
        nodes = self.make_nodes(settings, count=count, zones=zones)
        self.start(*nodes)
        self.spread(*nodes, copies=copies)
        return nodes

    def spread(self, *nodes, copies=3):
        """Turns the cluster of these running nodes over to so many copies, unless it has them."""
        self.wait(lambda: all(node.is_ready() for node in nodes), "the nodes to be ready", MOVES_SECONDS)
        ask_for_copies(program(), nodes[0], copies)
        self.wait_until_settled(*nodes)

    def wait_until_settled(self, *nodes, seconds=MOVES_SECONDS):
        """Waits until these nodes of a spread cluster have all replicas, and none is to move."""
        self.wait(lambda: not why_unsettled(nodes), "all replicas to be in their places", seconds)

    def make_twin(self, node):
        """Returns a node with the name of `node`, and with a directory and ports of its own."""
        ports, folder = Ports(*reserve_ports(3)), self.new_folder() / "twin"
        own = {str(node.folder): str(folder), f"{HOST}:{node.ports.mqtt}": f"{HOST}:{ports.mqtt}",
               f"{HOST}:{node.ports.http}": f"{HOST}:{ports.http}"}
        command = with_settings([own.get(word, word) for word in node.command],
                                {"cluster.bind": f"{HOST}:{ports.cluster}"})
        return self._watch(Node(node.number, command, folder, ports))

    def make_edge(self, beside, settings=None):
        """Returns an edge node with the options of the node `beside`. It has not started."""
        edge = self.make_twin(beside)
        edge.number = len(self._all)
        edge.command = with_settings(edge.command,
                                     {"cluster.role": "edge", "cluster.self": edge.address, **(settings or {})})
        return edge

    def start_edges(self, beside, count, settings=None):
        edges = [self.make_edge(beside, settings) for _ in range(count)]
        self.start(*edges)
        self.wait_until_ready(*edges)
        return edges

    def expect_edges(self, seen_by, edges, seconds=DEADLINE_SECONDS):
        """Waits until each node of `seen_by` lists these edge nodes as up, and no others."""
        def listed(node):
            return sorted((one["address"], one["state"]) for one in node.view()["edge_nodes"])

        wanted = sorted((edge.address, "up") for edge in edges)
        self.wait(lambda: all(listed(node) == wanted and node.metric("godwit_cluster_edge_nodes") == len(edges)
                              for node in seen_by), f"the edge nodes {wanted}", seconds)

    def _watch(self, node):
        self._all.append(node)
        self.addCleanup(self._finish, node)
        return node

    def _finish(self, node):
        if node.runs:
            node.kill()
        log = log_of(node)
        self.assertFalse(any(mark in log for mark in BROKEN), log)

    @staticmethod
    def start(*nodes):
        for node in nodes:
            node.start()

    def run_with(self, its, *nodes):
        """Starts the nodes with this program, after a stop of those that run."""
        self.stop(*(node for node in nodes if node.runs))
        for node in nodes:
            node.command[0] = its
            node.start()

    def wait_for_session(self, node, client_id, **login):
        """Returns a persistent client and its CONNACK. A node may refuse it until its shard has a leader."""
        def attempt():
            client = RawClient(node.ports.mqtt)
            answer = client.connect(client_id, **KEPT, **login)
            if answer.reason == 0:
                return client, answer
            client.socket.close()
            return None

        return self.wait(attempt, f"a connection of {client_id}")

    def wait(self, condition, what, seconds=DEADLINE_SECONDS):
        """Like wait_until, and a failure shows the end of every log."""
        try:
            return wait_until(condition, what, seconds)
        except AssertionError as error:
            logs = [f"--- {node.log.name} {node.view()}\n"
                    + "\n".join(log_of(node).splitlines()[-LOG_LINES_SHOWN:]) for node in self._all]
            raise AssertionError("\n".join([str(error), *logs])) from None

    def wait_until_ready(self, *nodes):
        self.wait(lambda: all(node.is_ready() for node in nodes), "the nodes to be ready")

    def wait_until_whole(self, *nodes):
        self.wait(lambda: all(node.is_ready() and node.is_whole() for node in nodes),
                  "the nodes to be ready with all replicas")

    def wait_until_even(self, *nodes):
        """Waits until these nodes are ready, share all votes, and know that of each other."""
        def is_even():
            votes = votes_of(*nodes)
            seen = [{one["address"]: (one["replicas"] or {}).get("voting")
                     for one in node.view().get("nodes", ()) if one["state"] == "up"} for node in nodes]
            return (sum(votes) == 3 * GROUPS and max(votes) - min(votes) <= 1
                    and all(node.is_ready() and node.is_whole() for node in nodes)
                    and all(one == dict(zip(map(address_of, nodes), votes)) for one in seen))

        self.wait(is_even, "the nodes to share the votes")

    def stop(self, *nodes):
        """Stops the nodes gracefully and together."""
        for node in nodes:
            node.stop()
        self.expect_end(*nodes)

    def expect_end(self, *nodes):
        self.wait(lambda: not any(node.runs for node in nodes), "the nodes to end")
        self.assertEqual([node.process.returncode for node in nodes], [0] * len(nodes))

    def remove(self, asked, node, *flags):
        done = steer(asked, "remove", address_of(node), *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(f"{address_of(node)} is removed.", done.stdout)

    def wait_for_event(self, node, name, **fields):
        return self.wait(lambda: events(node, name, **fields), f"{name} {fields} at node {node.number}")[0]

    def expect_wait(self, node, reason, other, advice):
        """Waits until page, log and metrics of `node` say that the cluster waits for `other`."""
        wanted = {"reason": reason, "address": address_of(other)}
        self.wait(lambda: wanted.items() <= (node.view().get("waits_for") or {}).items(),
                  f"node {node.number} to wait for {wanted}")
        self.assertIn(advice, self.wait_for_event(node, "cluster_waits", **wanted)["detail"])
        self.wait(lambda: node.metric("godwit_cluster_waiting", reason) == 1, f"the gauge of {reason}")
        self.assertGreater(node.metric("godwit_cluster_waits_total", reason), 0)

    def expect_refusal(self, node, reason, advice):
        """Waits until `node` has refused another process, and has logged and counted that."""
        self.assertIn(advice, self.wait_for_event(node, "peer_refused", reason=reason)["detail"])
        self.wait(lambda: node.metric("godwit_peer_refused_total", reason) > 0, f"the count of {reason}")

    def expect_no_start(self, node, *words):
        """Starts the node, which must end by itself and say all of `words`."""
        told = len(log_of(node))
        node.start()
        self.wait(lambda: not node.runs, f"node {node.number} to end")
        said = log_of(node)[told:]
        self.assertEqual(node.process.returncode, EXIT_REFUSED, said)
        for word in words:
            self.assertIn(word, said)

    def expect_no_member(self, *nodes):
        for node in nodes:
            self.wait(lambda: node.metric("godwit_not_ready", "other_nodes") == 1,
                      f"node {node.number} to wait for the others")
            self.assertFalse(node.is_ready())
            self.assertEqual(node.metric("godwit_cluster_node_id"), 0)
