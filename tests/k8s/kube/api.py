"""Calls the API server directly, because starting kubectl is too costly for polling."""

import json
import ssl
import urllib.request
from typing import Any

Object = dict[str, Any]


class Api:
    def __init__(self, url: str, authority: str, token: str) -> None:
        self._url = url
        self._headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        self._opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=authority)))

    def _call(self, method: str, path: str, body: Object | None = None) -> bytes:
        request = urllib.request.Request(self._url + path, json.dumps(body).encode() if body else None,
                                         self._headers, method=method)
        with self._opener.open(request, timeout=60) as response:
            return response.read()

    def answers(self, path: str) -> bool:
        try:
            self._call("GET", path)
        except OSError:
            return False
        return True

    def get(self, path: str) -> Object:
        return json.loads(self._call("GET", path))

    def create(self, path: str, body: Object) -> Object:
        return json.loads(self._call("POST", path, body))

    def delete(self, path: str) -> None:
        self._call("DELETE", path)


def is_ready(pod_or_machine: Object) -> bool:
    conditions = pod_or_machine["status"].get("conditions", [])
    return "deletionTimestamp" not in pod_or_machine["metadata"] and any(
        (one["type"], one["status"]) == ("Ready", "True") for one in conditions)
