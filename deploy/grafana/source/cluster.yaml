uid: godwit-cluster
title: Godwit cluster
help: Is every acknowledged message on a majority of the disks, and may a node fail now?

tiles:
  - title: Nodes away
    help: Storage nodes that Prometheus does not reach. Bring them back, or run `godwit cluster remove NODE` for one that is gone for good.
    query: >
      sum(max by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes)
      - count by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes unless ignoring (fingerprint) godwit_node_is_edge == 1))
    all_nodes: true
    colors: {0: green, 1: orange, 2: red}
  - title: Leaderless shards
    help: Their clients wait. Most voters of each shard have to run and reach each other.
    query: >
      sum(clamp_min(
      max by (job, namespace, cluster, fingerprint) (0 * godwit_cluster_nodes + ignoring (fingerprint) group_left ()
      (sum without (condition) (godwit_replicas) - 1 > godwit_shards or godwit_shards))
      - sum by (job, namespace, cluster, fingerprint) (0 * godwit_cluster_nodes + ignoring (fingerprint) group_left () godwit_shards_led), 0))
    all_nodes: true
    colors: {0: green, 1: red}
  - title: Votes of a shard
    help: The mean number of a shard's votes that are on running nodes. Below 3, or below 5 with five copies, do not stop a node. The five votes of a large cluster's meta group raise it a little. A cluster of two has 1. A node alone is not counted.
    query: >
      round(min(sum by (job, namespace, cluster, fingerprint) (
      0 * (godwit_cluster_nodes and ignoring (fingerprint) godwit_peers_up) + ignoring (fingerprint) group_left ()
      (godwit_replicas{condition="voting"} / ignoring (condition) clamp_min(sum without (condition) (godwit_replicas), 1)))), 0.01)
    all_nodes: true
    colors: {0: orange, 3: green}
    empty: no cluster
  - title: Links down
    help: Directions in which a running node cannot send to a storage node. `peer_unreachable` in its log says why.
    query: clamp_min(sum(godwit_cluster_nodes - 1) + (sum(godwit_node_is_edge) or vector(0)) - (sum(godwit_peers_up) or vector(0)), 0)
    all_nodes: true
    colors: {0: green, 1: orange}
  - title: Changes that wait
    help: Nodes at which a founding, admission, renewal or removal cannot go on. `godwit cluster status` says what to do.
    query: sum(godwit_cluster_waiting) or 0 * sum(godwit_shards)
    all_nodes: true
    colors: {0: green, 1: red}
  - title: Signs of lost data
    help: Nodes that started with an old copy of their store, and shards that have lost what they had accepted. Read Backup in docs/operations/storage.md before you restart anything.
    query: sum(godwit_lanes_lost_total) + (sum(godwit_store_old_copy) or vector(0))
    all_nodes: true
    colors: {0: green, 1: red}

rows:
  Nodes:
    - title: Ready
      help: Each node that takes clients adds 1. Restart the next node only when all are back.
      stacked: true
      lines:
        "{{instance}}": godwit_ready
    - title: Why a node is not ready
      help: "`leaders`: it catches up or is cut off, or no majority runs. `copying`: wait. docs/clustering.md explains the others."
      sparse: true
      lines:
        "{{instance}} {{reason}}": godwit_not_ready
    - title: What a change waits for
      help: "`godwit cluster status` names the node that is in the way, and says what to do."
      sparse: true
      lines:
        "{{instance}} {{reason}}": godwit_cluster_waiting

  Leaders:
    - title: Shards led
      help: Together the nodes lead all shards, in about equal parts. A dip in the sum is a time in which clients waited.
      stacked: true
      lines:
        "{{instance}}": godwit_shards_led
    - title: Leaders lost
      help: "`handed_over` is planned. `no_quorum`: no majority answered this node. `replaced`: the others did not hear it. For both, look at the network and at late heartbeats."
      unit: rate
      sparse: true
      lines:
        "{{instance}} {{reason}}": rate(godwit_leaders_lost_total[$__rate_interval])
    - title: Elections
      help: Elections follow the start or the end of a node. At other times, a node has paused or the network has failed.
      unit: rate
      lines:
        "{{instance}}": rate(godwit_raft_elections_total[$__rate_interval])
    - title: Commit by leader, 99th percentile
      help: The time from a leader's proposal until a majority has the entry on disk. If it is late on all nodes, see the storage dashboard.
      unit: s
      empty: No samples
      lines:
        "{{instance}}": histogram_quantile(0.99, sum by (instance, le) (rate(godwit_message_stage_seconds_bucket{stage="committed"}[$__rate_interval])))
    - title: Late heartbeats
      help: "`thread`: the node lacks CPU time or waits for its disk. `stream`: many entries are on their way. After five seconds of that its leaders are replaced."
      unit: rate
      sparse: true
      lines:
        "{{instance}} {{cause}}": rate(godwit_delays_announced_total[$__rate_interval])

  Votes and replicas:
    - title: Nodes that may fail now
      help: So many further nodes may fail, whichever they are, while every shard keeps a majority. It should be 1, or 2 after `godwit cluster copies 5`. At 0, do not stop one.
      all_nodes: true
      lines:
        may fail: min(max by (job, namespace, cluster, fingerprint) (0 * godwit_cluster_nodes + ignoring (fingerprint) group_left () godwit_cluster_failures_tolerated))
        copies: min(max by (job, namespace, cluster, fingerprint) (0 * godwit_cluster_nodes + ignoring (fingerprint) group_left () godwit_cluster_copies))
    - title: Replicas to move
      help: With three or five copies of each shard, replicas move when a node comes, is removed or stays dead. If the line stays level above 0, see what the change waits for.
      all_nodes: true
      lines:
        to move: sum(max by (job, namespace, cluster, fingerprint) (0 * godwit_cluster_nodes + ignoring (fingerprint) group_left () godwit_cluster_replicas_to_move))
    - title: Shards held
      help: A node has all shards, or with three or five copies its share of them. The nodes of a smaller zone have more.
      lines:
        "{{instance}}": godwit_shards unless godwit_node_is_edge == 1
    - title: Votes
      help: Each shard has three votes, or five with five copies, and the meta group three to five. They leave a node that is away for long; with a copy on every node, also one that stops.
      stacked: true
      lines:
        "{{instance}}": godwit_replicas{condition="voting"}
    - title: Replicas to copy
      help: A new node is ready when it has none left. `cluster.copy_bytes_per_second` sets the pace. If some stay `missing`, see what the change waits for.
      sparse: true
      lines:
        "{{instance}} {{condition}}": godwit_replicas{condition=~"learning|receiving|missing"}
    - title: Repairs
      help: A node installs snapshots after it was away for long. If it renews replicas although nobody has emptied it, check its disk.
      unit: rate
      sparse: true
      lines:
        "{{instance}} snapshots installed": rate(godwit_snapshots_installed_total[$__rate_interval])
        "{{instance}} replicas renewed": rate(godwit_replicas_renewed_total[$__rate_interval])
        "{{instance}} votes moved": rate(godwit_cluster_vote_changes_total[$__rate_interval])

  Between nodes:
    - title: Storage nodes reached
      help: Each node should reach all storage nodes but itself. `peer_unreachable` in its log says why it does not.
      lines:
        "{{instance}}": godwit_peers_up
    - title: Traffic
      help: "`raft` carries the logs, `data` messages and requests, and `snapshot` the copies for a new node."
      unit: Bps
      stacked: true
      lines:
        "{{stream}}": sum by (stream) (rate(godwit_peer_sent_bytes_total[$__rate_interval]))
    - title: Sends that failed
      help: "`no_room`: a node or the network is too slow for the traffic. `lost`, `not_connected`: a connection broke. Only QoS 0 is not sent again."
      unit: rate
      sparse: true
      lines:
        "{{instance}} {{outcome}}": rate(godwit_peer_sends_total{outcome!="delivered"}[$__rate_interval])
    - title: Refusals
      help: "`peer_refused` in the log says what to do. A TLS handshake fails for a certificate that has expired or is of another authority."
      unit: rate
      sparse: true
      lines:
        "{{instance}} {{reason}}": rate(godwit_peer_refused_total[$__rate_interval])
        "{{instance}} TLS handshake": rate(godwit_peer_handshakes_failed_total[$__rate_interval])
        "{{instance}} message: {{reason}}": rate(godwit_raft_messages_refused_total[$__rate_interval])
    - title: Relayed messages
      help: This node passes QoS 0 on between two others that do not reach each other. Look at the network between those.
      unit: rate
      sparse: true
      lines:
        "{{instance}}": rate(godwit_messages_relayed_total[$__rate_interval])

  Edge nodes:
    - title: Edge nodes
      help: An edge node is ready when it has the outlines of all shards. One that has died stays a member for a minute.
      all_nodes: true
      lines:
        members: sum(max by (job, namespace, cluster, fingerprint) (0 * godwit_cluster_nodes + ignoring (fingerprint) group_left () godwit_cluster_edge_nodes))
        running: sum(godwit_node_is_edge)
        ready: sum(godwit_node_is_edge * godwit_ready)
    - title: Connections by kind of node
      help: Clients stay where they are, so a new edge node gets only those that connect later.
      stacked: true
      lines:
        edge nodes: sum(godwit_connections * godwit_node_is_edge)
        storage nodes: sum(godwit_connections unless godwit_node_is_edge == 1)
    - title: Whole outlines sent
      help: A node gets one for each shard in which it does not vote, when it starts or the shard moves away. At other times it has fallen far behind; look at its CPU time and at the network.
      unit: rate
      sparse: true
      lines:
        "{{instance}}": rate(godwit_outlines_sent_total[$__rate_interval])

  Upgrades and rebalances:
    - title: Versions
      help: The number of nodes that run each version. More than one version belongs to an upgrade; finish it.
      stacked: true
      lines:
        "{{version}} {{revision}}": count by (version, revision) (godwit_build_info)
    - title: Feature level
      help: Once it has risen, versions that do not know the level cannot come back. Look here before a roll-back.
      lines:
        "{{instance}}": godwit_cluster_level
    - title: Clients moved
      help: A rebalance disconnects them, so that they connect to a node that has fewer. `cluster.rebalance_per_second` sets the pace.
      unit: rate
      sparse: true
      lines:
        "{{instance}}": rate(godwit_clients_moved_total[$__rate_interval])
