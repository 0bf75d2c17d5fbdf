"""Mints tokens with jwcrypto, and serves their public keys as an identity provider does.

    signer = Signer()
    table = {"name": "fleet", "kind": "jwt", "issuer": ISSUER, "audience": AUDIENCE,
             "key_file": str(signer.write_pem(folder / "key.pem"))}
    password = signer.token("thing1", seconds=60, roles=["sensor"])
"""

import functools
import http.server
import json
import ssl
import threading
import time
import types
import uuid
from pathlib import Path

from jwcrypto import jwa, jwk
from jwcrypto.common import base64url_decode, base64url_encode

ISSUER = "https://id.example"
AUDIENCE = "godwit"


def new_key(algorithm: str) -> jwk.JWK:
    if algorithm.startswith("HS"):
        return jwk.JWK(kty="oct", k=base64url_encode(uuid.uuid4().hex + uuid.uuid4().hex))
    if algorithm == "EdDSA":
        return jwk.JWK.generate(kty="OKP", crv="Ed25519")
    if algorithm.startswith("ES"):
        return jwk.JWK.generate(kty="EC", crv="P-" + algorithm[2:].replace("512", "521"))
    return jwk.JWK.generate(kty="RSA", size=2048)


def _json_without_none(members: dict) -> str:
    return json.dumps({name: value for name, value in members.items() if value is not None})


@functools.cache
def _checked_once(private_jwk: str) -> types.SimpleNamespace:
    """jwcrypto would test the primes of an RSA key again for each signature, which is slow."""
    return types.SimpleNamespace(get_op_key=functools.cache(jwk.JWK.from_json(private_jwk).get_op_key))


class Signer:
    """A Signer holds one private key, which it draws unless one is given."""

    def __init__(self, algorithm: str = "ES256", *, issuer: str = ISSUER,
                 key: jwk.JWK | None = None, kid: str | None = None):
        self.algorithm = algorithm
        self.issuer = issuer
        self.key = key or new_key(algorithm)
        self.kid = kid or uuid.uuid4().hex[:12]

    def token(self, user: str | None = "thing1", *, seconds: float = 3600,
              header: dict | None = None, **claims) -> str:
        """Returns a token that ends in `seconds`. A claim or header that is None is left out."""
        usual = {"iss": self.issuer, "aud": AUDIENCE, "sub": user, "exp": time.time() + seconds}
        return self.sign(_json_without_none(usual | claims), header)

    def sign(self, payload: str, header: dict | None = None) -> str:
        """Signs any text with the signer's own algorithm, whatever the header says."""
        head = _json_without_none({"alg": self.algorithm, "kid": self.kid} | (header or {}))
        signed = f"{base64url_encode(head)}.{base64url_encode(payload)}"
        key = _checked_once(self.key.export()) if self.key["kty"] == "RSA" else self.key
        signature = jwa.JWA.signing_alg(self.algorithm).sign(key, signed.encode())
        return f"{signed}.{base64url_encode(signature)}"

    def jwk(self, **members) -> dict:
        """Returns the public key, or the secret of an HS signer, as a JWK without `alg`."""
        text = self.key.export() if self.key.is_symmetric else self.key.export_public()
        return json.loads(text) | {"kid": self.kid} | members

    def write_pem(self, path: Path) -> Path:
        """Writes a `key_file`."""
        path.write_bytes(self.key.export_to_pem())
        return path

    def write_secret(self, path: Path) -> Path:
        """Writes the `secret_file` of an HS signer."""
        path.touch(0o600)
        path.write_bytes(base64url_decode(self.jwk()["k"]) + b"\n")
        return path


def jwks(*keys: Signer | dict) -> bytes:
    return json.dumps({"keys": [k.jwk() if isinstance(k, Signer) else k for k in keys]}).encode()


class _KeysHandler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        server = self.server
        status, headers, body = server.status, server.headers, server.body
        server.requests.append(self.path)
        server.answering.wait()
        try:
            self.send_response(status)
            for name, value in ({"Content-Length": len(body)} | headers).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)
        except OSError:
            pass  # The broker hangs up on an answer that is too late or too large.

    def log_message(self, *_):
        pass


class JwksServer(http.server.ThreadingHTTPServer):
    """Serves keys at `url` on loopback until `close`, or until the end of a `with`.

    A test may set `status`, `headers` and `body`, and clears `answering` to hold answers back.
    The list `requests` has the path of each request.
    """

    def __init__(self, *keys: Signer | dict, tls: ssl.SSLContext | None = None):
        super().__init__(("127.0.0.1", 0), _KeysHandler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}/jwks"
        self.requests: list[str] = []
        self.answering = threading.Event()
        self.answering.set()
        self.publish(*keys)
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def publish(self, *keys: Signer | dict) -> None:
        self.status, self.headers, self.body = 200, {}, jwks(*keys)

    def close(self) -> None:
        self.answering.set()
        self.shutdown()
        self.server_close()

    def __exit__(self, *_):
        self.close()
