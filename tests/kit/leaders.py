"""Tells when the leaders of three nodes have come to rest.

A few seconds after an election, each shard is handed to its preferred node. That moves the owners of
connectors, and the counts of tenants. Equal numbers of leaders do not show that it has happened.
"""

from kit.nodes import NODES


def leaders_are_at_rest(admin):
    """`admin` speaks to one of three storage nodes, which prefer the shards in turn."""
    members = [one["address"] for one in admin.get("/cluster")["nodes"]]
    shards = admin.get("/shards")
    return (len(members) == NODES and not shards["missing"]
            and all(one["leader"] == members[one["shard"] % NODES] for one in shards["items"]))
