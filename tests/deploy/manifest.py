"""Reads the objects of Kubernetes, and derives what a kubelet gives to a pod."""

import re

import yaml


def variables_of(container: dict, pod: str, secrets: dict) -> dict:
    """Returns a container's environment as the kubelet makes it."""
    values = {}
    for one in container["env"]:
        if "value" in one:
            value = re.sub(r"\$\((\w+)\)", lambda name: values[name.group(1)], one["value"])
        elif "fieldRef" in one["valueFrom"]:
            value = pod
        elif "configMapKeyRef" in one["valueFrom"]:
            continue  # The key is optional, and missing at the first start.
        else:
            key = one["valueFrom"]["secretKeyRef"]
            value = secrets[key["name"]][key["key"]]
        values[one["name"]] = value
    return values


class Manifest:
    """The parts of kubernetes.yaml, or of the rendered chart, that the tests need."""

    def __init__(self, text: str):
        self.documents = [one for one in yaml.load_all(text, yaml.CSafeLoader) if one]
        self.set = self.find("StatefulSet")
        self.container = self.set["spec"]["template"]["spec"]["containers"][0]

    def all(self, kind: str) -> list:
        return [one for one in self.documents if one["kind"] == kind]

    def find(self, kind: str, name: str = "") -> dict:
        return next(one for one in self.all(kind) if name in ("", one["metadata"]["name"]))

    def files(self, volume: str, secrets: dict) -> dict:
        """Returns the texts that the kubelet puts into a volume, by file name."""
        volumes = self.set["spec"]["template"]["spec"]["volumes"]
        source = next((one for one in volumes if one["name"] == volume), {})
        if "secret" in source:
            secret = secrets[source["secret"]["secretName"]]
            return {item["path"]: secret[item["key"]] for item in source["secret"]["items"]}
        if "configMap" in source:
            return self.find("ConfigMap", source["configMap"]["name"])["data"]
        return {}

    def environment(self, pod: str, secrets: dict) -> dict:
        return variables_of(self.container, pod, secrets)
