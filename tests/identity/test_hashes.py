"""Users log in with the password hashes of other systems."""

import base64
import hashlib
import unittest

from identity.harness import BAD_CREDENTIALS, IdentityTest, example

PASSWORD = b"correct horse"
SALT = b"\x00$:\xff salt"
BCRYPT = "$2b$04$2/EjKQFr4jJ.TqDeYxKK9uDRt7Stvs2A39oeQt1J8iNdGU2qqzlJO"
BCRYPT_OF_72_X = "$2b$04$xysgoG8dksUUj9A3yrAMj.FzLv8XcVLtovJ1/O2RIcvhxf.jQIPgK"


def b64(data):
    return base64.b64encode(data).decode()


HASHES = {
    "2a": BCRYPT.replace("$2b", "$2a"),
    "2b": BCRYPT,
    "2y": BCRYPT.replace("$2b", "$2y"),
    "spare-bits": BCRYPT.replace("K9u", "K9v"),
    "prefix": f"$sha256$prefix${b64(SALT)}${hashlib.sha256(SALT + PASSWORD).hexdigest().upper()}",
    "suffix": f"$sha256$suffix${b64(SALT)}${b64(hashlib.sha256(PASSWORD + SALT).digest())}",
    "unsalted": f"$sha256$suffix$${hashlib.sha256(PASSWORD).hexdigest()}",
    "short": f"$pbkdf2-sha256$3$${hashlib.pbkdf2_hmac('sha256', PASSWORD, b'', 3, 16).hex()}",
    "long": f"$pbkdf2-sha512$1000${b64(SALT)}${b64(hashlib.pbkdf2_hmac('sha512', PASSWORD, SALT, 1000))}",
}


def lines_of(hashes):
    return "".join(f"{name}:{text}\n" for name, text in hashes.items())


class Hashes(IdentityTest):
    def with_file(self, text):
        return self.make_godwit('[access]\npassword_file = "imported"\n', files={"imported": text})

    def assert_wrong(self, godwit, name, password):
        self.assertEqual(self.attempt(godwit, name, password).connack.reason, BAD_CREDENTIALS, (name, password))

    def assert_only_the_password_fits(self, godwit, names):
        for name in names:
            for wrong in [None, b"", PASSWORD[:-1], PASSWORD + b"\0more", b"\xff" * 4000]:
                self.assert_wrong(godwit, name, wrong)
            self.login(godwit, name, PASSWORD)
        # An unknown name is checked against the hash of some user, which this password fits.
        self.assert_wrong(godwit, "unknown", PASSWORD)

    def test_each_form_works_in_the_file_which_stays_as_it_is(self):
        text = example("hashes.md", language="text") + lines_of(HASHES) + f"#gone:{BCRYPT}\n"
        godwit = self.with_file(text).start()
        self.assert_only_the_password_fits(godwit, ["ada", "bob", "eve", *HASHES])
        self.assert_wrong(godwit, "#gone", PASSWORD)
        godwit.stop()
        self.assertEqual((godwit.folder / "imported").read_text(), text)

    def test_each_form_works_for_stored_users(self):
        godwit = self.start_godwit(users={})
        godwit.ctl("users", "import", godwit.write("list", lines_of(HASHES)))
        self.assert_only_the_password_fits(godwit, HASHES)

    def test_bcrypt_counts_72_bytes(self):
        godwit = self.with_file(f"ada:{BCRYPT_OF_72_X}\n").start()
        self.login(godwit, "ada", "x" * 72)
        self.login(godwit, "ada", "x" * 72 + "y" * 1000)
        self.assert_wrong(godwit, "ada", "x" * 71)
        self.assert_wrong(godwit, "ada", "x" * 71 + "y")

    def test_a_malformed_or_costly_hash_is_named_but_not_quoted(self):
        digest = "ab" * 32
        bad = [BCRYPT[:-1], BCRYPT[:-1] + "!", BCRYPT.replace("$04", "$15"), BCRYPT.replace("$04", "$03"),
               BCRYPT.replace("$2b", "$2x"), "$sha256$suffix$$", f"$sha256$suffix$${digest}ab", f"$sha256$middle$${digest}",
               f"$sha256$prefix$?${digest}", f"$sha256$prefix${b64(bytes(129))}${digest}", f"$pbkdf2-sha256$0$${digest}",
               f"$pbkdf2-sha256$5000001$${digest}", "$pbkdf2-sha256$1$$ab", f"$pbkdf2-sha512$1$${digest * 2}ab"]
        done = self.with_file(lines_of(dict(enumerate(bad)))).check()
        self.assertNotEqual(done.returncode, 0)
        for name, text in enumerate(bad):
            self.assertIn(f'the password hash of "{name}" is not a whole', done.stderr)
            self.assertNotIn(text, done.stderr)


if __name__ == "__main__":
    unittest.main()
