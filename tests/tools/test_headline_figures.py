from planted_tree import PlantedTree

import headline_figures
import tidy

STEADY = """# Steady

| Load | What the clients do |
|---|---|
| `waiting` | They wait. |

| Load | Broker | Cores of a node | PUBACK p50, ms |
| --- | --- | ---: | ---: |
| `telemetry-1000` | Godwit | 0.1 | 7 |
| `telemetry-1000` | Other 4.2 | 0.6 | 8 |
| `waiting` | Godwit | 0.4 | 1.2 |
| `waiting` | Other 4.2 | 0.5 | 1.9 |
"""
PERFORMANCE = """# Performance

## One node

| | Floor | Godwit | Other 2.0.1 | Third 2.9 |
|---|--:|--:|--:|--:|
| 200 pairs, QoS 0, 64 B, 10 in flight each | 1.5 | 1.8 | 25 | 1.6 |
"""


class HeadlineFigures(PlantedTree):
    def setUp(self):
        super().setUp()
        pages = {"README.md": f"# Top\n\n{headline_figures.BEGIN}\n{headline_figures.END}\n",
                 "docs/steady-fleet.md": STEADY, "docs/performance.md": PERFORMANCE}
        self.pages = pages | {"README.md": headline_figures.renewed(pages)}

    def problems(self, page="README.md", old="", new=""):
        self.assertIn(old, self.pages[page])
        for path, text in self.pages.items():
            self.write(path, text.replace(old, new) if path == page else text)
        return tidy.check_tree(self.top)[1]

    def test_quotes_godwit_and_every_peer(self):
        rows = [list(row.values())[1:] for row in headline_figures.rows_of(self.pages["README.md"])]
        self.assertEqual(rows, [["0.1", "Other 4.2: 0.6"], ["1.2&nbsp;ms", "Other 4.2: 1.9&nbsp;ms"],
                                ["1.8&nbsp;µs", "Other 2.0.1: 25&nbsp;µs<br>Third 2.9: 1.6&nbsp;µs"]])
        self.assertEqual(self.problems(), [])

    def test_finds_a_figure_that_has_changed_on_either_side(self):
        for change in (("README.md", "1.2", "1.1"), ("docs/steady-fleet.md", "0.6", "0.2"),
                       ("docs/steady-fleet.md", "4.2", "4.3"), ("docs/performance.md", "1.8", "2.8")):
            with self.subTest(change):
                self.assert_found(self.problems(*change), "README.md:1:", "run tools/headline_figures.py")

    def test_finds_a_source_or_a_table_that_is_gone(self):
        for change in (("docs/performance.md", "200 pairs", "300 pairs"), ("docs/steady-fleet.md", "Cores", "Threads"),
                       ("docs/steady-fleet.md", "Other 4.2", "floor")):
            with self.subTest(change):
                self.assert_found(self.problems(*change), "has no row")
        self.assert_found(self.problems("README.md", headline_figures.BEGIN, ""), "there is no table")
