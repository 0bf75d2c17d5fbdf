"""RabbitMQ on loopback, with and without TLS. It is dear to start, so tests share one."""

import contextlib
import os
import pathlib
import subprocess
import tempfile

import conda_tools
import pika

from kit.broker import wait_until
from kit.certificates import Authority
from kit.reserved_ports import reserve_ports

# The scripts in PATH would change to the user and the folders of the system's service.
PROGRAMS = pathlib.Path("/usr/lib/rabbitmq/bin")
START_SECONDS = 300
USER, PASSWORD = "godwit", "hidden 'word"
PAYLOAD_BYTES_MAX = 12_000_000
# Erlang's schedulers would spin while they wait.
ERLANG_FLAGS = "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1} +S 1 +sbwt none +sbwtdcpu none +sbwtdio none"


class RabbitMq:
    """Debian's, or version 4 from conda-forge. Runs within `with`. Its certificate is for 127.0.0.1 only."""

    def __init__(self, is_version_4=False):
        self._programs, self._path = PROGRAMS, os.defpath
        if is_version_4:
            prefix = conda_tools.install(conda_tools.RABBITMQ, "rabbitmq-server").parent.parent
            if not prefix.exists():
                raise AssertionError("RabbitMQ 4 cannot be installed; it needs micromamba and conda-forge")
            self._programs, self._path = prefix / "lib/rabbitmq/sbin", f"{prefix}/bin:{os.defpath}"

    def __enter__(self):
        with contextlib.ExitStack() as stack:
            self.folder = folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="godwit-rabbitmq-")))
            self.port, self.tls_port, self.mqtt_port, names_port, erlang_port = reserve_ports(5)
            self.authority = Authority(folder)
            self._write_files()
            own = {"NODENAME": "rabbit@localhost", "DIST_PORT": erlang_port, "CONFIG_FILE": folder / "rabbitmq.conf",
                   "CONFIG_FILES": folder / "none", "CONF_ENV_FILE": folder / "none", "LOG_BASE": folder / "log",
                   "ADVANCED_CONFIG_FILE": folder / "none.config", "ENABLED_PLUGINS_FILE": folder / "plugins",
                   "MNESIA_BASE": folder / "data"}
            self._environment = {
                "PATH": self._path, "LANG": "C.UTF-8", "HOME": str(folder), "ERL_FLAGS": ERLANG_FLAGS,
                "ERL_EPMD_PORT": str(names_port), "ERL_EPMD_ADDRESS": "127.0.0.1",
                "RUNNING_UNDER_SYSTEMD": "true",  # The script then becomes the server, which a signal can kill.
                **{f"RABBITMQ_{name}": str(value) for name, value in own.items()}}
            # The daemon that Erlang starts by itself would stay.
            stack.callback(stack.enter_context(self._run("epmd")).kill)
            self._process = None
            stack.callback(self.kill)
            self.start()
            self._stack = stack.pop_all()
        return self

    def __exit__(self, *_):
        self._stack.close()

    def _write_files(self):
        own = self.authority.issue("server", subject="/CN=server", names="IP:127.0.0.1")
        settings = {
            "listeners.tcp.1": f"127.0.0.1:{self.port}", "listeners.ssl.1": f"127.0.0.1:{self.tls_port}",
            "ssl_options.cacertfile": self.authority.certificate, "ssl_options.certfile": own.certificate,
            "ssl_options.keyfile": own.key, "ssl_options.verify": "verify_peer", "ssl_options.fail_if_no_peer_cert": "false",
            "auth_mechanisms.1": "PLAIN", "auth_mechanisms.2": "EXTERNAL", "ssl_cert_login_from": "common_name",
            "default_user": USER, "default_pass": PASSWORD, "max_message_size": PAYLOAD_BYTES_MAX,
            "mqtt.listeners.tcp.1": f"127.0.0.1:{self.mqtt_port}"}
        if self._programs != PROGRAMS:
            settings["mqtt.max_packet_size_authenticated"] = PAYLOAD_BYTES_MAX  # Version 4 starts with no larger one.
        (self.folder / "rabbitmq.conf").write_text("".join(f"{name} = {value}\n" for name, value in settings.items()))
        (self.folder / "plugins").write_text("[rabbitmq_auth_mechanism_ssl, rabbitmq_mqtt].")

    def _run(self, *command):
        with open(self.folder / "output", "ab") as output:
            return subprocess.Popen(command, env=self._environment, cwd=self.folder, stdin=subprocess.DEVNULL,
                                    stdout=output, stderr=output)

    def start(self):
        if self._process is None:
            self._process = self._run(self._programs / "rabbitmq-server")
            wait_until(self._serves, "RabbitMQ to start", START_SECONDS)

    def _serves(self):
        with contextlib.suppress(subprocess.TimeoutExpired):
            self._process.wait(0.5)
            raise AssertionError((self.folder / "output").read_text())
        with contextlib.suppress(pika.exceptions.AMQPError), self.channel():
            return True
        return False

    def kill(self):
        if self._process is not None:
            self._process.kill()
            self._process.wait()
            self._process = None

    def control(self, *words):
        subprocess.run([self._programs / "rabbitmqctl", *words], env=self._environment, check=True, stdout=subprocess.DEVNULL,
                       timeout=START_SECONDS)

    @contextlib.contextmanager
    def channel(self):
        parameters = pika.ConnectionParameters("127.0.0.1", self.port, credentials=pika.PlainCredentials(USER, PASSWORD))
        with pika.BlockingConnection(parameters) as connection:
            yield connection.channel()


class Queue:
    """Within `with`, a durable queue is bound to amq.topic. It is a Target of the kill test."""

    def __init__(self, server, name, key, arguments=None):
        self._server, self.name = server, name
        self.start, self.kill = server.start, server.kill
        self._taken = []
        with server.channel() as channel:
            channel.queue_declare(name, durable=True, arguments=arguments)
            channel.queue_bind(name, "amq.topic", key)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.start()
        self.delete()

    def delete(self):
        with self._server.channel() as channel:
            channel.queue_delete(self.name)

    def taken(self):
        """Returns the method, properties and body of all that has come so far."""
        with self._server.channel() as channel:
            for delivery in channel.consume(self.name, inactivity_timeout=0.2):
                if delivery[0] is None:
                    break
                self._taken.append(delivery)
                channel.basic_ack(delivery[0].delivery_tag)
        return self._taken

    def arrived(self):
        return [(properties.headers["godwit-id"], body) for _, properties, body in self.taken()]

    def send(self, messages, **properties):
        with self._server.channel() as channel:
            channel.tx_select()
            for topic, payload in messages:
                channel.basic_publish("amq.topic", topic.replace("/", "."), payload,
                                      pika.BasicProperties(delivery_mode=2, **properties))
            channel.tx_commit()
