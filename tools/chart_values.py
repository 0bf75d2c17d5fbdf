"""Reads the chart's values.yaml, and describes it as a JSON schema and as a table.

A key with a comment above it is a value, and one without is a group of values. A line
`# @schema` in the comment has keywords of JSON Schema, the name of one of the SHAPES, or `options`.
"""

import dataclasses
import functools
import json
import operator
import re
from typing import Any

import yaml  # type: ignore[import]

from source_tree import TOP

Schema = dict[str, Any]


def closed(properties: Schema) -> Schema:
    return {"type": "object", "additionalProperties": False, "properties": properties}


STRING = {"type": "string"}
INTEGER = {"type": "integer"}
QUANTITIES = {"type": "object", "additionalProperties": {"type": ["string", "number"]}}
SHAPES: dict[str, Schema] = {
    "issuer": closed(dict.fromkeys(["group", "kind", "name"], STRING)),
    "keep": closed(dict.fromkeys(["last", "hourly", "daily", "weekly", "monthly", "yearly"], INTEGER | {"minimum": 0})),
    "port": {"minimum": 1, "maximum": 65535},
    "probe": closed(dict.fromkeys(["initialDelaySeconds", "periodSeconds", "timeoutSeconds",
                                   "successThreshold", "failureThreshold"], INTEGER)),
    "resources": closed({"requests": QUANTITIES, "limits": QUANTITIES}),
    "strategy": closed({"type": {"enum": ["RollingUpdate", "OnDelete"]},
                        "rollingUpdate": closed({"partition": INTEGER | {"minimum": 0},
                                                 "maxUnavailable": {"enum": [1]}})}),
    "strings": {"items": STRING},
    "texts": {"additionalProperties": STRING},
}
# `helm upgrade --reuse-values` takes the defaults of the installed chart. So the templates have to do
# without each value or group that a released chart lacks.
LATER_VALUES = {"edge", "rolloutGuard", "service.loadBalancerIP", "admin.jobTokenSecret", "cluster.threeCopies",
                "cluster.zoneLabel", "autoThreads", "listeners.coap", "listeners.coaps", "listeners.amqp",
                "listeners.amqps", "listeners.mqtts.pskSecretName", "service.coap", "connectors", "auth.filesSecret",
                "cluster.copies", "cluster.founding", "backup", "restore"}
VALUE_TYPES: dict[type, Schema] = {
    bool: {"type": "boolean"}, int: INTEGER, str: STRING, dict: {"type": "object"},
    list: {"type": "array", "items": {"type": "object"}},
}
OPTION_TYPES: dict[str, Schema] = {
    "boolean": {"type": "boolean"}, "integer": INTEGER, "seconds": INTEGER,
    "bytes": {"type": ["integer", "string"]}, "list": {"type": "array", "items": STRING},
}


@dataclasses.dataclass(frozen=True)
class Value:
    path: list[str]
    default: Any
    meaning: str
    constraint: str

    def schema(self) -> Schema:
        if self.constraint == "options":
            further = options_schema()
        else:
            further = SHAPES.get(self.constraint) or yaml.safe_load(self.constraint or "{}")
        return {"description": self.meaning} | VALUE_TYPES[type(self.default)] | further


def parse(text: str) -> list[Value]:
    defaults = yaml.safe_load(text)
    values = []
    path: list[str] = []
    for comment, indent, key in re.findall(r"(?m)^((?: *# .*\n)*)( *)(\w+):", text):
        path = [*path[:len(indent) // 2], key]
        if comment:
            meaning, _, constraint = " ".join(re.findall("# (.*)", comment)).partition(" @schema ")
            default = functools.reduce(operator.getitem, path, defaults)
            values.append(Value(path, default, meaning, constraint))
    return values


def group_at(top: Schema, path: list[str]) -> Schema:
    """Returns the schema of a group, and makes it if it is missing."""
    for key in path:
        top = top["properties"].setdefault(key, closed({}))
    return top


def options_schema() -> Schema:
    """Returns the names and types of the broker's options. The broker checks their bounds."""
    top = section = closed({})
    reference = (TOP / "docs" / "operations" / "configuration.md").read_text()
    for line in reference.partition("\n## Top\n")[2].splitlines():
        if heading := re.match(r"## `\[(.+)\]`", line):
            section = group_at(top, heading[1].split("."))
        elif row := re.match(r"\| `(\w+)`[^|]*\| (\w+)", line):
            section["properties"][row[1]] = OPTION_TYPES.get(row[2], STRING)
    for name in ("io_threads", "shard_threads"):
        top["properties"][name] = {"type": ["integer", "string"], "pattern": "^auto$"}
    group_at(top, ["authenticator"])["properties"]["audience"] = {"type": ["string", "array"], "items": STRING}
    # The chart has one listener of each kind, so these are the only sections that may repeat.
    for path in set(re.findall(r"`\[\[([\w.]+)\]\]` for each", reference)):
        *parents, name = path.split(".")
        siblings = group_at(top, parents)["properties"]
        siblings[name] = {"type": "array", "items": siblings[name]}
    return top


def schema(values: list[Value]) -> Schema:
    # A parent chart passes `global`, and by convention switches a dependency with `enabled`.
    top = closed({"global": {"type": "object"}, "enabled": {"type": "boolean"}})
    for value in values:
        group_at(top, value.path[:-1])["properties"][value.path[-1]] = value.schema()
        if {value.path[0], ".".join(value.path[:2]), ".".join(value.path)} & LATER_VALUES:
            continue
        # Helm deletes a key that is set to null. The templates take a missing list or map as
        # empty, but need every scalar and every group.
        needed = value.path[:-1] if isinstance(value.default, (dict, list)) else value.path
        for depth, key in enumerate(needed):
            group = group_at(top, needed[:depth])
            group["required"] = sorted({*group.get("required", []), key})
    return {"$schema": "http://json-schema.org/draft-07/schema#"} | top


def table(values: list[Value]) -> str:
    rows = ["| Value | Default | Meaning |", "|---|---|---|"]
    for value in values:
        choices = ", ".join(f"`{choice}`" for choice in value.schema().get("enum", []))
        meaning = f"{value.meaning} One of {choices}." if choices else value.meaning
        rows.append(f"| `{'.'.join(value.path)}` | `{json.dumps(value.default)}` | {meaning} |")
    return "\n".join(rows) + "\n"
