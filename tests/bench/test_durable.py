"""Tests restarts of brokers, and the figures of the durability scenarios."""

import os
import pathlib
import sys
import tempfile
import types
import unittest

from bench.harness import broker, durable, procfs, settings

HERE = pathlib.Path(__file__).resolve().parent

# This program listens on its port, and records each start in its directory.
PROGRAM = """
import pathlib, socket
with open("starts", "a") as file:
    file.write("x")
server = socket.create_server(("127.0.0.1", @PORT@))
while True:
    server.accept()[0].close()
"""


class Restart(unittest.TestCase):
    def setUp(self):
        spec = settings.BrokerSpec("fake", [sys.executable, "program"], judged=False,
                                   files={"program": PROGRAM})
        self.broker = broker.Broker(spec, {}, broker.PortSource())

    def test_finds_the_same_directory_and_ports_and_removes_them_at_the_end(self):
        with self.broker as running:
            folder, ports, first = running.directory, dict(running.ports), list(running.pids)
            running.kill()
            self.assertEqual([procfs.start_time(pid) for pid in first], [None])
            self.assertEqual(running.pids, [], "they may soon be those of strangers")
            running.start()
            self.assertGreater(running.start_seconds, 0)
            self.assertNotEqual(running.pids, first)
            running.end()
            running.start()
            self.assertEqual((running.directory, running.ports), (folder, ports))
            self.assertEqual((folder / "starts").read_text(), "xxx")
        self.assertFalse(folder.exists())

    def test_may_be_left_out(self):
        with self.broker as running:
            running.kill()
        self.assertFalse(running.directory.exists())


class Disk(unittest.TestCase):
    def test_is_what_all_files_take(self):
        with tempfile.TemporaryDirectory() as name:
            folder = pathlib.Path(name)
            before = durable.disk_bytes(folder)
            (folder / "below").mkdir()
            (folder / "below" / "file").write_bytes(os.urandom(100_000))
            self.assertGreaterEqual(durable.disk_bytes(folder) - before, 100_000)

    def test_is_asked_how_long_a_sync_takes(self):
        with tempfile.TemporaryDirectory() as name:
            times = durable.fsync_times_us(pathlib.Path(name))
            self.assertEqual(len(times), durable.FSYNCS)
            self.assertGreater(min(times), 0)
            self.assertEqual(os.listdir(name), [])


class FakeLoad:
    """Records each call, and returns the results that are given for its mode."""

    def __init__(self, **results):
        self.asked = []
        self._results = results

    def run(self, **options):
        self.asked.append(options)
        return {"faults": {}, **self._results[options["mode"]]}


class Measurements(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.broker = types.SimpleNamespace(
            directory=pathlib.Path(folder.name), pids=[os.getpid()], start_seconds=0.5,
            spec=types.SimpleNamespace(lacks=[]), kill=lambda: None, start=lambda seconds: None)

    def test_fetch_from_whoever_keeps_something(self):
        stored = {"answer_p50_us": 500, "answered_per_s": 9, "load_cpu_us_per_publish": 1}
        depth = types.SimpleNamespace(seconds=1)
        for lacks, modes in (([], ["durable", "drain"]), (["kept"], ["durable"])):
            self.broker.spec.lacks = lacks
            load = FakeLoad(durable=stored, drain={"faults": {"lost": 3}})
            result = durable.to_one_away(1, "answer_p50_us")(load, self.broker, depth)
            self.assertEqual([each["mode"] for each in load.asked], modes)
            self.assertEqual(result["faults"], {"lost": 3} if not lacks else {})
            self.assertAlmostEqual(result["answer_in_fsyncs"] * result["fsync_us"], 300)

    def test_weigh_only_what_grows_with_the_queue(self):
        weights = iter([{"ram": 5000, "disk_at_once": 9000, "disk": 4000},
                        {"ram": 7000, "disk_at_once": 69000, "disk": 24000}])
        real, durable.weigh = durable.weigh, lambda broker: next(weights)
        self.addCleanup(setattr, durable, "weigh", real)
        load = FakeLoad(durable={"broker_cpu_us_per_publish": 1, "answered_per_s": 2},
                        drain={"delivered_per_s": 200000, "broker_cpu_us_per_delivery": 3})
        result = durable.queue(load, self.broker, types.SimpleNamespace(offline=[100, 300]))
        self.assertEqual([each.get("count") for each in load.asked], [100, 200, None])
        self.assertEqual(len({each["journal"] for each in load.asked}), 1)
        self.assertEqual((result["key"], result["disk_bytes_at_once"], result["disk_bytes"]),
                         (10, 300, 100))
        self.assertEqual((result["size"], result["fetch_us"]), (300, 5))

    def test_ask_for_sessions_after_a_start(self):
        load = FakeLoad(connrate={"connects_per_s": 1, "sessions_present": 997},
                        retain={"elapsed_s": 1}, fetch={})
        result = durable.start(load, self.broker, types.SimpleNamespace(kept=2000))
        self.assertEqual(result["faults"], {"sessions_lost": 3})
        self.assertEqual((result["key"], result["size"]), (0.5, 2000))


class Variant(unittest.TestCase):
    def test_replaces_the_configuration_and_has_one_door(self):
        for name, file, line in (("godwit", "godwit.toml", 'directory = "@DIR@/data"'),
                                 ("mosquitto", "mosquitto.conf", "persistence true")):
            spec = settings.load(HERE / "bench.toml").brokers[name].configured("durable")
            self.assertEqual(list(spec.files), [file])
            self.assertIn(line, spec.files[file])
            self.assertEqual(broker.transports_of(spec), ["tcp"])


if __name__ == "__main__":
    unittest.main()
