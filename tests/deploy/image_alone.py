"""Checks the size of the image and runs it as `docker run` does. image.py builds it and calls this."""

import gzip
import json
import os
import pathlib
import shlex
import signal
import subprocess
import sys
import tarfile
import tempfile
import unittest

from kit.broker import DEADLINE_SECONDS, wait_until

COMPRESSED_BYTES_MAX = 60_000_000
FIRST_USER = "GODWIT_ACCESS__FIRST_USER=ann:secret"
OUTSIDE = "192.0.2.1"  # The container has this address in its own network namespace.
CONTAINER = f"""
ip link set lo up && ip address add {OUTSIDE} dev lo
mount --bind -o ro "$0" "$0" && mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev"
mount --bind . "$0/data"
exec "$@"
"""


class ImageAlone(unittest.TestCase):
    def setUp(self):
        self.root = os.environ["GODWIT_IMAGE_ROOT"]
        self.archive = self.enterContext(tarfile.open(os.environ["GODWIT_IMAGE_ARCHIVE"]))
        self.manifest = json.load(self.archive.extractfile("manifest.json"))[0]
        self.config = json.load(self.archive.extractfile(self.manifest["Config"]))["config"]
        self.data = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data.chmod(0o777)
        self.log = pathlib.Path(self.enterContext(tempfile.NamedTemporaryFile()).name)
        self.in_image = ["chroot", f"--userspec={self.config['User']}", self.root, "env", "-i", *self.config["Env"]]

    def start(self, *variables, arguments=None):
        with self.log.open("w") as log:
            self.container = self.enterContext(subprocess.Popen(
                ["unshare", "--net", "--mount", "--pid", "--fork", "sh", "-ec", CONTAINER, self.root, *self.in_image,
                 *variables, *self.config["Entrypoint"], *(arguments or self.config["Cmd"])],
                cwd=self.data, stderr=log, start_new_session=True))
        self.addCleanup(lambda: self.container.poll() is None and os.killpg(self.container.pid, signal.SIGKILL))
        wait_until(lambda: "event=ready" in self.log.read_text() or self.container.poll() is not None, "the start")

    def start_with_file(self, text):
        (self.data / "godwit.toml").write_text(text)
        self.start(FIRST_USER, arguments=["serve", "--config", "/data/godwit.toml", "--directory", "/data/node"])

    def execute(self, command):
        self.assertIsNone(self.container.poll(), self.log.read_text())
        spaces = f"/proc/{self.container.pid}/ns"
        return subprocess.run(
            ["nsenter", f"--net={spaces}/net", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children",
             *self.in_image, "sh", "-c", command],
            capture_output=True, text=True, timeout=DEADLINE_SECONDS, check=False)

    def publishes(self, flags):
        return self.execute(f"godwit pub -t a -m b -q 1 {flags}").returncode == 0

    def health(self):
        done = self.execute(shlex.join(self.config["Healthcheck"]["Test"][1:]))
        return done.returncode, done.stdout.strip()

    def test_it_is_small(self):
        size = sum(len(gzip.compress(self.archive.extractfile(layer).read(), 6)) for layer in self.manifest["Layers"])
        print(f"{size / 1e6:.1f} MB compressed", end=" ", file=sys.stderr)
        self.assertLessEqual(size, COMPRESSED_BYTES_MAX)

    def test_one_variable_lets_one_user_in_from_outside(self):
        self.start(FIRST_USER)
        self.assertTrue(self.publishes(f"-h {OUTSIDE} -u ann -P secret"))
        self.assertFalse(self.publishes(f"-h {OUTSIDE}"))
        self.assertEqual(self.execute("sleep 0 && curl --version && godwit version").returncode, 0)

    def test_without_a_user_it_ends_and_names_the_variable(self):
        self.start()
        self.assertEqual(self.container.poll(), 2)
        self.assertIn("GODWIT_ACCESS__FIRST_USER=NAME:PASSWORD", self.log.read_text())

    def test_a_broker_that_hangs_is_unhealthy(self):
        self.start(FIRST_USER)
        self.assertEqual(self.health(), (0, "ok"))
        os.killpg(self.container.pid, signal.SIGSTOP)
        self.assertEqual(self.health(), (1, ""))

    def test_a_file_decides_about_listener_and_health_check(self):
        self.start_with_file('listener.tcp.bind = "127.0.0.1:1884"\nhttp.bind = "*:9999"\n')
        self.assertTrue(self.publishes("-h 127.0.0.1 -p 1884 -u ann -P secret"))
        self.assertFalse(self.publishes(f"-h {OUTSIDE} -u ann -P secret"))
        self.assertEqual(self.health(), (0, "ok"))

    def test_anonymous_clients_stay_on_loopback_and_http_may_be_off(self):
        self.start(arguments=["serve", "--allow-anonymous", "--http-bind", "off"])
        self.assertTrue(self.publishes("-h 127.0.0.1"))
        self.assertFalse(self.publishes(f"-h {OUTSIDE}"))
        self.assertIn("event=default_bind_unused", self.log.read_text())
        self.assertEqual(self.health()[0], 0)

    def test_a_reload_does_not_open_the_port_to_anonymous_clients(self):
        self.start_with_file("")
        (self.data / "godwit.toml").write_text("access.allow_anonymous = true\n")
        self.execute("godwit ctl config reload --directory /data/node")
        wait_until(lambda: "event=reload_refused" in self.log.read_text(), "the refusal")
        self.assertFalse(self.publishes(f"-h {OUTSIDE}"))


if __name__ == "__main__":
    unittest.main()
