uid: godwit-node
title: Godwit node
help: What does one process lack?
one_node: true

tiles:
  - title: Ready
    help: Whether `/readyz` answers 200. If not, "Not ready" below has the reason.
    query: godwit_ready
    colors: {0: red, 1: green}
    words: {0: "no", 1: "yes"}
  - title: Running for
    help: The time since the process started. If nobody has restarted it, the end of its earlier log says why it ended.
    query: time() - godwit_process_start_time_seconds
    unit: s
  - title: Connected
    help: Clients that are connected to this node. Connectors are not counted.
    query: clamp_min(sum(godwit_connections) - (count(godwit_connector_undefined == 0) or vector(0)), 0)
  - title: Busiest thread
    help: The share of the last five minutes in which the busiest thread ran or waited for a core. Near 100 %, see "Threads" below.
    query: max(rate(godwit_io_busy_seconds_total[5m]) or (rate(godwit_thread_cpu_seconds_total{thread!="rocksdb"}[5m]) + rate(godwit_thread_waiting_seconds_total[5m])))
    unit: percentunit
    colors: {0: green, 0.8: orange, 0.95: red}
  - title: Memory
    help: Resident memory. "Memory" below compares it with the budget.
    query: godwit_process_resident_memory_bytes
    unit: bytes
  - title: Descriptors
    help: The share of the file descriptors that is in use. At 100 % no client gets in. Raise `LimitNOFILE`.
    query: godwit_process_open_fds / godwit_process_max_fds
    unit: percentunit
    colors: {0: green, 0.8: orange, 0.95: red}
  - title: Last reload
    help: After a refused reload the node goes on with its earlier configuration and certificates, and would not start again. The log says why.
    query: godwit_config_reload_failed
    colors: {0: green, 1: red}
    words: {0: in order, 1: refused}
  - title: Certificate lasts
    help: The time until the first certificate of a listener or of the cluster expires. Put new files in the place of the old ones.
    query: clamp_min((godwit_tls_certificate_expiry_timestamp_seconds > 0) - time(), 0)
    unit: s
    words: {0: expired}
    colors: {0: red, 1209600: orange, 2592000: green}
    empty: none

rows:
  Threads:
    - title: Running
      help: A thread near 100 % limits the node. Raise `io_threads`, `shard_threads` or `cluster.peer_threads`; docs/operations/threads.md says which. `rocksdb` is a sum.
      unit: percentunit
      lines:
        "{{thread}}": rate(godwit_thread_cpu_seconds_total[$__rate_interval])
    - title: Waiting for a core
      help: More threads do not help here. If the node is throttled, raise its CPU limit. Otherwise give it cores of its own.
      unit: percentunit
      lines:
        "{{thread}}": rate(godwit_thread_waiting_seconds_total[$__rate_interval])
        throttled: rate(godwit_process_throttled_seconds_total[$__rate_interval])
    - title: Commit thread
      help: It waits for the disk between the two lines, which a faster disk shortens. If it runs nearly all the time, add nodes.
      unit: percentunit
      empty: no disk
      lines:
        in synced writes: rate(godwit_commit_synced_seconds_total[$__rate_interval])
        running: rate(godwit_thread_cpu_seconds_total{thread="commit"}[$__rate_interval])

  Processor and memory:
    - title: Busy I/O threads
      help: If one thread is saturated and others are idle, set `connection_placement = "spread"`. If all are, raise `io_threads`. Waiting for a CPU counts as busy.
      unit: percentunit
      lines:
        "thread {{thread}}": rate(godwit_io_busy_seconds_total[$__rate_interval])
    - title: Processor time
      help: The cores that all threads use together. If threads are busier than this explains, the machine or the container has too few.
      lines:
        cores: rate(godwit_process_cpu_seconds_total[$__rate_interval])
        granted: godwit_process_granted_cpus
    - title: Falling behind
      help: "`thread`: the shards lack CPU time or wait for the disk. `stream`: many entries are on their way. Full mailboxes: one I/O thread is overloaded."
      unit: rate
      sparse: true
      lines:
        "late heartbeats: {{cause}}": rate(godwit_delays_announced_total[$__rate_interval])
        full mailboxes: rate(godwit_mailbox_full_total[$__rate_interval])
        other nodes had to wait: rate(godwit_peer_receiver_full_total[$__rate_interval])
    - title: Memory
      help: The budget bounds queues in memory, write buffers, retained messages and subscriptions. Shards have a second one of that size, so the process may use more. Beyond either, clients are refused.
      unit: bytes
      lines:
        resident: godwit_process_resident_memory_bytes
        budget: godwit_memory_budget_bytes
    - title: What holds memory
      help: Look for the part that grows; docs/operations/limits.md has the limit of each. Queues are not drawn, because those of persistent sessions are on disk.
      unit: bytes
      stacked: true
      lines:
        sessions in shards: godwit_shard_memory_bytes
        subscriptions: godwit_subscription_bytes
        retained messages: godwit_retained_bytes + godwit_retained_read_bytes
        messages on their way: godwit_outbox_bytes + godwit_in_flight_bytes + godwit_long_fanout_bytes
        topic aliases: godwit_topic_alias_bytes
        cache of the store: godwit_store_cache_bytes
    - title: File descriptors
      help: Each connection takes one. Keep the limit 1,000 above `limits.connections_max`.
      log: true
      lines:
        open: godwit_process_open_fds
        limit: godwit_process_max_fds

  Clients:
    - title: Connections and sockets
      help: Sockets far above connections are clients that connect and send nothing, or do not close.
      lines:
        connections: godwit_connections
        "sockets of thread {{thread}}": godwit_network_sockets
    - title: Messages
      help: PUBLISH packets from and to the clients of this node.
      unit: rate
      lines:
        published: sum(rate(godwit_publish_received_total[$__rate_interval]))
        delivered: sum(rate(godwit_publish_sent_total[$__rate_interval]))
    - title: Stages, 99th percentile
      help: "`synced` and `committed` count from the leader's proposal, `delivered` from the commit or the arrival at this node, and the others from the read of the PUBLISH. Compare with the other nodes."
      unit: s
      log: true
      empty: No samples
      lines:
        "{{stage}}": histogram_quantile(0.99, sum by (stage, le) (rate(godwit_message_stage_seconds_bucket[$__rate_interval])))
    - title: Waiting
      help: Clients by what they wait for. For passwords, raise `access.authentication_threads`. For sessions, `clients_waiting` in the log names the bottleneck.
      stacked: true
      lines:
        handshake: godwit_network_handshakes_waiting
        password: godwit_authentication_waiting
        session: godwit_admission_waiting
        turn of a large publish: godwit_large_publishes_waiting
    - title: Wait for a session
      help: The mean wait of the clients that had to wait. Their timeout for CONNACK has to be longer.
      unit: s
      lines:
        mean: >
          rate(godwit_admission_wait_seconds_total[$__rate_interval])
          / clamp_min(rate(godwit_admission_queued_total[$__rate_interval]), 1e-9)
    - title: Did not get in
      help: "Clients that hang up have a timeout that is shorter than the queue. For failed handshakes, `stream_refused` in the log says why. `accept` fails for lack of descriptors."
      unit: rate
      sparse: true
      lines:
        "handshake {{outcome}}": rate(godwit_network_handshakes_total{outcome!="done"}[$__rate_interval])
        hung up: rate(godwit_admission_abandoned_total[$__rate_interval]) + rate(godwit_authentication_abandoned_total[$__rate_interval])
        too many waited: rate(godwit_admission_refused_total[$__rate_interval]) + rate(godwit_authentication_busy_total[$__rate_interval])
        accept failed: rate(godwit_network_accept_errors_total[$__rate_interval])
    - title: Slow readers
      help: Sockets are full when clients or their links are too slow for their messages. A client that takes nothing for long is cut off.
      unit: rate
      sparse: true
      lines:
        full sockets: rate(godwit_network_short_sends_total[$__rate_interval])
        cut off: rate(godwit_network_cut_off_total[$__rate_interval])
    - title: Denied by the rules
      help: A client is wrongly configured, or probes. `godwit ctl explain ID TOPIC` names the rule.
      unit: rate
      sparse: true
      lines:
        "{{action}}": rate(godwit_authorization_denied_total[$__rate_interval])

  CoAP and AMQP:
    - title: Devices and links
      help: The limits are `coap.devices_max`, `coap.dtls_peers_max` and `amqp.connections_max`.
      empty: No such listener
      lines:
        CoAP devices: godwit_coap_devices
        CoAP observations: godwit_coap_observations
        DTLS peers: godwit_dtls_peers
        AMQP connections: godwit_amqp_connections
        AMQP links: godwit_amqp_links
    - title: Requests and messages
      help: Many retransmissions mean a lossy network, or a `coap.ack_timeout_milliseconds` below the round trip.
      unit: rate
      sparse: true
      lines:
        CoAP requests: sum(rate(godwit_coap_requests_total[$__rate_interval]))
        CoAP notifications: rate(godwit_coap_notifications_total[$__rate_interval])
        CoAP retransmissions: rate(godwit_coap_retransmissions_total[$__rate_interval])
        AMQP received: rate(godwit_amqp_messages_received_total[$__rate_interval])
        AMQP sent: rate(godwit_amqp_messages_sent_total[$__rate_interval])
    - title: CoAP errors
      help: docs/coap.md explains the refusals. A device is unreachable if it sleeps, or if a NAT has forgotten it.
      unit: rate
      sparse: true
      lines:
        "refused: {{reason}}": rate(godwit_coap_refused_total[$__rate_interval])
        "handshake {{outcome}}": rate(godwit_dtls_handshakes_total{outcome!="done"}[$__rate_interval])
        "datagram dropped: {{reason}}": rate(godwit_udp_dropped_total[$__rate_interval])
        unreachable: rate(godwit_coap_unanswered_total[$__rate_interval])
    - title: AMQP errors
      help: docs/amqp.md explains the refusals. A failure of the AMQP process closes all AMQP connections of the node.
      unit: rate
      sparse: true
      lines:
        "refused: {{reason}}": rate(godwit_amqp_refusals_total[$__rate_interval])
        "cut: {{reason}}": rate(godwit_amqp_connections_cut_total[$__rate_interval])
        "process: {{reason}}": rate(godwit_amqp_process_failures_total[$__rate_interval])
        rejected by receivers: rate(godwit_amqp_messages_rejected_total[$__rate_interval])

  Operation:
    - title: Not ready
      help: The reason for which `/readyz` answers 503. docs/clustering.md explains each one.
      sparse: true
      empty: Ready throughout, or not running
      lines:
        "{{reason}}": godwit_not_ready
    - title: Requests to the administration
      help: For `unauthenticated` and `forbidden`, `admin_refused` in the log names the peer.
      unit: rate
      sparse: true
      lines:
        "{{outcome}}": rate(godwit_admin_requests_total[$__rate_interval])
    - title: Spans for OpenTelemetry
      help: If spans fail or are dropped, look at the collector and the way there. Messages are not affected.
      unit: rate
      sparse: true
      lines:
        "{{outcome}}": rate(godwit_spans_total[$__rate_interval])
