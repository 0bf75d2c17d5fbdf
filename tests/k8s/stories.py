"""What happens to a cluster on Kubernetes. Each story begins and ends with three ready pods."""

import dataclasses
import functools
import itertools
import json
import re
import time
from collections.abc import Callable

from helm_release import CURRENT, PREVIOUS, Release, ids_of, page_of
from k8s.kube import network
from k8s.kube.api import Object
from k8s.kube.processes import Failed, run, wait_until

PARTITION_SECONDS = 60
# An edge node that only fell silent would stay a member for a minute.
EDGE_LEAVES_SECONDS = 20


@dataclasses.dataclass
class Scene:
    release: Release
    pods: list[Object]  # The order is random, and the first pod is the victim.
    serve_at: Callable[[int], None]  # This sends the clients to so many pods.
    began: float = dataclasses.field(default_factory=time.monotonic)  # The measured time begins here.

    @property
    def names(self) -> list[str]:
        return [pod["metadata"]["name"] for pod in self.pods]


def delete_all(scene: Scene) -> None:
    scene.release.kubectl("delete", "pod", "--wait=false", *scene.names)
    scene.release.wait_until_ready(without=scene.pods)


def kill_all(scene: Scene) -> None:
    """The pods are deleted first, so that the kubelets do not start the old ones again."""
    scene.release.kubectl("delete", "pod", "--wait=false", *scene.names)
    for pod in scene.pods:
        [container] = pod["status"]["containerStatuses"]
        scene.release.cluster.machines[pod["spec"]["nodeName"]].kill(container["containerID"])
    scene.release.wait_until_ready(without=scene.pods)


def delete_volume(scene: Scene) -> None:
    release, name = scene.release, scene.names[0]
    disks = {member["disk"] for member in release.members()}
    release.kubectl("delete", "--wait=false", f"pvc/data-{name}", f"pod/{name}")
    release.wait_until_ready(without=scene.pods[:1])
    wait_until(lambda: len({member["disk"] for member in release.members()} - disks) == 1, "a new disk")


def scale(scene: Scene) -> None:
    release = scene.release
    release.upgrade({"replicaCount": 5})
    release.wait_until_ready(5)
    scene.serve_at(5)
    wait_until(lambda: sum(one["shards_led"] > 0 and one["clients"] > 0 for one in release.members()) == 5,
               "leaders and clients at five nodes")
    notes = release.upgrade({"replicaCount": 3})
    scene.serve_at(3)
    release.wait_until_ready()
    for command in re.findall(r"\$ (kubectl .*(?:cluster remove|delete pvc).*)", notes):
        run("sh", "-c", command)
    wait_until(lambda: len(release.members()) == 3, "three members")
    if ids_of(release.pods()) != ids_of(scene.pods):
        raise Failed("scaling has restarted a pod")


def wait_until_spread(release: Release, count: int) -> None:
    def holds() -> bool:
        page = json.loads(page_of(release.pods()[0], "/cluster") or "{}")
        return (page.get("is_spread", False) and page["replicas_to_move"] == 0
                and [bool(one["replicas_held"]) for one in page["nodes"]] == [True] * count)

    release.wait_until_ready(count)
    wait_until(holds, f"three copies of each shard on {count} nodes", seconds=300)


def expect_refusal(release: Release, values: dict[str, object]) -> None:
    before = ids_of(release.pods())
    try:
        release.upgrade(values)
    except Failed as refusal:
        if "could take the majority of a shard away" not in str(refusal):
            raise
    else:
        raise Failed(f"the upgrade with {values} was not refused")
    if ids_of(release.pods()) != before or len(release.members()) != len(before):
        raise Failed("a refused upgrade has changed the pods or the members")


def spread(scene: Scene) -> None:
    """The fourth pod comes a second time, which it could not with the volume of a removed node."""
    release = scene.release
    release.upgrade({"replicaCount": 6})
    wait_until_spread(release, 6)
    scene.serve_at(6)
    expect_refusal(release, {"replicaCount": 3, "rolloutGuard.enabled": False})
    expect_refusal(release, {"replicaCount": 3, "admin.jobTokenSecret": ""})
    scene.serve_at(3)
    for change in (lambda: release.upgrade({"replicaCount": 3, "cluster.threeCopies": True}),
                   lambda: release.upgrade({"replicaCount": 4}), lambda: release.helm("rollback")):
        change()
        wait_until_spread(release, int(release.kubectl("get", "statefulset", release.name, "-ojsonpath={.spec.replicas}")))
    if ids_of(release.pods()) != ids_of(scene.pods):
        raise Failed("scaling has restarted a pod")


def scale_edges(scene: Scene) -> None:
    """Does what an autoscaler does."""
    release = scene.release
    for count in (4, 1):
        release.kubectl("scale", "deployment", f"{release.name}-edge", f"--replicas={count}")
        release.wait_for_edges(count)
        wait_until(lambda: len(release.members("edge_nodes")) == count, f"{count} edge nodes to be members",
                   EDGE_LEAVES_SECONDS)
        wait_until(lambda: sum(one["clients"] > 0 for one in release.members("edge_nodes")) == count,
                   f"clients at {count} edge nodes")
        release.expect_no_crash()
    release.godwit(0, "ctl", "nodes")  # It fails unless the edge node answers too.


def restart(scene: Scene) -> None:
    scene.release.kubectl("rollout", "restart", "statefulset", scene.release.name)
    scene.release.wait_until_ready(without=scene.pods)


def upgrade(scene: Scene) -> None:
    release, versions = scene.release, []
    for change in (lambda: release.upgrade({"image.tag": CURRENT}), lambda: release.helm("rollback")):
        before = release.pods()
        change()
        release.wait_until_ready(without=before)
        versions.append(release.godwit(0, "version"))
    if versions[0] == versions[1]:
        raise Failed(f"the version is {versions[0]} after the upgrade and after the roll-back")


def drain(scene: Scene) -> None:
    release, machine = scene.release, scene.pods[0]["spec"]["nodeName"]
    try:
        release.kubectl("drain", machine, "--delete-emptydir-data", f"--pod-selector=app={release.name}")
        release.wait_until_ready(without=scene.pods[:1])
    finally:
        release.kubectl("uncordon", machine)


def is_healed(pod: Object) -> bool:
    """Returns whether the node takes clients, and knows that all nodes reach each other."""
    members = json.loads(page_of(pod, "/cluster") or "{}").get("nodes", [])
    return [len(one["reaches"]) for one in members if one["state"] == "up"] == [2, 2, 2] and bool(
        page_of(pod, "/readyz"))


def partition(ways: list[tuple[int, int]], scene: Scene) -> None:
    def set_cuts(is_cut: bool) -> None:
        for way in ways:
            source, to = (scene.pods[index] for index in way)
            network.set_cut(to["spec"]["nodeName"], source["status"]["podIP"], to["status"]["podIP"], is_cut)

    set_cuts(True)
    time.sleep(PARTITION_SECONDS)
    if is_healed(scene.pods[0]):
        raise Failed("the partition has had no effect")
    set_cuts(False)
    scene.began = time.monotonic()
    wait_until(lambda: all(map(is_healed, scene.pods)), "the partition to heal")


@dataclasses.dataclass(frozen=True)
class Story:
    group: str
    name: str
    told: str
    play: Callable[[Scene], None]
    kind: str = "stop"  # The checker's name for the fault.
    has_one_victim: bool = False
    seconds_max: float = float("inf")
    image: str = CURRENT  # The release is installed with this image.
    edges: int = 0  # It has so many edge nodes, which get half of the connections.
    has_token: bool = False  # Its Jobs may steer the nodes.


def shape(name: str, told: str, ways: list[tuple[int, int]], has_one_victim: bool = False) -> Story:
    return Story("partition", name, told, functools.partial(partition, ways), "cut", has_one_victim, 5)


STORIES = [
    Story("all-pods", "delete-all", "All pods are deleted at once", delete_all, seconds_max=30),
    Story("all-pods", "kill-all", "All pods are deleted, and killed before they drain", kill_all, "kill",
          seconds_max=30),
    Story("volume", "volume", "A pod and its volume are deleted", delete_volume, has_one_victim=True),
    Story("scale", "scale", "3 → 5 → 3 by `helm upgrade`, with the removal that its notes print", scale),
    Story("spread", "spread", "3 → 6 → 3 → 4 → 3 with three copies, by `helm upgrade` and `rollback`; two steps are refused",
          spread, has_token=True),
    Story("edge", "edge", "1 → 4 → 1 edge nodes by `kubectl scale`", scale_edges, edges=1),
    Story("rollout", "restart", "`kubectl rollout restart`", restart),
    Story("rollout", "upgrade", "`helm upgrade` from version 0.1.0, and `helm rollback`", upgrade,
          image=PREVIOUS),
    Story("rollout", "drain", "`kubectl drain` of a machine", drain),
    shape("isolate", "One pod is cut off", [(0, 1), (1, 0), (0, 2), (2, 0)], has_one_victim=True),
    shape("one-way", "The packets of one pod are lost, but not those to it", [(0, 1), (0, 2)],
          has_one_victim=True),
    shape("pair", "Two pods are cut apart, and the third reaches both", [(0, 1), (1, 0)]),
    shape("all-apart", "No pod reaches another", list(itertools.permutations(range(3), 2))),
]
