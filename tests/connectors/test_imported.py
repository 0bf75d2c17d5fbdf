"""A bridge that `godwit import mosquitto` has translated carries messages to and from a real Mosquitto."""

import subprocess
import unittest

from clients.matrix.servers import Mosquitto
from connectors.harness import ConnectorTest
from kit.broker import DEADLINE_SECONDS, run

PASSWORD = 'two "words" # and more'
CONFIG = """\
connection head office
address 127.0.0.1:{port}
bridge_cafile {ca}
remote_clientid site
remote_username site
remote_password {password}
topic # out 1 sensors/ site/sensors/
topic talk both 1
topic "" in 1 alarm all/sites/alarm
"""


class WithPassword(Mosquitto):
    def _config(self, ports):
        users = self.folder / "users"
        subprocess.run(["mosquitto_passwd", "-c", "-b", users, "site", PASSWORD], check=True, timeout=DEADLINE_SECONDS)
        return super()._config(ports) + f"allow_anonymous false\npassword_file {users}\n"


class Imported(ConnectorTest):
    def test_each_topic_line_works_over_tls_with_the_password(self):
        remote = WithPassword()
        ports = remote.start(("tcp", "tls")).ports
        self.addCleanup(remote.stop)
        godwit = self.make_godwit()
        text = CONFIG.format(port=ports["tls"], ca=remote.folder / "ca.pem", password=PASSWORD)
        done = run("import", "mosquitto", godwit.write("mosquitto.conf", text), "--output", godwit.folder, "--force")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("words", done.stdout + (godwit.folder / "godwit.toml").read_text())
        self.assertEqual((godwit.folder / "godwit.head-office.password").stat().st_mode & 0o777, 0o600)

        godwit.start()
        self.assertTrue(godwit.events("connectors_without_storage"))
        godwit.wait_until_up("head-office")
        here, there = self.client(godwit.port), self.client(ports["tcp"], user_name="site", password=PASSWORD.encode())
        no_local = 4
        for client in (here, there):
            client.subscribe("#", qos=1 | no_local)
        for sender, sent, receiver, received in ((here, "talk", there, "talk"), (there, "talk", here, "talk"),
                                                 (here, "sensors/1", there, "site/sensors/1"),
                                                 (there, "all/sites/alarm", here, "alarm")):
            sender.publish(sent, b"on", qos=1)
            message = receiver.receive_message()
            self.assertEqual((message.topic, message.payload), (received, b"on"))


if __name__ == "__main__":
    unittest.main()
