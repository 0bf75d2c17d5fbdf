"""Calls the API server directly, because starting kubectl is too costly for polling."""

import json
from typing import Any

import urllib3

from k8s.kube.processes import Failed

Object = dict[str, Any]


class Api:
    def __init__(self, url: str, authority: str, token: str) -> None:
        self._url = url
        self._pool = urllib3.PoolManager(
            ca_certs=authority, maxsize=16, timeout=60,
            headers={"Authorization": f"Bearer {token}"})

    def _call(self, method: str, path: str, body: Object | None = None) -> bytes:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        response = self._pool.request(method, self._url + path, body=json.dumps(body) if body else None,
                                      headers={**self._pool.headers, "Content-Type": kind})
        if response.status >= 300:
            raise Failed(f"{method} {path}: {response.data.decode()}")
        return response.data

    def answers(self, path: str) -> bool:
        try:
            self._call("GET", path)
        except (Failed, urllib3.exceptions.HTTPError):
            return False
        return True

    def get(self, path: str) -> Object:
        return json.loads(self._call("GET", path))

    def items(self, path: str, labels: str = "") -> list[Object]:
        """Lists from the server's cache, in the order of the names."""
        found = self.get(f"{path}?resourceVersion=0&labelSelector={labels}")["items"]
        return sorted(found, key=lambda one: one["metadata"]["name"])

    def create(self, path: str, body: Object) -> Object:
        return json.loads(self._call("POST", path, body))

    def patch(self, path: str, changes: Object) -> None:
        self._call("PATCH", path, changes)

    def delete(self, path: str) -> None:
        self._call("DELETE", path)


def is_ready(pod_or_machine: Object) -> bool:
    conditions = pod_or_machine["status"].get("conditions", [])
    return "deletionTimestamp" not in pod_or_machine["metadata"] and any(
        (one["type"], one["status"]) == ("Ready", "True") for one in conditions)
