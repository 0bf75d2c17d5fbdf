"""Judges dashboards by Grafana's own packages: its types, and the code that gives a value its text and color."""

import functools
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import typing

import jsonschema

import npm_packages
from kit.broker import TOP

SOURCE = pathlib.Path(__file__).resolve().parent / "schemas" / "grafana"
# Beside the types of Kubernetes, these packages would bring types that Debian's `tsc` cannot parse.
INSTALLED = TOP / "build" / "grafana-schemas"
COMPILER = {"compilerOptions": {"strict": True, "skipLibCheck": True, "module": "node16", "target": "es2022", "types": []}}


class Shown(typing.NamedTuple):
    text: str
    color: str


@functools.cache
def schema():
    """Returns the JSON schema of types.ts, which allows no field that the types lack."""
    npm_packages.install(SOURCE, INSTALLED)
    with tempfile.TemporaryDirectory(dir=INSTALLED) as folder:
        shutil.copy(SOURCE / "types.ts", folder)
        pathlib.Path(folder, "tsconfig.json").write_text(json.dumps(COMPILER))
        return json.loads(subprocess.check_output(
            [INSTALLED / "node_modules" / ".bin" / "ts-json-schema-generator", "--tsconfig", "tsconfig.json",
             "--type", "Parts", "--no-top-ref", "--expose", "none"], cwd=folder))


def named(key, value):
    """Yields each text that has this key, or is in a list that has it, at any depth."""
    if isinstance(value, list):
        for part in value:
            yield from named(key, part)
    elif isinstance(value, dict):
        own = value.get(key)
        yield from (text for text in (own if isinstance(own, list) else [own]) if isinstance(text, str))
        yield from named(key, list(value.values()))


class Grafana:
    """A process of Node with @grafana/data."""

    def __init__(self):
        npm_packages.install(SOURCE, INSTALLED)
        self._process = subprocess.Popen(["node", SOURCE / "display.js"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                         env=os.environ | {"NODE_PATH": str(INSTALLED / "node_modules")}, text=True)

    def stop(self):
        self._process.communicate()

    def _ask(self, question, **arguments):
        print(json.dumps({"question": question, **arguments}), file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())

    def shows(self, tile, values):
        """Returns what a tile shows for the numbers of an answer, which are texts as in the API of Prometheus."""
        return [Shown(*one) for one in self._ask("tile", panel=tile, values=values)]

    def faults_of(self, board):
        """Returns what Grafana would not understand in a dashboard."""
        validator = jsonschema.Draft7Validator(schema() | {"required": []})
        parts = [(board.get("title"), "dashboard", board)]
        parts += [(panel.get("title"), panel.get("type"), panel) for panel in board["panels"]]
        faults = [f"{title}: {error.json_path}: {error.message}"
                  for title, kind, part in parts for error in validator.iter_errors({kind: part})]
        # The types allow any text for these.
        return faults + [f"unknown {key}: {value}" for key in ("unit", "color", "calcs")
                         for value in sorted(set(named(key, board))) if not self._ask(f"knows_{key}", **{key: value})]
