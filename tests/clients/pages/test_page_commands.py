"""Whatever `godwit ctl` can do has a click.

The commands and their options come from the program's help. The clicks of each command must lead to
successful requests to its route, which together carry all its options.
"""

import json
import re
import unittest
import urllib.parse

from connectors.past import DELAYED
from connectors.steering import SteeredCluster
from kit.administration import PREFIX
from kit.broker import run
from kit.members import KEPT, address_of
from kit.reserved_ports import HOST
from page import WithPage

# These options say how the command finds a node, reads its input or prints.
OF_THE_TERMINAL = {"help", "config", "directory", "http", "ca_file", "token_file", "json", "stdin", "file", "limit",
                   "payload_bytes", "frames"}
# These options only narrow what the page shows whole, or have another name.
NARROWING = {"nodes": {"node"}, "alarms": {"node"}, "listeners": {"node"}, "log show": {"component", "room", "node"},
             "log set": {"room"}, "cluster status": {"check", "shards"}}
# These options are no arguments of the route. test_page_access.py and test_page_system.py click them.
NO_ARGUMENTS = {"users set": {"token"}, "users import": {"secrets", "hash", "iterations"}, "cluster rebalance": {"stop"}}
# A new cluster has no button for these commands. test_page_system.py clicks them.
AFTER_AN_UPGRADE = {"cluster raise-level"}
IN_AN_OUTAGE = {"cluster exclude"}
# Every other command has the summary of its route as its description.
ROUTES = {"top": "GET /nodes", "alarms": "GET /nodes", "cluster status": "GET /cluster",
          "subscriptions match": "GET /subscriptions",
          **{f"cluster {act}": f"POST /cluster/{act}" for act in ("remove", "rebalance", "copies")}}

RECORD = """() => {
  const real = fetch;
  window.fetch = async (target, request) => {
    const list = window.succeeded;
    const response = await real(target, request);
    // The two nodes that the removal leaves refuse three copies. test_page_system.py has the success.
    if (!response.ok && !target.endsWith('/copies')) return response;
    // A request counts when the page has shown its outcome, which would otherwise cover the next view.
    const read = response.json.bind(response);
    response.json = () => read().finally(() => setTimeout(() => list?.push([request.method, response.url, request.body])));
    return response;
  };
}"""
VISIT = """(view) => {
  window.succeeded = [];
  history.pushState(null, '', `#/${view}`);
  dispatchEvent(new Event('hashchange'));
}"""


def commands_below(*words):
    """Yields each command with its description and its options."""
    text = run("ctl", *words, "--help").stdout
    below = re.findall(r"^  (\S+)", text.partition("Subcommands:")[2], re.M)
    for word in below:
        yield from commands_below(*words, word)
    if not below:
        options = {one.replace("-", "_") for one in re.findall(r"^  (?:-\w,)?--([\w-]+)", text, re.M)}
        yield " ".join(words), (text.splitlines()[0], options)


def typed(word):
    return {f"This cannot be undone. Type {word} to confirm": word}


def clicks_of_commands(node, definition):
    """Returns the view and the steps of each command. Later commands use what earlier ones make."""
    letters = ["connectors", {"Session": "meter"}, ("Reason", "expired"), "Show"]
    tenant, forget = {"Tenant": "acme"}, "Forget the tenant too, so that it keeps no client out"
    quotas = dict.fromkeys(("Connections", "Sessions", "Messages a second", "Retained bytes", "Bytes a second"), "5000")
    more, first = "More about the message", {"Only the first so many": "1"}
    return {
        "top": [""], "alarms": [""], "nodes": ["nodes"], "cluster status": ["nodes"], "shards": ["shards"],
        "listeners": ["listeners"], "config show": ["config"], "log show": ["log"], "users list": ["users"],
        "rules list": ["rules"], "bans list": ["bans"], "flapping list": ["flapping"], "connectors list": ["connectors"],
        "tenants set": ["tenants", "Add tenant", {"Name": "acme", "Mount": "acme/", "User": "u", "Role": "r", "Listener": "l"},
                        quotas, "Save"],
        "tenants list": ["tenants", {"Search": "a"}, "Show"],
        "tenants show": ["tenants", "acme"],
        "tenants suspend": ["tenants/acme", "Suspend", "Suspend"],
        "tenants resume": ["tenants/acme", "Resume"],
        "clients slow": ["slow", tenant], "queues list": ["queues", tenant], "groups list": ["groups", tenant],
        "clients list": ["clients", {"Search": "m", "User": "ann", "IP address": HOST, "Node": node}, tenant],
        "sessions list": ["sessions", {"Search": "m", "User": "ann"}, tenant, "Absent"],
        "subscriptions list": ["subscriptions", {"Search": "m", "Filter contains": "a", "Matches the topic": "a", "User": "u"},
                               tenant],
        "subscriptions match": ["subscriptions", {"Matches the topic": "a"}],
        "groups members": ["groups", "$share/g/a"],
        **dict.fromkeys(("clients show", "queues show", "subscriptions show"), ["clients", "meter"]),
        "publish": ["live", "Retain", more, "Base64", {"Payload": "AP8=", "Expiry in seconds": "3600"}, "Publish"],
        "explain": ["explain?client_id=meter&topic=a&bytes=1&expiry_seconds=1&publisher=p&publisher_user=u&retain=true"],
        "trace": ["trace", {"Client id": "m", "Topic filter": "a", "IP address": HOST, "Events a second": "5"}, "Start"],
        "retained list": ["retained", {"Topic filter": "#"}, tenant, "Show"],
        "retained show": ["retained", "hello"],
        "retained delete": ["retained?filter=%23", "Delete all matches", typed("everything"), "Delete all matches"],
        "subscriptions remove": ["clients/meter", "Remove", "Remove"],
        "queues clear": ["clients/meter", "Clear queue", "Clear queue"],
        "clients disconnect": ["clients/meter", "Disconnect", "Disconnect"],
        "sessions end": ["clients/meter", "End session", "End session"],
        "users set": ["users", "Add user", {"User name": "ann", "Password": "secret", "Password again": "secret"},
                      "Allow SCRAM-SHA-256 too", "Add user"],
        "users remove": ["users", "ann", "Remove", "Remove"],
        "users reset": ["users", "ann", "Forget", "Forget"],
        "users import": ["users", "Import", {"Or paste the lines": "bob"}, "Draw secrets for names without a hash",
                         "Replace other passwords and removed users", "Check", "I have saved the secrets"],
        "rules set": ["rules", "Add rule", {"Name": "a", "Rule": "deny everyone any b"}, "Save"],
        "rules remove": ["rules", "deny everyone any b", "Remove", "Remove"],
        "bans add": ["bans", "Add ban", ("Kind", "user"), {"Name": "ann", "Seconds": "3600", "Reason": "why"}, "Add ban"],
        "bans remove": ["bans", "Lift", "Lift"],
        "flapping remove": ["flapping", "Lift", "Lift"],
        "connectors set": ["connectors", "Add connector", {"Name": "hook", "Options": definition}, "Save"],
        "connectors show": ["connectors", "Definition", "Close"],
        "connectors test": ["connectors", "Test", ("Node", node), "Test"],
        "connectors pause": ["connectors", "Pause"],
        "connectors resume": ["connectors", "Resume"],
        "connectors try": ["connectors", "Try a message", "Base64",
                           {"Topic": "out/1", "Payload": "AP8=", "User properties": '{"a": "b"}', "Select": "select 1"}, "Try", "Close"],
        "connectors skip": ["connectors", "Skip message", {"Messages to skip, from this one on": "2"}, "Skip message"],
        "histories list": ["history", "Add history", {"Name": "past"}, "Save", "Show"],
        "histories read": ["history", {"Topic or filter": "telemetry/#", "Until": "-1s"}, "Show"],
        "connectors replay": ["connectors", "Replay", {"Until": "-1s", "Topic or filter": "telemetry/#"}, "Replay"],
        "delayed list": ["delayed", {"Topic or filter": "#"}, tenant, "Show"],
        "delayed cancel": ["delayed", "Remove", "Remove"],
        "tenants remove": ["tenants", "Remove by name", {"Name": "acme", "Mount": "acme/"}, forget, typed("erase"),
                           "Remove by name", "Close"],
        "dead list": letters,
        "dead retry": [*letters, "Retry", first, "Retry"],
        "dead clear": [*letters, "Discard", first, "Discard"],
        "connectors remove": ["connectors", "Remove", "Remove"],
        "config reload": ["config", "Reload", ("Node", node), "Reload", "Close"],
        "log set": ["log", "Set level", ("Component", "app"), ("Node", node), "Set level"],
        "cluster rebalance": ["nodes", "Rebalance", {"Clients that each node moves in a second": "1"}, "Rebalance"],
        "cluster remove": ["nodes", "Remove", "Agree to fewer than three nodes, of which only one is a voter", typed(node),
                           "Remove"],
        "cluster copies": ["nodes", "Keep three copies", typed("three"), "Keep three copies"],
    }


class PageCommandsTest(WithPage, SteeredCluster):
    def has_sent(self, route, options):
        pattern, given = re.sub(r"\{\w+\}", "[^/]+", route), []
        for method, url, body in self.page.run("() => succeeded"):
            target = urllib.parse.urlsplit(url)
            if re.fullmatch(pattern, f"{method} {target.path.removeprefix(PREFIX)}"):
                arguments = dict(urllib.parse.parse_qsl(target.query)) | json.loads(body or "{}")
                given.append({name for name, value in arguments.items() if value and value != "false"})
        return given and options <= set().union(*given)

    def test_every_command_has_clicks_that_send_all_its_options(self):
        self.begin("[flapping]\nconnects_max = 2\nwindow_seconds = 3600\nban_seconds = 3600\n" + DELAYED)
        first, second, _ = self.nodes
        commands, clicks = dict(commands_below()), clicks_of_commands(address_of(first), json.dumps(self.options()))
        self.assertEqual(set(commands), set(clicks) | AFTER_AN_UPGRADE | IN_AN_OUTAGE)
        routes = {operation["summary"]: f"{method.upper()} {path}"
                  for path, methods in self.admin.document["paths"].items() for method, operation in methods.items()}
        self.connected(second, "meter", "$share/g/a", **KEPT)
        for _ in range(3):
            self.attempt(second, "flapper")
        self.admin.publish("$delayed/3600/later", "x", qos=1)
        self.open_page(second.ports.http, self.tokens["all"])
        self.page.run(RECORD)
        for command, (view, *steps) in clicks.items():
            with self.subTest(command):
                description, options = commands[command]
                options = options.difference(OF_THE_TERMINAL, NARROWING.get(command, ()), NO_ARGUMENTS.get(command, ()))
                route = ROUTES.get(command) or routes[description]
                if command == "connectors skip":
                    self.hook.answer = 500
                    self.admin.publish("out/1", "x")
                self.page.run(VISIT, view)
                self.page.do(*steps)
                self.page.wait(lambda: self.has_sent(route, options), f"{route} with {options}")


if __name__ == "__main__":
    unittest.main()
