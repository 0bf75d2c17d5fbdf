add_room(front
  SOURCES dispatch.cc front.cc parts.cc shard_answers.cc
          common/probe.cc common/queue_rules.cc
          common/rates/rate_ledger.cc common/rates/rate_plan.cc common/writes/topic_ways.cc
          connections/admission/rate_gate.cc delivery/throttle.cc
          connections/admission/tenant_gate.cc delivery/mounting.cc
          connections/admission/admission.cc connections/admission/admission_report.cc
          connections/admission/admission_window.cc connections/auth_flow.cc
          connections/client_ids.cc connections/connect_flow.cc connections/lifecycle.cc
          connections/ownership/lease_guard.cc connections/ownership/takeovers.cc
          connections/ownership/proven_names.cc
          connections/registry.cc connections/session_end.cc connections/session_on_demand.cc
          connections/session_opens.cc connections/session_start.cc
          connections/steering/client_mover.cc connections/steering/directory.cc
          connections/steering/steering.cc
          delivery/delivery.cc delivery/mailroom.cc delivery/packet_trace.cc
          delivery/publish_layouts.cc delivery/share_ledger.cc delivery/stages.cc delivery/wire.cc
          fanout/fanout.cc fanout/forwarding.cc fanout/long_fanouts.cc fanout/qos0_queues.cc fanout/sender_stamp.cc
          fanout/receivers.cc
          fanout/shared/group_nodes.cc fanout/shared/group_parts.cc fanout/shared/group_storage.cc fanout/shared/shared_groups.cc
          fanout/shared/shared_subscriptions.cc fanout/shared/stored_groups.cc
          fanout/subscriptions.cc fanout/wills.cc
          packets/ack_flow.cc packets/durable_exchange.cc packets/event_publisher.cc
          packets/large_publishes.cc packets/operator_publishes.cc packets/publish_flow.cc
          packets/publish_order.cc shards/ordered_publishes.cc
          packets/route_wait.cc packets/subscribe/subscribe_flow.cc packets/subscribe/subscribe_order.cc
          packets/subscribe/subscribe_replies.cc packets/delays.cc packets/history/cursor.cc
          packets/history/cursors.cc packets/history/operator_reads.cc packets/history/readers.cc
          retained/retained.cc retained/retained_home.cc retained/retained_quota.cc
          retained/retained_reads.cc retained/retained_to_shard.cc retained/stub_reads.cc retained/way_waits.cc
          retained/owed_reads.cc
          shards/message_bytes.cc shards/pending_acks.cc shards/pending_retained.cc
          shards/beat.cc shards/shard_link.cc shards/shard_publisher.cc
          state/client_events.cc state/connect_packet.cc state/connection.cc state/connector_peer.cc state/session_table.cc
          state/topic_aliases.cc state/write_buffer.cc
  HEADERS dispatch.h front.h parts.h
          common/effects.h common/ids.h common/mutant.h common/offers.h common/probe.h
          common/memory_use.h common/queue_rules.h common/settings.h common/weighing.h
          common/rates/fading_map.h common/rates/rate.h common/rates/rate_ledger.h
          common/rates/rate_plan.h common/rates/selector.h common/writes/unstored_values.h
          common/writes/retained_writes.h common/writes/topic_ways.h
          connections/admission/rate_gate.h connections/admission/assigned_ids.h delivery/throttle.h
          connections/admission/tenant_gate.h delivery/mounting.h retained/retained_tallies.h common/rates/membership.h
          connections/admission/admission.h connections/admission/admission_report.h
          connections/admission/admission_window.h connections/admission/patience.h
          connections/auth_flow.h connections/client_ids.h connections/connect_flow.h
          connections/lifecycle.h connections/ownership/lease_guard.h
          connections/ownership/takeovers.h
          connections/ownership/proven_names.h connections/registry.h connections/session_end.h
          connections/session_on_demand.h connections/session_opens.h connections/session_start.h
          connections/steering/client_mover.h connections/steering/directory.h
          connections/steering/steering.h connections/steering/stop_rounds.h
          delivery/delivery.h delivery/gateway_port.h delivery/mail.h delivery/mailroom.h
          delivery/packet_trace.h delivery/publish_layouts.h delivery/share_ledger.h
          delivery/stages.h delivery/wire.h
          fanout/acceptance.h fanout/fanout.h fanout/forwarding.h fanout/long_fanouts.h fanout/publish_source.h
          fanout/qos0_queues.h fanout/sender_stamp.h
          fanout/receivers.h fanout/shared/group_nodes.h fanout/shared/group_parts.h fanout/shared/group_storage.h
          fanout/shared/shared_groups.h fanout/shared/shared_subscriptions.h fanout/subscriptions.h
          fanout/way_change.h fanout/wills.h
          packets/ack_flow.h packets/durable_exchange.h packets/event_publisher.h
          packets/large_publishes.h packets/operator_publishes.h packets/publish_flow.h
          packets/publish_order.h shards/ordered_publishes.h
          packets/route_wait.h packets/subscribe/subscribe_flow.h packets/subscribe/subscribe_order.h
          packets/subscribe/subscribe_replies.h packets/group_leaves.h packets/delays.h
          packets/history/cursor.h packets/history/cursors.h packets/history/operator_reads.h
          packets/history/readers.h
          retained/retained.h retained/retained_home.h retained/retained_quota.h
          retained/stub_reads.h retained/way_waits.h
          shards/held_leases.h shards/message_bytes.h shards/pending_acks.h
          common/beat_settings.h shards/beat.h
          shards/pending_retained.h shards/shard_link.h shards/shard_port.h shards/shard_publisher.h
          shards/when_done.h shards/stamps.h shards/drain_calls.h
          state/client_events.h state/closings.h state/connect_packet.h state/connection.h state/connector_peer.h
          state/in_shard.h state/peer.h state/pending_connect.h state/session_table.h state/timers.h
          state/topic_aliases.h state/write_buffer.h
  MAY_USE base mqtt session routing access records tenancy
  PACKAGES nlohmann_json::nlohmann_json)

# A message passes through these sources. In one batch, the functions marked `flatten` can inline
# their whole path; `noinline` keeps the rare branches out of them.
add_batch(front message_path
  SOURCES dispatch.cc front.cc delivery/delivery.cc delivery/mounting.cc delivery/publish_layouts.cc delivery/wire.cc
          fanout/fanout.cc fanout/long_fanouts.cc fanout/qos0_queues.cc fanout/sender_stamp.cc
          fanout/receivers.cc packets/ack_flow.cc
          packets/publish_flow.cc state/connection.cc state/session_table.cc state/write_buffer.cc)
add_batch(front rest READS nlohmann
  SOURCES common/ connections/ delivery/ fanout/ packets/ parts.cc retained/ shard_answers.cc shards/ state/)
