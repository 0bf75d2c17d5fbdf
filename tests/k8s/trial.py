"""Plays one story several times with a new release, while the checker's clients use it."""

import dataclasses
import pathlib
import random
import shutil
import time

from checker.attack import CALM_SECONDS, HURRY_SECONDS, THIEF, Programs, user_file
from checker.crowd import Crowd, CrowdFailed, Judgement
from helm_release import Release
from k8s.kube.cluster import Cluster
from k8s.kube.processes import Failed, run
from stories import Scene, Story

PODS_MAX = 6
# The judge would count a message as lost that a full queue has dropped.
VALUES = {"auth.existingSecret": "users", "config.access.allow_anonymous": True,
          "config.limits.queue_messages_max": 10_000_000, "config.limits.queue_bytes_max": "4 GiB"}
WITH_EDGES = {"edge.enabled": True, "edge.takesAllClients": True, "service.type": "NodePort"}


@dataclasses.dataclass
class Trial:
    story: Story
    times: int
    rate: int
    seed: int
    # The following fields are the result. `seconds` and `parts` have an item for each time.
    seconds: list[float] = dataclasses.field(default_factory=list)
    parts: list[dict] = dataclasses.field(default_factory=list)
    wrong: list[str] = dataclasses.field(default_factory=list)
    weaknesses: list[str] = dataclasses.field(default_factory=list)

    @property
    def name(self) -> str:
        return f"{self.story.name}-{self.seed}"

    def run(self, cluster: Cluster, programs: Programs) -> None:
        """The history and the logs stay in the cluster's folder if something is wrong."""
        folder = cluster.folder / self.name
        folder.mkdir()
        cluster.make_namespace(self.name)
        release = Release(cluster, self.name, f"godwit-{self.seed}")
        try:
            release.kubectl("create", "secret", "generic", "users", "--from-file",
                            user_file(programs.godwit, folder))
            edges = WITH_EDGES | {"edge.replicaCount": self.story.edges} if self.story.edges else {}
            token = make_token(release, programs.godwit, folder) if self.story.has_token else {}
            release.install(VALUES | edges | token | {"image.tag": self.story.image})
            self._play(release, programs.checker, folder / "history")
            self._judge(Judgement(str(programs.checker), folder / "history"))
        except (Failed, CrowdFailed) as error:
            self.wrong.append(str(error))
        if self.wrong:
            (folder / "pods.log").write_text(release.describe())
        else:
            shutil.rmtree(folder)
        release.kubectl("delete", "namespace", self.name, "--wait=false")

    def _play(self, release: Release, checker: pathlib.Path, history: pathlib.Path) -> None:
        chance = random.Random(self.seed)
        ports = [expose(release, ordinal) for ordinal in range(PODS_MAX)]
        release.wait_until_ready()
        release.wait_for_edges(self.story.edges)
        to_edges = [port_of_clients(release)] * 3 if self.story.edges else []
        with Crowd(str(checker), history, ports[:3] + to_edges, seed=self.seed, rate=self.rate, readers="few",
                   thief=THIEF) as crowd:
            def serve_at(count: int) -> None:
                crowd.tell(" ".join(["ports", *map(str, ports[:count] + to_edges)]))

            while len(self.seconds) < self.times:
                time.sleep(chance.uniform(*CALM_SECONDS))
                pods, order = release.pods(), chance.sample(range(3), 3)
                crowd.tell("hurry")
                time.sleep(chance.uniform(*HURRY_SECONDS))
                crowd.tell(f"fault {self.story.kind} {order[0] + 1 if self.story.has_one_victim else 0}")
                scene = Scene(release, [pods[index] for index in order], serve_at)
                self.story.play(scene)
                self.seconds.append(time.monotonic() - scene.began)
                print(f"{self.name}: {len(self.seconds)} of {self.times} in {self.seconds[-1]:.1f} s", flush=True)
                crowd.tell("healed")
                crowd.tell("calm")
                release.wait_until_ready()
                release.expect_no_crash()
            crowd.finish()

    def _judge(self, judgement: Judgement) -> None:
        self.parts, self.weaknesses = judgement.parts[1:], judgement.weaknesses
        self.wrong += judgement.violations
        self.wrong += [f"it took {one:.1f} s, and may take {self.story.seconds_max} s"
                       for one in self.seconds if one > self.story.seconds_max]


def make_token(release: Release, godwit: pathlib.Path, folder: pathlib.Path) -> dict[str, object]:
    """Returns the values that give a new token to the nodes and to the Jobs."""
    (folder / "token").write_text(run(godwit, "token", folder / "tokens", "jobs", "--role", "admin"))
    release.kubectl("create", "secret", "generic", "tokens", "--from-file", folder / "tokens", "--from-file", folder / "token")
    return {"admin.existingSecret": "tokens", "admin.jobTokenSecret": "tokens"}


def expose(release: Release, ordinal: int) -> int:
    """Returns a port on loopback that leads to a pod. Clients have to try an unready pod too."""
    service = release.cluster.api.create(f"/api/v1/namespaces/{release.namespace}/services", {
        "metadata": {"name": f"to-{ordinal}"},
        "spec": {"type": "NodePort", "publishNotReadyAddresses": True, "ports": [{"port": 1883}],
                 "selector": {"statefulset.kubernetes.io/pod-name": f"{release.name}-{ordinal}"}}})
    return service["spec"]["ports"][0]["nodePort"]


def port_of_clients(release: Release) -> int:
    """Returns a port on loopback that leads to the chart's Service."""
    service = release.cluster.api.get(f"/api/v1/namespaces/{release.namespace}/services/{release.name}")
    return service["spec"]["ports"][0]["nodePort"]
