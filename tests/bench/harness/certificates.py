"""Makes a CA and a certificate with openssl, for the brokers of one call of run.py."""

import contextlib
import pathlib
import shutil
import subprocess
import tempfile

# The certificates outlast a call of run.py, but expire too soon to be of use later.
VALID_DAYS = "2"
NEW_KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]


class Failed(Exception):
    """openssl is missing or has failed."""


def needed(specs: list) -> bool:
    told = [text for spec in specs for text in (*spec.command, *spec.files.values())]
    return any(place in text for text in told for place in ("@CA@", "@CERT@", "@KEY@"))


@contextlib.contextmanager
def made(specs: list):
    """Yields the files for @CA@, @CERT@ and @KEY@, if a broker's configuration uses them."""
    if not needed(specs):
        yield {}
        return
    if shutil.which("openssl") is None:
        raise Failed("no openssl to make certificates for TLS with: install the package openssl")
    with tempfile.TemporaryDirectory(prefix="bench-certificates-") as name:
        folder = pathlib.Path(name)
        places = {"@CA@": folder / "ca.pem", "@CERT@": folder / "cert.pem",
                  "@KEY@": folder / "key.pem"}
        make(folder, places)
        yield {place: str(file) for place, file in places.items()}


def make(folder: pathlib.Path, places: dict):
    """Makes a certificate as current deployments have it: ECDSA on P-256, signed by a CA."""
    ca_key, request, extensions = folder / "ca.key", folder / "cert.csr", folder / "extensions"
    extensions.write_text("subjectAltName=IP:127.0.0.1,DNS:localhost\n")
    openssl("req", "-x509", *NEW_KEY, "-keyout", ca_key, "-out", places["@CA@"],
            "-days", VALID_DAYS, "-subj", "/CN=bench CA")
    openssl("req", "-new", *NEW_KEY, "-keyout", places["@KEY@"], "-out", request,
            "-subj", "/CN=localhost")
    openssl("x509", "-req", "-in", request, "-CA", places["@CA@"], "-CAkey", ca_key,
            "-CAcreateserial", "-days", VALID_DAYS, "-extfile", extensions,
            "-out", places["@CERT@"])


def openssl(*words):
    done = subprocess.run(["openssl", *map(str, words)], capture_output=True, text=True,
                          stdin=subprocess.DEVNULL, check=False, timeout=60)
    if done.returncode != 0:
        raise Failed(f"openssl {words[0]}: {done.stderr.strip()[-300:]}")
