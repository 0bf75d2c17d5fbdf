"""Runs three pods on one machine, as the manifest describes them."""

import concurrent.futures
import os
import pathlib
import secrets
import subprocess
import tempfile
import time
import unittest

from kit.broker import program
from kit.certificates import CLIENT, SERVER, Authority
from manifest import Manifest
from pods import READY_SECONDS, Pods, why_not

HERE = pathlib.Path(__file__).resolve().parent
TOP = HERE.parent.parent


def make_secrets(folder: pathlib.Path) -> dict:
    """Returns the three Secrets that the head of the manifest asks for."""
    names = ",".join(f"DNS:godwit-{number}.godwit-nodes" for number in range(5))
    Authority(folder).issue("node", names=names, usage=f"{SERVER},{CLIENT}")
    subprocess.run([program(), "passwd", folder / "passwords", "device", "--stdin"],
                   input=b"secret\n", check=True, capture_output=True)

    def from_files(*files):
        return {file: (folder / file).read_text() for file in files}

    return {"godwit-cluster": {"id": secrets.token_hex(16)},
            "godwit-certificates": from_files("ca.pem", "node.pem", "node.key"),
            "godwit-users": from_files("passwords")}


@unittest.skipIf(why_not(), why_not())
class StatefulSet(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        manifest = Manifest((TOP / "deploy" / "kubernetes.yaml").read_text())
        # image.py runs this with the image that it has built.
        image_root = os.environ.get("GODWIT_IMAGE_ROOT", "")
        self.pods = self.enterContext(
            Pods(manifest, folder, program(), make_secrets(folder), image_root))

    def client(self, number: int, verb: str, *options):
        return self.pods.inside(number, program(), verb, "-h", "127.0.0.1", "-u", "device", "-P",
                                "secret", *options)

    def hears(self, subscriber: int, publisher: int):
        """Checks that a message goes from one pod to another."""
        listening = subprocess.Popen(
            self.client(subscriber, "sub", "-t", "test", "-q", "1", "-C", "1", "-W", "20"),
            stdout=subprocess.PIPE, text=True)
        deadline = time.monotonic() + 20
        while listening.poll() is None and time.monotonic() < deadline:
            subprocess.run(self.client(publisher, "pub", "-t", "test", "-q", "1", "-m", "hello"),
                           check=False, capture_output=True)
            time.sleep(0.2)
        self.assertIn("hello", listening.communicate(timeout=30)[0])

    def test_pods_find_each_other_lose_one_and_find_it_again(self):
        # A pod alone is alive, so that it is not restarted, but it is not ready.
        self.pods.start(0)
        while not self.pods.probe(0, "livenessProbe"):
            self.assertIsNone(self.pods.processes[0].poll(), self.pods.log(0))
            time.sleep(0.1)
        self.assertFalse(self.pods.probe(0, "readinessProbe"))
        self.pods.start(1)
        self.pods.start(2)
        self.pods.wait_until_ready(range(3))
        self.hears(0, 2)

        # One pod's machine is gone; the other pods go on.
        self.pods.kill(1)
        self.hears(0, 2)
        self.pods.move(1)
        self.pods.start(1)
        self.pods.wait_until_ready([1])
        self.hears(1, 0)

        # A rollout stops one pod after the other.
        self.assertEqual(self.pods.stop(2), 0, self.pods.log(2))
        self.hears(1, 0)

    def wait_for_log(self, number: int, words: str):
        deadline = time.monotonic() + READY_SECONDS
        while words not in self.pods.log(number):
            self.assertLess(time.monotonic(), deadline, self.pods.log(number))
            time.sleep(0.1)

    def test_pods_scale_to_five_and_back(self):
        for number in range(3):
            self.pods.start(number)
        self.pods.wait_until_ready(range(3))
        self.pods.scale_up(5)
        self.pods.wait_until_ready([3, 4])
        self.hears(4, 0)
        self.wait_for_log(4, "event=votes_moved")

        with concurrent.futures.ThreadPoolExecutor() as both:
            self.assertEqual(list(both.map(self.pods.stop, (3, 4))), [0, 0])
        for name in map(self.pods.name, (4, 3)):
            done = self.pods.execute(0, "cluster", "remove", name)
            self.assertIn(f"{name}.godwit-nodes:7000 is removed.", done.stdout, done.stderr)
        self.pods.kill(0)
        self.hears(1, 2)

    def test_pods_outlive_late_and_wrong_names_and_a_lost_volume(self):
        # The last pod has no name yet, so no cluster is founded.
        self.pods.lead_name(2, None)
        for number in range(3):
            self.pods.start(number)
        self.wait_for_log(0, f"event=cluster_waits reason=silent address={self.pods.name(2)}.")
        self.assertFalse(any(self.pods.probe(number, "readinessProbe") for number in range(3)))
        self.pods.lead_name(2, 2)
        self.pods.wait_until_ready(range(3))

        # It comes back without its volume, at a new address, and its name leads to another pod.
        self.pods.kill(2)
        self.pods.lose_volume(2)
        self.pods.move(2)
        self.pods.lead_name(2, 1)
        self.pods.start(2)
        self.wait_for_log(0, "DNS records")
        self.assertFalse(self.pods.probe(2, "readinessProbe"))
        self.hears(0, 1)
        self.pods.lead_name(2, 2)
        self.pods.wait_until_ready([2])
        self.assertIn("event=node_admitted id=4", self.pods.log(2))
        self.pods.kill(0)
        self.hears(2, 1)


if __name__ == "__main__":
    unittest.main()
