#!/usr/bin/python3
"""Writes the dashboards of deploy/grafana from the YAML files beside this one.

A YAML file has a dashboard's `uid`, `title` and `help`, the `tiles` of its first row, and further
`rows` of plots. With `one_node`, the dashboard shows one node at a time. With `by_tenant`, it has a
variable that narrows the metrics godwit_tenant_*. A panel has these keys:

    title, help   what it shows, and what to do about it
    unit          a unit of Grafana, or `rate` for events a second; by default a plain number
    empty         what it says without data; a tile says so only while a node answers, and is red otherwise
    all_nodes     it judges whole clusters, so the choice of instances does not apply

    query         a tile's expression; with `empty`, a value below 0 counts as no data
    colors        its color from each value on; the first one also holds below
    words         what it shows in place of certain values

    lines         a plot's expressions, by their legend
    sparse        values of 0 are left out, because most reasons never occur
    stacked, log  the lines add up; the axis is logarithmic

Each metric in an expression gets the matchers for the dashboard's variables.
"""

import itertools
import json
import math
import pathlib
import re
from collections.abc import Iterator
from typing import Any

import yaml

Json = dict[str, Any]

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = {"type": "prometheus", "uid": "${source}"}
METRIC = re.compile(r"\b(godwit_\w+)(?:\{([^}]*)\})?")
UNITS = {"rate": "count:/s"}
WIDTH, TILE_HEIGHT, PLOT_HEIGHT = 24, 4, 8
TILES_IN_A_LINE_MAX = 8
NOTHING_TO_SHOW = -1  # The value of a tile that shows its `empty` text.
NO_ANSWER = {"text": "no answer", "color": "red"}
# The types of Grafana require all of these.
TILE_OPTIONS = {"colorMode": "value", "graphMode": "none", "justifyMode": "auto", "orientation": "auto",
                "percentChangeColorMode": "standard", "showPercentChange": False, "textMode": "value",
                "wideLayout": True, "reduceOptions": {"calcs": ["lastNotNull"]}}
LINK_TO_DASHBOARDS = {"title": "Godwit", "type": "dashboards", "tags": ["godwit"], "asDropdown": False, "icon": "dashboard",
                      "includeVars": True, "keepTime": True, "targetBlank": False, "tooltip": ""}
LINK_TO_NODE = {
    "title": "Show this node",
    "url": "/d/godwit-node?var-node=${__field.labels.instance}"
           "&${source:queryparam}&${job:queryparam}&${__url_time_range}",
}


def matchers_of(board: Json, panel: Json) -> str:
    if panel.get("all_nodes"):
        return 'job=~"$job"'
    return 'job=~"$job", ' + ('instance="$node"' if board.get("one_node") else 'instance=~"$instance"')


def narrowed(expression: str, matchers: str) -> str:
    def with_matchers(metric: re.Match[str]) -> str:
        tenant = 'tenant=~"$tenant"' if metric[1].startswith("godwit_tenant_") else ""
        return f"{metric[1]}{{{', '.join(filter(None, (metric[2], matchers, tenant)))}}}"

    return METRIC.sub(with_matchers, " ".join(expression.split()))


def tile(panel: Json, matchers: str) -> Json:
    steps = [{"value": value, "color": color} for value, color in panel.get("colors", {0: "text"}).items()]
    steps[0]["value"] = None
    query = panel["query"].strip()
    words = {str(value): {"text": word} for value, word in panel.get("words", {}).items()}
    if "empty" in panel:
        # That there is nothing to show is a statement too, which takes a node that answers.
        query = f"({query}) >= 0 or on () {NOTHING_TO_SHOW} * group(godwit_build_info)"
        words[str(NOTHING_TO_SHOW)] = {"text": panel["empty"], "color": "text"}
    mappings = [{"type": "special", "options": {"match": "null+nan", "result": NO_ANSWER}}]
    if words:
        mappings.append({"type": "value", "options": words})
    return {
        "type": "stat",
        # An instant query has no value for a node that is gone, where a range would have its last one.
        "targets": [{"refId": "A", "expr": narrowed(query, matchers), "instant": True, "range": False}],
        "fieldConfig": {"defaults": {"noValue": NO_ANSWER["text"], "mappings": mappings, "color": {"mode": "thresholds"},
                                     "thresholds": {"mode": "absolute", "steps": steps}}, "overrides": []},
        "options": TILE_OPTIONS,
    }


def plot(panel: Json, matchers: str) -> Json:
    ending = " > 0" if panel.get("sparse") else ""
    targets = [{"refId": chr(ord("A") + number), "expr": narrowed(query, matchers) + ending, "legendFormat": legend}
               for number, (legend, query) in enumerate(panel["lines"].items())]
    custom: Json = {"fillOpacity": 0, "showPoints": "auto" if panel.get("sparse") else "never"}
    defaults: Json = {"color": {"mode": "palette-classic"}, "custom": custom}
    if panel.get("stacked"):
        custom |= {"fillOpacity": 30, "stacking": {"mode": "normal", "group": "A"}}
    if panel.get("log"):
        custom["scaleDistribution"] = {"type": "log", "log": 10}
    else:
        custom["axisSoftMin"] = 0
    if panel.get("sparse") or "empty" in panel:
        defaults["noValue"] = panel.get("empty", "None in this period")
    if all("{{instance}}" in legend for legend in panel["lines"]):
        defaults["links"] = [LINK_TO_NODE]
    return {
        "type": "timeseries",
        "targets": targets,
        "fieldConfig": {"defaults": defaults, "overrides": []},
        "options": {"legend": {"showLegend": True, "displayMode": "list", "placement": "bottom", "calcs": []},
                    "tooltip": {"mode": "multi", "sort": "desc"}},
    }


def panels_of(board: Json) -> Iterator[Json]:
    """Lays out the tiles in even lines, and the plots in lines of three, or of two where that is even."""
    top = 0
    for title, panels in {"Is it well?": board["tiles"], **board["rows"]}.items():
        yield {"title": title, "type": "row", "collapsed": False, "panels": [],
               "gridPos": {"x": 0, "y": top, "w": WIDTH, "h": 1}}
        top += 1
        if panels is board["tiles"]:
            lines = math.ceil(len(panels) / TILES_IN_A_LINE_MAX)
            draw, height, columns = tile, TILE_HEIGHT, math.ceil(len(panels) / lines)
        else:
            draw, height, columns = plot, PLOT_HEIGHT, 2 if len(panels) in (2, 4) else 3
        for first in range(0, len(panels), columns):
            line = panels[first:first + columns]
            edges = [WIDTH * column // len(line) for column in range(len(line) + 1)]
            for (left, right), panel in zip(itertools.pairwise(edges), line):
                drawn = draw(panel, matchers_of(board, panel))
                unit = panel.get("unit", "short")
                drawn["fieldConfig"]["defaults"]["unit"] = UNITS.get(unit, unit)
                yield {"title": panel["title"], "description": panel["help"], **drawn, "datasource": SOURCE,
                       "gridPos": {"x": left, "y": top, "w": right - left, "h": height}}
            top += height


def choice(name: str, label: str, query: str, several: bool) -> Json:
    """Returns a variable whose values are read anew with each change of the time range."""
    variable = {"name": name, "label": label, "type": "query", "query": query, "datasource": SOURCE,
                "refresh": 2, "sort": 1, "multi": several, "includeAll": several}
    return variable | ({"current": {"selected": True, "text": "All", "value": "$__all"}} if several else {})


def variables_of(board: Json) -> list[Json]:
    instances = 'label_values(godwit_build_info{job=~"$job"}, instance)'
    # With `.+` for All, a query does not grow with the number of tenants.
    tenant = choice("tenant", "Tenant", 'label_values(godwit_tenant_connections{job=~"$job"}, tenant)',
                    several=True) | {"allValue": ".+"}
    return [
        {"name": "source", "label": "Prometheus", "type": "datasource", "query": "prometheus"},
        choice("job", "Job", "label_values(godwit_build_info, job)", several=True),
        choice("node", "Instance", instances, several=False) if board.get("one_node")
        else choice("instance", "Instance", instances, several=True),
        *([tenant] if board.get("by_tenant") else []),
        {"name": "filter", "label": "Only", "type": "adhoc", "datasource": SOURCE, "filters": [],
         "description": "If one job has several clusters, choose one by a label such as namespace."},
    ]


def dashboard(board: Json) -> str:
    """Returns the JSON with one panel a line, so that a diff names the panels that have changed."""
    head = {
        "uid": board["uid"], "title": board["title"], "description": board["help"], "tags": ["godwit", "mqtt"],
        "schemaVersion": 39, "version": 1, "refresh": "30s", "time": {"from": "now-1h", "to": "now"},
        "graphTooltip": 1,  # All plots share the crosshair.
        "links": [LINK_TO_DASHBOARDS],
        "templating": {"list": variables_of(board)},
    }
    ids = itertools.count(1)
    panels = ",\n".join(f"    {json.dumps({'id': next(ids), **panel})}" for panel in panels_of(board))
    fields = "".join(f'  "{name}": {json.dumps(value)},\n' for name, value in head.items())
    return f'{{\n{fields}  "panels": [\n{panels}\n  ]\n}}\n'


def dashboards() -> dict[pathlib.Path, str]:
    """Returns the text of each dashboard by its path. A file has the name of its uid."""
    boards = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in sorted(HERE.glob("*.yaml"))]
    return {HERE.parent / f"{board['uid']}.json": dashboard(board) for board in boards}


if __name__ == "__main__":
    for file, text in dashboards().items():
        file.write_text(text, encoding="utf-8")
