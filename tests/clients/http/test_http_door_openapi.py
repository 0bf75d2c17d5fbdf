"""The served openapi.yaml and the handlers of the HTTP door agree, in both directions."""

import re
import unittest

import jsonschema
import yaml

from kit.administration import strict
from kit.broker import table, wait_until
from kit.http_door import BINARY, DoorTest
from kit.raw_client import RawClient

METHODS = ("GET", "POST", "PUT", "DELETE", "PATCH")


def resolved(part, document):
    """Returns a part of the document with each reference replaced by its target."""
    if isinstance(part, list):
        return [resolved(one, document) for one in part]
    if not isinstance(part, dict):
        return part
    if "$ref" not in part:
        return {str(name): resolved(one, document) for name, one in part.items()}
    target = document
    for step in part["$ref"].split("/")[1:]:
        target = target[step]
    return resolved(target, document)


def validate(value, schema):
    jsonschema.validate(value, strict(schema), jsonschema.Draft202012Validator)


class Description(DoorTest):
    def setUp(self):
        self.start_door(table("[connector]", name="t", kind="history", out=["t"]))
        wait_until(lambda: self.door().request("GET", "/v1/history/t").status == 200, "the history")
        document = yaml.safe_load(self.door().request("GET", "/v1/openapi.yaml").expect(200).body)
        document = resolved(document, document)
        self.schemas = document["components"]["schemas"]
        self.routes = {}
        for path, item in document["paths"].items():
            for method in METHODS:
                if operation := item.get(method.lower()):
                    parameters = item.get("parameters", []) + operation.get("parameters", [])
                    self.routes[operation["operationId"]] = operation | {
                        "method": method, "path": re.sub(r"\{\w+\}", "t", path),
                        "query": {one["name"]: one for one in parameters if one["in"] == "query"}}

    def labels(self, metric, label):
        return set(re.findall(rf'^{metric}\{{.*{label}="(\w+)"', self.broker.http("/metrics")[1], re.MULTILINE))

    def call(self, name, body=b"x", fields=None, **query):
        """Adds the required parameters, and holds the answer to the document."""
        route = self.routes[name]
        required = {key: "t" for key, one in route["query"].items() if one.get("required") or (name, key) == ("listen", "filter")}
        with self.door() as door:
            answer = door.request(route["method"], route["path"], body, fields, **required | query)
        responses = route["responses"]
        keys = [str(answer.status)] + ([f"{answer.status // 100}XX", "default"] if answer.status >= 400 else [])
        described = [responses[key] for key in keys if key in responses]
        self.assertTrue(described, f"{name} does not describe {answer.status}")
        content, kind = described[0].get("content", {}), answer.fields.get_content_type()
        if answer.status == 204:
            self.assertEqual(content, {})
        elif kind == "application/json":
            validate(answer.json(), content[kind]["schema"])
        else:
            self.assertTrue({kind, "*/*"} & content.keys(), f"{name} does not describe {kind}")
        return answer

    def test_each_operation_reaches_the_route_of_its_name(self):
        self.assertEqual(set(self.routes), self.labels("godwit_door_requests_total", "route"))
        for name, route in self.routes.items():
            with self.subTest(name):
                self.call("set")
                before = self.broker.metric("godwit_door_requests_total", route=name)
                statuses = {self.call(name).status}
                self.wait_for_requests(name, before + 1)
                if "qos" in route["query"]:
                    statuses.add(self.call(name, qos=0).status)
                self.assertEqual(statuses, {int(key) for key in route["responses"] if key.startswith("2")})
                allowed = self.door().request("TRACE", route["path"]).expect(405).fields["Allow"]
                self.assertCountEqual(allowed.split(", "),
                                      [one["method"] for one in self.routes.values() if one["path"] == route["path"]])

    def test_the_parameters_are_the_same(self):
        for name, route in self.routes.items():
            with self.subTest(name):
                message = self.call(name, unknown=1).expect(400).json()["message"]
                self.assertCountEqual(re.search(r"takes: (.*)\.", message)[1].split(), list(route["query"]) or ["none"])

    def test_the_bounds_of_parameters_are_the_same(self):
        self.call("fetch")
        self.call("publish")  # With a message in the queue, no request waits.
        for name, route in self.routes.items():
            for key, parameter in route["query"].items():
                schema = parameter["schema"]
                good, bad = list(schema.get("enum", ())), [[]] if parameter.get("required") or (name, key) == ("listen", "filter") else []
                for bound, step in (("minimum", -1), ("maximum", 1)):
                    if bound in schema:
                        good.append(schema[bound])
                        bad.append(schema[bound] + step)
                with self.subTest(name, parameter=key):
                    self.assertEqual([one for one in good + bad if self.call(name, **{key: one}).status >= 400], bad)

    def test_the_errors_are_the_same(self):
        self.assertCountEqual(self.schemas["Problem"]["properties"]["error"]["enum"],
                              self.labels("godwit_door_refused_total", "reason"))
        self.call("read").expect(404)
        self.call("publish", None, {"Content-Length": 1 << 40}).expect(413)
        for name, route in self.routes.items():
            with self.subTest(name):
                self.call(name, fields={"Origin": "null"}).expect(403)
                self.call(name, fields={"Authorization": "none"}).expect(200 if route.get("security") == [] else 401)

    def test_the_fields_of_messages_are_the_same(self):
        stream = self.door().listen("t")
        self.call("fetch")
        with RawClient(self.broker.port) as client:
            client.connect()
            client.publish("t", b"text", qos=1, properties={"payload_format_indicator": 1})
        self.call("set", BINARY, {"Content-Type": "a/b"}, messageExpiry=600, responseTopic="r",
                  correlationData="AA==", userProperty="a:b").expect(200)
        for source, messages in (("stream", [stream.event()["data"] for _ in range(2)]),
                                 ("queue", self.call("fetch").json()["messages"]),
                                 ("history", self.call("history").json()["messages"])):
            with self.subTest(source):
                for message in messages:
                    validate(message, self.schemas["Message"])
                absent = set() if source == "history" else {"time_milliseconds", "position"}
                self.assertEqual(set().union(*messages), set(self.schemas["Message"]["properties"]) - absent)


if __name__ == "__main__":
    unittest.main()
