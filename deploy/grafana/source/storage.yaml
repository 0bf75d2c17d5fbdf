uid: godwit-storage
title: Godwit storage
help: Do the disks have room, and do they keep up?

tiles:
  - title: Full disks
    help: Nodes that refuse publishes at QoS 1 and 2 because less than the reserve is free. Make room, or give them larger disks. A node that has ended counts for a day, because a full disk may be the cause.
    query: sum(godwit_store_space_low or last_over_time(godwit_store_space_low[1d]) and up{job=~"$job"} == 0)
    colors: {0: green, 1: red}
  - title: Least room
    help: The free space above the reserve, on the node that has least; one that has ended counts for a day. A further node takes shards from the others only in a cluster that keeps three or five copies of each.
    query: >
      clamp_min(min(godwit_store_free_bytes - godwit_store_reserve_bytes
      or last_over_time(godwit_store_free_bytes[1d]) - last_over_time(godwit_store_reserve_bytes[1d]) and up{job=~"$job"} == 0), 0)
    unit: bytes
  - title: Room lasts
    help: The time until the first disk reaches its reserve, if it goes on filling as in the last hour. Compaction frees space in steps, so this is rough.
    query: >
      clamp(min((godwit_store_free_bytes - godwit_store_reserve_bytes)
      / clamp_min(-deriv(godwit_store_free_bytes[1h]), 1e-9)), 0, 2592000)
    unit: s
    colors: {0: red, 21600: orange, 259200: green}
    words: {2592000: over 30 days}
  - title: Slowest sync
    help: The mean time of a synced write in the last five minutes, on the slowest node. A local SSD takes about a millisecond.
    query: >
      max(rate(godwit_commit_synced_seconds_total[5m])
      / ignoring (synced) (rate(godwit_commit_cycles_total{synced="yes"}[5m]) > 0))
    unit: s
    colors: {0: green, 0.02: orange, 0.1: red}
    empty: no writes
  - title: Write stalls
    help: Times in the last hour that writes were slowed or stopped because compaction lagged. Use a faster disk, or send fewer messages.
    query: round(sum(increase(godwit_store_slowdowns_total[1h]) + increase(godwit_store_stops_total[1h])))
    colors: {0: green, 1: orange}
  - title: Age of the backup
    help: The time since a node last handed over a backup, for the cluster whose backup is oldest. A cluster is not counted if it has made none in the last week, or has not answered for a day.
    # The node that made the backup may be away, or have another address by now.
    query: >
      clamp_min(time() - min(max by (job, namespace, cluster, fingerprint) (
      0 * max_over_time(godwit_cluster_nodes[7d]) + ignoring (fingerprint) group_left ()
      max_over_time(godwit_backup_last_made_timestamp_seconds[7d])) > 0
      and on (job, namespace, cluster, fingerprint) last_over_time(godwit_cluster_nodes[1d])), 0)
    all_nodes: true
    unit: s
    empty: none in a week

rows:
  Space:
    - title: Free space
      help: Below the reserve, a node refuses publishes at QoS 1 and 2. On a disk that is quite full, it ends.
      unit: bytes
      lines:
        "{{instance}}": godwit_store_free_bytes
        "{{instance}} reserve": godwit_store_reserve_bytes
    - title: Size of the store
      help: The tables grow with the queues of absent clients. `limits.queue_messages_max` and `limits.session_expiry_seconds_max` bound them.
      unit: bytes
      lines:
        "{{instance}} tables": godwit_store_table_bytes
        "{{instance}} write-ahead log": godwit_store_log_bytes
    - title: Queued bytes
      help: The queues of all sessions. The leader of a shard counts them, and each of its replicas stores them.
      unit: bytes
      lines:
        in queues: sum(godwit_queue_bytes)

  Writes:
    - title: A synced write takes
      help: The mean time. A publisher at QoS 1 waits for it on a majority of the voters. Many milliseconds mean a slow or shared disk.
      unit: s
      empty: No writes
      lines:
        "{{instance}}": >
          rate(godwit_commit_synced_seconds_total[$__rate_interval])
          / ignoring (synced) rate(godwit_commit_cycles_total{synced="yes"}[$__rate_interval])
    - title: Sync by leader, 99th percentile
      help: The time from a leader's proposal until its own disk has the entry. It includes the wait for the write before. If one node stands out, check its disk.
      unit: s
      empty: No samples
      lines:
        "{{instance}}": histogram_quantile(0.99, sum by (instance, le) (rate(godwit_message_stage_seconds_bucket{stage="synced"}[$__rate_interval])))
    - title: Time in synced writes
      help: Near 100 % one write follows the other. That is no limit yet, because each write then takes more entries; watch how long one takes.
      unit: percentunit
      lines:
        "{{instance}}": rate(godwit_commit_synced_seconds_total[$__rate_interval])
    - title: Synced writes
      help: Compare this with the operations a second that your volume allows.
      unit: rate
      lines:
        "{{instance}}": rate(godwit_commit_cycles_total{synced="yes"}[$__rate_interval])
    - title: Entries of a write
      help: All entries that arrive during one write share the next one, so this rises with the load and with a slower disk.
      empty: No writes
      lines:
        "{{instance}}": >
          rate(godwit_commit_entries_total[$__rate_interval])
          / ignoring (synced) rate(godwit_commit_cycles_total{synced="yes"}[$__rate_interval])
    - title: Written
      help: Bytes that go into the store. Compaction rewrites them later, so the volume has to allow several times as much.
      unit: Bps
      lines:
        "{{instance}}": rate(godwit_commit_bytes_total[$__rate_interval])

  Compaction and reads:
    - title: Compaction to do
      help: If it rises steadily, the disk does not keep up, and writes will be slowed.
      unit: bytes
      lines:
        "{{instance}}": godwit_store_pending_compaction_bytes
    - title: Write stalls
      help: Writes were slowed or stopped because compaction lagged. Use a faster disk, or send fewer messages.
      unit: rate
      sparse: true
      lines:
        "{{instance}} slowed": rate(godwit_store_slowdowns_total[$__rate_interval])
        "{{instance}} stopped": rate(godwit_store_stops_total[$__rate_interval])
    - title: Read from tables
      help: Bytes that were not in memory. If it is much more than clients fetch, raise `storage.memory_bytes`.
      unit: Bps
      lines:
        "{{instance}}": rate(godwit_store_read_bytes_total[$__rate_interval])
    - title: Memory of the store
      help: Rows that are in no table yet, and the read cache. `storage.memory_bytes` bounds them together.
      unit: bytes
      lines:
        "{{instance}}": godwit_store_cache_bytes
