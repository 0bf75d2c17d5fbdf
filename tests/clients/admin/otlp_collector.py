"""A gRPC server that takes OTLP's spans. It reads the wire format itself, so it shares no schema with the broker."""

import concurrent.futures
import pathlib
import threading

import grpc

from kit import mqtt_packets as mqtt
from kit.reserved_ports import HOST

SERVICE = "opentelemetry.proto.collector.trace.v1.TraceService"


def fields_of(data):
    """Returns the values of a protobuf message, in a list for each field number."""
    cursor, fields = mqtt.Cursor(data), {}
    while cursor.left():
        number, kind = divmod(cursor.variable(), 8)
        value = {0: cursor.variable, 1: lambda: int.from_bytes(cursor.take(8), "little"),
                 2: lambda: bytes(cursor.take(cursor.variable()))}[kind]()
        fields.setdefault(number, []).append(value)
    return fields


def attributes_of(pairs):
    values = {one[1][0].decode(): fields_of(one[2][0]) for one in map(fields_of, pairs)}
    return {key: value[1][0].decode() if 1 in value else value[3][0] for key, value in values.items()}


def span_of(data, resource):
    span = fields_of(data)
    return {"trace": span[1][0].hex(), "id": span[2][0].hex(), "parent": span.get(4, [b""])[0].hex(),
            "state": span.get(3, [b""])[0].decode(), "name": span[5][0].decode(), "begin": span[7][0] / 1e9, "end": span[8][0] / 1e9,
            "events": [fields_of(event)[2][0].decode() for event in span.get(11, ())],
            **attributes_of(span[9]), **resource}


class Collector:
    """It sends `response` to each request, as soon as `answers` is set."""

    def __init__(self, certificate=None, port=0):
        self.spans, self.response, self.answers = [], b"", threading.Event()
        self.answers.set()
        handler = grpc.method_handlers_generic_handler(
            SERVICE, {"Export": grpc.unary_unary_rpc_method_handler(self._export)})
        self._server = grpc.server(concurrent.futures.ThreadPoolExecutor(2), [handler])
        if certificate is None:
            self.port = self._server.add_insecure_port(f"{HOST}:{port}")
        else:
            pair = [pathlib.Path(file).read_bytes() for file in (certificate.key, certificate.certificate)]
            self.port = self._server.add_secure_port(f"{HOST}:{port}", grpc.ssl_server_credentials([pair]))

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_):
        self.answers.set()
        self._server.stop(None).wait()

    def _export(self, request, _context):
        for of_resource in map(fields_of, fields_of(request)[1]):
            resource = attributes_of(fields_of(of_resource[1][0])[1])
            self.spans += [span_of(span, resource) for scope in of_resource[2] for span in fields_of(scope)[2]]
        self.answers.wait()
        return self.response
