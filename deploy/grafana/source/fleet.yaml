uid: godwit
title: Godwit fleet
help: Do devices get in, and do their messages arrive in time?

tiles:
  - title: Alerts
    help: Alerts that fire now; the plot at the bottom names them. It stays 0 if this Prometheus has not loaded the rules.
    query: count(ALERTS{alertname=~"Godwit.+", alertstate="firing", job=~"$job|"}) or vector(0)
    colors: {0: green, 1: red}
  - title: Nodes ready
    help: The share of the storage nodes that take clients. Below 100 %, the cluster dashboard says which node does not, and why.
    query: sum(godwit_ready unless godwit_node_is_edge == 1) / sum(max by (job, namespace, cluster, fingerprint) (godwit_cluster_nodes)) or avg(godwit_ready)
    all_nodes: true
    unit: percentunit
    colors: {0: red, 0.51: orange, 1: green}
  - title: Connectors
    help: >-
      The worst state of any connector or history. "No owner": its shard has no leader. "Backlog": messages wait for a target that is away or
      five minutes behind. "Undefined": a queue fills whose connector has no definition. "Target away": nothing waits yet.
      `godwit ctl connectors list` names the connector, and `godwit ctl dead list` shows the dead letters.
    query: >
      6 * group(max by (job, namespace, cluster, fingerprint, connector) (
      godwit_connector_owned * ignoring (connector, fingerprint) group_left (fingerprint) godwit_cluster_nodes) == 0)
      or 5 * group(godwit_connector_waiting_messages > 0 and (godwit_connector_up == 0 or godwit_connector_oldest_age_seconds > 300)
      unless godwit_connector_paused + godwit_connector_undefined > 0)
      or 4 * group(godwit_connector_undefined == 1)
      or 3 * group(godwit_connector_up + godwit_connector_paused == 0)
      or 2 * group(godwit_dead_letters_waiting > 0)
      or max(godwit_connector_paused)
    all_nodes: true
    colors: {0: green, 1: orange, 5: red}
    words: {0: running, 1: paused, 2: dead letters, 3: target away, 4: undefined, 5: backlog, 6: no owner}
    empty: none
  - title: Connected
    help: Clients that are connected now. Connectors are not counted.
    # Each part of a connector has one connection at its owner, unless it has no definition.
    query: &clients clamp_min(sum(godwit_connections) - (count(godwit_connector_undefined == 0) or vector(0)), 0)
  - title: Waiting to get in
    help: Clients that wait for their handshake, their password check or their session. That is usual for a while after a power cut or a rollout.
    query: sum(godwit_network_handshakes_waiting + godwit_authentication_waiting + godwit_admission_waiting)
    colors: {0: green, 100: orange}
  - title: Published
    help: PUBLISH packets from clients, in the last five minutes.
    query: sum(rate(godwit_publish_received_total[5m]))
    unit: rate
  - title: Acknowledged in
    help: 99 % of the publishes of the last five minutes were acknowledged within this time. If it is long, the stages below say where it goes.
    query: histogram_quantile(0.99, sum by (le) (rate(godwit_message_stage_seconds_bucket{stage="acknowledged"}[5m])))
    unit: s
    colors: {0: green, 0.25: orange, 1: red}
    empty: no samples
  - title: Refused
    help: Publishes that were refused in the last five minutes. "Refused publishes" below tells the causes apart.
    query: sum(rate(godwit_publish_refused_total[5m]))
    unit: rate
    colors: {0: green, 0.1: orange}
  - title: Dropped
    help: Messages that a matching subscriber did not get, in the last five minutes. "Not delivered" below has the reasons.
    query: sum(rate(godwit_messages_dropped_total[5m]))
    unit: rate
    colors: {0: green, 0.001: orange, 1: red}

rows:
  Devices:
    - title: Clients
      help: If absent sessions keep rising, clients do not come back. Set `limits.session_expiry_seconds_max`. Connectors and dead letters have sessions too.
      lines:
        connected: *clients
        sessions: sum(godwit_sessions)
        absent: sum(godwit_shard_sessions_absent)
    - title: Connections by node
      help: A node that has restarted has few. `godwit cluster rebalance` spreads them again.
      stacked: true
      lines:
        "{{instance}}": godwit_connections
    - title: Waiting to get in
      help: "Clients in a storm, by what they wait for. For passwords, raise `access.authentication_threads`. For sessions, `clients_waiting` in the log names the bottleneck."
      stacked: true
      lines:
        handshake: sum(godwit_network_handshakes_waiting)
        password: sum(godwit_authentication_waiting)
        session: sum(godwit_admission_waiting)
    - title: Connects
      help: Steep steps are reconnect storms. Steady takeovers mean that two devices share a client id.
      unit: rate
      lines:
        accepted: sum(rate(godwit_connects_accepted_total[$__rate_interval]))
        refused: sum(rate(godwit_connects_refused_total[$__rate_interval]))
        takeovers: sum(rate(godwit_session_takeovers_total[$__rate_interval]))
    - title: Refused connections
      help: "`bad_user_name_or_password`: a wrong credential, or an attack. `server_busy`: the memory budget is used up, or too many wait. `limit`: raise `limits.connections_max`."
      unit: rate
      sparse: true
      lines:
        "{{reason}}": sum by (reason) (rate(godwit_connects_refused_total[$__rate_interval]))
        "before CONNECT: {{reason}}": sum by (reason) (rate(godwit_network_refused_total[$__rate_interval]))
    - title: Closed connections
      help: "`success`: the client said DISCONNECT. `unspecified_error`: the network connection was lost. `keep_alive_timeout`: dead links. `malformed_packet`, `protocol_error`: the log names the faulty client."
      unit: rate
      sparse: true
      lines:
        "{{reason}}": sum by (reason) (rate(godwit_connections_closed_total[$__rate_interval]))

  Messages:
    - title: Published and delivered
      help: PUBLISH packets from and to clients. One publish is delivered once for each subscriber, and repeats count too.
      unit: rate
      lines:
        published: sum(rate(godwit_publish_received_total[$__rate_interval]))
        delivered: sum(rate(godwit_publish_sent_total[$__rate_interval]))
    - title: Published by QoS
      help: QoS 1 and 2 wait for the disks if a persistent session subscribes. More nodes carry more QoS 0, but not more of those.
      unit: rate
      stacked: true
      lines:
        "QoS {{qos}}": sum by (qos) (rate(godwit_publish_received_total[$__rate_interval]))
    - title: Traffic of clients
      help: Bytes on the sockets of clients. Traffic between nodes is on the cluster dashboard.
      unit: Bps
      lines:
        received: sum(rate(godwit_network_received_bytes_total[$__rate_interval]))
        sent: sum(rate(godwit_network_sent_bytes_total[$__rate_interval]))
    - title: Not delivered
      help: "`queue_full`: a client is absent or slow, and its oldest message went. `write_buffer_full`: QoS 0 for a client that does not read. `godwit ctl explain ID TOPIC` says what happens to a given message."
      unit: rate
      sparse: true
      lines:
        "{{reason}}": sum by (reason) (rate(godwit_messages_dropped_total[$__rate_interval]))
    - title: Refused publishes
      help: What neither the rules nor the limits of retained messages explain is a full disk, the memory budget, or a topic below `$SYS`.
      unit: rate
      sparse: true
      lines:
        all: sum(rate(godwit_publish_refused_total[$__rate_interval]))
        by the rules: sum(rate(godwit_authorization_denied_total{action="publish"}[$__rate_interval]))
        not retained: sum(rate(godwit_retained_refused_total[$__rate_interval]))
    - title: Wills and expired sessions
      help: Wills rise when devices vanish without a DISCONNECT. A session that expires takes its queue with it.
      unit: rate
      lines:
        wills published: sum(rate(godwit_wills_published_total[$__rate_interval]))
        sessions expired: sum(rate(godwit_sessions_expired_total[$__rate_interval]))

  Stages of a message:
    - title: At the nodes of the clients, median
      help: "`delivered` counts from the commit, or from the arrival at the subscriber's node, and includes the time in a queue. The others count from the read of the PUBLISH. The times are estimated from samples."
      unit: s
      log: true
      empty: No samples
      lines:
        "{{stage}}": >
          histogram_quantile(0.5, sum by (stage, le)
          (rate(godwit_message_stage_seconds_bucket{stage=~"received|routed|delivered|acknowledged"}[$__rate_interval])))
    - title: At the nodes of the clients, 99th percentile
      help: Late at `received` or `routed` means a busy I/O thread, which the node dashboard shows. Late only at `acknowledged` means the disks or the other nodes.
      unit: s
      log: true
      empty: No samples
      lines:
        "{{stage}}": >
          histogram_quantile(0.99, sum by (stage, le)
          (rate(godwit_message_stage_seconds_bucket{stage=~"received|routed|delivered|acknowledged"}[$__rate_interval])))
    - title: Since the leader proposed the entry
      help: "`synced` is the leader's own disk, and `committed` a majority of the disks. If only `committed` is late, look at the network and at the disks of the other nodes."
      unit: s
      log: true
      empty: No samples
      lines:
        "{{stage}}, median": >
          histogram_quantile(0.5, sum by (stage, le)
          (rate(godwit_message_stage_seconds_bucket{stage=~"synced|committed"}[$__rate_interval])))
        "{{stage}}, 99th percentile": >
          histogram_quantile(0.99, sum by (stage, le)
          (rate(godwit_message_stage_seconds_bucket{stage=~"synced|committed"}[$__rate_interval])))

  Queues and subscriptions:
    - title: Queued messages
      help: Messages that wait for absent or slow clients. `godwit ctl queues list` finds the longest queues.
      lines:
        messages: sum(godwit_queue_messages)
    - title: Queued bytes
      help: Write buffers grow when connected clients do not read. Each is bounded by `limits.write_buffer_max`, and each queue by `limits.queue_bytes_max`.
      unit: bytes
      lines:
        in queues: sum(godwit_queue_bytes)
        in write buffers: sum(godwit_outbox_bytes)
    - title: Subscriptions
      help: If they rise without the sessions, some client subscribes to ever new filters. `limits.subscriptions_max` bounds each session.
      lines:
        subscriptions: sum(godwit_subscriptions)
    - title: Retained messages
      help: Every node holds all of them, and its own `$SYS` topics. Near `limits.retained_messages_max`, clear topics or raise it.
      lines:
        "{{instance}}": godwit_retained_messages

  Logins and rates:
    - title: Logins by authenticator
      help: "`login_refused` in the log has the cause of each refusal."
      unit: rate
      empty: No authenticators
      lines:
        "{{authenticator}}, accepted": sum by (authenticator) (rate(godwit_logins_accepted_total[$__rate_interval]))
        "{{authenticator}}, refused": sum by (authenticator) (rate(godwit_logins_refused_total[$__rate_interval]))
        "{{authenticator}}, unavailable": sum by (authenticator) (rate(godwit_logins_unavailable_total[$__rate_interval]))
    - title: Logins that wait for an authenticator
      help: They pile up while its server is slow, or `requests_max` is too low.
      empty: No authenticators
      lines:
        "{{authenticator}}": sum by (authenticator) (godwit_authenticator_waiting_logins)
    - title: Clients beyond their rates
      help: "`rate_exceeded` in the log names the clients."
      unit: rate
      sparse: true
      lines:
        slowed: sum(rate(godwit_rate_delays_total[$__rate_interval]))
        "refused for {{limit}}": sum by (limit) (rate(godwit_rate_refusals_total[$__rate_interval]))

  Connectors:
    - title: Carried by connectors
      help: Messages that a target has acknowledged, and messages that came from one.
      unit: rate
      empty: No connectors
      lines:
        "{{connector}}, out": sum by (connector) (rate(godwit_connector_delivered_total[$__rate_interval]))
        "{{connector}}, in": sum by (connector) (rate(godwit_connector_received_total[$__rate_interval]))
    - title: Backlogs and dead letters
      help: A backlog grows while its target is down or slow. `godwit ctl dead list` shows the dead letters.
      empty: No connectors
      lines:
        "{{connector}}": sum by (connector) (godwit_connector_waiting_messages)
        dead letters: sum(godwit_dead_letters_waiting)
    - title: Age of the oldest message
      help: This is how far each target is behind.
      unit: s
      empty: No connectors
      lines:
        "{{connector}}": max by (connector) (godwit_connector_oldest_age_seconds)
    - title: Troubles of connectors
      help: "`godwit ctl connectors show NAME` has the last error. Messages of QoS 0 are not queued, so publish at QoS 1 what must arrive."
      unit: rate
      sparse: true
      lines:
        "{{connector}}, failed attempts": sum by (connector) (rate(godwit_connector_failures_total[$__rate_interval]))
        "{{connector}}, rejected": sum by (connector) (rate(godwit_connector_rejected_total[$__rate_interval]))
        "{{connector}}, QoS 0 dropped": sum by (connector) (rate(godwit_connector_qos0_dropped_total[$__rate_interval]))
        refused for a full queue: sum(rate(godwit_publishes_queue_full_total[$__rate_interval]))

  Alerts:
    - title: Alerts that fire
      help: The annotation `action` of each alert says what to do, and so does docs/operations/monitoring.md.
      sparse: true
      stacked: true
      lines:
        "{{alertname}}": count by (alertname) (ALERTS{alertname=~"Godwit.+", alertstate="firing", job=~"$job|"})
