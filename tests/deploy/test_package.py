"""The Debian package is installed, upgraded, rolled back and purged under a real systemd."""

import json
import pathlib
import re
import shutil
import unittest

import changelog
import machine
from built import output_of, package, scratch
from kit.broker import wait_until
from kit.released import first_release

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent
CONFIG = "/etc/godwit/godwit.toml"
LOGIN = "-u alice -P secret"
AMQP_RECEIVER = """
import proton.utils
connection = proton.utils.BlockingConnection("127.0.0.1")
print(connection.create_receiver("kept").receive().body)
connection.close()
"""
BRIDGE = """
[[connector]]
name = "far"
url = "mqtt://localhost:1884"
out = ["kept"]
pause_seconds_max = 1
"""


def package_of_first_release():
    """Builds a package of 0.1.0, which had none, and whose program does not notify systemd."""
    root = scratch() / "root"
    output_of("dpkg-deb", "--raw-extract", package(), root)
    (root / "usr/bin/godwit").write_bytes(first_release())
    (root / "DEBIAN/md5sums").unlink()
    output_of("sed", "-i", "s/^Version: .*/Version: 0.1.0/", root / "DEBIAN/control")
    output_of("sed", "-i", "s/^Type=notify/Type=exec/; /^WatchdogSec/d; /^Environment=GODWIT_/d",
              *root.rglob("godwit.service"))
    old = root.with_name("godwit_0.1.0.deb")
    output_of("dpkg-deb", "-Znone", "--build", root, old)
    return old


class Made(unittest.TestCase):
    @unittest.skipUnless(shutil.which("lintian"), "lintian is not installed")
    def test_lintian_finds_nothing(self):
        output_of("lintian", "--fail-on", "error,warning", package())

    def test_it_is_built_with_the_libraries_of_the_list(self):
        listed = (TOP / "deploy/packages.txt").read_text().split("[run]")[0]
        listed = listed.replace("libc6-dev", "")  # No package names what build-essential brings.
        control = (TOP / "deploy/debian/control").read_text()
        self.assertCountEqual(*(re.findall(r"\S+-dev\b", text) for text in (listed, control)))


@unittest.skipIf(machine.why_not(), machine.why_not())
class Installed(unittest.TestCase):
    def setUp(self):
        self.machine = self.enterContext(machine.booted())
        self.sh = self.machine.run

    def install(self, file):
        return self.sh(f"apt-get install -y --allow-downgrades {self.machine.put(file)}")

    def unit(self, name):
        return self.sh(f"systemctl show --value --property={name} godwit")

    def wait_for(self, script):
        wait_until(lambda: self.machine.succeeds(script), f"`{script}`")

    def ready_version(self):
        self.wait_for("curl -sf http://127.0.0.1:9883/readyz")
        return json.loads(self.sh("curl -sf http://127.0.0.1:9883/version"))["version"]

    def add_user(self):
        self.sh("echo secret | godwit passwd /etc/godwit/passwords alice --stdin")
        self.sh("systemctl reload godwit")
        self.wait_for(f"godwit pub {LOGIN} -t hello -n")

    def retained(self):
        return self.sh(f"godwit sub {LOGIN} -t kept -C 1")

    def test_it_serves_keeps_its_data_when_removed_and_leaves_nothing_when_purged(self):
        self.assertIn("godwit passwd /etc/godwit/passwords", self.install(package()))
        self.assertEqual((self.unit("SubState"), self.unit("UnitFileState")), ("running", "enabled"))
        self.sh("curl -sf http://127.0.0.1:9883/livez")
        self.ready_version()
        self.assertFalse(self.machine.succeeds("godwit pub -t anonymous -n"))
        self.add_user()
        self.sh(f"godwit pub {LOGIN} -t kept -m whole -q 1 -r")
        self.check_confinement()
        self.check_refused_reload()

        self.sh("dpkg --remove godwit")
        self.assertEqual(self.unit("ActiveState"), "inactive")
        self.install(package())
        self.ready_version()
        self.assertEqual(self.retained(), "whole")

        self.sh("dpkg --purge godwit")
        # The upper layers hold every file that was written since the boot.
        self.assertEqual(self.sh("find /.layers -iname '*godwit*' ! -type c"), "")
        self.assertNotIn("godwit", self.sh("cat /etc/passwd /etc/group /var/lib/dpkg/statoverride"))
        self.assertNotIn("godwit", self.sh("systemctl list-units --all"))

    def check_confinement(self):
        pid = self.unit("MainPID")
        status = self.sh(f"cat /proc/{pid}/status")
        for line in (f"Uid:\t{self.sh('id -u godwit')}\t", "NoNewPrivs:\t1", "Seccomp:\t2",
                     "CapBnd:\t0000000000000400"):
            self.assertIn(line, status)
        self.assertIn("Read-only", self.machine.attempt(f"touch /proc/{pid}/root{CONFIG}")[1])
        self.assertEqual(
            self.sh("stat -c %U:%G:%a /etc/godwit /etc/godwit/passwords /var/lib/godwit").split(),
            ["root:godwit:750", "root:godwit:640", "godwit:godwit:700"])
        self.sh("systemd-analyze security --offline=yes --threshold=20 godwit.service")

    def check_refused_reload(self):
        pid = self.unit("MainPID")
        self.sh(f"echo 'colour = 1' >>{CONFIG}")
        self.assertFalse(self.machine.succeeds("systemctl reload godwit"))
        self.assertEqual((self.unit("SubState"), self.unit("MainPID")), ("running", pid))
        self.sh(f"sed -i /colour/d {CONFIG}")

    def test_an_upgrade_from_the_first_release_and_the_way_back(self):
        old = package_of_first_release()
        self.install(old)
        if not self.machine.succeeds("godwit version"):
            self.skipTest("the released program is built for another system")
        self.assertEqual(self.ready_version(), "0.1.0")
        self.add_user()
        self.sh(f"echo '# mine' >>{CONFIG}; godwit pub {LOGIN} -t kept -m old -q 1 -r")
        session = f"godwit sub {LOGIN} -i device -c -q 1 -C 1"
        self.sh(f"godwit pub {LOGIN} -t queue -m first -r; {session} -t queue")
        self.sh(f"godwit pub {LOGIN} -t queue -m waits -q 1")
        self.sh("systemctl stop godwit; cp -a /var/lib/godwit /srv/copy; systemctl start godwit")

        self.install(package())
        self.assertEqual(self.ready_version(), changelog.newest(TOP).version)
        self.assertEqual((self.unit("Type"), self.sh(f"tail -n 1 {CONFIG}")), ("notify", "# mine"))
        self.assertEqual(self.retained(), "old")
        self.assertEqual(self.sh(f"{session} -t other"), "waits")
        self.sh(f"godwit pub {LOGIN} -t kept -m new -q 1 -r")

        self.sh("systemctl stop godwit; mv /var/lib/godwit /srv/new; cp -a /srv/copy /var/lib/godwit")
        self.install(old)
        self.assertEqual((self.ready_version(), self.retained()), ("0.1.0", "old"))

    def test_coap_and_the_amqp_process_work_in_the_sandbox_of_the_unit(self):
        self.install(package())
        self.sh(f"sed -i '/^password_file/a allow_anonymous = true' {CONFIG}")
        self.sh(f"printf '[listener.coap]\\n[listener.amqp]\\n' >>{CONFIG}; systemctl restart godwit")
        self.ready_version()
        self.sh("coap-client-notls -m put -e whole coap://127.0.0.1/ps/kept")
        self.assertIn("whole", self.sh(f"/usr/bin/python3 -c '{AMQP_RECEIVER}'"))
        node = self.unit("MainPID")
        filters = [int(self.sh(f"grep Seccomp_filters /proc/{pid}/status").split()[1])
                   for pid in (node, self.sh(f"pgrep --parent {node}"))]
        self.assertLess(*filters)
        self.sh("systemctl stop godwit")
        self.assertEqual(self.unit("Result"), "success")

    def test_a_connector_dials_out_of_the_sandbox_of_the_unit(self):
        self.install(package())
        self.sh("systemd-run godwit serve --development --bind localhost:1884 --http-bind off")
        self.sh(f"echo '{BRIDGE}' >>{CONFIG}")
        self.add_user()
        self.wait_for("curl -sf http://127.0.0.1:9883/metrics | grep '^godwit_connector_up.* 1'")
        self.sh(f"godwit pub {LOGIN} -t kept -m whole -q 1 -r")
        self.assertEqual(self.sh("godwit sub -p 1884 -t kept -C 1"), "whole")

    def test_a_taken_port_leaves_apt_whole_and_is_explained(self):
        self.sh("""cd /run/systemd/system
                   printf '[Socket]\\nListenStream=127.0.0.1:1883\\n' >other.socket
                   printf '[Service]\\nExecStart=/bin/true\\n' >other.service
                   systemctl start other.socket""")
        said = self.install(package())
        for part in ("127.0.0.1:1883", 'bind = "localhost:1884"', CONFIG, "systemctl restart godwit"):
            self.assertIn(part, said)
        self.assertEqual((self.unit("ActiveState"), self.unit("NRestarts")), ("failed", "0"))
        self.sh(f"sed -i s/localhost:1883/localhost:1884/ {CONFIG}; systemctl restart godwit")
        self.ready_version()

    def test_the_watchdog_replaces_a_broker_that_stands_still(self):
        self.sh("""mkdir /run/systemd/system/godwit.service.d && cd /run/systemd/system/godwit.service.d
                   printf '[Unit]\\nStartLimitIntervalSec=0\\n' >quick.conf
                   printf '[Service]\\nWatchdogSec=1\\nWatchdogSignal=KILL\\nRestartSec=0\\n' >>quick.conf""")
        self.install(package())
        self.wait_for("systemctl kill --signal=STOP godwit")
        self.wait_for("journalctl --unit=godwit | grep 'Watchdog timeout'")
        # On a busy machine this short watchdog also fires by itself, so the test may have stopped
        # the restarted broker.
        self.wait_for("systemctl kill --signal=CONT godwit; curl -sf http://127.0.0.1:9883/livez")


if __name__ == "__main__":
    unittest.main()
