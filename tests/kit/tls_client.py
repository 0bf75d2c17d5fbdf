"""TLS for the raw client. The test chooses every setting."""

import os
import socket
import ssl

from kit.broker import DEADLINE_SECONDS
from kit.raw_client import RawClient


def context(authority, certificate=None, version=None, ciphers=None, protocols=None):
    """Returns a client context that trusts `authority`. `version` limits it to one version."""
    made = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    made.load_verify_locations(authority.certificate)
    if certificate is not None:
        made.load_cert_chain(certificate.certificate, certificate.key)
    if version is not None:
        made.minimum_version = made.maximum_version = version
    if ciphers is not None:
        made.set_ciphers(ciphers)
    if protocols is not None:
        made.set_alpn_protocols(protocols)
    return made


def wrap(tls, name="localhost", session=None):
    """Returns a function for RawClient(wrap=…) that does the handshake."""

    def wrapped(plain):
        return tls.wrap_socket(
            plain, server_hostname=name, session=session, suppress_ragged_eofs=False
        )

    return wrapped


def connect(port, tls, name="localhost", session=None, **settings):
    """A raw client over TLS, before its CONNECT."""
    return RawClient(port, wrap=wrap(tls, name, session), **settings)


def alert_of(port, tls, name="localhost"):
    """Returns the alert with which the broker ends the connection, by its OpenSSL name.

    A TLS 1.3 client counts as connected before the server has checked its certificate, so
    the alert is read after the handshake. Nothing is sent: data sent to a closed socket would
    destroy the alert.
    """
    try:
        with connect(port, tls, name) as client:
            received = client.socket.recv(1)
    except ssl.SSLError as error:
        return error.reason
    raise AssertionError(f"no alert but {received!r}")


class ByHand:
    """A TLS client without a socket, which returns the bytes that it would send."""

    def __init__(self, tls, name="localhost"):
        self._input = ssl.MemoryBIO()
        self._output = ssl.MemoryBIO()
        self.tls = tls.wrap_bio(self._input, self._output, server_hostname=name)
        self.done = False

    def begin(self):
        """The bytes of the ClientHello."""
        return self.step(b"")

    def step(self, received):
        """Continues the handshake with the received bytes, and returns the bytes to send."""
        if received:
            self._input.write(received)
        try:
            self.tls.do_handshake()
            self.done = True
        except ssl.SSLWantReadError:
            pass
        return self._output.read()


def plain_socket(port):
    """Returns a bare TCP socket, for tests that send their own bytes."""
    made = socket.create_connection(("127.0.0.1", port), timeout=DEADLINE_SECONDS)
    made.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return made


def socket_below(encrypted):
    """Returns the TCP socket below a TLS socket, for writing bytes that bypass TLS."""
    return socket.socket(fileno=os.dup(encrypted.fileno()))
