"""The tests of one node hold too where devices, MQTT clients and shards are on different threads."""

import unittest

import test_coap_observe
import test_coap_requests
import test_coap_steering
from kit.threads import as_flags, several


class WithThreads:
    flags = as_flags(several(3, in_cluster=False))


class Requests(WithThreads, test_coap_requests.Requests):
    pass


class Observe(WithThreads, test_coap_observe.Observe):
    pass


class Access(WithThreads, test_coap_steering.Access):
    pass


class Tools(WithThreads, test_coap_steering.Tools):
    pass


if __name__ == "__main__":
    unittest.main()
