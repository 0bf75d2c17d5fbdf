"""The recipes of docs/connectors/recipes.md, against the real servers."""

import json
import unittest

from connectors.harness import ConnectorTest
from connectors.targets.series import PASSWORD, ClickHouse, InfluxDb
from kit.node_set import example_of

PAGE = "connectors/recipes.md"
ODD = 'a b,c=d "e"'


def readings(values):
    return [(f"telemetry/{device}/env", json.dumps({"temp": value}).encode()) for device, value in values]


class Recipes(ConnectorTest):
    def start(self, name, number, replacements):
        godwit = self.start_godwit(example_of(PAGE, replacements, number=number), files={f"{name}.secret": PASSWORD})
        godwit.wait_until_up(name)
        return godwit

    def test_influxdb_takes_each_point_and_no_text_adds_one(self):
        server = self.enterContext(InfluxDb())
        godwit = self.start("influx", 0, {"https://influx.example:8086": server.url})
        points = [(f"d{number}", number + 0.5) for number in range(5)]
        godwit.stream(readings(points))
        godwit.publish([*readings([(ODD, 7), ("x\nforged v=1", 8), ("d9", "1 forged=2"), ("x\\", 9)]), ("telemetry/d9/env", b"{")])
        godwit.expect_status("influx", taken=10, delivered=7, filtered=2, dead=1)
        self.assertEqual({(one["device"], one["celsius"]) for one in server.query("select * from env")},
                         {*points, (ODD, 7), ("x\\nforged v=1", 8)})
        self.assertEqual(server.query("show measurements"), [{"name": "env"}])

    def test_clickhouse_takes_all_good_rows_although_it_answers_500_to_a_bad_one(self):
        server = self.enterContext(ClickHouse())
        server.query(example_of(PAGE, language="sql"))
        godwit = self.start("clickhouse", 1, {"https://clickhouse.example:8443": server.url})
        rows = [(ODD + "\n'", "warm" if number % 100 == 50 else number) for number in range(1000)]
        godwit.publish(readings(rows))
        godwit.expect_status("clickhouse", taken=1000, delivered=990, dead=10)
        self.assertEqual([(one["device"], one["celsius"]) for one in server.query("select * from readings final order by celsius")],
                         [one for one in rows if one[1] != "warm"])


if __name__ == "__main__":
    unittest.main()
