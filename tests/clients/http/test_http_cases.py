"""The cases of http_cases.py hold directly, behind nginx below a path, and behind HAProxy."""

import unittest

import http_cases
from kit.proxies import Haproxy, Nginx


class Directly(http_cases.HttpCases):
    pass


class BehindNginx(http_cases.HttpCases):
    proxy = Nginx


class BehindHaproxy(http_cases.HttpCases):
    proxy = Haproxy


if __name__ == "__main__":
    unittest.main()
