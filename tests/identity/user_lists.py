"""Lists of the users kitchen and porch as people save them. The command and the page must read them alike."""

import base64
import hashlib

PASSWORDS = {"kitchen": "tea at four", "porch": "mind the step"}
MAC = "02:00:00:00:11:22"


def digest_of(password):
    return hashlib.sha256(f"{password}salt".encode()).hexdigest()


def hash_of(password):
    return f"$sha256$suffix$c2FsdA==${digest_of(password)}"


def django_hash(password, rounds):
    salt = "Xq3vT8bLw0ZcR5nYh2KdPm"
    digest = hashlib.pbkdf2_hmac("sha256", password.encode(), salt.encode(), rounds)
    return f"pbkdf2_sha256${rounds}${salt}${base64.b64encode(digest).decode()}"


def rows(form, hashed=hash_of):
    return "".join(form.format(name, hashed(password)) for name, password in PASSWORDS.items())


NAMES = ["username\r\nkitchen\r\nporch\r\n", "sep=;\r\nkitchen\r\nporch\r\n", '"sep=,"\nDevice ID\nkitchen\nporch',
         '#TYPE System.Object\r\n"Name"\r\n"kitchen"\r\n"porch"\r\n', "name\nkitchen\nname\nporch\n", "Serial Number\rkitchen\rporch\r",
         "name;;\r\nkitchen;;\r\nporch;;\r\n;;\r\n"]
HASHES = ["name,password_hash\r\n" + rows("{},{}\r\n"), "sep=;\nUser Name;Hash\n" + rows("{};{}\n"),
          '"username","password"\n' + rows('"{}","{}"\n'), "login\thash\n" + rows("{}\t{}\n"), "name, hash\n" + rows("{}, {}\n")]
EMQX_CSV = "user_id,password_hash,salt,is_superuser\n" + rows("{},{},salt,false\n", digest_of)
