"""A release of the chart, and what an operator can see of it and do to it."""

import json
import shlex
import urllib.request

from k8s.kube.api import Object, is_ready
from k8s.kube.cluster import Cluster
from k8s.kube.processes import Failed, run, wait_until
from source_tree import TOP

CHART = TOP / "deploy" / "helm"
REPOSITORY = "localhost/godwit"
CURRENT, PREVIOUS, RESTIC = "current", "0.1.0", "restic"  # These are the tags of the images.
# All machines share the processors of one, so the pods ask for little.
VALUES = {"image.repository": REPOSITORY, "image.tag": CURRENT, "resources.requests.cpu": "100m"}


def flags_of(values: dict[str, object]) -> list[str]:
    return [f"--set-json={name}={json.dumps(value)}" for name, value in values.items()]


def page_of(pod: Object, path: str) -> str:
    """Returns a page of the pod's HTTP port, or an empty string unless the status is 200."""
    try:
        with urllib.request.urlopen(f"http://{pod['status']['podIP']}:9883{path}", timeout=2) as response:
            return response.read().decode()
    except OSError:
        return ""


def ids_of(pods: list[Object]) -> set[str]:
    return {pod["metadata"]["uid"] for pod in pods}


class Release:
    def __init__(self, cluster: Cluster, namespace: str, name: str = "godwit") -> None:
        """`name` has to contain "godwit", so that it is the name of the StatefulSet too."""
        self.cluster = cluster
        self.namespace = namespace
        self.name = name

    def kubectl(self, *words: object, given: str = "") -> str:
        return run("kubectl", "--namespace", self.namespace, *words, given=given)

    def helm(self, verb: str, *words: object) -> str:
        return run("helm", "--namespace", self.namespace, verb, self.name, *words)

    def install(self, values: dict[str, object] | None = None) -> str:
        """Returns the notes, as `upgrade` does."""
        return self.helm("install", CHART, *flags_of(VALUES | (values or {})))

    def upgrade(self, values: dict[str, object]) -> str:
        return self.helm("upgrade", CHART, "--reuse-values", *flags_of(values))

    def godwit(self, ordinal: int, *words: object) -> str:
        return self.kubectl("exec", f"{self.name}-{ordinal}", "--", "godwit", *words)

    def pods(self) -> list[Object]:
        """Returns the pods of the storage nodes in the order of their names."""
        return self.cluster.api.items(f"/api/v1/namespaces/{self.namespace}/pods", f"app={self.name}")

    def edge_pods(self) -> list[Object]:
        return self.cluster.api.items(f"/api/v1/namespaces/{self.namespace}/pods", f"app={self.name}.edge")

    def wait_for_edges(self, count: int) -> None:
        """Waits until the Deployment has so many pods, and all are ready."""
        wait_until(lambda: list(map(is_ready, self.edge_pods())) == [True] * count, f"{count} ready edge nodes")

    def wait_until_ready(self, count: int = 3, without: list[Object] | None = None) -> None:
        """Waits until there are so many pods, all are ready, and those of `without` are gone."""
        def holds() -> bool:
            pods = self.pods()
            return len(pods) == count and all(map(is_ready, pods)) and not ids_of(pods) & ids_of(without or [])

        wait_until(holds, f"{count} ready pods in {self.namespace}", seconds=300)

    def members(self, kind: str = "nodes") -> list[Object]:
        """Returns the members, or the `edge_nodes`, as the first pod sees them."""
        return json.loads(page_of(self.pods()[0], "/cluster") or "{}").get(kind, [])

    def wait_for_copies(self, copies: int) -> None:
        """Waits until all pods see so many copies of each shard in their places."""
        wanted = {"is_spread": True, "copies": copies, "replicas_to_move": 0, "failures_tolerated": copies // 2}
        wait_until(lambda: all(wanted.items() <= view.items() for view in self.views()), f"{copies} copies", seconds=300)

    def views(self) -> list[Object]:
        return [json.loads("podIP" in pod["status"] and page_of(pod, "/cluster") or "{}") for pod in self.pods()]

    def wait_until_founding_is_forbidden(self) -> None:
        path = f"/api/v1/namespaces/{self.namespace}/configmaps/{self.name}-founded"
        wait_until(lambda: self.cluster.api.get(path).get("data"), "the Job to forbid founding")

    def destroy(self, pods: list[Object]) -> None:
        """Kills the pods within their preStop hooks, and so before they drain, and deletes their volumes."""
        self.kubectl("delete", "--wait=false", *(kind + pod["metadata"]["name"] for kind in ("pvc/data-", "pod/") for pod in pods))
        for pod in pods:
            [container] = pod["status"]["containerStatuses"]
            self.cluster.machines[pod["spec"]["nodeName"]].kill(container["containerID"])

    def expect_no_crash(self) -> None:
        for pod in self.pods() + self.edge_pods():
            for container in pod["status"]["containerStatuses"]:
                if container["restartCount"]:
                    raise Failed(f"the kubelet has restarted {pod['metadata']['name']}: {container['lastState']}")

    def describe(self) -> str:
        """Returns the events and logs that explain a failure."""
        kubectl = shlex.join(["kubectl", "--namespace", self.namespace])
        return run("sh", "-c", f"""exec 2>&1; {kubectl} get pods,pvc -o wide; {kubectl} events
                   for pod in $({kubectl} get pods -o name); do {kubectl} logs --prefix --all-containers --ignore-errors $pod; done; true""")
