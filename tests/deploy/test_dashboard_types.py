"""Grafana's own packages understand each field, unit and color of the dashboards, and find planted mistakes."""

import json
import unittest

from grafana import Grafana
from watched_cluster import DASHBOARDS, panels

# Each mistake replaces a text of the fleet dashboard, and the fault has to name the last word.
MISTAKES = [
    ('"graphTooltip": 1', '"graphTooltip": 7', "graphTooltip"),
    ('"keepTime": true', '"keepTime": "yes"', "keepTime"),
    ('"type": "adhoc"', '"type": "ad-hoc"', "ad-hoc"),
    ('"includeAll"', '"withAll"', "withAll"),
    ('"collapsed": false, ', "", "collapsed"),
    ('"type": "timeseries"', '"type": "graph"', "graph"),
    ('"w": 24', '"width": 24', "width"),
    ('"legendFormat"', '"legend"', "legend"),
    ('"instant": true', '"instant": 1', "instant"),
    ('"colorMode": "value"', '"colorMode": "text"', "colorMode"),
    ('"mode": "absolute"', '"mode": "fixed"', "thresholds"),
    ('"match": "null+nan"', '"match": "nothing"', "mappings"),
    ('"mode": "palette-classic"', '"mode": "classic"', "classic"),
    ('"showPoints": "never"', '"showPoints": false', "showPoints"),
    ('"axisSoftMin"', '"softMin"', "softMin"),
    ('"placement": "bottom"', '"placement": "below"', "placement"),
    ('"url": "/d/', '"href": "/d/', "href"),
    ('"unit": "Bps"', '"unit": "bytes/s"', "bytes/s"),
    ('"unit": "count:/s"', '"unit": "counts:/s"', "counts:/s"),
    ('"color": "orange"', '"color": "amber"', "amber"),
    ('"calcs": ["lastNotNull"]', '"calcs": ["latest"]', "latest"),
]


class Types(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.grafana = Grafana()
        cls.addClassCleanup(cls.grafana.stop)

    def test_grafana_understands_every_dashboard(self):
        for uid, board in DASHBOARDS.items():
            self.assertEqual(self.grafana.faults_of(board), [], uid)

    def test_every_planted_mistake_is_found(self):
        text = json.dumps(DASHBOARDS["godwit"])
        for right, wrong, word in MISTAKES:
            with self.subTest(wrong):
                self.assertIn(right, text)
                self.assertIn(word, "\n".join(self.grafana.faults_of(json.loads(text.replace(right, wrong, 1)))))

    def test_a_tile_without_an_answer_is_red(self):
        for name, tile in panels("stat"):
            self.assertEqual(self.grafana.shows(tile, []), [("no answer", "red")], name)


if __name__ == "__main__":
    unittest.main()
