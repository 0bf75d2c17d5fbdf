"""What the chart renders and refuses for backups and restores, and what its containers do with real nodes, restic and S3."""

import hashlib
import json
import os
import re
import unittest

import helm
from api_stand_in import ApiStandIn
from backup_site import BackupSite, s3
from built import scratch
from chart import CHART
from kit.members import Data, with_settings
from kit.reserved_ports import HOST
from source_tree import TOP
from test_chart import ODD_NAMES, below

REPOSITORY = {"repository": "s3:https://s3.example.com/a", "secretName": "keys"}
SCHEDULED = REPOSITORY | {"schedule": "@hourly"}
RESTORING = {"backup": REPOSITORY, "restore": {"snapshot": "latest"}}
KEYS = {"keys": {"RESTIC_PASSWORD": "a"}}


def render(release="godwit", **values):
    return helm.render(json.dumps(values), release)


def pod_of(one):
    return one["spec"].get("jobTemplate", one)["spec"]["template"]


def repository_job(manifest):
    return next(one for one in manifest.all("Job") if one["metadata"]["name"].startswith("godwit-repository-"))


def variables(container):
    return {one["name"]: one.get("value") for one in container["env"]}


class Rendering(unittest.TestCase):
    def test_without_a_schedule_no_node_hears_of_the_role(self):
        self.assertEqual(render(backup=REPOSITORY).set, render(backup=None, restore=None).set)
        self.assertNotIn("backup", json.dumps([render().set, helm.generated_secrets(render())]))

    def test_the_token_is_added_to_generated_and_own_secrets_and_is_all_that_the_job_gets(self):
        for values in ({}, {"auth": {"existingSecret": "users"}}, {"admin": {"existingSecret": "tokens"}}):
            without, manifest = render(**values), render(backup=SCHEDULED, **values)
            secret = helm.generated_secrets(manifest)["godwit-backup-token"]
            self.assertEqual(secret["tokens"], f"scheduled-backup:backup:{hashlib.sha256(secret['token'].encode()).hexdigest()}\n")
            self.assertEqual(manifest.files("backup-token", {"godwit-backup-token": secret}), {"tokens": secret["tokens"]})
            self.assertEqual(variables(manifest.container).items() - variables(without.container).items(),
                             {("GODWIT_HTTP__BACKUP_TOKENS_FILE", "/backup-token/tokens")})
            self.assertEqual(list(below(manifest.find("CronJob"), "secretName")), ["godwit-backup-token"])
            self.assertNotIn('"keys"', json.dumps(manifest.set))
        self.assertNotIn("godwit-backup-token", helm.generated_secrets(render(backup=SCHEDULED | {"tokenSecret": "mine"})))

    def test_only_turning_backups_on_restarts_the_pods(self):
        changed = {"schedule": "1 2 * * *", "suspend": True, "repository": "s3:b", "keep": {"last": 1}}
        self.assertEqual(render(backup=SCHEDULED).set, render(backup=SCHEDULED | changed).set)

    def test_another_repository_gets_another_job_and_another_schedule_does_not(self):
        first, later, elsewhere = (repository_job(render(backup=SCHEDULED | values))
                                   for values in ({}, {"schedule": "@daily"}, {"repository": "s3:b"}))
        self.assertEqual(first, later)
        self.assertNotEqual(first["metadata"]["name"], elsewhere["metadata"]["name"])
        self.assertNotIn("app", pod_of(first)["metadata"]["labels"])

    def test_its_pods_pass_the_network_policy_and_nothing_takes_them_for_nodes(self):
        manifest = render(**RESTORING | {"backup": SCHEDULED}, edge={"enabled": True}, metrics={"podMonitor": {"enabled": True}},
                          networkPolicy={"adminFrom": [{"ipBlock": {"cidr": "192.0.2.0/24"}}]})
        backup, restore = (pod_of(one)["metadata"]["labels"] for one in (manifest.find("CronJob"), manifest.find("Job", "godwit-restore")))
        policy = manifest.find("NetworkPolicy")["spec"]
        self.assertEqual([any(one.items() <= backup.items() for one in below(rule, "matchLabels")) for rule in policy["ingress"]],
                         [False, False, True])
        selectors = [policy["podSelector"]["matchLabels"], *below(manifest.all("Service"), "selector"),
                     *below([one for one in manifest.documents if one["kind"] != "NetworkPolicy"], "matchLabels")]
        self.assertEqual([one for one in selectors for labels in (backup, restore) if one.items() <= labels.items()], [])
        self.assertNotIn("initContainers", pod_of(manifest.find("Deployment"))["spec"])

    def test_the_alert_knows_the_jobs_of_every_release(self):
        [pattern] = re.findall(r'job_name=~"(.*?)"', (TOP / "deploy/prometheus/alerts.yaml").read_text())
        manifests = [render(name, backup=SCHEDULED) for name in ODD_NAMES] + [render(backup=SCHEDULED, fullnameOverride="mq")]
        names = {manifest.find("CronJob")["metadata"]["name"] for manifest in manifests}
        self.assertEqual(len(names), len(manifests))
        for name in names:
            self.assertLessEqual(len(name), 52)
            self.assertTrue(re.fullmatch(pattern, f"{name}-29983700"), name)

    def test_the_job_speaks_tls_to_an_api_that_has_it(self):
        manifest = render(backup=SCHEDULED | {"node": {"caSecretName": "ca"}}, config={"http": {"certificate_file": "/a"}})
        found = variables(pod_of(manifest.find("CronJob"))["spec"]["containers"][0])
        self.assertEqual((found["BACKUP_URL"], found["BACKUP_NODE_CA_FILE"]), ("https://godwit-admin.mq.svc:9883", "/node-ca/ca.crt"))

    def test_the_example_of_the_readme_reaches_the_job(self):
        values = re.search(r"## Backups\n.*?```yaml\n(.*?)```", (CHART / "README.md").read_text(), re.DOTALL)[1]
        pod = pod_of(helm.render(values).find("CronJob"))["spec"]
        self.assertEqual(variables(pod["containers"][0])["BACKUP_KEEP"], "--keep-daily=14 --keep-last=8")
        self.assertEqual([sorted(one) for one in pod["volumes"] if one["name"] == "restic-scratch"], [["ephemeral", "name"]])

    def test_no_node_founds_an_empty_cluster_while_the_values_name_a_snapshot(self):
        for founding in ("once", "always", "never"):
            self.assertEqual(variables(render(**RESTORING, cluster={"founding": founding}).container)["GODWIT_CLUSTER__MAY_FOUND"], "false")

    def test_the_kubelet_replaces_nothing_in_the_scripts(self):
        for name in ("backups", "match_backup", "prepare_restore", "restore_once"):
            self.assertNotRegex((CHART / "files" / f"{name}.sh").read_text(), r"\$\$|\$\([A-Z_]+\)")

    def test_what_cannot_work_is_explained(self):
        for values, words in (({"backup": {"schedule": "@daily"}}, "need backup.repository"),
                              ({"restore": {"snapshot": "latest"}}, "need backup.repository"),
                              ({"backup": SCHEDULED | {"image": None}}, "reset-then-reuse-values"),
                              ({"backup": None, "restore": {"snapshot": "latest"}}, "reset-then-reuse-values"),
                              ({"backup": SCHEDULED, "image": {"tag": "0.3.0"}}, "0.4.0 or later"),
                              ({"backup": SCHEDULED, "config": {"storage": {"enabled": False}}}, "no store"),
                              ({"backup": SCHEDULED | {"node": {"caSecretName": "a"}}}, "needs config.http.certificate_file"),
                              ({"backup": SCHEDULED | {"schedule": "hourly"}}, "schedule.*pattern"),
                              ({"backup": SCHEDULED | {"repository": "/scratch/lost-with-the-pod"}}, "repository.*pattern"),
                              ({"backup": SCHEDULED | {"keep": {"days": 1}}}, "days.*not allowed"),
                              (RESTORING | {"restore": {"snapshot": "newest"}}, "snapshot.*pattern")):
            with self.subTest(values), self.assertRaisesRegex(helm.Refused, words):
                render(**values)


class Containers(BackupSite):
    """The commands of the containers run on this machine, with the paths of their volumes replaced."""

    def setUp(self):
        super().setUp()
        self.api = self.enterContext(ApiStandIn(self.new_folder()))
        self.account = self.api.account_variables()
        self.backup = REPOSITORY | {"repository": s3().repository(self.path)}
        self.values = RESTORING | {"backup": self.backup, "config": {"storage": {"shards": 4}}}

    def begin(self, container, **given):
        own = {name: value for name, value in variables(container).items() if value is not None and not value.startswith("/")}
        return self.launch(*container["command"], **own | self.account | given)

    def back_up(self):
        """Returns the data, and the id of its cluster."""
        node = self.start_alone()
        data = Data(self, node)
        manifest = render(backup=self.backup | {"schedule": "@daily"})
        [init], [container] = (pod_of(one)["spec"]["containers"] for one in (repository_job(manifest), manifest.find("CronJob")))
        self.finish(self.begin(init))
        self.finish(self.begin(container, BACKUP_URL=f"http://{HOST}:{node.ports.http}"), words="(?s)mq/godwit is stored.*keep 24 latest")
        return data, re.search(r"cluster (\w+)", (node.folder / "FORMAT").read_text())[1]

    def check(self, values, exit_code=0, words="", release="godwit", **given):
        [container] = pod_of(render(release, **self.values | values).find("Job", f"{release}-restore"))["spec"]["containers"]
        return self.finish(self.begin(container, CANDIDATES=self.new_folder(), **given), exit_code, words)

    def test_the_hook_gives_the_cluster_the_id_of_a_snapshot_that_fits(self):
        _, cluster = self.back_up()
        for shards in ({}, {"shards": 6}, {"shards": 2}):
            self.check({"config": {"storage": shards}}, 1, "Set config.storage.shards=4")
        self.check({}, 1, "wrong password", RESTIC_PASSWORD="another")
        self.check({}, 1, "The Secret godwit-cluster has another id", CLUSTER_ID="0" * 32)
        self.check({}, 1, "(?s)mq/godwit .*no snapshot latest of mq/godwit-b", "godwit-b")
        self.check({"cluster": {"existingSecret": "mine"}}, CLUSTER_ID=cluster.upper())
        self.assertEqual(self.api.secrets, {})
        said = self.check({"restore": {"snapshot": "latest", "from": "mq/godwit"}, "config": None,
                           "extraEnv": [{"name": "GODWIT_STORAGE__SHARDS", "value": "8"}]}, release="godwit-b")
        self.assertEqual(self.api.secrets, {"godwit-b-cluster": {"id": cluster}})
        self.assertNotIn(cluster, said)

    def test_only_the_first_pod_restores_and_a_killed_restore_begins_again(self):
        data, _ = self.back_up()
        node = self.make_alone()
        volume = self.new_folder()
        container = pod_of(render(**self.values | {"config": {"storage": {"shards": 8}}}).set)["spec"]["initContainers"][-1]
        first = {"DATA": volume, "POD_NAME": "godwit-0"}
        self.finish(self.begin(container, **first | {"POD_NAME": "godwit-1"}))
        self.finish(self.begin(container, **first, RESTORED="true"))
        self.assertEqual(list(volume.iterdir()), [])

        # The first dump is for the header. The second one stands still before its end.
        unwrap = self.wrap("restic", """case "$*" in *dump*) ;; *) real "$@"; exit ;; esac
                                        real "$@" | head -c -20
                                        mkdir "$BACKUP_FOLDER/dumped" || exec sleep 600""")
        killed = self.begin(container, **first)
        self.wait(lambda: (volume / "restoring" / "FORMAT").exists(), "a part of the store")
        os.killpg(killed.pid, 9)
        killed.wait()
        self.assertEqual((os.listdir(volume), self.api.restored), (["restoring"], {}))
        unwrap()

        self.finish(self.begin(container, **first, NOTE="forbidden"), 1, "The node waits")
        self.finish(self.begin(container, **first, RESTIC_PASSWORD="not needed"), words="stays as it is")
        self.assertEqual((os.listdir(volume), self.api.restored), (["node"], {"restored": "true"}))
        (volume / "node").rename(node.folder)
        node.command = with_settings(node.command, {"storage.shards": 8})
        node.start()
        self.wait_until_ready(node)
        data.check_all(node)


class Installation(unittest.TestCase):
    def setUp(self):
        self.api = self.enterContext(ApiStandIn(scratch()))

    def assert_refused(self, values, words):
        with self.assertRaisesRegex(helm.Refused, words):
            self.api.dry_run(json.dumps(values))

    def test_a_release_that_exists_gets_only_the_new_token(self):
        self.api.hold(render())
        self.assert_refused({"backup": SCHEDULED}, "The Secret keys is missing")
        self.api.secrets["keys"] = {"password": "a"}
        self.assert_refused({"backup": SCHEDULED}, "lacks the key RESTIC_PASSWORD")
        self.api.secrets |= KEYS
        self.assertEqual(list(helm.candidates(self.api.dry_run(json.dumps({"backup": SCHEDULED}))[0])), ["godwit-backup-token"])
        self.assert_refused(RESTORING, "Only a new installation restores")

    def test_a_restored_release_may_keep_its_snapshot_but_gets_no_other(self):
        self.api.secrets |= KEYS
        self.api.hold(render(**RESTORING))
        self.assertNotIn("godwit-restore", [one["metadata"]["name"] for one in self.api.dry_run(json.dumps(RESTORING))[0].all("Job")])
        self.assert_refused(RESTORING | {"restore": {"snapshot": "abcdef12"}}, "Only a new installation restores")


if __name__ == "__main__":
    unittest.main()
