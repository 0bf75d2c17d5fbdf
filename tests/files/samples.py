"""Makes a good file of each content, and its odd forms."""

import functools
import itertools
import pathlib
import shutil
import tempfile
import unittest

from files.forms import FORMS, save
from identity.tokens import Signer
from kit.broker import run
from kit.certificates import CLIENT, SERVER, Authority, openssl

SECRET = "the-secret-of-the-fleet-0123456789abcdef"
USERS = ("kitchen", "porch")
SHARED_KEY = "00112233445566778899aabbccddeeff"


def read(file):
    return pathlib.Path(file).read_text()


class Samples:
    """`good` has the path of each content. The certificate `own` serves both sides of a connection."""

    def __init__(self, folder):
        self.folder = folder
        self._numbers = itertools.count()
        self.authority = authority = Authority(folder)
        self.own = own = authority.issue("own", usage=f"{SERVER},{CLIENT}")
        self.revoked = authority.issue_client("revoked")
        authority.revoke(self.revoked)
        self.signer = Signer()
        self.tokens = [run("token", str(folder / "tokens"), user, "--role", "all").stdout.strip() for user in USERS]
        for user in USERS:
            run("token", str(folder / "backup-tokens"), f"{user}-backups", "--role", "backup").check_returncode()
            run("passwd", str(folder / "passwords"), user, "--stdin", input_text=SECRET).check_returncode()
        self.good = {
            "ca": authority.certificate, "certificate": own.certificate, "key": own.key, "crl": authority.revocation_list(),
            "public-key": str(self.signer.write_pem(folder / "public")), "secret": save(folder / "secret", SECRET + "\n"),
            "passwords": str(folder / "passwords"), "tokens": str(folder / "tokens"), "backup-tokens": str(folder / "backup-tokens"),
            "headers": save(folder / "headers", f"X-Fleet-Secret-Of-This-Site: {SECRET}\n"),
            "token": save(folder / "token", self.tokens[0] + "\n"),
            "rules": save(folder / "rules", "deny everyone publish locked\nallow everyone any +\n"),
            "shared-keys": save(folder / "keys", "".join(f"{user}:{SHARED_KEY}\n" for user in USERS))}
        shutil.copy(folder / "own.csr", folder / "late.csr")
        authority.sign("late", read(folder / "own.ext"), days=(-3, -1))
        openssl("pkcs12", "-export", "-in", own.certificate, "-inkey", own.key, "-passout", "pass:x", "-out", "own.pfx", cwd=folder)
        bundle = [read(Authority(folder, "foreign").certificate), read(authority.certificate)]
        self.others = {
            "wrong-kind": read(folder / "own.csr"), "ca-first": read(authority.certificate) + own.text(),
            "bundle": "".join(bundle), "bundle-with-marks": "".join(f"\ufeff{one}\n" for one in bundle),
            "bundle-joined": "".join(map(str.strip, bundle)),
            "key-and-certificate": read(own.key) + own.text(), "expired": read(folder / "late.pem"),
            "pkcs12": (folder / "own.pfx").read_bytes(), "another-key": read(self.revoked.key),
            "encrypted": openssl("pkey", "-in", own.key, "-aes128", "-passout", "pass:hidden")}

    def add(self, content, text):
        self.good[content] = save(self.folder / content, text)

    def make(self, content, form):
        """Returns a new path. Its name is no part of another, and cannot be taken for a cause."""
        path = self.folder / f"f{next(self._numbers):04}"
        if form == "folder":
            path.mkdir(0o700)
        elif form != "missing":
            save(path, self.others.get(form) or FORMS[form](read(self.good[content])))
            path.chmod(0o644 if form == "exposed" else 0o600)
        return path


@functools.cache
def samples():
    unittest.addModuleCleanup(samples.cache_clear)
    return Samples(pathlib.Path(unittest.enterModuleContext(tempfile.TemporaryDirectory(prefix="godwit-files-"))))
