"""Debian's InfluxDB and ClickHouse on loopback. Each runs within `with`, and reports to nobody."""

import contextlib
import json
import pathlib
import subprocess
import tempfile
import urllib.parse
import urllib.request

from kit.broker import DEADLINE_SECONDS, wait_until
from kit.reserved_ports import HOST, reserve_ports

PASSWORD = "hidden"


class HttpDatabase:
    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="godwit-series-")))
            self.port, self.other_port = reserve_ports(2)
            self.url = f"http://{HOST}:{self.port}"
            log = stack.enter_context(open(self.folder / "output", "wb"))
            self._process = stack.enter_context(subprocess.Popen(self._prepare(), cwd=self.folder, stdout=log, stderr=log))
            stack.callback(self._process.kill)
            wait_until(self._serves, f"{type(self).__name__} to start", 4 * DEADLINE_SECONDS)
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_):
        self._stack.close()

    def _serves(self):
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(0.2)
            raise AssertionError((self.folder / "output").read_text())
        with contextlib.suppress(OSError):
            return self._ask("/ping") is not None
        return False

    def _ask(self, path, body=None):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(self.url + path, body, DEADLINE_SECONDS) as answer:
            return answer.read()


class InfluxDb(HttpDatabase):
    """It has the database `iot` and the user `godwit`."""

    def _prepare(self):
        (self.folder / "conf").write_text(
            f'reporting-enabled = false\nbind-address = "{HOST}:{self.other_port}"\n[meta]\ndir = "meta"\n'
            f'[data]\ndir = "data"\nwal-dir = "wal"\n[http]\nbind-address = "{HOST}:{self.port}"\nauth-enabled = true\n')
        return ["influxd", "run", "-config", "conf"]

    def __enter__(self):
        super().__enter__()
        self.query(f"create user godwit with password '{PASSWORD}' with all privileges")
        self.query("create database iot")
        return self

    def query(self, text):
        answer = self._ask("/query?" + urllib.parse.urlencode({"db": "iot", "u": "godwit", "p": PASSWORD, "q": text}), b"")
        return [dict(zip(one["columns"], row)) for one in json.loads(answer)["results"][0].get("series", []) for row in one["values"]]


class ClickHouse(HttpDatabase):
    """It has the user `godwit`."""

    def _prepare(self):
        (self.folder / "config.xml").write_text(
            f"<yandex><logger><console>1</console><level>warning</level></logger><listen_host>{HOST}</listen_host>"
            f"<http_port>{self.port}</http_port><path>{self.folder}/data/</path><mark_cache_size>5368709120</mark_cache_size>"
            "<users_config>users.xml</users_config><default_profile>default</default_profile></yandex>")
        (self.folder / "users.xml").write_text(
            f"<yandex><profiles><default/></profiles><quotas><default/></quotas><users><godwit><password>{PASSWORD}</password>"
            f"<networks><ip>{HOST}</ip></networks><profile>default</profile><quota>default</quota></godwit></users></yandex>")
        return ["/usr/sbin/clickhouse-server", f"--config-file={self.folder}/config.xml"]

    def query(self, text):
        answer = self._ask(f"/?user=godwit&password={PASSWORD}&default_format=JSONEachRow", text.encode())
        return [json.loads(line) for line in answer.splitlines()]
