"""Python's HTTP server as the target of a webhook.

    hook = Webhook().start()
    hook.answer = 503    # Or HANG, or a function from a Request to one of these, or to raw bytes; none close the connection.
    hook.url, hook.requests, hook.messages(), hook.payloads()
    hook.kill()          # `start` brings it back on the same port.
"""

import base64
import contextlib
import dataclasses
import email.message
import http.server
import json
import socket
import socketserver
import ssl
import threading

from kit.reserved_ports import HOST, reserve_ports

HANG = "hang"  # The request gets no answer, and its connection stays open.


@dataclasses.dataclass
class Request:
    path: str
    headers: email.message.Message
    body: bytes
    messages: list
    certificate: dict | None  # This is the client's.


def payload_of(message):
    return message["payload"].encode() if "payload" in message else base64.b64decode(message["payload_base64"])


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        size = int(self.headers["Content-Length"])
        body = self.rfile.read(size)
        if len(body) < size:
            return
        try:
            parsed = json.loads(body)
        except ValueError:
            parsed = []
        shown = self.connection.getpeercert() if isinstance(self.connection, ssl.SSLSocket) else None
        answer = self.server.take(Request(self.path, self.headers, body, parsed if isinstance(parsed, list) else [parsed], shown))
        if answer == HANG:
            self.rfile.read()
        elif not answer:
            self.close_connection = True
        else:
            self.wfile.write(answer)


class Listener(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 128


class Webhook:
    """With `certificate` it speaks HTTPS, and with the file `client_ca` it demands a certificate."""

    def __init__(self, certificate=None, client_ca=None):
        self.port, = reserve_ports(1)
        self.url = f"{'https' if certificate else 'http'}://{HOST}:{self.port}/hook"
        self.answer = 200
        self.requests = []  # These include the ones that were not accepted.
        self._accepted = []
        self._connections = set()
        self._listener = None
        self._tls = None
        if certificate:
            self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self._tls.load_cert_chain(certificate.certificate, certificate.key)
        if client_ca:
            self._tls.verify_mode = ssl.CERT_REQUIRED
            self._tls.load_verify_locations(client_ca)

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        self.kill()

    def start(self):
        self._listener = Listener((HOST, self.port), self._serve)
        threading.Thread(target=self._listener.serve_forever, args=(0.1,), daemon=True).start()
        return self

    def kill(self):
        listener, self._listener = self._listener, None
        if listener is None:
            return
        listener.shutdown()
        listener.server_close()
        for connection in list(self._connections):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def messages(self):
        """Returns the JSON objects that were answered with 2xx, in order."""
        return list(self._accepted)

    def payloads(self):
        return [payload_of(message) for message in self.messages()]

    def arrived(self):
        return [(message["id"], payload_of(message)) for message in self.messages()]

    def take(self, request):
        answer = self.answer
        answer = answer(request) if callable(answer) else answer
        if isinstance(answer, int):
            answer = b"HTTP/1.1 %d Status\r\nContent-Length: 0\r\n\r\n" % answer
        self.requests.append(request)
        if answer != HANG and answer.startswith(b"HTTP/1.1 2"):
            self._accepted += request.messages
        return answer

    def _serve(self, connection, address, listener):
        self._connections.add(connection)
        with contextlib.suppress(OSError), connection.dup() as own:
            if listener is self._listener:
                with self._tls.wrap_socket(own, server_side=True) if self._tls else own as stream:
                    Handler(stream, address, self)
        self._connections.discard(connection)
