"""What the program says of itself that scripts may rely on, for the lists of tests/data/interface.

  program_interface.py --add     puts into the lists what the program has and they lack

GODWIT_BIN names the program; without it the builds below build/ are tried.
"""

import argparse
import json
import re
import sys
import urllib.request

from interface import Difference, choices
from kit import mqtt_packets as mqtt
from kit.broker import DEADLINE_SECONDS, run, wait_until
from kit.broker_cluster import BrokerCluster
from kit.members import lose_disk
from kit.raw_client import RawClient
from kit.reserved_ports import reserve_ports

ADD = "./dev python tests/clients/compatibility/program_interface.py --add"

# --- commands ------------------------------------------------------------------------------------

COLUMN = 30  # Column of the descriptions in help; after a longer name they take the next line.
CODE = re.compile(r"(?:^|[,;] )(\d+) (.*?)(?=[,;] \d+ |\.$)")


def help_of(command):
    """Returns the (left column, description) pairs of the command's help, by section."""
    lines = run(*command, "--help").stdout.splitlines()
    sections, rows = {}, []
    for line, following in zip(lines, lines[1:] + [""]):
        if re.match(r"\S.*:$", line):
            rows = sections.setdefault(line[:-1], [])
        elif re.match(r"  \S", line):
            alone = following.startswith(" " * COLUMN)
            left, right = (line, following) if alone else (line[:COLUMN], line[COLUMN:])
            rows.append((left.strip(), right.strip()))
        elif line.startswith("Exit codes: "):
            sections["Exit codes"] = CODE.findall(line.removeprefix("Exit codes: "))
    return sections


def flags(rows):
    """Yields a line for each flag name, with its argument and the default in its description."""
    for left, description in rows:
        names, _, takes = left.partition(" ")
        default = re.search(r"(?:^| )\[([^\]]*)\]", description)
        # Defaults that come from the configuration are listed with their options.
        told = f" [{default.group(1)}]" if default and ", default " not in default.group(1) else ""
        for name in names.split(","):
            yield f"{name} {takes}".rstrip() + told


def commands_and_codes(command=()):
    """Returns the command lines and exit codes of a command and all its subcommands."""
    name = " ".join(("godwit", *command))
    sections = help_of(command)
    found, codes = {name}, {f"{name}: {code} {what}" for code, what in sections.pop("Exit codes")}
    for below, _ in sections.pop("Subcommands", ()):
        more, more_codes = commands_and_codes((*command, below))
        found |= more
        codes |= more_codes
    for rows in sections.values():
        found |= {f"{name} {flag}" for flag in flags(rows)}
    return found, codes


# --- configuration -------------------------------------------------------------------------------


def tables(page):
    """Yields the cells of every table row, with the title above the table."""
    title = ""
    for line in page.splitlines():
        if line.startswith("## "):
            title = line[3:].strip("`[]")
        elif line.startswith("| `"):
            yield title, [cell.strip() for cell in re.split(r"(?<!\\)\|", line)[1:-1]]


PROFILES = ("development", "default", "hardened")  # In the order of their table.


def options():
    """Returns (the lines of the list, the default of each option in the file's syntax)."""
    lines, defaults = set(), {}
    for title, cells in tables(run("config", "reference").stdout):
        name, *rest = re.findall(r"`([^`]*)`", cells[0])
        if title == "Profiles":
            for profile, cell in zip(PROFILES, cells[1:], strict=True):
                lines.add(f"{name} with --profile {profile}: {cell.strip('`')}")
            continue
        kind, default, bounds, reloadable = cells[1:5]
        name = name if title == "Top" else f"{title}.{name}"
        defaults[name] = default.strip("`")
        flag = f", {rest[0]}" if rest else ""
        changes = ", reloadable" if reloadable == "yes" else ""
        lines.add(f"{name}: {kind}, {bounds}, default {defaults[name]}{flag}{changes}")
    return lines, defaults


# These values make a configuration that sets every option valid.
SENSIBLE = {
    "access.allow_anonymous": "true",
    "cluster.members": "127.0.0.1:1 127.0.0.1:2 127.0.0.1:3",
    "cluster.self": "127.0.0.1:1",
    "cluster.id": "0" * 32,
    "queue.user": "archive",
    "connector.name": "far",
    "connector.url": "mqtts://127.0.0.1:1",
    "connector.out": "a",
    "stamp.filter": "a",
    "tenant.name": "acme",
    "tenant.user": "acme",
    "group.subscription": "$share/g/a",
    "authenticator.name": "fleet",
    "authenticator.jwks_url": "https://127.0.0.1:1",
    "authenticator.key_file": "",
    "authenticator.certificate_key_file": "key.pem",
    "authenticator.issuer": "issuer",
    "authenticator.audience": "godwit",
}
FILES = {"certificate_file": "cert.pem", "key_file": "key.pem"}


def variables(defaults):
    """Returns the environment variables that the program reports as used, and the JSON keys."""
    wanted = {}
    for name, default in defaults.items():
        value = SENSIBLE.get(name, default.strip('"'))
        if not name.startswith("cluster.") and name not in SENSIBLE:
            value = FILES.get(name.rsplit(".", 1)[-1], value)
        wanted["GODWIT_" + name.upper().replace(".", "__")] = value
    done = run("config", "show", "--json", env=wanted)
    if done.returncode != 0:
        raise AssertionError(done.stderr)
    shown = json.loads(done.stdout)
    found = {option["origin"] for option in shown["options"]} - {"default"}
    # These two name something that does not exist, so the program's complaint shows their use.
    for name in ("GODWIT_CONFIG", "GODWIT_PROFILE"):
        if "no such thing" in run("config", "show", env={name: "no such thing"}).stderr:
            found.add(name)
    return found, {f"godwit config show --json: {key}" for key in keys(shown)}


# --- three running nodes -------------------------------------------------------------------------


def keys(value, path=""):
    """Yields the path of every key in a JSON value."""
    if isinstance(value, dict):
        for key, inner in value.items():
            yield f"{path}{key}"
            yield from keys(inner, f"{path}{key}.")
    elif isinstance(value, list):
        for inner in value:
            yield from keys(inner, path.removesuffix(".") + "[].")


# The values of these labels are not promised.
OPEN_LABELS = ("build", "connector", "fingerprint", "revision", "thread", "version")


def metrics(page):
    for line in page.splitlines():
        if line.startswith("# TYPE "):
            yield line.removeprefix("# TYPE ")
        elif not line.startswith("#"):
            name, labels = re.match(r"(\w+)(?:\{(.*)\})? ", line).groups()
            for label, value in re.findall(r'(\w+)="([^"]*)"', labels or ""):
                yield f"{name} {label}=" + ("*" if label in OPEN_LABELS else value)


def get(port, path):
    return urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=DEADLINE_SECONDS)


def api(port):
    """Returns (each route of the API with its role, its arguments and their choices, the fields of its answers)."""
    with get(port, "/api/v1/openapi.json") as answer:
        document = json.load(answer)
    routes = set()
    for path, operations in document["paths"].items():
        for method, operation in operations.items():
            body = operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {})
            arguments = {one["name"]: one["schema"] for one in operation.get("parameters", ())} | body.get("properties", {})
            route = f"{method.upper()} /api/v1{path}"
            routes |= {route, f"{route} needs the role {operation['x-role']}"}
            for name, schema in arguments.items():
                routes |= {f"{route}: {name}", *choices(f"{route}: {name}", schema)}
    return routes, {f"/api/v1: {name}.{field}" for name, schema in document["components"]["schemas"].items()
                    for field in schema["properties"]}


def http(port):
    """Returns (the routes, the keys of their JSON)."""
    routes, names = api(port)
    with get(port, "/") as answer:
        paths = re.findall(r"^(/(?!api/)\S*)", answer.read().decode(), re.MULTILINE)
    for path in paths:
        with get(port, path) as answer:
            kind = answer.headers["Content-Type"]
            routes.add(f"GET {path}: {answer.status} {kind}")
            if kind == "application/json":
                names |= {f"GET {path}: {key}" for key in keys(json.load(answer))}
    return routes, names


PROPERTIES = {
    "payload_format_indicator": 1,
    "message_expiry_interval": 600,
    "content_type": "text/plain",
    "response_topic": "answers",
    "correlation_data": b"\x01",
    "user_property": ("name", "value"),
}


def printed_messages(port):
    """Returns the keys that `godwit sub --json` prints for a text and a binary message."""
    with RawClient(port) as publisher:
        publisher.connect("publisher")
        publisher.publish("printed/1", b"text", qos=1, retain=True, properties=PROPERTIES)
        publisher.publish("printed/2", b"\xff", qos=1, retain=True)
    done = run("sub", "-p", str(port), "-t", "printed/#", "--json", "-C", "2")
    lines = [json.loads(line) for line in done.stdout.splitlines()]
    return {f"godwit sub --json: {key}" for line in lines for key in keys(line)}


def sys_topics(port):
    with RawClient(port, version=mqtt.V311) as client:
        client.connect("reader")
        client.send_subscribe("$SYS/#")
        topics, rounds = set(), 0
        while rounds < 2:  # By then the retained messages have arrived too.
            message = client.receive()
            if message.kind == mqtt.SUBACK:  # A message may come before it.
                continue
            topics.add(re.sub(r"^\$SYS/clients/[^/]+", "$SYS/clients/ID", message.topic))
            rounds += message.topic == "$SYS/broker/uptime" and not message.retain
        return topics


def client_events(port):
    """Returns the topics of the four client events, and the names in their payloads."""
    with RawClient(port) as reader, RawClient(port) as client:
        reader.connect("event-reader")
        reader.subscribe("$SYS/clients/ID/+", qos=1)
        client.connect("ID")
        client.subscribe("a")
        client.send(mqtt.packet(mqtt.UNSUBSCRIBE, 2, b"\0\x09\0" + mqtt.text("a")))
        client.expect(mqtt.UNSUBACK)
        client.disconnect()
        events = [reader.receive_message() for _ in range(4)]
    names = {f"{event.topic}: {key}" for event in events for key in keys(json.loads(event.payload))}
    return {event.topic for event in events}, names


def page_of_a_wait(cluster):
    """Returns the keys of /cluster at a node that waits for another. Kills two nodes for that."""
    first, second, third = cluster.nodes
    second.kill()
    lose_disk(third)
    third.start()
    page = wait_until(lambda: (view := first.view())["waits_for"] and view, "a wait")
    second.start()
    wait_until(lambda: all(node.is_ready() for node in cluster.nodes), "all nodes")
    return {f"GET /cluster: {key}" for key in keys(page)}


CONFIG = "sys_interval_seconds = 1\n[storage]\nballast_bytes = 4096\nshards = 4\n[mqtt]\nclient_events = true\n"
# The metrics of these gateways need a listener.
CONFIG += '[listener.coap]\nbind = "127.0.0.1:0"\n[listener.amqp]\nbind = "127.0.0.1:0"\n'
CONFIG += '[[connector]]\nname = "far"\nurl = "mqtt://127.0.0.1:{port}"\nout = ["far"]\n'
CONFIG += '[[authenticator]]\nname = "far"\nkind = "http"\nurl = "http://127.0.0.1:{port}"\n'
CONFIG += '[[tenant]]\nname = "acme"\nuser = "acme"\n'


def metrics_of_all(cluster):
    """Only one node has the figures of a connector, and only one those of the dead letters."""
    def complete():
        found = {line for node in cluster.nodes for line in metrics(node.page("metrics"))}
        return {"godwit_connector_up gauge", "godwit_dead_letters_waiting gauge"} <= found and found

    return wait_until(complete, "the metrics of a connector")


def ask():
    """Returns the current content of each list, except the list of log events."""
    commands, codes = commands_and_codes()
    option_lines, defaults = options()
    variable_names, json_names = variables(defaults)
    cluster = BrokerCluster(CONFIG.format(port=reserve_ports(1)[0])).start()
    try:
        node = cluster.nodes[0]
        wait_until(node.is_whole, "the node's replicas on its page")
        routes, more_names = http(node.ports.http)
        event_topics, event_names = client_events(cluster.ports["tcp"][0])
        found = {
            "commands": commands,
            "exit_codes": codes,
            # The mark of a starting connector lasts only seconds.
            "files": {path.name for path in node.folder.iterdir() if path.suffix != ".starting"},
            "http": routes,
            "json": json_names | more_names | event_names | printed_messages(cluster.ports["tcp"][0]),
            "metrics": metrics_of_all(cluster),
            "options": option_lines,
            "sys_topics": sys_topics(cluster.ports["tcp"][0]) | event_topics,
            "variables": variable_names,
        }
        found["json"] |= page_of_a_wait(cluster)
    finally:
        faults = cluster.stop()
    if faults:
        raise AssertionError("\n".join(faults))
    return found


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--add", action="store_true", help="put what is new into the lists")
    add = parser.parse_args().add
    differences = [Difference(kind, said) for kind, said in ask().items()]
    texts = [one.add() if add else one.text(ADD) for one in differences]
    print("\n".join(text for text in texts if text))
    return 1 if any(texts) else 0


if __name__ == "__main__":
    sys.exit(main())
