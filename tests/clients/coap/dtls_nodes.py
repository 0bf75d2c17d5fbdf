"""The base for tests whose node has a listener with DTLS."""

import socket
import threading

from kit import coap, programs
from kit.broker import readable, table
from kit.s_client import SClient, psk_lines
from kit.tls_broker import TlsTest, listener

KEY, OTHER = "0123456789abcdef", "fedcba9876543210"
CLIENTS = ("coap-client-openssl", "coap-client-gnutls")
KEYS_ONLY = table("listener.coaps", bind="127.0.0.1:0", psk_file="keys")
PING, PONG = (coap.Message(kind, coap.EMPTY, 7).encode() for kind in (coap.CON, coap.RST))


class DtlsTest(TlsTest):
    def start(self, config):
        broker = self.make_broker(config=table("access", rules_file="rules") + config)
        broker.write("rules", "allow everyone any users/%u/#\n")
        broker.write("keys", psk_lines(porch=KEY, shed=OTHER))
        self.port = broker.start().ports_of("coaps")[0]
        return broker

    def start_with_certificates(self, **options):
        return self.start(listener(self.server, "coaps", psk_file="keys", client_certificates="required",
                                   identity="common_name", client_ca_file=self.authority.certificate, **options))

    def shows(self, certificate):
        return "-c", certificate.certificate, "-j", certificate.key, "-C", self.authority.certificate

    def request(self, client, topic, *flags, port=None):
        program = programs.Program([client, *flags, f"coaps://127.0.0.1:{port or self.port}/ps/{topic}"])
        self.addCleanup(program.process.kill)
        return program

    def answer(self, *arguments):
        return "\n".join(self.request(*arguments).end()[1])

    def s_client(self, *flags):
        return self.enterContext(SClient(self.port, "-dtls1_2", *flags))

    def relay(self, lost):
        """Returns the port of a relay for one client. It loses the datagram with that number, and doubles the client's later ones."""
        relay, is_over = self.enterContext(socket.socket(type=socket.SOCK_DGRAM)), threading.Event()
        relay.bind(("127.0.0.1", 0))

        def forward():
            node, client, number = ("127.0.0.1", self.port), None, 0
            while not is_over.is_set():
                if readable([relay], 0.02):
                    data, sender = relay.recvfrom(4096)
                    client, number = client or sender, number + 1
                    for _ in range(0 if number == lost else 2 if sender == client and number > 3 else 1):
                        relay.sendto(data, client if sender == node else node)

        thread = threading.Thread(target=forward)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(is_over.set)
        return relay.getsockname()[1]
