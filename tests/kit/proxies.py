"""Debian's nginx and HAProxy as round-robin balancers of HTTP, set up as their manuals show.

    with Nginx({"door": [8080, 8081]}) as proxy:
        proxy.ports["door"], proxy.prefix
"""

import pathlib
import shutil
import socket
import subprocess
import tempfile

from kit.broker import wait_until
from kit.reserved_ports import HOST, reserve_ports


class Proxy:
    """`backends` maps a name to the ports of its servers. Each name gets one port of the proxy."""

    program = ""
    prefix = ""  # The servers are below this path.

    def __init__(self, backends):
        self.backends = backends
        self.ports = dict(zip(backends, reserve_ports(len(backends))))

    def url(self, name):
        return f"http://{HOST}:{self.ports[name]}{self.prefix}"

    def __enter__(self):
        # Debian installs both outside some users' PATH.
        path = shutil.which(self.program) or shutil.which(self.program, path="/usr/sbin")
        if path is None:
            raise AssertionError(f"{self.program} is not installed; ./dev packages test installs it")
        self._folder = tempfile.TemporaryDirectory(prefix="godwit-proxy-")
        config = pathlib.Path(self._folder.name, "proxy.conf")
        config.write_text(self.configuration())
        self._process = subprocess.Popen([path, *self.arguments(config)], stdin=subprocess.DEVNULL)
        try:
            wait_until(self._listens, f"{self.program} to listen")
        except AssertionError:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        self._process.kill()
        self._process.wait()
        self._folder.cleanup()

    def _listens(self):
        if self._process.poll() is not None:
            raise AssertionError(f"{self.program} has ended with {self._process.returncode}")
        for port in self.ports.values():
            with socket.socket() as probe:
                if probe.connect_ex((HOST, port)) != 0:
                    return False
        return True


class Nginx(Proxy):
    """Below a path, nginx decodes a request's path and merges its slashes."""

    program = "nginx"
    prefix = "/mq"

    def arguments(self, config):
        return ["-p", str(config.parent), "-c", str(config), "-e", "stderr"]

    def configuration(self):
        text = "daemon off; master_process off; pid pid; error_log stderr crit;\nevents { worker_connections 1024; }\n"
        text += "http {\naccess_log off; client_max_body_size 0;\n"
        text += "".join(f"{kind}_temp_path {kind};\n" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        for name, ports in self.backends.items():
            servers = "".join(f"server {HOST}:{port} max_fails=0; " for port in ports)
            text += f"upstream {name} {{ {servers}}}\nserver {{ listen {HOST}:{self.ports[name]};\n"
            text += f"location {self.prefix}/ {{ include /etc/nginx/proxy_params; proxy_pass http://{name}/; }} }}\n"
        return text + "}\n"


class Haproxy(Proxy):
    program = "haproxy"

    def arguments(self, config):
        return ["-db", "-q", "-f", str(config)]

    def configuration(self):
        text = "global\n maxconn 512\n nbthread 1\n"
        text += "defaults\n mode http\n balance roundrobin\n timeout connect 10s\n timeout client 60s\n timeout server 60s\n"
        for name, ports in self.backends.items():
            text += f"listen {name}\n bind {HOST}:{self.ports[name]}\n"
            text += "".join(f" server node-{port} {HOST}:{port}\n" for port in ports)
        return text
