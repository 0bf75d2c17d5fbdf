#!/usr/bin/python3
"""Writes what derives from the Helm chart: its schema, its table of values, and kubernetes.yaml."""

import argparse
import json
import pathlib
import re
import subprocess
import sys
from collections.abc import Iterator

import changelog
import chart_values
import conda_tools
from source_tree import TOP

CHART = TOP / "deploy" / "helm"
TABLE_MARK = "<!-- tools/chart.py makes the rest of this page from values.yaml. -->\n"
MANIFEST_HEAD = """\
# Three nodes of Godwit without Helm. docs/operations/kubernetes.md says how to make these files:
#
#   kubectl create secret generic godwit-cluster --from-literal=id=$(openssl rand -hex 16)
#   kubectl create secret generic godwit-certificates --from-file=ca.pem --from-file=node.pem --from-file=node.key
#   kubectl create secret generic godwit-users --from-file=passwords
#   kubectl apply -f deploy/kubernetes.yaml
#
# tools/chart.py renders this file from deploy/helm with examples/own-secrets.yaml.
"""
# The manifest goes into any namespace, and Helm does not manage it.
HELM_ONLY = re.compile(
    r"^( *(# Source|namespace|helm\.sh/chart|app\.kubernetes\.io/(managed-by|version)): .*)?\n",
    re.MULTILINE)


def manifest(helm: pathlib.Path) -> str:
    """It has no Job, because that would refuse another image when the file is applied again."""
    rendered = subprocess.run(
        [helm, "template", "godwit", CHART, "--no-hooks", "--kube-version", conda_tools.KUBERNETES,
         "--values", CHART / "examples" / "own-secrets.yaml", "--set=cluster.founding=always"],
        check=True, capture_output=True, text=True)
    return MANIFEST_HEAD + HELM_ONLY.sub("", rendered.stdout)


def derived_files(helm: pathlib.Path) -> Iterator[tuple[pathlib.Path, str]]:
    """Yields each file with its proper text. The manifest is last, because Helm reads the others."""
    version = changelog.newest(TOP).version
    yield CHART / "Chart.yaml", re.sub(r"(?m)^(version|appVersion): .*", rf"\1: {version}",
                                       (CHART / "Chart.yaml").read_text())
    values = chart_values.parse((CHART / "values.yaml").read_text())
    yield CHART / "values.schema.json", json.dumps(chart_values.schema(values), indent=2) + "\n"
    prose = (CHART / "README.md").read_text().partition(TABLE_MARK)[0]
    yield CHART / "README.md", f"{prose}{TABLE_MARK}\n{chart_values.table(values)}"
    yield TOP / "deploy" / "kubernetes.yaml", manifest(helm)


def main() -> int:
    argparse.ArgumentParser(description=__doc__).parse_args()
    helm = conda_tools.find("helm")
    if helm is None:
        print("chart: there is no helm, and no micromamba to install it", file=sys.stderr)
        return 1
    try:
        for path, text in derived_files(helm):
            path.write_text(text)
    except subprocess.CalledProcessError as error:
        print(error.stderr, end="", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
