"""Any node of a spread cluster gathers one consistent backup, and stopped nodes make one together."""

import concurrent.futures
import contextlib
import os
import random
import signal
import subprocess
import threading
import unittest

from backups import LONG_QUEUES, BackupTest
from checker.links import Way
from checker.relay import Relay
from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS, program, run
from kit.members import KEPT, Data, make_room_for_relay
from kit.raw_client import RawClient
from kit.spread import MOVES_SECONDS, replicas_held

IMAGE = os.urandom(300_000)
DEVICES = [f"device-{number}" for number in range(6)]


class SpreadTest(BackupTest):
    def fill(self, node):
        """Adds `Data`, and one large payload that several shards refer to."""
        Data(self, node)
        for name in DEVICES:
            with RawClient(node.ports.mqtt) as device:
                device.connect(name, **KEPT)
                device.subscribe("image", "gone", qos=1)
                device.disconnect()
        with RawClient(node.ports.mqtt) as publisher:
            publisher.connect("publisher")
            self.assertEqual(publisher.publish("image", IMAGE, 1, retain=True), 0)

    @contextlib.contextmanager
    def load(self, nodes):
        """Adds two shared groups to the flows. One has a member that works, and one a member that is stuck."""
        with RawClient(nodes[0].ports.mqtt) as stuck, RawClient(nodes[1].ports.mqtt) as worker:
            stuck.connect("stuck", keep_alive=0, will=mqtt.Will("gone", b"will", qos=1))
            stuck.subscribe("$share/waiting/flow/#", qos=1)
            with RawClient(nodes[0].ports.mqtt) as absent:
                absent.connect("absent", **KEPT)
                absent.subscribe("$share/waiting/flow/#", qos=1)
                absent.disconnect()
            worker.connect("worker", **KEPT)
            worker.subscribe("$share/working/flow/#", "over", qos=1)
            thread = threading.Thread(target=lambda: list(iter(lambda: worker.receive_message().topic, "over")))
            thread.start()
            with self.flows(nodes) as acknowledged:
                yield acknowledged
            stuck.publish("over")
            thread.join()

    def check(self, nodes, owed):
        Data(self, None).check_all(nodes[-1])
        for name in DEVICES:
            with RawClient(nodes[0].ports.mqtt) as device:
                device.connect(name, **KEPT)
                self.assertTrue(device.receive_message().payload == IMAGE)
                self.assertEqual(device.receive_message().payload, b"will")
        self.check_flows(nodes[0], owed)
        missing = {(f"flow/{flow}", b"%d" % number) for flow, count in enumerate(owed) for number in range(count)}
        with RawClient(nodes[-1].ports.mqtt) as absent:
            absent.connect("absent", **KEPT)
            while missing:
                message = absent.receive_message()
                missing.discard((message.topic, message.payload))
        for node in nodes:
            node.kill()


class FourNodes(SpreadTest):
    def test_give_their_shards_while_they_run_and_when_they_are_stopped(self):
        nodes = self.start_spread(4, LONG_QUEUES)
        asked, *others = sorted(nodes, key=lambda node: replicas_held(nodes[0])[node.address])
        self.fill(asked)
        with self.load(nodes) as acknowledged:
            owed = list(acknowledged)
            self.expect(self.back_up(asked), 0, "is whole")
        self.assertEqual(self.file.read_bytes().count(IMAGE[:64]), 1)
        for node in nodes:
            node.kill()
        divided = self.restored(3, "--shards", "12", settings=LONG_QUEUES | {"storage.shards": 12})
        self.check(divided, owed)

        self.file.unlink()
        stopped = ("--stopped", "--accept-loss")
        self.expect(self.back_up(asked, *stopped), 1, "there is no copy of shard")
        self.expect(self.back_up(asked, *stopped, "--with", str(divided[0].folder)), 1, "same cluster")
        self.assertFalse(self.file.exists())
        self.assertIn("Only other nodes have shard", run("recover", "--directory", str(asked.folder)).stdout)
        self.expect(run("recover", "--accept-loss", "--directory", str(asked.folder)), 2, "a node of a cluster")
        self.expect(self.back_up(asked, *stopped, "--accept-empty-shards"), 0, "has nothing of shard")
        self.expect(self.back_up(asked, *stopped, "--with", str(others[0].folder), "--with", str(others[1].folder)), 0)
        self.check(self.restored(1, settings=LONG_QUEUES), acknowledged)


class Entrance(Relay):
    """Passes the connections that other nodes open to one node. Those that it opens itself go around."""

    is_closed = False

    def ways(self, from_port, to):
        return Way(random.Random(0)), Way(random.Random(0))

    async def _connect(self, reader, writer, to):
        if self.is_closed:
            writer.close()
        else:
            await super()._connect(reader, writer, to)

    def close(self):
        async def reset_all():
            self.is_closed = True
            for joint in self.joints:
                joint.reset()

        self._do(reset_all())


class LostAnswers(BackupTest):
    def test_are_asked_for_again_although_the_streams_of_the_gatherer_stay_up(self):
        nodes = self.make_nodes(count=4)
        entrances = {}
        for node in nodes:
            make_room_for_relay(node)
            entrances[node] = self.enterContext(Entrance({node.ports.cluster: node.ports.cluster_bind}))
        self.start(*nodes)
        self.spread(*nodes)
        asked = min(nodes, key=lambda node: replicas_held(nodes[0])[node.address])
        with RawClient(asked.ports.mqtt) as publisher:
            publisher.connect("publisher")
            for number in range(100):  # The gatherer runs at most 9 MiB ahead of the command.
                self.assertEqual(publisher.publish(f"image/{number}", os.urandom(len(IMAGE)), 1, retain=True), 0)

        pool = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        command = self.enterContext(subprocess.Popen([program(), "backup", "-", "--directory", asked.folder],
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(command.kill)
        command.stdout.read(2 * len(IMAGE))  # The cut has been chosen.
        entrances[asked].close()
        rest = pool.submit(command.stdout.read)
        self.assertIn(b"so far", next(line for line in command.stderr if b"reads its shards" not in line))
        entrances[asked].is_closed = False
        rest.result(DEADLINE_SECONDS)
        self.assertEqual(command.wait(), 0, command.stderr.read())


class FiveCopies(SpreadTest):
    def test_are_backed_up_under_load_while_they_come_and_go(self):
        nodes = self.start_spread(5, LONG_QUEUES)
        self.fill(nodes[0])
        chosen = []
        with self.load(nodes) as acknowledged, concurrent.futures.ThreadPoolExecutor(1) as pool:
            for copies in (5, 3):
                change, made = pool.submit(self.spread, *nodes, copies=copies), []
                while not change.done():
                    made.append((self.folder / f"backup-{copies}-{len(made)}", list(acknowledged)))
                    self.expect(self.back_up(nodes[len(made) % 5], file=made[-1][0]), 0)
                change.result()
                chosen.append(made[len(made) * 2 // 3])
        for node in nodes:
            node.kill()
        for file, owed in chosen:
            self.check(self.restored(3, file=file, settings=LONG_QUEUES), owed)


class NineNodes(SpreadTest):
    SETTINGS = LONG_QUEUES | {"storage.shards": 16}

    def test_are_backed_up_under_load_while_shards_move_and_restored_into_three(self):
        nodes = self.make_nodes(self.SETTINGS, count=9, zones=3)
        self.start(*nodes[:6])
        self.spread(*nodes[:6])
        self.fill(nodes[0])
        made = []

        def back_up(node):
            made.append((self.folder / f"backup-{len(made)}", list(acknowledged)))
            self.expect(self.back_up(node, file=made[-1][0]), 0)
            return not nodes[0].view()["replicas_to_move"]

        with self.load(nodes[:4]) as acknowledged:
            self.start(*nodes[6:])
            self.wait(lambda: nodes[0].view()["replicas_to_move"], "the first move", MOVES_SECONDS)
            self.wait(lambda: back_up(nodes[len(made) % 6]), "the last move", MOVES_SECONDS)
            during_moves = made[len(made) * 3 // 4]
            self.wait_until_settled(*nodes)
            nodes[5].kill()
            back_up(nodes[8])
        for node in nodes:
            node.kill()
        for (file, owed), shards in ((during_moves, 16), (made[-1], 32)):
            settings = self.SETTINGS | {"storage.shards": shards}
            self.check(self.restored(3, "--shards", str(shards), file=file, settings=settings), owed)

    def test_do_without_a_frozen_node_but_not_without_a_majority(self):
        nodes = self.start_spread(9, self.SETTINGS, zones=3)
        data = Data(self, nodes[0])
        nodes[1].process.send_signal(signal.SIGSTOP)
        self.expect(self.back_up(nodes[0]), 0)
        for node in nodes[1:6]:
            node.kill()
        self.expect(self.back_up(nodes[0]), 1, "no majority")
        self.assertEqual(nodes[0].metric("godwit_backups_total", "failed"), 1)
        data.check_all(self.restored(1, settings=self.SETTINGS)[0])


if __name__ == "__main__":
    unittest.main()
