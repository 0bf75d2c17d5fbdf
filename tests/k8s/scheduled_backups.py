"""Follows the manual's page about scheduled backups, with SeaweedFS in the sandbox."""

import base64
import json
import re
import shlex

from deploy.backup_page import blocks_of
from deploy.s3_server import KEYS, S3Server
from helm_release import CHART, CURRENT, REPOSITORY, RESTIC, ids_of
from k8s.kube.network import ROUTER
from k8s.kube.processes import run, wait_until
from kit.members import KEPT
from kit.raw_client import RawClient
from trial import expose

VALUES = {"image": {"repository": REPOSITORY, "tag": CURRENT}, "resources": {"requests": {"cpu": "100m"}},
          "config": {"storage": {"shards": 8}}, "preStopSeconds": 0,
          "backup": {"image": {"repository": REPOSITORY, "tag": RESTIC}, "caSecretName": "s3-ca"}}
DEVICES, MESSAGES = 40, 25
METER = {"user_name": "meter", "password": b"a stored password"}


class ScheduledBackups:
    """These are tests of installations.Chart."""

    def shell(self, block):
        namespace = self.release.namespace
        return run("env", *(f"{name}={value}" for name, value in KEYS.items()), f"HELM_NAMESPACE={namespace}", "sh", "-ec",
                   f'cd "$0"; kubectl() {{ command kubectl --namespace {namespace} "$@"; }}\n'
                   + block.replace("deploy/helm", shlex.quote(str(CHART))), self.folder)

    def prepare_namespace(self, s3):
        self.release.kubectl("create", "secret", "generic", "s3-ca", f"--from-file=ca.crt={s3.ca_file}")
        self.ports = [expose(self.release, ordinal) for ordinal in range(3)]

    def connected(self, ordinal, client_id, **flags):
        """A Service takes a moment to lead to a new pod."""
        def attempt():
            try:
                client = self.enterContext(RawClient(self.ports[ordinal]))
                answer = client.connect(client_id, **METER, **flags)
            except (OSError, AssertionError):
                return False
            found.append((client, answer))
            return answer.reason == 0

        found = []
        wait_until(attempt, f"a connection of {client_id}")
        return found[-1]

    def publish_to_absent_devices(self):
        self.release.kubectl("exec", "-i", "godwit-0", "--", "godwit", "ctl", "users", "set", "meter", "--stdin",
                             given=METER["password"].decode())
        for device in range(DEVICES):
            client, _ = self.connected(device % 3, f"device-{device}", **KEPT)
            client.subscribe(f"orders/{device}", qos=2)
            client.disconnect()
        publisher, _ = self.connected(1, "publisher")
        for device in range(DEVICES):
            for number in range(MESSAGES):
                self.assertEqual(publisher.publish(f"orders/{device}", b"%d" % number, qos=1 + device % 2), 0)
            self.assertEqual(publisher.publish(f"states/{device}", b"state %d" % device, qos=1, retain=True), 0)

    def expect_orders(self, count):
        for device in range(DEVICES):
            client, answer = self.connected(device % 3, f"device-{device}", **KEPT)
            self.assertTrue(answer.session_present)
            self.assertEqual([client.receive_message().payload for _ in range(count)], [b"%d" % number for number in range(count)])
            client.expect_silence()
            client.disconnect()

    def expect_states(self):
        client, _ = self.connected(0, "reader")
        client.subscribe("states/#", qos=1)
        self.assertEqual({one.topic: one.payload for one in (client.receive_message() for _ in range(DEVICES))},
                         {f"states/{device}": b"state %d" % device for device in range(DEVICES)})

    def jobs(self):
        return self.cluster.api.items(f"/apis/batch/v1/namespaces/{self.release.namespace}/jobs", "app.kubernetes.io/component=backup")

    def wait_for_next_scheduled_backup(self):
        """Returns its log."""
        def succeeded():
            return [job["metadata"]["name"] for job in self.jobs() if job["status"].get("succeeded") and not ids_of([job]) & earlier]

        earlier = ids_of(self.jobs())
        wait_until(succeeded, "the CronJob to make a backup", seconds=400)
        return self.release.kubectl("logs", f"--selector=job-name={succeeded()[0]}", "--container=backup", "--tail=-1")

    def cluster_id(self):
        return base64.b64decode(self.release.kubectl("get", "secret", "godwit-cluster", "--output=jsonpath={.data.id}"))

    def test_a_deleted_cluster_comes_back_from_its_scheduled_backup_as_the_page_says(self):
        release, s3 = self.release, self.enterContext(S3Server(self.folder / "s3", ROUTER))
        secret, values, turn_on = blocks_of("On Kubernetes")
        remove, restore, finish = blocks_of("Restore on Kubernetes")
        (self.folder / "values.yaml").write_text(json.dumps(VALUES))
        (self.folder / "backup.yaml").write_text(re.sub(r"s3:\S+", s3.repository("godwit"), values).replace("17 *", "* *"))
        self.prepare_namespace(s3)
        self.follow(release.helm("install", CHART, "--values", self.folder / "values.yaml"))
        self.shell(secret + turn_on)
        self.publish_to_absent_devices()
        self.assertIn("was read back", self.wait_for_next_scheduled_backup())
        self.assertIn("Only a new installation", self.refusal_of(release.upgrade, {"restore.snapshot": "latest"}))
        first_id = self.cluster_id()

        self.shell(remove)
        self.assertEqual(release.kubectl("get", "statefulset,pvc,secret", "--output=name"), "secret/s3-ca\n")
        self.shell(restore)
        self.assertEqual(self.cluster_id(), first_id)
        self.expect_orders(MESSAGES)
        self.expect_states()

        # The values still name the snapshot, whose orders are all taken by now.
        first = release.pods()[:1]
        release.kubectl("delete", "pvc/data-godwit-0", "pod/godwit-0")
        release.wait_until_ready(without=first)
        self.assertIn("has had its restore", release.kubectl("logs", "godwit-0", "--container=restore"))
        self.expect_orders(0)
        self.shell(finish)
        self.assertNotIn("godwit-repository", json.dumps(release.pods()))
        self.assertIn("was read back", self.wait_for_next_scheduled_backup())
        self.expect_states()

    def test_a_scheduled_backup_that_cannot_be_read_founds_no_empty_cluster(self):
        release, s3 = self.release, self.enterContext(S3Server(self.folder / "s3", ROUTER))
        self.prepare_namespace(s3)
        self.shell(blocks_of("On Kubernetes")[0])
        values = {"backup.image.repository": REPOSITORY, "backup.image.tag": RESTIC, "backup.caSecretName": "s3-ca",
                  "backup.repository": s3.repository("godwit"), "backup.secretName": "godwit-repository", "preStopSeconds": 0}
        self.follow(release.install(values | {"backup.schedule": "* * * * *", "replicaCount": 1, "config.storage.shards": 8}))
        self.queue_message()
        self.wait_for_next_scheduled_backup()
        release.helm("uninstall", "--wait")
        values |= {"restore.snapshot": "latest"}
        self.assertIn("needs empty volumes", self.refusal_of(release.install, values))
        release.kubectl("delete", "pvc,secret", "--selector=app=godwit")
        self.assertIn("Set config.storage.shards=8", self.refusal_of(release.install, values))
        release.helm("uninstall")

        # The pods wait for this volume, so the repository breaks between the chart's check and the restore.
        release.install(values | {"replicaCount": 6, "config.storage.shards": 16,
                                  "extraVolumes": [{"name": "go", "configMap": {"name": "go"}}],
                                  "extraVolumeMounts": [{"name": "go", "mountPath": "/go"}]})
        damaged = s3.names("godwit/snapshots")
        for path in damaged:
            s3.damage(path)
        release.kubectl("create", "configmap", "go")
        wait_until(lambda: "Not all snapshots can be read" in release.describe(), "the restore to fail", seconds=400)
        wait_until(lambda: [(view.get("waits_for") or {}).get("reason") for view in release.views()[:3]] == [None, "silent", "silent"],
                   "the other pods to wait for the first")
        for path in damaged:
            s3.damage(path)  # This flips the bit back.
        release.wait_until_ready(6)
        release.wait_for_copies(3)
        self.expect_message(5)
