"""The pages about monitoring name the metrics, options and alerts that there are."""

import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from prometheus import ALERTS, rules

TOP = pathlib.Path(__file__).resolve().parents[2]
MONITORING = TOP / "docs" / "operations" / "monitoring.md"
TEXTS = [MONITORING, MONITORING.with_name("metric-names.md"), ALERTS,
         *sorted((TOP / "deploy" / "grafana" / "source").glob("*.yaml"))]


def interface(name):
    """Returns the lines of a list that tests/clients/compatibility/test_interface.py holds equal to the program."""
    return (TOP / "tests" / "data" / "interface" / name).read_text().splitlines()


class Pages(unittest.TestCase):
    def test_every_metric_and_label_value_exists(self):
        lines = [line.replace("_bucket ", " ") for line in interface("metrics.txt")]
        known = {word for line in lines for word in (line, line.partition(" ")[0])}
        for path in TEXTS:
            named = set()
            for name, matchers in re.findall(r"\b(godwit_\w+?)(?:_bucket)?\b(?:\{(.*?)\})?", path.read_text()):
                named.add(name)
                for label, values in re.findall(r'(\w+)[=!~]+"(.*?)"', matchers):
                    named.update(f"{name} {label}={value}" for value in values.split("|"))
            self.assertTrue(named, path.name)
            # The list has `*` for a label whose values depend on the node, such as the names of its threads.
            self.assertEqual({one for one in named - known if one.split("=")[0] + "=*" not in known}, set(), path.name)

    def test_every_option_exists(self):
        known = {re.match(r"[\w.]*", line)[0] for line in interface("options.txt")}
        for path in TEXTS:
            named = set(re.findall(r"\b(?:access|amqp|cluster|coap|http|limits|storage)\.(?!md\b|json\b)[a-z_]+", path.read_text()))
            self.assertEqual(named - known, set(), path.name)

    def test_the_table_of_alerts_is_that_of_the_rules(self):
        rows = re.findall(r"^\| `(Godwit\w+)` \| (\w+) \|[^|]+\| ?(\w*) \|", MONITORING.read_text(), re.MULTILINE)
        self.assertEqual(rows, [(rule["alert"], rule["labels"]["severity"], rule.get("for", "")) for rule in rules()])

    @unittest.skipIf(shutil.which("promtool") is None, "there is no promtool")
    def test_prometheus_takes_the_configuration(self):
        config = re.search(r"```yaml\n(global:.*?)```", MONITORING.read_text(), re.DOTALL)[1]
        with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
            file.write(config.replace("/usr/share/godwit", str(TOP / "deploy")))
            file.flush()
            done = subprocess.run(["promtool", "check", "config", file.name], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn(f"{len(rules())} rules found", done.stdout)


if __name__ == "__main__":
    unittest.main()
