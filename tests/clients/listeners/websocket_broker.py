"""Helpers for tests that start a broker with a WebSocket listener."""

from kit import tls_client, websocket_client as ws
from kit.broker import BrokerTest, table
from kit.raw_client import RawClient
from kit.tls_broker import OPEN


class WebSocketTest(BrokerTest):
    def start_ws(self, config="", flags=(), **options):
        listeners = table("listener.ws", **({"bind": "127.0.0.1:0"} | options))
        self.broker = self.start_broker(config=OPEN + config + listeners, flags=flags, bind=())
        self.port = self.broker.ports_of("ws")[0]
        return self.broker

    def socket(self):
        made = ws.WebSocket(tls_client.plain_socket(self.port))
        self.addCleanup(made.plain.close)
        return made

    def client(self, data=None, **settings):
        client = RawClient(self.port, wrap=ws.wrap(data), **settings)
        self.addCleanup(client.socket.plain.close)
        return client

    def failures(self):
        return self.broker.metric("godwit_network_layer_failures_total", layer="websocket")
