"""Every alert is silent while three real nodes are well under load, and fires under a real cause.

The same holds for the tiles of the dashboards' first rows. These tests cut each `for` to one
evaluation and each range to seconds; test_alerts.py holds the real times.
"""

import contextlib
import math
import os
import pathlib
import re
import resource
import signal
import time
import unittest

from clients.cluster.test_old_copies import committed_at_others
from kit import mqtt_packets as mqtt, websocket_client
from kit.broker import run
from kit.certificates import Authority
from kit.members import KEPT, SHARDS, Data, alone, copy_folder, events, lose_disk, steer
from kit.paused_thread import paused_thread
from kit.raw_client import RawClient
from kit.small_disk import SmallDisk
from prometheus import rules
from watched_cluster import WatchedCluster, certified, instance_of, panels

TILES = dict(panels("stat"))
# These tiles judge the machine, which is slow and shared in tests.
TILES_OF_THE_MACHINE = ("godwit: Acknowledged in", "godwit-node: Busiest thread",
                        "godwit-storage: Slowest sync", "godwit-storage: Room lasts")
STALL_SECONDS = 2


@contextlib.contextmanager
def frozen(node):
    node.process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, node.process.pid, os.WSTOPPED)
    try:
        yield
    finally:
        node.process.send_signal(signal.SIGCONT)


@contextlib.contextmanager
def stalled_disks(nodes):
    with contextlib.ExitStack() as pauses:
        for node in nodes:
            pauses.enter_context(paused_thread(node.process.pid, "commit"))
        yield


class Causes(WatchedCluster):
    def start_well(self):
        self.start_under_load()
        self.expect_silence()
        self._well_at = time.monotonic()

    def expect_silence(self):
        """Waits until no alert has been pending during three scrapes of each node, and no tile warns."""
        scraped = f'count(count_over_time(godwit_ready{{job="$job"}}[4s]) >= 3) == {len(self.nodes)}'
        self.until(lambda: self.ask(scraped + ' unless on () last_over_time(ALERTS{job="$job"}[3s])'), "silence")
        for name in TILES.keys() - TILES_OF_THE_MACHINE:
            self.until(lambda: self.color_of(TILES[name]) in ("green", "text"), f"{name} to be well")

    def last_firing(self, name, node=None):
        """Returns when the alert has last fired, or None if it has not since the nodes were well."""
        instance = ', instance="$node"' if node else ""
        seconds = math.ceil(time.monotonic() - self._well_at)
        query = f'ALERTS{{alertname="{name}", alertstate="firing", job="$job"{instance}}}[{seconds}s]'
        series = self.prometheus.get("query", query=self.filled_in(query, node))["result"]
        return max((one["values"][-1][0] for one in series), default=None)

    def expect_alert(self, name, node=None, meanwhile=lambda: None):
        """Waits until the alert has fired, for `node` if it is about one. `meanwhile` keeps up the cause."""
        self._fired_at = self.until(lambda: self.last_firing(name, node), name, meanwhile)
        for alert in self.prometheus.get("alerts")["alerts"]:
            self.assertNotRegex(alert["annotations"]["summary"], "<error|<no value>")

    def expect_end(self, *names):
        self.until(lambda: not self.ask(f'ALERTS{{alertname=~"{"|".join(names)}", job="$job"}}'), f"the end of {names}")

    def expect_warning(self, name, node=None, meanwhile=lambda: None):
        """A cause may have passed by now, so it is enough that the tile warned when the last alert fired."""
        self.until(lambda: any(self.color_of(TILES[name], node, at) in ("orange", "red") for at in ("", self._fired_at)),
                   f"{name} to warn", meanwhile)

    def test_a_node_alone_is_well_too(self):
        del self.nodes[1:]
        self.nodes[0].command = alone(self.nodes[0].command)
        self.start(*self.nodes)
        self.until(self.prometheus.is_ready, "Prometheus to start")
        self.expect_silence()

    def test_nodes_that_die_one_after_the_other(self):
        self.start_well()
        *others, last = sorted(self.nodes, key=lambda node: node.metric("godwit_shards_led"))
        others[0].kill()
        self.expect_alert("GodwitNodeDown")
        self.expect_alert("GodwitNoNodeMayFail")
        self.expect_alert("GodwitNodesCutOff", last)
        for tile in ("godwit: Alerts", "godwit: Nodes ready", "godwit-cluster: Nodes away",
                     "godwit-cluster: Votes of a shard", "godwit-cluster: Links down"):
            self.expect_warning(tile)

        others[1].kill()
        self.expect_alert("GodwitLeadersLost", last)
        self.expect_alert("GodwitShardsWithoutLeader")
        self.expect_alert("GodwitNodeNotReady", last)
        self.expect_warning("godwit-cluster: Leaderless shards")
        self.expect_warning("godwit-node: Ready", last)

        last.kill()
        self.expect_alert("GodwitDown")
        self.expect_warning("godwit-cluster: Nodes away")
        self.start(*self.nodes)
        self.expect_end("GodwitDown", "GodwitNodeDown", "GodwitNodesCutOff", "GodwitShardsWithoutLeader",
                        "GodwitNodeNotReady")

    def test_a_node_that_comes_back_with_wrong_settings(self):
        authority, third = self.use_tls(), self.nodes[2]
        self.start_well()
        self.restart(third, certified(Authority(self.new_folder()), "stranger"))
        self.expect_alert("GodwitPeerHandshakesFail")

        self.restart(third, certified(authority, "short", days=(-1, 13)))
        self.expect_alert("GodwitCertificateExpires", third)
        self.expect_warning("godwit-node: Certificate lasts", third)

        lose_disk(third)
        self.configure(third, {"cluster.id": "f" * 32})
        third.start()
        self.expect_alert("GodwitNodeRefused", third)
        self.expect_alert("GodwitPeerRefused")
        self.expect_alert("GodwitClusterWaits")
        self.expect_warning("godwit-cluster: Changes that wait")

        def restart_once_seen():
            started = third.metric("godwit_process_start_time_seconds")
            if self.ask(f'godwit_process_start_time_seconds{{instance="$node"}} == {started}', third):
                self.restart(third)

        self.expect_alert("GodwitNodeRestarts", third, meanwhile=restart_once_seen)

    def test_an_amqp_process_that_is_killed_again_and_again(self):
        node = self.nodes[0]
        self.configure(node, {"listener.amqp.bind": "127.0.0.1:0"})
        self.start_well()
        killed = []

        def kill_the_next():
            for started in events(node, "amqp_process_started")[len(killed):]:
                os.kill(int(started["pid"]), signal.SIGKILL)
                killed.append(started)

        self.expect_alert("GodwitAmqpProcessRestarts", node, meanwhile=kill_the_next)

    def test_a_cluster_that_shrinks_to_two_nodes(self):
        self.start_well()
        self.remove(self.nodes[0], self.nodes[2], "--to-one")
        self.expect_alert("GodwitClusterHasOneVote")
        self.expect_warning("godwit-cluster: Votes of a shard")

    def test_three_copies_on_four_nodes_and_moves_to_a_dead_one(self):
        self.start_well()
        self.spread(*self.nodes)
        fourth = self.start_further()
        # Moves begin some seconds after the admission.
        self.wait(lambda: self.nodes[0].metric("godwit_cluster_replicas_to_move"), "moves to be due")
        fourth.kill()
        self.expect_alert("GodwitMovesStuck")
        fourth.start()
        self.wait_until_settled(*self.nodes)
        self.expect_end("GodwitMovesStuck", "GodwitNoNodeMayFail", "GodwitShardsWithoutLeader")
        for tile in ("godwit-cluster: Votes of a shard", "godwit-cluster: Leaderless shards"):
            self.until(lambda: self.color_of(TILES[tile]) == "green", f"{tile} to be well")

    def test_five_copies_with_a_dead_node(self):
        self.start_well()
        self.wait_until_whole(self.start_further(), self.start_further())
        self.until(lambda: steer(self.nodes[0], "copies", "5").returncode == 0, "five copies")
        self.wait_until_settled(*self.nodes)
        self.expect_end("GodwitOnlyOneNodeMayFail")
        self._well_at = time.monotonic()
        self.nodes[4].kill()
        self.expect_alert("GodwitOnlyOneNodeMayFail")

    def test_the_first_three_of_four_nodes_lose_their_disks(self):
        self.start_well()
        seeds, fourth = self.nodes[:], self.start_further()
        self.wait_until_whole(fourth)
        fourth.kill()
        for node in seeds:
            lose_disk(node)
        self.configure(seeds[0], {"cluster.may_found": "false"})
        self.start(*seeds)
        self.expect_alert("GodwitFoundingForbidden")

        self.restart(seeds[0], {"cluster.may_found": "true"})
        self.wait_until_ready(*seeds)
        fourth.start()
        self.expect_alert("GodwitSecondCluster")

    def test_a_refused_reload_and_few_descriptors(self):
        second, config = self.nodes[1], self.folder / "godwit.toml"
        config.write_text("")
        second.command += ["--config", str(config)]
        self.start_well()
        config.write_text("no_such_option = 1\n")
        run("ctl", "config", "reload", "--directory", str(second.folder))
        usual = resource.prlimit(second.process.pid, resource.RLIMIT_NOFILE)
        resource.prlimit(second.process.pid, resource.RLIMIT_NOFILE, (400, usual[1]))
        for number in range(350 - int(second.metric("godwit_process_open_fds"))):
            self.client(second).send(mqtt.Connect(client_id=f"crowd-{number}", keep_alive=0).encode())
        self.expect_alert("GodwitReloadFailed", second)
        self.expect_alert("GodwitDescriptorsLow", second)
        self.expect_warning("godwit-node: Last reload", second)
        self.expect_warning("godwit-node: Descriptors", second)

        config.write_text("")
        run("ctl", "config", "reload", "--directory", str(second.folder))
        resource.prlimit(second.process.pid, resource.RLIMIT_NOFILE, usual)
        self.expect_end("GodwitReloadFailed", "GodwitDescriptorsLow")

    def test_limits_of_queues_connections_and_retained_messages(self):
        _, second, third = self.nodes
        self.configure(second, {"limits.retained_messages_max": 0})
        self.configure(third, {"limits.connections_max": 1})
        for node in self.nodes:
            self.configure(node, {"limits.queue_messages_max": 1000})
        self.start_well()
        self.subscriber.stop()

        self.client(third).connect("only", keep_alive=0)
        self.expect_alert("GodwitClientsTurnedAway", third, meanwhile=lambda: RawClient(third.ports.mqtt).cut())

        publisher = self.client(second)
        publisher.connect("publisher", keep_alive=0)
        self.expect_alert("GodwitPublishesRefused", second,
                          meanwhile=lambda: publisher.publish("state", b"on", qos=1, retain=True))
        self.expect_warning("godwit: Refused")

        self.expect_alert("GodwitMessagesDropped")
        self.expect_warning("godwit: Dropped")

    def test_a_disk_that_fills(self):
        third = self.nodes[2]
        disk = SmallDisk(self, third.folder)
        third.command = [*disk.wrapper, *third.command]
        self.start_well()
        self.expect_alert("GodwitStoreFillsUp", third, meanwhile=lambda: disk.leave_free(28))
        self.expect_alert("GodwitStoreSpaceLow", third, meanwhile=lambda: disk.leave_free(14))
        self.expect_warning("godwit-storage: Full disks")
        self.expect_warning("godwit-storage: Room lasts")
        disk.empty()
        self.expect_end("GodwitStoreFillsUp", "GodwitStoreSpaceLow")

    def test_disks_that_stall(self):
        first, second, _ = self.nodes
        self.start_well()

        def stall_once():
            with stalled_disks(self.nodes):
                time.sleep(STALL_SECONDS)

        self.expect_alert("GodwitAcknowledgementsSlow", first, meanwhile=stall_once)

        with stalled_disks(self.nodes):
            for number in range(1000):
                self.client(second).send(mqtt.Connect(client_id=f"crowd-{number}", **KEPT).encode())
            self.expect_alert("GodwitClientsWait", second)
            self.expect_warning("godwit: Waiting to get in")
        self.expect_end("GodwitClientsWait")

    def test_a_majority_that_is_restored_from_old_copies(self):
        witness, *restored = self.nodes
        self.start_well()
        copies = []
        for node in restored:
            with frozen(node):
                copies.append(copy_folder(node, node.folder.with_suffix(".copy")))
        self.wait_until_whole(*self.nodes)
        # The shards accept publishes of the witness that the copies lack, and it notes how far they are.
        Data(self, witness)
        committed = sum(node.metric("godwit_commit_entries_total") for node in restored)
        self.until(lambda: committed_at_others(witness) > committed, "the witness to note the progress")

        with frozen(witness):
            for node, copy in zip(restored, copies):
                lose_disk(node)
                copy.rename(node.folder)
            self.start(*restored)
            self.until(lambda: sum(node.metric("godwit_shards_led") for node in restored) == SHARDS, "new leaders")
        self.expect_alert("GodwitStoreIsOldCopy", restored[0])
        self.expect_warning("godwit-cluster: Signs of lost data")
        self.expect_alert("GodwitLaneLost", witness)

    def test_a_connector_that_loses_its_target_its_owner_and_its_definition(self):
        commands = [node.command for node in self.nodes]
        hook = self.use_webhook(queue_messages_max=5, in_flight_max=1)
        self.start_well()
        hook.answer = 400
        self.expect_alert("GodwitDeadLettersWait", meanwhile=self.feed_webhook)
        hook.kill()
        self.expect_alert("GodwitConnectorBacklog", meanwhile=self.feed_webhook)
        self.expect_alert("GodwitQueueRefuses", self.nodes[0], meanwhile=self.feed_webhook)
        for node in self.nodes[1:]:
            node.kill()
        self.expect_alert("GodwitConnectorHasNoOwner")
        self.nodes[0].kill()
        for node, command in zip(self.nodes, commands):
            node.command = command
        self.start(*self.nodes)
        self.expect_alert("GodwitConnectorUndefined")

    def test_a_connector_that_loses_its_token_and_drops_dead_letters(self):
        """A dropped dead letter makes no further one, so it is missing."""
        token = self.folder / "token"
        token.write_text("right")
        self.use_webhook(out="hook,$dead/#", queue_messages_max=2, in_flight_max=1, when_full="drop_oldest", token_file=token)
        self.start_well()
        token.unlink()
        for node in self.nodes:
            self.restart(node)
        self.wait_until_whole(*self.nodes)
        self.expect_alert("GodwitConnectorDown")
        self.expect_alert("GodwitConnectorMissesMessages", meanwhile=self.feed_webhook)

    def test_backups_that_are_scheduled_and_not_made(self):
        tokens, token = self.folder / "tokens", self.folder / "token"
        tokens.touch()
        for node in self.nodes:
            self.configure(node, {"http.tokens_file": tokens})
        self.start_well()
        token.write_text(run("token", str(tokens), "backup", "--role", "backup").stdout)
        self.assertEqual(run("ctl", "config", "reload", "--directory", str(self.nodes[0].folder)).returncode, 0)
        self.expect_alert("GodwitBackupIsOld")
        made = run("backup", str(self.folder / "backup"), "--http", instance_of(self.nodes[1]), "--token-file", str(token))
        self.assertEqual(made.returncode, 0, made.stderr)
        self.expect_end("GodwitBackupIsOld")

    def test_a_provider_that_stops_serving_its_keys(self):
        provider = self.use_key_server()
        self.start_well()
        provider.status = 503
        self.expect_alert("GodwitAuthenticatorDown", self.nodes[0])

    def test_a_tenant_that_fills_its_quota(self):
        port = self.use_tenant(connections_max=1, messages_per_second=1)
        self.start_well()

        def knock():
            with RawClient(port, wrap=websocket_client.wrap()) as further:
                self.assertEqual(further.connect("further").reason, 0x97)

        client = self.enterContext(RawClient(port, wrap=websocket_client.wrap()))
        self.assertEqual(client.connect("only", keep_alive=0).reason, 0)
        self.expect_alert("GodwitTenantNearQuota")
        self.expect_warning("godwit-tenants: Fullest quota")
        self.expect_warning("godwit-tenants: Refused by quotas", meanwhile=knock)
        self.expect_warning("godwit-tenants: Slowed tenants", meanwhile=lambda: client.send_publish("a"))

    def feed_webhook(self):
        with RawClient(self.nodes[0].ports.mqtt) as client:
            if client.connect().reason == 0:
                client.publish("hook", b"x", qos=1)

    def test_an_edge_node_rings_nothing_and_hides_no_dead_node(self):
        self.start_well()
        self.start_edge()
        self.expect_silence()
        self.nodes[2].kill()
        self.expect_alert("GodwitNodeDown")
        self.expect_alert("GodwitNodesCutOff", self.nodes[-1])
        self.expect_warning("godwit-cluster: Nodes away")
        self.expect_warning("godwit: Nodes ready")


class Coverage(unittest.TestCase):
    def test_every_alert_has_a_cause_here(self):
        caused = set(re.findall(r'expect_alert\("(\w+)"', pathlib.Path(__file__).read_text()))
        # test_package_backups.py fails a unit for the one alert that reads no node.
        self.assertEqual(caused | {"GodwitBackupFailed"}, {rule["alert"] for rule in rules()})


if __name__ == "__main__":
    unittest.main()
