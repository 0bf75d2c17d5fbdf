"""`users import` reads the lists that people bring, and those users log in."""

import hashlib
import json
import unittest

from identity.shared_node import ALLOWED, DENIED, GATEWAYS, NO_LOGIN, SharedNodeTest
from identity.user_lists import EMQX_CSV, HASHES, MAC, NAMES, PASSWORDS, digest_of, django_hash, hash_of, rows
from kit.administration import Admin, make_tokens
from kit.broker import run
from kit.http_door import DoorClient

EMQX_USERS = [{"user_id": name, "password_hash": digest_of(password), "salt": "salt", "is_superuser": False}
              for name, password in PASSWORDS.items()]
RULES = "allow authenticated publish u/%u\n"


class Imports(SharedNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.godwit = cls.owner().make_godwit('[http]\ntokens_file = "tokens"\n' + GATEWAYS, users={}, rules=RULES)
        tokens = make_tokens(cls.godwit.folder / "tokens")
        cls.admin = Admin(cls.godwit.start().nodes[0].ports.http, tokens["all"])

    def names(self):
        return self.admin.column("name", "/users")

    def run_import(self, text, *flags, encoding="utf-8"):
        """Each import begins without users and secrets."""
        folder = self.godwit.folder
        for name in self.names():
            self.admin.call("DELETE", "/users/{name}/stored", name=name)
        (folder / "secrets").unlink(missing_ok=True)
        (folder / "list").write_bytes(text.encode(encoding))
        return run("ctl", "users", "import", "list", *flags, "--directory", str(self.godwit.nodes[0].folder), cwd=folder)

    def assert_imported(self, text, *flags, users=PASSWORDS, encoding="utf-8"):
        with self.subTest(text, encoding=encoding):
            done = self.run_import(text, *flags, encoding=encoding)
            self.assertEqual((done.returncode, self.names()), (0, sorted(users)), done.stderr)
            if "--secrets" in flags:
                users = dict(line.rsplit(":", 1) for line in (self.godwit.folder / "secrets").read_text().splitlines())
            for name, password in users.items():
                self.login(self.godwit, name, password).disconnect()

    def assert_not_imported(self, text, words, *flags):
        with self.subTest(text):
            done = self.run_import(text, "--secrets", "secrets", *flags)
            self.assertEqual((done.returncode, self.names()), (2, []), done.stderr)
            self.assertRegex(done.stderr, words)
            self.assertNotIn(PASSWORDS["kitchen"], done.stderr)

    def test_a_heading_or_a_line_with_the_separator_is_no_user(self):
        for text in NAMES:
            self.assert_imported(text, "--secrets", "secrets")
        self.assert_imported(NAMES[1], "--secrets", "secrets", encoding="utf-16")
        self.assertIn("line 1 is taken for a heading", self.run_import(NAMES[0], "--secrets", "secrets").stderr)

    def test_joined_exports_repeat_the_line_with_the_separator(self):
        for text in "kitchen\nsep=;\nporch\n", rows("sep=;\r\n{}\r\n"), rows("sep=;\nname\n{}\n"), rows("\ufeffsep=;\r\nname\r\n{}\r\n"):
            self.assert_imported(text, "--secrets", "secrets")
        self.assert_imported(rows("sep=;\nname;hash\n{};{}\n"))

    def test_hashes_below_a_heading(self):
        for text in *HASHES, "hash,name\n" + rows("{1},{0}\n"):
            self.assert_imported(text, encoding="utf-8-sig")

    def test_names_in_json(self):
        names = list(PASSWORDS)
        for text in json.dumps(names, indent=2) + "\n", json.dumps(names), json.dumps([{"deviceId": one} for one in names]):
            self.assert_imported(text, "--secrets", "secrets")
        self.assert_imported(json.dumps(names, indent=4).replace("\n", "\r\n") + "\r\n", "--secrets", "secrets", encoding="utf-16")

    def test_both_exports_of_emqx(self):
        for text in EMQX_CSV, json.dumps(EMQX_USERS, indent=2), "\n".join(map(json.dumps, EMQX_USERS)):
            self.assert_not_imported(text, "EMQX.*--hash")
            self.assert_imported(text, "--hash", "sha256-suffix")

    def test_each_form_of_digest(self):
        forms = {"sha256-prefix": lambda word: hashlib.sha256(b"0a1b" + word).digest(),
                 "pbkdf2-sha256": lambda word: hashlib.pbkdf2_hmac("sha256", word, b"0a1b", 4096),
                 "pbkdf2-sha512 --iterations 7": lambda word: hashlib.pbkdf2_hmac("sha512", word, b"0a1b", 7)}
        for flags, digest in forms.items():
            text = "user_id,password_hash,salt\n" + rows("{},{},0a1b\n", lambda word: digest(word.encode()).hex())
            self.assert_imported(text, "--hash", *flags.split())
        bcrypt = "$2b$04$2/EjKQFr4jJ.TqDeYxKK9uDRt7Stvs2A39oeQt1J8iNdGU2qqzlJO"
        self.assert_imported(f"user_id,password_hash,salt\nada,{bcrypt},{bcrypt[:29]}\n", users={"ada": "correct horse"})

    def test_a_superuser_of_emqx_is_an_ordinary_user_here(self):
        self.assertIn("is_superuser is left out", self.run_import(EMQX_CSV.replace("false", "TRUE"), "--hash", "sha256-suffix").stderr)
        self.assert_rights(self.login(self.godwit, "porch", PASSWORDS["porch"]), ["u/porch"], ["u/kitchen"])

    def test_what_is_no_list_of_users_stores_nobody(self):
        for text in ('[\n"kitchen",\n"porch"\n', "['kitchen', 'porch']", '{"data": [{"user_id": "kitchen"}]}', "[\n1001,\n1002\n]",
                     '{"kitchen": "tea at four"}', "---\n- kitchen\n", "<users>\nkitchen\n</users>\n", "[devices]\nkitchen\n",
                     "Name\n----\nkitchen\n", "name,enabled\nkitchen,false\n",
                     "user_id,password,is_superuser\nkitchen,tea at four,false\n"):
            self.assert_not_imported(text, r"list:\d+: ")
        self.assert_not_imported(f"urn:dev:7,{hash_of('x')}\n", "cannot have a colon")

    def test_mac_addresses_are_names(self):
        users = {MAC: "tea at four", "0A:1B:2C:3D:4E:5F": "a:b", f"{MAC}:33:44": "mind the step"}
        self.assert_imported("MAC Address\n" + "\n".join(users), "--secrets", "secrets", users=users)
        self.assert_imported("MAC\n" + "\n".join(users), "--secrets", "secrets", users=users)
        for form in "{}:{}\n", '"{}";"{}"\r\n', "{},{}\n":
            self.assert_imported("".join(form.format(name, hash_of(word)) for name, word in users.items()), users=users)
        for name, password in users.items():
            self.assert_publish(ALLOWED, password, f"u/{name}", name)
        self.assert_publish(DENIED, users[MAC], "u/02", MAC)
        self.assert_publish(NO_LOGIN, "wrong", f"u/{MAC}", MAC)

    def test_a_mac_address_gets_a_token_for_http(self):
        fields = {"Authorization": "Bearer " + self.godwit.ctl("users", "set", MAC, "--token").strip()}
        with DoorClient(self.godwit.ports_of("http_door")[0], fields) as door:
            door.publish(f"u/{MAC}", b"x")

    def test_the_hashes_of_django(self):
        self.assert_imported("username,password\n" + rows("{},{}\n", lambda word: django_hash(word, 10)))
        self.assert_imported("kitchen:pbkdf2_sha256$1200000$Xq3vT8bLw0ZcR5nYh2KdPm$DD7c8gEwagbKr1L+LLMSB1b5PkZVxvw5wuV6si3/FMs=\n",
                             users={"kitchen": PASSWORDS["kitchen"]})
        self.assert_not_imported(f"kitchen:{django_hash('x', 10).replace('$10$', '$5000001$')}\n", "too costly")


class PasswordFiles(SharedNodeTest):
    def start(self, text):
        self.godwit = self.start_godwit(GATEWAYS + '[access]\npassword_file = "users"\n', files={"users": text}, rules=RULES)

    def test_mac_addresses_are_names(self):
        other = "02:00:00:00:11:23"
        self.start("".join(f"{name}:{hash_of('first')}\n" for name in (MAC, other, "02")))
        run("passwd", str(self.godwit.folder / "users"), other, "--stdin", input_text="second").check_returncode()
        self.godwit.reload()
        for name, password in (MAC, "first"), (other, "second"), ("02", "first"):
            self.assert_publish(ALLOWED, password, f"u/{name}", name)
        self.assert_publish(NO_LOGIN, "first", f"u/{other}", other, over=("mqtt", "http"))

    def test_the_hashes_of_django(self):
        self.start(f"ann:{django_hash('grüß dich', 10)}\n")
        self.assert_publish(ALLOWED, "grüß dich", "u/ann", "ann", over=["mqtt"])
        self.assert_publish(NO_LOGIN, "wrong", "u/ann", "ann", over=["mqtt"])


if __name__ == "__main__":
    unittest.main()
