"""The script of scheduled backups runs with real nodes, restic and S3, and with what can go wrong with each."""

import http.server
import os
import re
import signal
import threading
import unittest
import urllib.request

import conda_tools
from backup_site import SCRIPT, BackupSite, s3
from kit.certificates import Authority
from kit.members import Data, lose_disk
from kit.raw_client import RawClient
from kit.reserved_ports import HOST, reserve_ports
from s3_server import READ_ONLY_KEYS, from_conda


class CuttingRelay(http.server.BaseHTTPRequestHandler):
    """Passes requests on to a node. After the first bytes of a backup, it says that there are no more."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        if self.server.has_cut:
            return self.send_error(410)
        request = urllib.request.Request(self.server.url + self.path, body, dict(self.headers), method="POST")
        with urllib.request.urlopen(request) as answer:
            text = answer.read()
        self.server.has_cut = text.startswith(b"godwit backup")
        text = text[:-20] if self.server.has_cut else text
        self.send_response(200)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        return self.wfile.write(text)

    def log_message(self, *_):
        pass


class WithRepository(BackupSite):
    def setUp(self):
        super().setUp()
        self.init(words="(?s)created restic repository.*is ready")


class DebiansRestic(WithRepository):
    def restore(self, snapshot, node, exit_code=0, words="", **variables):
        return self.finish(self.launch(SCRIPT, "restore", snapshot, node.folder, **variables), exit_code, words)

    def test_a_backup_is_encrypted_and_keys_that_only_read_restore_it(self):
        node = self.start_alone()
        data = Data(self, node)
        said = self.save(node, words="is stored, and was read back")
        cluster = re.search(r"cluster (\w+)", (node.folder / "FORMAT").read_text())[1]
        self.assertNotIn(cluster, said + self.finish(self.launch(SCRIPT, "list"), words="1 snapshots"))
        self.assertEqual(self.finish(self.launch(SCRIPT, "identify", "latest")).split(), [*self.snapshots(), cluster, "4"])
        self.assertNotIn(b"queued/data-1", b"".join(map(s3().read, self.objects("data"))))
        lose_disk(node)
        self.restore("latest", node, **READ_ONLY_KEYS)
        node.start()
        self.wait_until_ready(node)
        data.check_all(node)

    def test_old_snapshots_go_but_not_those_of_other_names_or_programs(self):
        one, other = self.start_alone(), self.start_alone()
        self.save(other, BACKUP_NAME="b/godwit")
        self.restic("backup", "--quiet", "--host", "a/godwit", self.folder / "tokens")
        untouched = self.snapshots()
        made = []
        for number in range(3):
            # Each pod has another folder and host name.
            (self.folder / str(number)).mkdir()
            said = self.save(one, BACKUP_NAME="a/godwit", BACKUP_KEEP="--keep-last=2", BACKUP_FOLDER=self.folder / str(number))
            made += re.findall(r"The snapshot (\w+) of", said)
        self.assertEqual(self.snapshots(), untouched + made[1:])
        self.assertIn(untouched[0], self.finish(self.launch(SCRIPT, "identify", "latest", BACKUP_NAME="b/godwit")))

    def test_clusters_that_share_a_repository_may_run_at_once(self):
        nodes = {name: self.start_alone() for name in "abc"}
        for _ in range(2):
            for run in [self.begin_saving(node, BACKUP_NAME=name, BACKUP_KEEP="--keep-last=1", BACKUP_FOLDER=self.new_folder())
                        for name, node in nodes.items()]:
                self.finish(run)
        self.assertEqual([len(self.snapshots(name)) for name in nodes], [1, 1, 1])
        self.restic("check", "--read-data")

    def test_no_backup_and_no_restore_creates_a_repository(self):
        absent = {"RESTIC_REPOSITORY": s3().repository(f"{self.path}/absent")}
        self.save(self.start_alone(), 1, "There is no repository", **absent)
        self.restore("latest", self.make_alone(), 1, "There is no repository", **absent)
        self.init(1, "cannot be created", **absent | READ_ONLY_KEYS)
        self.assertEqual(self.objects("absent"), [])

    def test_a_repository_that_exists_or_cannot_be_opened_is_not_made_anew(self):
        before = self.objects("keys"), s3().read(f"{self.path}/config")
        self.init()
        nobody = self.variables["RESTIC_REPOSITORY"].replace(f":{s3().port}/", f":{reserve_ports(1)[0]}/")
        no_bucket = self.variables["RESTIC_REPOSITORY"].replace("/backups/", "/misspelt/")
        briefly = {"BACKUP_ANSWER_SECONDS": "8"}  # Later versions try these again for a quarter of an hour.
        for variables, words in (({"RESTIC_PASSWORD": "another"}, "wrong password"),
                                 ({"AWS_SECRET_ACCESS_KEY": "another"} | briefly, ""),
                                 ({"RESTIC_CACERT": Authority(self.folder).certificate} | briefly, ""),
                                 ({"RESTIC_REPOSITORY": no_bucket} | briefly, ""),
                                 ({"RESTIC_REPOSITORY": nobody} | briefly, "")):
            with self.subTest(variables):
                self.init(1, f"(?s){words}.*The repository cannot be opened", **variables)
        self.assertEqual((self.objects("keys"), s3().read(f"{self.path}/config")), before)

    def test_a_server_that_stands_still_ends_the_run(self):
        node = self.start_alone()
        s3().process.send_signal(signal.SIGSTOP)
        try:
            self.save(node, 1, "cannot be opened", BACKUP_ANSWER_SECONDS="2")
        finally:
            s3().process.send_signal(signal.SIGCONT)
        self.assertEqual(node.metric("godwit_backups_total"), 0)

    def test_a_failed_upload_removes_nothing(self):
        node = self.start_alone()
        self.save(node)
        before = self.snapshots()
        self.save(node, 1, "The upload has failed", BACKUP_KEEP="--keep-last=1", **READ_ONLY_KEYS)
        self.assertEqual(self.snapshots(), before)

    def test_a_cut_backup_is_not_uploaded(self):
        node = self.start_alone()
        relay = self.enterContext(http.server.HTTPServer((HOST, 0), CuttingRelay))
        relay.url, relay.has_cut = f"http://{HOST}:{node.ports.http}", False
        threading.Thread(target=relay.serve_forever, args=(0.05,)).start()
        self.addCleanup(relay.shutdown)
        self.save(node, 1, "(?s)not whole.*nothing is uploaded", BACKUP_URL=f"http://{HOST}:{relay.server_port}")
        self.assertTrue(relay.has_cut)
        self.assertEqual(self.objects("data") + self.objects("snapshots"), [])

    def test_damaged_data_restores_nothing_and_lets_no_old_snapshot_go(self):
        node, new = self.start_alone(), self.make_alone()
        with RawClient(node.ports.mqtt) as client:
            client.connect("large")
            self.assertEqual(client.publish("large", os.urandom(100_000), 1, retain=True), 0)
        # Chance decides which chunks two backups share, unless they are the same file.
        self.wrap("godwit", f'real "$@" || exit; [ $1 != backup ] || {{ cp -n "$2" {self.folder}/first; cp {self.folder}/first "$2"; }}')
        self.save(node)
        s3().damage(max(self.objects("data"), key=lambda path: len(s3().read(path))))
        self.restore("latest", new, 1, "was not restored")
        self.assertFalse((new.folder / "FORMAT").exists())
        self.save(node, 1, "cannot be read back", BACKUP_KEEP="--keep-last=1")
        self.assertEqual(len(self.snapshots()), 2)

    def test_an_unreadable_snapshot_does_not_make_an_older_one_the_latest(self):
        node, new = self.start_alone(), self.make_alone()
        self.save(node)
        self.save(node)
        older, newer = self.snapshots()
        s3().damage(next(path for path in self.objects("snapshots") if f"/{newer}" in path))
        self.restore("latest", new, 1, "Not all snapshots can be read")
        self.restore(older, new)

    def test_a_snapshot_that_is_not_there_shows_those_that_are(self):
        self.save(self.start_alone(), BACKUP_NAME="mq/godwit")
        for snapshot, words in (("latest", "(?s)mq/godwit.*no snapshot latest of godwit"), ("0" * 8, "no snapshot 0+ "),
                                ("--help", "`latest`, or an id")):
            self.restore(snapshot, self.make_alone(), 1, words)

    def hold_lock(self, **variables):
        """Starts a backup of another program, which holds a lock while its input is open."""
        os.mkfifo(self.folder / "input")
        holder = self.launch("sh", "-c", 'exec restic --cacert "$RESTIC_CACERT" --no-cache backup --stdin <>"$0"',
                             self.folder / "input", **variables)
        self.wait(lambda: self.objects("locks"), "the lock")
        return holder

    def test_it_waits_for_a_lock_that_is_held_and_removes_one_that_is_stale(self):
        node = self.start_alone()
        self.save(node)
        holder = self.hold_lock()
        held = self.objects("locks")
        self.save(node, 1, "is stored, but old ones could not be removed", BACKUP_KEEP="--keep-last=1", BACKUP_LOCK_SECONDS="3")
        self.assertEqual((self.objects("locks"), len(self.snapshots())), (held, 2))
        waiting = self.begin_saving(node, BACKUP_KEEP="--keep-last=1")
        self.assertTrue(any("already locked" in line for line in waiting.stdout))
        holder.kill()
        holder.wait()
        self.finish(waiting)
        self.assertEqual((self.objects("locks"), len(self.snapshots())), ([], 1))

    def test_a_lock_that_ends_between_two_attempts_to_read_back_is_not_taken_for_damage(self):
        # Later versions of restic try twice in one run. Here two runs with one output stand for that.
        # `key passwd` holds an exclusive lock while it reads the new password.
        password, refusal = self.folder / "password", self.folder / "refusal"
        os.mkfifo(password)
        self.wrap("restic", f"""case "$*" in *" dump "*)
            real --cacert "$RESTIC_CACERT" key passwd --new-password-file {password} >/dev/null &
            {{ real "$@" 2>{refusal}; echo "$RESTIC_PASSWORD" >&3; }} 3>{password}
            wait
          esac
          real "$@" """)
        self.save(self.start_alone(), words="is stored, and was read back")
        self.assertIn("already locked exclusively", refusal.read_text())

    def test_a_node_that_has_begun_empty_leaves_the_good_snapshots_alone(self):
        node = self.start_alone()
        self.save(node)
        good = self.snapshots()
        lose_disk(node)
        node.start()
        self.wait_until_ready(node)
        self.save(node, 1, "those of another cluster", BACKUP_KEEP="--keep-last=1")
        self.save(node, BACKUP_KEEP="--keep-last=1", BACKUP_NAME="second")
        self.assertEqual(self.snapshots("godwit"), good)


class ChartsRestic(DebiansRestic):
    def restic_program(self):
        return from_conda(conda_tools.RESTIC, "restic")


class Cluster(WithRepository):
    def test_an_empty_cluster_with_the_same_id_is_refused_and_a_restored_one_goes_on(self):
        nodes = self.start_nodes(self.settings)
        data = Data(self, nodes[0])
        self.save(nodes[1])
        self.save(nodes[2], BACKUP_KEEP="--keep-last=1")
        good = self.snapshots()
        for node in nodes:
            lose_disk(node)
        self.start(*nodes)
        self.wait_until_whole(*nodes)
        self.save(nodes[0], 1, "has begun empty", BACKUP_KEEP="--keep-last=1")
        self.assertEqual(self.snapshots(), good)

        for node in nodes:
            lose_disk(node)
        self.finish(self.launch(SCRIPT, "restore", "latest", nodes[0].folder))
        self.start(*nodes)
        self.wait_until_whole(*nodes)
        self.save(nodes[2], BACKUP_KEEP="--keep-last=1")
        self.assertEqual([one in good for one in self.snapshots()], [False])
        data.check_all(nodes[1])

    def test_a_node_with_tls_is_asked_only_if_its_certificate_is_trusted(self):
        authority = Authority(self.folder)
        issued = authority.issue("node")
        self.settings |= {"http.certificate_file": issued.certificate, "http.key_file": issued.key}
        node = self.start_alone()
        url = f"https://{HOST}:{node.ports.http}"
        self.save(node, 1, "nothing is uploaded", BACKUP_URL=url)
        self.save(node, BACKUP_URL=url, BACKUP_NODE_CA_FILE=authority.certificate)


if __name__ == "__main__":
    unittest.main()
