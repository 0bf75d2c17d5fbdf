"""promtool feeds made-up metrics to the alert rules. Each test says which alerts fire when."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

import yaml

ALERTS = pathlib.Path(__file__).resolve().parents[2] / "deploy" / "prometheus" / "alerts.yaml"
MINUTES = 40
# A healthy node has these metrics, with these labels besides the target's labels.
WELL = {
    "godwit_shards": 64,
    "godwit_peers_up": 2,
    "godwit_peers_refusing": 0,
    "godwit_not_ready reason=leaders": 0,
    "godwit_not_ready reason=other_nodes": 0,
    "godwit_peer_refused_total reason=other_disk": 0,
    "godwit_peer_refused_total reason=stopping": 0,
    "godwit_peer_handshakes_failed_total": 0,
    "godwit_messages_dropped_total reason=queue_full": 0,
    "godwit_store_old_copy": 0,
    "godwit_store_space_low": 0,
    "godwit_lanes_lost_total": 0,
    "godwit_config_reload_failed": 0,
    "godwit_tls_certificate_expiry_timestamp_seconds": 0,
}


def during(begin, end, value, otherwise=0):
    """Returns a gauge as a function of the minute."""
    return lambda minute: value if begin <= minute < end else otherwise


def rising(begin, end, a_minute):
    """Returns a counter as a function of the minute."""
    return lambda minute: a_minute * (min(max(minute, begin), end) - begin)


def in_bursts(begin, end, a_burst):
    """Returns a counter that jumps every four minutes."""
    return lambda minute: a_burst * sum(minute >= burst for burst in range(begin, end, 4))


class Fleet:
    """Holds the nodes that one Prometheus scrapes."""

    def __init__(self, scrape_seconds=15, minutes=MINUTES):
        self.minutes = minutes
        self.scrape_seconds = scrape_seconds
        self.nodes = {}
        self._jobs = {}
        self._gone_at = {}

    def add(self, name, job="godwit", has_fingerprint=True, leads=(22, 21, 21)):
        for number, led in enumerate(leads, start=1):
            metrics = {**WELL, "godwit_shards_led": led, "godwit_peers_up": len(leads) - 1}
            if has_fingerprint:
                metrics[f"godwit_cluster_nodes fingerprint={name}"] = len(leads)
            if len(leads) == 1:
                del metrics["godwit_peers_up"]
            self.nodes[f"{name}{number}"] = metrics
            self._jobs[f"{name}{number}"] = job
        return self

    def spread(self):
        """Gives each node three replicas for each shard that it leads."""
        for metrics in self.nodes.values():
            held = 3 * metrics["godwit_shards_led"]
            metrics |= {"godwit_shards": held, "godwit_replicas condition=voting": held, "godwit_ready": 1,
                        "godwit_replicas condition=absent": 65 - held,
                        "godwit_cluster_failures_tolerated": 1, "godwit_cluster_replicas_to_move": 0}
        return self

    def set_all(self, name, metric, value):
        for instance, metrics in self.nodes.items():
            if instance.startswith(name):
                metrics[metric] = value

    def add_edges(self, name, *instances):
        for instance in instances:
            self.nodes[instance] = {**self.nodes[f"{name}1"], "godwit_node_is_edge": 1,
                                    "godwit_shards_led": 0, "godwit_peers_up": 3}
            self._jobs[instance] = self._jobs[f"{name}1"]
        return self

    def add_exporter(self, instance):
        """Returns the metrics of a target that is no node."""
        self._jobs[instance] = "exporter"
        return self.nodes.setdefault(instance, {})

    def lose(self, minute, *instances):
        self._gone_at.update(dict.fromkeys(instances, minute))

    def series(self):
        minutes = [second / 60 for second in range(0, 60 * self.minutes, self.scrape_seconds)]
        for instance, metrics in self.nodes.items():
            alive = [one for one in minutes if one < self._gone_at.get(instance, self.minutes)]
            for metric, value in metrics.items():
                name, *labels = metric.split()
                labels += [f"job={self._jobs[instance]}", f"instance={instance}"]
                text = ",".join('{}="{}"'.format(*label.split("=")) for label in labels)
                values = [str(value(one) if callable(value) else value) for one in alive]
                yield {"series": f"{name}{{{text}}}", "values": " ".join([*values, "stale"])}


@unittest.skipIf(shutil.which("promtool") is None, "there is no promtool")
class Alerts(unittest.TestCase):
    def expect(self, fleet, ringing, only=".*"):
        """`ringing` maps a minute to all alerts that fire then, each as "Name label=value". `only` matches their names."""
        checks = []
        for minute, alerts in ringing.items():
            samples = []
            for name, *labels in map(str.split, alerts):
                text = "".join(',{}="{}"'.format(*label.split("=")) for label in labels)
                samples.append({"labels": f'{{alertname="Godwit{name}"{text}}}', "value": 1})
            checks.append({
                "expr": 'count by (alertname, job, instance, fingerprint, namespace)'
                        f' (ALERTS{{alertstate="firing", alertname=~"Godwit{only}"}})',
                "eval_time": f"{int(60 * minute)}s",
                "exp_samples": samples,
            })
        story = {"interval": f"{fleet.scrape_seconds}s", "input_series": list(fleet.series()),
                 "promql_expr_test": checks}
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            yaml.safe_dump({"rule_files": [str(ALERTS)], "evaluation_interval": "30s" if fleet.minutes < 600 else "5m",
                            "tests": [story]}, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_clusters_that_are_well_and_a_node_alone_are_silent(self):
        fleet = Fleet().add("a").add("b").add("old", "other", has_fingerprint=False).add("alone", leads=[64])
        fleet.add("storeless", "third", has_fingerprint=False, leads=[64])
        fleet.nodes["a1"]["godwit_peer_refused_total reason=stopping"] = rising(0, 10, 60)
        fleet.nodes["a2"]["godwit_peer_refused_total reason=other_disk"] = rising(1, 1.5, 60)
        fleet.nodes["a3"]["godwit_not_ready reason=leaders"] = during(2, 3, 1)
        self.expect(fleet, {minute / 2: [] for minute in range(20)})

    def test_no_metrics_at_all(self):
        self.expect(Fleet(), {0.5: [], 2: ["Down"]})

    def test_a_cluster_that_is_well_does_not_hide_another_one(self):
        for labels, fleet in (
            ("job=godwit fingerprint=b", Fleet().add("a").add("b")),
            ("job=two fingerprint=b", Fleet().add("a", "one").add("b", "two")),
            ("job=two", Fleet().add("a", "one", False).add("b", "two", False)),
        ):
            with self.subTest(labels):
                fleet.lose(2, "b3")
                fleet.nodes["b2"]["godwit_shards_led"] = during(2, 5, 42, otherwise=21)
                fleet.lose(8, "b1", "b2")
                self.expect(fleet, {
                    1.5: [],
                    4: [f"NodeDown {labels}"],
                    7: [f"NodeDown {labels}", f"ShardsWithoutLeader {labels}"],
                    10: [f"Down {labels}"],
                    30: [f"Down {labels}"],
                })

    def test_the_only_cluster_is_down_once(self):
        fleet = Fleet().add("a")
        fleet.lose(1, "a1", "a2", "a3")
        self.expect(fleet, {3: ["Down job=godwit fingerprint=a"]})

    def test_a_node_that_waits_rings_even_if_its_reason_changes(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"]["godwit_not_ready reason=other_nodes"] = during(1, 2, 1)
        fleet.nodes["a1"]["godwit_not_ready reason=leaders"] = during(2, 6, 1)
        self.expect(fleet, {2.5: [], 3.5: ["NodeNotReady job=godwit instance=a1"], 6.5: []})

    def test_five_nodes_ring_when_two_are_scaled_away_until_they_are_removed(self):
        fleet = Fleet().add("a", leads=(22, 21, 21, 0, 0))
        fleet.nodes["a1"]["godwit_not_ready reason=rebalancing"] = during(0, 4, 1)
        fleet.lose(4, "a4", "a5")
        for name in ("a1", "a2", "a3"):
            fleet.nodes[name]["godwit_peers_up"] = during(0, 4, 4, otherwise=2)
            fleet.nodes[name]["godwit_cluster_nodes fingerprint=a"] = during(0, 8, 5, otherwise=3)
        cut_off = [f"NodesCutOff job=godwit instance=a{number}" for number in (1, 2, 3)]
        self.expect(fleet, {3.5: [], 6: ["NodeDown job=godwit fingerprint=a", *cut_off], 9: []})

    def test_edge_nodes_go_in_silence_and_stand_in_for_no_storage_node(self):
        fleet = Fleet().add("a", leads=(32, 32, 0)).add_edges("a", "e1", "e2")
        fleet.nodes["a1"]["godwit_cluster_waiting reason=edges_full"] = during(0, 5, 1)
        fleet.lose(1, "e1")
        fleet.nodes["e2"]["godwit_peers_up"] = during(5, 8, 2, otherwise=3)
        fleet.lose(8, "a3")
        fleet.lose(12, "a1", "a2")
        whole = "job=godwit fingerprint=a"
        self.expect(fleet, {4: [], 7: ["NodesCutOff job=godwit instance=e2"], 11: [f"NodeDown {whole}"],
                            15: [f"Down {whole}", f"ShardsWithoutLeader {whole}"]})

    def test_one_shard_without_a_leader_rings_although_no_node_has_all_shards(self):
        fleet = Fleet().add("a", leads=[8] * 8).spread()
        fleet.nodes["a1"]["godwit_shards_led"] = during(2, 5, 7, otherwise=8)
        self.expect(fleet, {1.5: [], 4: ["ShardsWithoutLeader job=godwit fingerprint=a"], 6: []})

    def test_no_node_may_fail_rings_once_and_neither_for_a_restart_nor_for_a_node_alone(self):
        fleet = Fleet().add("a", leads=[16] * 4).add("b", leads=[16] * 4).spread().add("single", leads=[64])
        for name, value in (("a", during(1, 10, 0, otherwise=1)), ("b", during(1, 3, 0, otherwise=1)), ("single", 0)):
            fleet.set_all(name, "godwit_cluster_failures_tolerated", value)
        self.expect(fleet, {5: [], 7: ["NoNodeMayFail job=godwit fingerprint=a"], 11: []})

    def test_five_copies_ring_below_two_failures_and_a_copy_on_each_of_five_nodes_does_not(self):
        fleet = Fleet(scrape_seconds=60)
        for name, votes, to_move, tolerated in (
                ("degraded", 52, 0, during(1, 20, 1, otherwise=2)), ("rolling", 65, 0, during(1, 9, 1, otherwise=2)),
                ("growing", 39, during(1, 20, 130), 1), ("everywhere", 39, 0, 1), ("bare", 39, 0, during(1, 20, 0, otherwise=2))):
            fleet.add(name, leads=(13, 13, 13, 13, 12))
            for metric, value in {"cluster_copies": 5, "cluster_failures_tolerated": tolerated, "cluster_replicas_to_move": to_move,
                                  "replicas condition=voting": votes, "replicas condition=following": 65 - votes}.items():
                fleet.set_all(name, f"godwit_{metric}", value)
        none = "NoNodeMayFail job=godwit fingerprint=bare"
        one = [f"OnlyOneNodeMayFail job=godwit fingerprint={name}" for name in ("degraded", "growing")]
        self.expect(fleet, {15: [none], 17: [none, *one], 21: []})

    def test_forbidden_founding_and_a_second_cluster_ring_under_their_own_names(self):
        fleet = Fleet().add("a").add("b")
        fleet.nodes["a1"]["godwit_cluster_waiting reason=founding_forbidden"] = during(1, 6, 1)
        fleet.nodes["b1"]["godwit_cluster_waiting reason=older_cluster"] = during(1, 6, 1)
        second = "SecondCluster job=godwit instance=b1"
        self.expect(fleet, {0.5: [], 1.5: [second], 5: [second, "FoundingForbidden job=godwit instance=a1"], 6.5: []})

    def test_moves_ring_if_they_stand_still_and_not_if_they_are_slow(self):
        fleet = Fleet().add("a", leads=[16] * 4).add("b", leads=[16] * 4).spread()
        fleet.set_all("a", "godwit_cluster_replicas_to_move", during(1, 35, 12))
        fleet.set_all("b", "godwit_cluster_replicas_to_move", lambda minute: 12 - minute // 15)
        fleet.nodes["a4"] |= {"godwit_cluster_replicas_to_move": 0, "godwit_ready": 0}  # It knows an old state.
        self.expect(fleet, {29: [], 33: ["MovesStuck job=godwit fingerprint=a"], 36: []})

    def test_two_nodes_ring_after_half_an_hour(self):
        fleet = Fleet().add("a", leads=(64, 0)).add("alone", leads=[64])
        self.expect(fleet, {20: [], 35: ["ClusterHasOneVote job=godwit fingerprint=a"]})

    def test_a_replacement_that_waits_rings(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"]["godwit_cluster_waiting reason=empty"] = during(1, 6, 1)
        self.expect(fleet, {2.5: [], 3.5: ["ClusterWaits job=godwit instance=a1"], 6.5: []})

    def test_a_refused_node_rings_on_both_sides_and_no_longer_than_it_is_refused(self):
        for scrape_seconds in (15, 60):
            with self.subTest(scrape_seconds):
                fleet = Fleet(scrape_seconds).add("a")
                fleet.nodes["a3"]["godwit_peers_refusing"] = during(1, 10, 2)
                fleet.nodes["a3"]["godwit_peers_up"] = during(1, 10, 0, otherwise=2)
                fleet.nodes["a1"]["godwit_peer_refused_total reason=other_disk"] = rising(1, 10, 300)
                fleet.nodes["a2"]["godwit_peer_handshakes_failed_total"] = rising(1, 10, 300)
                self.expect(fleet, {
                    5: ["NodeRefused job=godwit instance=a3", "NodesCutOff job=godwit instance=a3",
                        "PeerRefused job=godwit instance=a1", "PeerHandshakesFail job=godwit instance=a2"],
                    11: [],
                })

    def test_a_node_that_is_gone_refuses_nobody(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"]["godwit_peer_refused_total reason=other_disk"] = rising(0, 10, 300)
        fleet.lose(5, "a1")
        self.expect(fleet, {4: ["PeerRefused job=godwit instance=a1"], 5: []})

    def test_dropped_messages_ring_until_a_minute_after_the_last(self):
        fleet = Fleet().add("a", "one").add("b", "two")
        fleet.nodes["a1"]["godwit_messages_dropped_total reason=queue_full"] = rising(1, 20, 6000)
        fleet.nodes["b1"]["godwit_messages_dropped_total reason=queue_full"] = rising(1, 20, 30)
        self.expect(fleet, {10: [], 13: ["MessagesDropped job=one"], 21.5: []})

    def test_one_burst_is_silent_and_a_trouble_that_returns_rings(self):
        fleet = Fleet().add("a")
        slow = "godwit_message_stage_seconds_bucket stage=acknowledged le="
        for name, end in (("a1", 2), ("a2", 22)):
            fleet.nodes[name] |= {
                "godwit_leaders_lost_total reason=replaced": in_bursts(1, end, 20),
                "godwit_connects_refused_total reason=server_busy": in_bursts(1, end, 100),
                "godwit_network_refused_total reason=limit": 0,
                "godwit_publish_refused_total": in_bursts(1, end, 100),
                "godwit_authorization_denied_total action=publish": 0,
                f"{slow}1": 0, f"{slow}5": in_bursts(1, end, 100), f"{slow}+Inf": in_bursts(1, end, 100),
            }
        bursts = [f"{name} job=godwit instance=a2"
                  for name in ("ClientsTurnedAway", "PublishesRefused", "AcknowledgementsSlow")]
        lost = "LeadersLost job=godwit instance=a2"
        self.expect(fleet, {5: [], 10.5: [], 12: bursts, 17: [*bursts, lost], 27: [lost], 32: []})

    def test_what_is_planned_or_the_clients_fault_is_silent(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"] |= {
            "godwit_leaders_lost_total reason=handed_over": rising(0, 30, 20),
            "godwit_connects_refused_total reason=bad_user_name_or_password": rising(0, 30, 600),
            "godwit_connects_refused_total reason=server_busy": 0,
            "godwit_network_refused_total reason=limit": 0,
            "godwit_publish_refused_total": rising(0, 30, 600),
            "godwit_authorization_denied_total action=publish": rising(0, 30, 600),
            "godwit_process_start_time_seconds": lambda minute: (minute >= 5) + (minute >= 10),
        }
        self.expect(fleet, {20: [], 29: []})

    def test_a_connector_rings_sooner_with_a_backlog_and_not_while_it_is_paused(self):
        fleet = Fleet().add("a").add("b")
        well = {"up": 1, "paused": 0, "undefined": 0, "waiting_messages": 9, "oldest_age_seconds": 1}
        down = during(1, 20, 0, otherwise=1)
        for node, figures in {"a1": {"up": down}, "a2": {"up": down, "waiting_messages": 0},
                              "a3": {"oldest_age_seconds": during(1, 20, 400)}, "b1": {"up": 0, "paused": 1},
                              "b2": {"up": down, "undefined": during(1, 20, 1)}, "b3": {}}.items():
            fleet.nodes[node] |= {f"godwit_connector_{name} connector={node}": value for name, value in (well | figures).items()}
        soon = [f"Connector{name} job=godwit instance={node}" for name, node in (("Backlog", "a1"), ("Backlog", "a3"), ("Undefined", "b2"))]
        self.expect(fleet, {5.5: [], 7: soon, 17: [*soon, "ConnectorDown job=godwit instance=a2"], 21: []})

    def test_an_authenticator_rings_while_it_fails_and_not_for_an_old_failure(self):
        fleet = Fleet().add("a")
        up, failures = (f"godwit_authenticator_{name} authenticator=fleet" for name in ("up", "failures_total"))
        fleet.nodes["a1"] |= {up: during(6, MINUTES, 1), failures: lambda minute: min(minute, 6)}
        fleet.nodes["a2"] |= {up: 0, failures: 1}
        self.expect(fleet, {1.5: [], 5: ["AuthenticatorDown job=godwit instance=a1"], 8: []})

    def test_the_owner_of_a_connector_in_another_cluster_does_not_count(self):
        fleet = Fleet().add("a").add("b")
        owned = "godwit_connector_owned connector=far"
        fleet.set_all("", owned, 0)
        for node, (begin, end) in {"a1": (0, 2), "a2": (3, 6), "a3": (10, MINUTES), "b1": (0, MINUTES)}.items():
            fleet.nodes[node][owned] = during(begin, end, 1)
        self.expect(fleet, {2.5: [], 7: [], 9: ["ConnectorHasNoOwner job=godwit fingerprint=a"], 11: []})

    def test_missing_messages_ring_for_an_hour_and_not_again_at_the_next_owner(self):
        fleet = Fleet(scrape_seconds=60, minutes=80).add("a")
        fleet.nodes["a1"]["godwit_connector_missing_messages connector=far"] = during(2, 65, 5)
        fleet.nodes["a2"]["godwit_connector_missing_messages connector=far"] = lambda minute: 5 * (minute >= 65) + (minute >= 70)
        rings = ["ConnectorMissesMessages job=godwit"]
        self.expect(fleet, {1: [], 4: rings, 61: rings, 63: [], 69: [], 72: rings})

    def test_dead_letters_and_a_queue_that_goes_on_refusing(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"] |= {"godwit_dead_letters_waiting": during(1, 20, 3), "godwit_publishes_queue_full_total": in_bursts(1, 2, 50)}
        fleet.nodes["a2"]["godwit_publishes_queue_full_total"] = in_bursts(1, 10, 1)
        self.expect(fleet, {5: [], 8: ["QueueRefuses job=godwit instance=a2"], 17: ["DeadLettersWait job=godwit instance=a1"], 21: []})

    def test_a_tenant_near_a_quota_rings_once_and_not_for_a_peak(self):
        fleet = Fleet().add("a")
        for tenant, percent in {"near": during(1, 20, 90), "peak": during(1, 10, 100), "below": 89}.items():
            fleet.set_all("a", f"godwit_tenant_quota_used_percent tenant={tenant}", percent)
        self.expect(fleet, {15: [], 17: ["TenantNearQuota job=godwit"], 21: []})

    def test_an_old_backup_rings_only_where_backups_are_scheduled_and_not_for_a_lost_node(self):
        fleet = Fleet(scrape_seconds=240, minutes=28 * 60)
        for name, tokens in {"byhand": 0, "daily": 1, "never": 1, "stopped": 1}.items():
            fleet.add(name, name).set_all(name, "godwit_backup_tokens", tokens)
        made = "godwit_backup_last_made_timestamp_seconds"
        fleet.set_all("", made, 0)
        fleet.nodes["byhand1"][made] = during(4, fleet.minutes, 240)
        fleet.nodes["stopped1"][made] = lambda minute: 240 * (minute >= 4)
        fleet.nodes["stopped2"][made] = during(27 * 60, fleet.minutes, 27 * 3600)
        # One node restarts after its backup, and the one that makes the next is away for good.
        fleet.nodes["daily1"][made] = during(4, 12, 240)
        fleet.nodes["daily2"][made] = during(24 * 60, fleet.minutes, 24 * 3600)
        fleet.lose(24 * 60 + 8, "daily2")
        never, stopped = (f"BackupIsOld job={name} fingerprint={name}" for name in ("never", "stopped"))
        self.expect(fleet, {55: [], 65: [never], 26 * 60: [never], 26 * 60 + 15: [never, stopped], 27 * 60 + 5: [never]}, "BackupIsOld")

    def test_a_failed_job_rings_until_a_later_one_succeeds(self):
        fleet = Fleet().add("a")
        state = fleet.add_exporter("kube-state-metrics")
        for namespace, cronjob, succeeded in (("new", "godwit-backup", None), ("old", "a-godwit-backup", during(20, MINUTES, 1200, 30)),
                                              ("well", "godwit-backup", 90), ("foreign", "mysql-backup", None)):
            job = f"namespace={namespace} job_name={cronjob}-1"
            state |= {f"kube_cronjob_created namespace={namespace} cronjob={cronjob}": 0, f"kube_job_status_start_time {job}": 60,
                      f"kube_job_failed {job} condition=true": during(5, MINUTES, 1),
                      f"kube_job_failed {job} condition=false": 0, f"kube_job_status_start_time {job}1": 900}
            if succeeded:
                state[f"kube_cronjob_status_last_successful_time namespace={namespace} cronjob={cronjob}"] = succeeded
        new, old = (f"BackupFailed namespace={namespace}" for namespace in ("new", "old"))
        self.expect(fleet, {9: [], 11: [new, old], 19: [new, old], 21: [new]})

    def test_a_failed_unit_rings_through_the_next_run_and_until_one_succeeds(self):
        fleet = Fleet().add("a")
        for machine, unit, states in (("fails", "godwit-backup", "iaffffffffaaffaaiiiiiiii"), ("well", "godwit-backup", "iaaaaaaaaaaaaaaaiiiiiiii"),
                                      ("foreign", "apt", "f" * 24)):
            fleet.add_exporter(machine).update({
                f"node_systemd_unit_state name={unit}.service state={state} type=oneshot":
                    lambda minute, letter=state[0], states=states: int(states[min(int(minute), 23)] == letter)
                for state in ("inactive", "activating", "failed")})
        rings = ["BackupFailed job=exporter instance=fails"]
        self.expect(fleet, {6: [], 8: rings, 11: rings, 15: rings, 17: []})

    def test_the_third_restart_rings(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"]["godwit_process_start_time_seconds"] = lambda minute: min(minute // 2, 3)
        self.expect(fleet, {5: [], 7: ["NodeRestarts job=godwit instance=a1"], 33: []})

    def test_the_third_failure_of_the_amqp_process_rings_whatever_the_reasons_are(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"] |= {"godwit_amqp_process_failures_total reason=exited": in_bursts(2, 7, 1),
                              "godwit_amqp_process_failures_total reason=hung": in_bursts(10, 11, 1)}
        self.expect(fleet, {9: [], 11: ["AmqpProcessRestarts job=godwit instance=a1"], 33: []})

    def test_a_shortage_rings_after_five_minutes(self):
        fleet = Fleet().add("a")
        fleet.nodes["a1"] |= {
            "godwit_network_handshakes_waiting": 0, "godwit_authentication_waiting": 0,
            "godwit_admission_waiting": during(1, 10, 5000),
            "godwit_process_open_fds": during(1, 10, 900, otherwise=100), "godwit_process_max_fds": 1024,
            "godwit_store_free_bytes": lambda minute: max(20.5 - minute, 0), "godwit_store_reserve_bytes": 10,
            "godwit_store_space_low": during(10.5, MINUTES, 1),
        }
        short = [f"{name} job=godwit instance=a1" for name in ("ClientsWait", "DescriptorsLow", "StoreFillsUp")]
        self.expect(fleet, {5.5: [], 7: short, 11: ["StoreSpaceLow job=godwit instance=a1"]})

    def test_the_state_of_a_node_rings_for_as_long_as_it_lasts(self):
        fleet = Fleet().add("a")
        states = {"godwit_lanes_lost_total": "LaneLost", "godwit_store_old_copy": "StoreIsOldCopy",
                  "godwit_store_space_low": "StoreSpaceLow", "godwit_config_reload_failed": "ReloadFailed",
                  "godwit_tls_certificate_expiry_timestamp_seconds": "CertificateExpires"}
        for metric in states:
            fleet.nodes["a2"][metric] = during(1, 5, 1)
        self.expect(fleet, {0.5: [], 4: [f"{name} job=godwit instance=a2" for name in states.values()], 5: []})


if __name__ == "__main__":
    unittest.main()
