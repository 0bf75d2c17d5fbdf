"""Gives many cells at once to `config check` and to a node, and compares what both say with the table."""

import collections
import contextlib
import re

from files.samples import SECRET, SHARED_KEY
from kit.broker import BrokerTest, run, wait_until

FLAGS = ["--allow-anonymous", "--set", "storage.enabled=false", "--io-threads", "1"]


def batches(cells):
    """Returns lists of cells that fit one file. A refusal hides warnings, and other refusals of its table."""
    counts, found = collections.Counter(), collections.defaultdict(list)
    for cell in cells:
        shares_a_table = cell.tables_max == 1 and cell.verdict.is_as_meant
        sort = cell.verdict.is_refusal, shares_a_table
        place = sort, cell.section, shares_a_table and cell.option
        found[sort, counts[place] // cell.tables_max].append(cell)
        counts[place] += 1
    return found.values()


def config_of(batch, port):
    tables = collections.defaultdict(list)
    for cell in batch:
        tables[cell.section if cell.tables_max == 1 else cell.name].append(cell)
    return "".join(first.table(port, neighbours) for first, *neighbours in tables.values())


class TableTest(BrokerTest):
    def judge(self, cells, port=None, beside="", prove=None, flags=FLAGS):
        """`prove(node, cells)` gets a running node, and those of its cells that it must have accepted."""
        for batch in batches(cells):
            node = self.make_broker(flags=flags)
            file = node.configure(beside + config_of(batch, port))
            done = run("config", "check", "--config", file, *flags, cwd=node.folder)
            self._compare("config check", batch, done.stderr.splitlines(), lambda line: "warning: " not in line)
            with self.subTest(f"the node with {batch[0]}"):
                self.assertEqual(done.returncode, 2 if batch[0].verdict.is_refusal else 0, done.stderr[:2000])
                self._serve(node, batch, prove, done.stderr.splitlines())

    def _serve(self, node, batch, prove, checked):
        is_refusal, has_connectors = batch[0].verdict.is_refusal, batch[0].section == "connector"
        if is_refusal and not has_connectors:
            node.launch()
            code, node.process = node.join(), None  # What it has printed is no log.
            self.assertEqual((code, node.log()), (2, checked))
            return
        with contextlib.ExitStack() as stack:
            stack.callback(node.stop)
            if batch[0].section == "cluster":
                node.launch()
                node.wait_for_event("listener_ready")  # Without its peers it gets no further.
            else:
                node.start()
            if has_connectors:
                attempted = re.compile(r"event=connector_(?:ready|failed) .*?connector=(\w+)")
                wait_until(lambda: len(set(attempted.findall("\n".join(node.log())))) == len(batch), "an attempt of each")
            if prove and not is_refusal:
                prove(node, batch)
        self._compare("node", batch, [line for line in node.log() if "level=info" not in line],
                      lambda line: "event=connector_failed" in line)

    def _compare(self, speaker, batch, lines, is_refusal):
        self.assertNotRegex("".join(lines), f"{SECRET[:16]}|{SHARED_KEY[:16]}")
        for cell in batch:
            with self.subTest(f"{speaker}: {cell}"):
                said = [line for line in lines if str(cell.path) in line]
                if cell.verdict.cause:
                    self.assertRegex("\n".join(said), cell.verdict.cause)
                    self.assertEqual(any(map(is_refusal, said)), cell.verdict.is_refusal, said)
                else:
                    self.assertFalse(said)

    def for_each_as_meant(self, check):
        """Returns a `prove` that calls `check(node, cell)`."""
        def prove(node, cells):
            for cell in cells:
                if cell.verdict.is_as_meant:
                    with self.subTest(f"at work: {cell}"):
                        check(node, cell)

        return prove
