# These are the alert rules for Godwit. Each says what to do, and docs/operations/monitoring.md says how to load them.
#
# Several clusters may share one Prometheus, even in one job. Rules about a whole cluster group its nodes by the label
# `fingerprint` of godwit_cluster_nodes, and by the target labels job, namespace and cluster where these exist. Nodes of
# version 0.1.0 have no fingerprint and are grouped by the target labels alone, so upgrade all nodes of a cluster before
# you load these rules.
#
# Edge nodes come and go, so no rule misses one, and none stands in for a storage node.
#
# Rules about counters that rise steadily look at the last two samples (irate), so that they end with their cause at any
# scrape interval. Where events come in bursts, `for` is longer than the range, so that a single burst rings no alert.
groups:
  - name: godwit
    rules:
      - alert: GodwitDown
        expr: |
          (
              group by (job, namespace, cluster, fingerprint) (
                last_over_time(godwit_cluster_nodes[1d]) unless ignoring (fingerprint) last_over_time(godwit_node_is_edge[1d]) == 1
              )
            unless
              group by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes unless ignoring (fingerprint) godwit_node_is_edge == 1)
          )
          or on (job, namespace, cluster) (
              group by (job, namespace, cluster) (last_over_time(godwit_shards[1d]))
            unless
              group by (job, namespace, cluster) (godwit_shards)
          )
          or on () absent(godwit_shards)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No storage node answers: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "No client is served, or nobody scrapes port 9883. Look at the nodes' logs; a majority of each shard's voters has to run. If you have removed this cluster, silence the alert for a day."
      - alert: GodwitNodeDown
        # A node without a store has no godwit_cluster_nodes either, but it is alone and has no godwit_peers_up.
        expr: |
          count by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes unless ignoring (fingerprint) godwit_node_is_edge == 1)
            < max by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes unless ignoring (fingerprint) godwit_node_is_edge == 1)
          or
          count by (job, namespace, cluster) (godwit_peers_up unless ignoring (fingerprint) godwit_cluster_nodes) < 3
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} storage nodes answer, and the cluster has more: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "Clients go on with the others. Bring it back before another one fails. If it is gone for good, run `godwit cluster remove NODE`."
      - alert: GodwitNoNodeMayFail
        # A node that starts or applies knows less than the others, so the best view counts.
        expr: |
          max by (job, namespace, cluster, fingerprint) (
              (godwit_cluster_failures_tolerated unless godwit_node_is_edge == 1)
            + ignoring (fingerprint) group_left (fingerprint) 0 * (godwit_cluster_nodes >= 3)
          ) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One more failed node may stop shards: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "Stop no node, and pause rollouts. `godwit cluster status` names those that are down or still copy. See docs/operations/scaling.md."
      - alert: GodwitOnlyOneNodeMayFail
        # Five nodes with a copy on each report five copies too. But they move no replica, and a shard has three votes there.
        expr: |
          max by (job, namespace, cluster, fingerprint) (
              (godwit_cluster_failures_tolerated and godwit_cluster_copies == 5 unless godwit_node_is_edge == 1)
            + ignoring (fingerprint) group_left (fingerprint) 0 * godwit_cluster_nodes
          ) == 1
          and on (job, namespace, cluster, fingerprint) (
              (godwit_cluster_nodes and ignoring (fingerprint) godwit_cluster_replicas_to_move > 0)
            or
              sum by (job, namespace, cluster, fingerprint) (
                  godwit_replicas{condition="voting"} / ignoring (condition) (sum without (condition) (godwit_replicas) > 0)
                + ignoring (fingerprint) group_left (fingerprint)
                  0 * (godwit_cluster_nodes and ignoring (fingerprint) godwit_cluster_failures_tolerated > 0)
              ) > 3.5
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Two failed nodes may stop shards in spite of five copies: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "Start no rollout. `godwit cluster status` names the nodes that are down or still copy."
      - alert: GodwitMovesStuck
        expr: |
          min by (job, namespace, cluster, fingerprint) (
              godwit_cluster_replicas_to_move * (changes(godwit_cluster_replicas_to_move[10m]) == bool 0)
            + ignoring (fingerprint) group_left (fingerprint) 0 * (godwit_cluster_nodes and ignoring (fingerprint) godwit_ready == 1)
          ) > 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replicas have to move, and none has for half an hour: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "`godwit cluster status` names a node that is down or lacks space. If large shards are on their way, raise cluster.copy_bytes_per_second."
      - alert: GodwitShardsWithoutLeader
        # A node may have only some shards. godwit_replicas counts the absent ones too, and the meta group.
        expr: |
          sum by (job, namespace, cluster, fingerprint) (
              godwit_shards_led + ignoring (fingerprint) group_left (fingerprint) 0 * godwit_cluster_nodes
            or ignoring (fingerprint)
              godwit_shards_led
          )
          <
          max by (job, namespace, cluster, fingerprint) (
                (sum without (condition) (godwit_replicas) - 1 > godwit_shards or godwit_shards)
              + ignoring (fingerprint) group_left (fingerprint) 0 * godwit_cluster_nodes
            or ignoring (fingerprint)
              godwit_shards
          )
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value }} shards have a leader: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "Their clients wait. Most voters of each shard have to run and reach each other: see peer_unreachable in the logs."
      - alert: GodwitLeadersLost
        expr: sum without (reason) (increase(godwit_leaders_lost_total{reason!="handed_over"}[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} loses the lead of its shards again and again"
          action: "Clients wait during each election. With shards_late in its log it lacks CPU time or waits for its disk; otherwise look at the network."
      - alert: GodwitNodeRestarts
        expr: changes(godwit_process_start_time_seconds[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has started {{ $value }} times in half an hour"
          action: "The end of its earlier log says why. If it says nothing, the kernel may have killed it for lack of memory."
      - alert: GodwitAmqpProcessRestarts
        # Prometheus extrapolates, so two failures count as a little more than 2.
        expr: sum without (reason) (increase(godwit_amqp_process_failures_total[30m])) > 2.5
        labels: {severity: warning}
        annotations:
          summary: "The AMQP process of {{ $labels.instance }} fails again and again"
          action: "Each failure closes the node's AMQP connections. The log says how it ended. If it lacked memory, raise amqp.memory_bytes_max."
      - alert: GodwitNodeNotReady
        expr: max without (reason) (godwit_not_ready{reason!="rebalancing"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs but is not ready for clients"
          action: "Its /readyz and godwit_not_ready say why. docs/clustering.md explains each reason."
      - alert: GodwitNodesCutOff
        expr: |
          godwit_peers_up < ignoring (fingerprint) (godwit_cluster_nodes - 1)
          or
          (godwit_peers_up < ignoring (fingerprint) godwit_cluster_nodes and godwit_node_is_edge == 1)
          or
          (godwit_peers_up < 2 unless ignoring (fingerprint) godwit_cluster_nodes)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reaches only {{ $value }} other storage nodes"
          action: "Look at the other nodes and the network between them; the log says peer_unreachable and why."
      - alert: GodwitNodeRefused
        expr: godwit_peers_refusing > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is refused by {{ $value }} other nodes"
          action: "Its log has the reason in peer_unreachable. Do not empty its directory; see docs/clustering.md."
      - alert: GodwitPeerRefused
        expr: irate(godwit_peer_refused_total{reason!="stopping"}[5m]) > 0 and godwit_peer_refused_total
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses another node: {{ $labels.reason }}"
          action: "The line peer_refused in its log says what to do."
      - alert: GodwitClusterWaits
        # An edge node that waits holds up only itself, and GodwitNodeNotReady says so. Two reasons have their own rules.
        expr: godwit_cluster_waiting{reason!~"edges_full|low_level|storage_address|founding_forbidden|older_cluster"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} says that a change of the cluster cannot go on: {{ $labels.reason }}"
          action: "`godwit cluster status` names the node that is in the way, and says what to do."
      - alert: GodwitFoundingForbidden
        expr: godwit_cluster_waiting{reason="founding_forbidden"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds all nodes of cluster.members empty, and they may found no cluster"
          action: "Start them with the volumes that they had, or restore a backup. To begin without any data, set cluster.may_found = true."
      - alert: GodwitSecondCluster
        expr: godwit_cluster_waiting{reason="older_cluster"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} serves nobody, because its cluster has met an older one with the same id"
          action: "Delete nothing. Start the nodes of cluster.members with the volumes that they had. `godwit cluster status` names the older node."
      - alert: GodwitClusterHasOneVote
        # A node alone has no godwit_peers_up.
        expr: |
          max by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes and ignoring (fingerprint) godwit_peers_up) < 3
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "A cluster has only {{ $value }} nodes, and one of them votes: {{ $labels.job }} {{ $labels.fingerprint }}"
          action: "An acknowledged message may be on one disk only. Add nodes, or go on to one node: see docs/operations/scaling.md."
      - alert: GodwitPeerHandshakesFail
        expr: irate(godwit_peer_handshakes_failed_total[5m]) > 0 and godwit_peer_handshakes_failed_total
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "TLS handshakes between {{ $labels.instance }} and another node fail"
          action: "A certificate has expired or is not signed by the cluster's authority. The log says which in grpc_error."
      - alert: GodwitStoreIsOldCopy
        expr: godwit_store_old_copy == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has started with an older copy of its store"
          action: "Acknowledged messages may be lost. Read Backup in docs/operations/storage.md before you restart the node."
      - alert: GodwitStoreSpaceLow
        expr: godwit_store_space_low == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses publishes at QoS 1 and 2: its disk is nearly full"
          action: "Make room or give it a larger disk."
      - alert: GodwitStoreFillsUp
        expr: godwit_store_free_bytes < 2 * godwit_store_reserve_bytes unless godwit_store_space_low == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} has only {{ $value | humanize1024 }}B free, less than twice its reserve"
          action: "Make room or give it a larger disk before it refuses publishes. Queues of absent clients take most of a store."
      # A token with the role `backup` says that backups are scheduled. The ranges remember a node that has restarted or is away.
      - alert: GodwitBackupIsOld
        expr: |
          group by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes and ignoring (fingerprint) godwit_backup_tokens > 0)
          unless
          group by (job, namespace, cluster, fingerprint) (
              last_over_time(godwit_cluster_nodes[25h])
            and ignoring (fingerprint)
              (max_over_time(godwit_backup_last_made_timestamp_seconds[25h]) > 0) > time() - 25 * 3600
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The cluster {{ $labels.fingerprint }} of {{ $labels.job }} has made no backup for more than a day"
          action: "Look whether its CronJob or godwit-backup.timer is on, and read the log of the last run."
      # A node does not learn whether its backup was uploaded. So this rule reads kube-state-metrics and the node exporter.
      - alert: GodwitBackupFailed
        expr: |
          (
              max by (cluster, namespace, cronjob) (label_replace(
                kube_job_status_start_time{job_name=~".*godwit.*-backup-[0-9]+"}
                  and on (cluster, namespace, job_name) kube_job_failed{condition="true"} == 1,
                "cronjob", "$1", "job_name", "(.*)-[0-9]+"))
            >
              max by (cluster, namespace, cronjob) (kube_cronjob_status_last_successful_time or kube_cronjob_created)
          )
          or (
              max without (state) (max_over_time(node_systemd_unit_state{name="godwit-backup.service", state="failed"}[3h])) == 1
            and ignoring (state)
              node_systemd_unit_state{name="godwit-backup.service", state="inactive"} == 0
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last scheduled backup of {{ with $labels.cronjob }}{{ $labels.namespace }}/{{ . }}{{ else }}{{ $labels.instance }}{{ end }} has failed"
          action: "The end of its log says why: `kubectl logs` of the Job's pod, or `journalctl -u godwit-backup`."
      - alert: GodwitDescriptorsLow
        expr: godwit_process_open_fds / godwit_process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          action: "Without one it accepts no client. Raise its limit of open files (LimitNOFILE), or add a node."
      - alert: GodwitCertificateExpires
        expr: (godwit_tls_certificate_expiry_timestamp_seconds > 0) < time() + 14 * 86400
        labels: {severity: critical}
        annotations:
          summary: "A certificate of {{ $labels.instance }} expires within two weeks"
          action: "Renew it: put the new files in the place of the old ones."
      - alert: GodwitReloadFailed
        expr: godwit_config_reload_failed == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused its new configuration or certificates"
          action: "It goes on with the old ones, and would not start again. The log says why: reload_refused, certificates_refused."
      - alert: GodwitClientsWait
        expr: godwit_network_handshakes_waiting + godwit_authentication_waiting + godwit_admission_waiting > 100
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} clients wait to get in at {{ $labels.instance }}"
          action: "The node dashboard shows for what. Passwords: raise access.authentication_threads. Sessions: clients_waiting in the log names the bottleneck."
      - alert: GodwitClientsTurnedAway
        expr: |
          sum without (reason) (rate(godwit_connects_refused_total{reason="server_busy"}[5m]))
            + sum without (reason) (rate(godwit_network_refused_total{reason=~"limit|system"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no room for {{ $value | humanize }} clients a second"
          action: "It has reached limits.connections_max or limits.memory_budget_bytes, or too many clients wait. Raise the limit, or add a node."
      - alert: GodwitPublishesRefused
        # What the rules deny is the client's fault, and does not count.
        expr: |
          rate(godwit_publish_refused_total[5m])
            - ignoring (action) rate(godwit_authorization_denied_total{action="publish"}[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} publishes a second that the rules allow"
          action: "A disk, a queue that refuses, the memory budget or the store of retained messages is full. `godwit ctl explain ID TOPIC` says which."
      - alert: GodwitAcknowledgementsSlow
        expr: histogram_quantile(0.99, rate(godwit_message_stage_seconds_bucket{stage="acknowledged"}[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One publish in a hundred waits {{ $value | humanizeDuration }} or longer for its acknowledgement at {{ $labels.instance }}"
          action: "The stages on the fleet dashboard say where the time goes: a busy I/O thread, a slow disk, or the way to the other nodes."
      - alert: GodwitMessagesDropped
        # Drops come in bursts, so the alert lasts until a whole minute has had none.
        expr: |
          sum by (job, namespace, cluster, reason) (rate(godwit_messages_dropped_total[5m])) > 1
          and on (job, namespace, cluster, reason) (
            (rate(godwit_messages_dropped_total[1m]) > 0 or irate(godwit_messages_dropped_total[5m]) > 0)
            and godwit_messages_dropped_total
          )
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} messages a second do not reach a subscriber: {{ $labels.reason }}"
          action: "queue_full: clients are away for long, or slow. docs/operations/metrics.md has the others."
      - alert: GodwitLaneLost
        # The lane stays lost for as long as the process runs, and the counter ends with the process.
        expr: godwit_lanes_lost_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot publish to a shard that was recovered with a loss"
          action: "Restart this node."
      - alert: GodwitAuthenticatorDown
        # The gauge shows the latest request, which may be old where few clients log in.
        expr: godwit_authenticator_up == 0 and increase(godwit_authenticator_failures_total[10m]) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The server of the authenticator {{ $labels.authenticator }} fails {{ $labels.instance }}"
          action: "`authenticator_failed` in the log has the cause. Only cached logins and known keys still work."
      - alert: GodwitConnectorDown
        # A connector that only carries messages in has its backlog at the target.
        expr: godwit_connector_up == 0 unless godwit_connector_paused + godwit_connector_undefined + godwit_connector_waiting_messages > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The connector {{ $labels.connector }} does not reach its target"
          action: "`godwit ctl connectors show NAME` has the last error."
      - alert: GodwitConnectorBacklog
        # A target that hangs may count as up, so the age counts too.
        expr: |
          godwit_connector_waiting_messages > 0
          and (godwit_connector_up == 0 or godwit_connector_oldest_age_seconds > 300)
          unless godwit_connector_paused + godwit_connector_undefined > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} messages wait for the connector {{ $labels.connector }}, whose target is down or slow"
          action: "`godwit ctl connectors show NAME` has the last error. Mend the target before the queue is full, or raise the queue's limits."
      - alert: GodwitConnectorHasNoOwner
        expr: |
          max by (job, namespace, cluster, fingerprint, connector) (
            godwit_connector_owned * ignoring (connector, fingerprint) group_left (fingerprint) godwit_cluster_nodes
          ) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No node runs the connector {{ $labels.connector }}"
          action: "The leader of its shard runs it. Give every shard a leader, and every storage node the same connectors."
      - alert: GodwitConnectorUndefined
        expr: godwit_connector_undefined == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The connector {{ $labels.connector }} has a queue that fills, but no definition at {{ $labels.instance }}"
          action: "Define it again, or discard its queue with `godwit ctl connectors remove NAME`."
      - alert: GodwitConnectorMissesMessages
        # The figure lasts as long as the queue and moves with the owner, so only a rise rings, for an hour.
        expr: |
          max by (job, namespace, cluster, connector) (godwit_connector_missing_messages) > 0
          unless (
              max by (job, namespace, cluster, connector) (godwit_connector_missing_messages)
            <=
              max by (job, namespace, cluster, connector) (max_over_time(godwit_connector_missing_messages[10m] offset 1h))
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} messages of the connector {{ $labels.connector }} are neither delivered, waiting nor dead letters"
          action: "They are lost. godwit_messages_dropped_total has the reason. With when_full = \"refuse\", a full queue drops nothing."
      - alert: GodwitDeadLettersWait
        expr: godwit_dead_letters_waiting > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} dead letters wait"
          action: "`godwit ctl dead list` has the reasons. Mend the cause and use `godwit ctl dead retry`, or discard them with `godwit ctl dead clear`."
      - alert: GodwitQueueRefuses
        expr: rate(godwit_publishes_queue_full_total[5m]) > 0
        for: 6m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses publishes because a queue is full, so no subscriber gets them"
          action: "`godwit ctl queues list` finds the queue. Bring its client or target back, or raise its limits."
      - alert: GodwitTenantNearQuota
        expr: max by (job, namespace, cluster, tenant) (godwit_tenant_quota_used_percent) >= 90
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The tenant {{ $labels.tenant }} uses {{ $value }} % of a quota"
          action: "`godwit ctl tenants show NAME` says whether it is that of connections, sessions or retained bytes. Raise it, or tell the customer. For $other, `godwit ctl tenants list` finds the tenant."
