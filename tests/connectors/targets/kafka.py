"""librdkafka's mock cluster, and topics that kcat reads and writes there or at a real server."""

import ctypes
import json
import subprocess
import uuid

from kit.broker import DEADLINE_SECONDS

PRODUCE, FETCH, METADATA, OFFSET_COMMIT, OFFSET_FETCH, FIND_COORDINATOR, JOIN_GROUP = 0, 1, 3, 8, 9, 10, 11
UNKNOWN_TOPIC, TOO_LARGE, NOT_ENOUGH_REPLICAS, UNKNOWN_MEMBER, TOPIC_DENIED, GROUP_DENIED = 3, 10, 19, 25, 29, 30
COMMIT_TOO_LARGE = 28
# The mock keeps only the last 5 MB of a partition.
PARTITIONS = 16


def library_version():
    return ctypes.CDLL("librdkafka.so.1").rd_kafka_version()


class MockCluster:
    """Within `with`, it runs on a thread of this process, and listens on loopback."""

    def __init__(self, brokers=1):
        self._brokers = range(1, brokers + 1)
        self._library = library = ctypes.CDLL("librdkafka.so.1")
        for function in (library.rd_kafka_conf_new, library.rd_kafka_new, library.rd_kafka_mock_cluster_new):
            function.restype = ctypes.c_void_p
        library.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p
        conf = ctypes.c_void_p(library.rd_kafka_conf_new())
        library.rd_kafka_conf_set_log_cb(conf, None)
        self._handle = ctypes.c_void_p(library.rd_kafka_new(0, conf, None, ctypes.c_size_t(0)))
        self._cluster = ctypes.c_void_p(library.rd_kafka_mock_cluster_new(self._handle, brokers))
        self.servers = self._call("cluster_bootstraps").decode()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._call("cluster_destroy")
        self._library.rd_kafka_destroy(self._handle)

    def _call(self, name, *arguments):
        return getattr(self._library, f"rd_kafka_mock_{name}")(self._cluster, *arguments)

    def topic(self, partitions=PARTITIONS):
        topic = Topic(self)
        assert self._call("topic_create", topic.name.encode(), partitions, len(self._brokers)) == 0
        return topic

    def kill(self):
        """Closes all connections and listeners. The data stays."""
        for broker in self._brokers:
            self._call("broker_set_down", broker)

    def start(self):
        for broker in self._brokers:
            self._call("broker_set_up", broker)

    def fail_topic(self, topic, error):
        self._call("topic_set_error", topic.name.encode(), error)

    def set_leader(self, topic, partition, broker):
        """-1 stands for none."""
        assert self._call("partition_set_leader", topic.name.encode(), partition, broker) == 0

    def fail_next(self, request, *errors):
        self._call("push_request_errors_array", request, ctypes.c_size_t(len(errors)), (ctypes.c_int * len(errors))(*errors))


class RealCluster:
    """A server without TLS and login that makes topics on demand. The tests leave it running."""

    def __init__(self, servers):
        self.servers = servers

    def topic(self):
        topic = Topic(self)
        topic.kcat("-L", "-X", "allow.auto.create.topics=true")
        return topic

    def kill(self):
        pass

    def start(self):
        pass


class Topic:
    """A Target of the kill test."""

    def __init__(self, cluster):
        self._cluster = cluster
        self.name = f"godwit-test-{uuid.uuid4().hex[:8]}"
        self.start, self.kill = cluster.start, cluster.kill

    def kcat(self, *words, data=b""):
        return subprocess.run(["kcat", "-q", "-F", "/dev/null", "-b", self._cluster.servers, "-t", self.name, *words],
                              input=data, stdout=subprocess.PIPE, check=True, timeout=DEADLINE_SECONDS * 4).stdout

    def records(self):
        """Returns kcat's objects, with a character for each byte, and the headers as a dict."""
        lines = self.kcat("-C", "-e", "-J", "-X", "fetch.wait.max.ms=10").splitlines()
        records = [json.loads(line.decode("latin-1")) for line in lines]
        return [one | {"headers": dict(zip(*[iter(one.get("headers", ()))] * 2))} for one in records]

    def arrived(self):
        return [(one["headers"].get("godwit-id"), one["payload"].encode("latin-1")) for one in self.records()]

    def send(self, messages, headers=None):
        """The topic of a message becomes the key."""
        flags = [word for name, value in (headers or {}).items() for word in ("-H", f"{name}={value}")]
        self.kcat("-P", "-K", "|", "-D", ";", "-X", "partitioner=murmur2", "-X", "message.max.bytes=20000000", *flags,
                  data=b"".join(key.encode() + b"|" + payload + b";" for key, payload in messages))
