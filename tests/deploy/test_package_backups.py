"""The timer of the package backs up and restores by the commands of the manual, under a real systemd."""

import re
import shutil
import unittest

import machine
import test_alerts
from backup_page import blocks_of
from built import package, scratch
from kit.broker import DEADLINE_SECONDS, wait_until
from s3_server import KEYS, S3Server

UNIT = "godwit-backup.service"
SESSION = "godwit sub -u alice -P secret -i meter -c -q 1 -t readings"


@unittest.skipIf(machine.why_not(), machine.why_not())
@unittest.skipUnless(shutil.which("restic") and shutil.which("prometheus-node-exporter"), "it needs restic and the node exporter")
class Timer(unittest.TestCase):
    def setUp(self):
        self.machine = self.enterContext(machine.booted())
        self.sh = self.machine.run
        self.install()
        self.s3 = self.enterContext(S3Server(scratch(), inside=("nsenter", f"--target={self.machine.pid}", "--net")))
        shutil.copy(self.s3.ca_file, self.machine.path("/etc/ssl/certs/s3.pem"))

    def install(self):
        self.sh(f"apt-get install -y --reinstall {self.machine.put(package())}")

    def show(self, unit, *names):
        return [self.sh(f"systemctl show --value --property={name} {unit}") for name in names]

    def wait_for(self, script):
        wait_until(lambda: self.machine.succeeds(script), f"`{script}`", 4 * DEADLINE_SECONDS)

    def follow(self, title):
        [block] = blocks_of(title)
        self.sh("".join(f"{name}={value}\n" for name, value in KEYS.items()) + re.sub(r"s3:\S+", self.s3.repository("godwit"), block))

    def expect_alerts(self, alerts):
        """The rules get what a real node exporter says about the unit."""
        self.wait_for("curl -sf 127.0.0.1:9100/metrics | grep -q godwit-backup")
        fleet = test_alerts.Fleet().add("a")
        samples = re.findall(r"(?m)^(node_systemd_unit_state)\{(.*)\} (\d)$", self.sh("curl -sf 127.0.0.1:9100/metrics"))
        fleet.add_exporter("machine").update({" ".join([name, *labels.replace('"', "").split(",")]): value
                                              for name, labels, value in samples if UNIT in labels})
        test_alerts.Alerts.expect(self, fleet, {6: alerts})

    def test_it_is_off_until_the_page_turns_it_on_and_the_page_restores(self):
        self.install()
        self.assertEqual(self.show("godwit-backup.timer", "UnitFileState", "ActiveState"), ["disabled", "inactive"])
        self.assertEqual(self.show(UNIT, "ExecMainStartTimestampMonotonic", "Result"), ["0", "success"])
        self.sh("echo secret | godwit passwd /etc/godwit/passwords alice --stdin; systemctl reload godwit")
        self.wait_for(f"{SESSION} -E")
        self.follow("With systemd")
        self.assertEqual(self.sh("stat -c %U:%a /etc/godwit/backup.env /etc/godwit/backup.token").split(), ["root:600"] * 2)
        self.sh(f"systemd-analyze security --offline=yes --threshold=20 {UNIT}")
        self.sh("dpkg --remove godwit")
        self.assertEqual(self.show("godwit-backup.timer", "ActiveState"), ["inactive"])
        self.install()
        self.assertEqual(self.show("godwit-backup.timer", "UnitFileState", "ActiveState"), ["enabled", "active"])

        self.sh("systemd-run prometheus-node-exporter --web.listen-address=127.0.0.1:9100 --collector.disable-defaults"
                " --collector.systemd --collector.systemd.private")
        self.sh("cp -p /etc/godwit/backup.env /root; echo RESTIC_PASSWORD=another >>/etc/godwit/backup.env")
        self.assertFalse(self.machine.succeeds(f"systemctl start {UNIT}"))
        self.wait_for(f"journalctl -u {UNIT} | grep 'wrong password'")
        self.expect_alerts(["BackupFailed job=exporter instance=machine"])

        self.sh("mv /root/backup.env /etc/godwit; godwit pub -u alice -P secret -q 1 -t readings -m 42")
        self.sh("""mkdir /run/systemd/system/godwit-backup.timer.d
                   printf '[Timer]\\nOnActiveSec=1\\nRandomizedDelaySec=0\\nAccuracySec=1\\n' >/run/systemd/system/godwit-backup.timer.d/soon.conf
                   systemctl daemon-reload; systemctl restart godwit-backup.timer""")
        self.wait_for(f"[ $(journalctl -u {UNIT} | grep -c 'was read back') -ge 2 ] && systemctl show {UNIT} | grep -x ActiveState=inactive")
        self.expect_alerts([])
        self.assertEqual(self.sh("ls -A /var/cache/godwit-backup/"), "")

        self.assertEqual(self.sh(f"{SESSION} -C 1"), "42")
        self.follow("Restore with systemd")
        self.wait_for("curl -sf 127.0.0.1:9883/readyz")
        self.assertEqual(self.sh(f"{SESSION} -C 1 -W 30"), "42")

        self.sh("rm -r /var/lib/godwit.former; dpkg --purge godwit")
        self.assertEqual(self.sh("find /.layers -iname '*godwit*' ! -type c"), "")


if __name__ == "__main__":
    unittest.main()
