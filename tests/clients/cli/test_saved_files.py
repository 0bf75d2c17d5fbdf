"""Files from editors, shells, containers and Mosquitto are read, or refused with the cause."""

import pathlib
import subprocess
import unittest

from files.forms import mosquitto_line
from kit import certificates
from kit.broker import DEADLINE_SECONDS, environment, program, run, table
from kit.raw_client import RawClient
from kit.tls_broker import OPEN, TlsTest, listener

ACCESS = table("access", password_file="passwords", rules_file="rules")


def passwd(*arguments, password=b"", wrapper=()):
    return subprocess.run([*wrapper, program(), "passwd", *map(str, arguments)], input=password,
                          env=environment(), capture_output=True, timeout=DEADLINE_SECONDS,
                          check=False)


class SavedFiles(TlsTest):
    def logs_in(self, broker, user, password):
        with RawClient(broker.port) as client:
            return client.connect(user_name=user, password=password.encode()).reason == 0

    def check_config(self, config, **settings):
        (self.folder / "check.toml").write_bytes(config)
        return run("config", "check", "--config", "check.toml", cwd=self.folder, **settings)

    def test_users_of_mosquitto_in_files_of_windows(self):
        broker = self.make_broker(config=ACCESS)
        file = broker.folder / "passwords"
        text = "# the house\n " + mosquitto_line("ada", "tea") + mosquitto_line("bob", "step")
        file.write_bytes(text.replace("\n", "\r\n").encode("utf-16"))
        (broker.folder / "rules").write_bytes("Allow EVERYONE any #  # all\r".encode("utf-8-sig"))
        broker.start().wait_for_event("mosquitto_hashes", users="2")
        self.assertFalse(self.logs_in(broker, "ada", "step"))
        self.assertTrue(self.logs_in(broker, "ada", "tea"))
        broker.wait_for_event("password_hashes_renewed", hashes="1")
        self.assertRegex(file.read_text(), r"^# the house\n ada:\$argon2id\$.*\nbob:\$7\$")

        done = passwd(file, "eve", "--stdin", password="n\u010aw\r\n".encode("utf-16"))
        self.assertEqual(done.returncode, 0, done.stderr)
        broker.write("rules", "allow authenticated any #\n")
        self.assertTrue(broker.reload())
        broker.wait_for_event("reloaded", changed="3", users_added="1", users_changed="1",
                              users_removed="0", rules="changed", certificates="same")
        for user, password in (("ada", "tea"), ("eve", "n\u010aw")):
            self.assertTrue(self.logs_in(broker, user, password), user)
        (broker.folder / "secret").write_bytes("tea\r\n".encode("utf-16-le"))
        done = run("pub", "-h", "127.0.0.1", "-p", str(broker.port), "-t", "t", "-m", "m", "-q", "1",
                   "-u", "ada", "--password-file", str(broker.folder / "secret"))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(passwd(file, "bob", "--delete").returncode, 0)
        self.assertTrue(broker.reload())
        broker.wait_for_event("reloaded", changed="1", users_removed="1", rules="same")

    def test_a_payload_is_no_text(self):
        broker = self.start_open_broker()
        payload = "\ufeffone\r\ntwo\r\n".encode("utf-16-le")
        (broker.folder / "payload").write_bytes(payload)
        with RawClient(broker.port) as client:
            client.connect()
            client.subscribe("t")
            run("pub", "-h", "127.0.0.1", "-p", str(broker.port), "-t", "t", "-q", "1",
                "-f", str(broker.folder / "payload"))
            self.assertEqual(client.receive_message().payload, payload)

    def test_passwd_on_a_mounted_file(self):
        own_mounts = ["unshare", "--map-root-user", "--mount"]
        if subprocess.run([*own_mounts, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("this user cannot have mounts of its own")
        outside, inside = self.folder / "outside", self.folder / "inside"
        outside.write_text(mosquitto_line("ada", "tea") + mosquitto_line("bob", "step"))
        inside.touch()

        def delete(user, mode):
            script = f'mount --bind -o {mode} "$0" "$1" && shift && exec "$@"'
            return passwd(inside, user, "--delete",
                          wrapper=[*own_mounts, "sh", "-c", script, outside, inside])

        done = delete("ada", "rw")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"change it where it is mounted from", delete("bob", "ro").stderr)
        self.assertEqual(outside.read_text(), mosquitto_line("bob", "step"))

    def test_an_expired_certificate_is_named_at_the_start_and_at_each_reload(self):
        expired = listener(self.authority.issue("expired", days=(-3, -1)))
        broker = self.start_tls(expired, expired)
        self.assertIn("expired.pem: the certificate /CN=localhost has expired",
                      broker.wait_for_event("certificate_not_valid")["detail"])
        self.assertTrue(broker.reload())
        broker.wait_for_event("reloaded")
        self.assertEqual(len(broker.events("certificate_not_valid")), 2)
        done = self.check_config((OPEN + expired).encode())
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "^godwit: warning: .*has expired")

    def test_a_certificate_that_other_nodes_would_refuse_is_named(self):
        def warnings_of(certificate, *issuers):
            chain = [*(pathlib.Path(one.certificate).read_text() for one in issuers), certificate.text()]
            (self.folder / "chain.pem").write_text("".join(chain))
            members = [f"127.0.0.1:{port}" for port in (7001, 7002, 7003)]
            cluster = table("cluster", id="1f" * 16, self=members[0], members=" ".join(members), key_file=certificate.key,
                            certificate_file="chain.pem", ca_file=self.authority.certificate)
            done = self.check_config((OPEN + cluster).encode())
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stderr

        refused = r"^godwit: warning: \S*chain.pem: a peer that trusts \S*ca.pem refuses this certificate: "
        foreign = certificates.Authority(self.folder, "foreign")
        issuing = certificates.Authority(self.folder, "issuing", issuer=self.authority)
        stranger, member = foreign.issue("stranger"), issuing.issue("member")
        self.assertEqual(warnings_of(self.server), "")
        self.assertEqual(warnings_of(member, issuing), "")
        self.assertRegex(warnings_of(member), refused + "unable to get local issuer")
        self.assertRegex(warnings_of(stranger), refused)
        self.assertRegex(warnings_of(stranger, foreign), refused)

    def test_a_missing_folder_for_the_files_of_connectors_is_named(self):
        for folder, warning in ((".", "^$"), ("absent", "files_folder .*absent: No such file"),
                                ("ca.pem", "files_folder .*ca.pem: is no folder")):
            done = self.check_config((OPEN + table("connectors", files_folder=folder)).encode())
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stderr, warning)

    def test_escape_codes_do_not_reach_the_terminal(self):
        (self.folder / "passwords").write_bytes(b"\xc2\x9b2J\x9b:x\n")
        (self.folder / "rules").write_bytes(b"\x1b[2Jallow everyone any #\n")
        for config in (ACCESS, '"\\u001b[2J" = 1\n', 'access.password_file = "\\u001b[2J"\n'):
            done = self.check_config(config.encode())
            self.assertEqual(done.returncode, 2)
            self.assertIn("\\u001B[2J", done.stderr)
            self.assertNotRegex(done.stderr, "[\x1b\x9b]")

    def test_check_looks_at_the_data_folder_also_beside_its_broker(self):
        done = self.check_config((OPEN + table("storage", directory="no/parent")).encode("utf-16"))
        self.assertEqual(done.returncode, 2)
        self.assertIn("no/parent: cannot make the folder", done.stderr)
        broker = self.make_broker(config=OPEN).start(wrapper=["env", "GODWIT_VERSION=1.0"])
        self.assertIn("GODWIT_VERSION", broker.wait_for_event("variable_ignored")["detail"])
        in_use = table("storage", directory=str(broker.folder / "godwit-data"))
        done = self.check_config((OPEN + in_use).encode())
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main()
