"""The nodes of tools/local_cluster.py as tests need them: no missing metric is taken for a zero."""

import local_cluster
from kit.broker import wait_until
from kit.metrics_page import NotServed, sum_of
from kit.threads import thread_variables
from local_cluster import EVERYWHERE_NODES_MAX, NODES, NODES_MAX, Ports, put_into_zones

__all__ = ["EVERYWHERE_NODES_MAX", "NODES", "NODES_MAX", "LocalCluster", "Node", "Ports", "put_into_zones"]


class Node(local_cluster.Node):
    def environment(self):
        return super().environment() | thread_variables(self.command)

    def metric(self, name, *label_values, **labels):
        """Returns the sum of the samples that match. Waits for a node that does not serve yet."""

        def page():
            if not self.runs:
                raise NotServed(f"node {self.number} does not run, so it has no {name}; see {self.log}")
            return self.page("metrics")

        return sum_of(wait_until(page, f"the metrics of node {self.number}"), name, *label_values, **labels)


class LocalCluster(local_cluster.LocalCluster):
    node_class = Node
