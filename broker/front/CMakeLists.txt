add_room(front
  SOURCES admission.cc admission_report.cc admission_window.cc auth_flow.cc connect_answer.cc
          connect_flow.cc connect_packet.cc connect_shard.cc connection.cc delivery.cc dispatch.cc
          durable_exchange.cc fanout.cc front.cc group_storage.cc large_publishes.cc lifecycle.cc
          long_fanouts.cc mailroom.cc message_bytes.cc parts.cc pending_acks.cc pending_retained.cc
          places.cc probe.cc publish_flow.cc publish_layouts.cc receivers.cc registry.cc retained.cc
          retained_reads.cc retained_to_shard.cc route_wait.cc session_on_demand.cc session_table.cc
          shard_answers.cc shard_link.cc shard_publisher.cc share_ledger.cc shared_groups.cc
          shared_subscriptions.cc stored_groups.cc subscribe_flow.cc subscribe_order.cc
          subscriptions.cc takeovers.cc timers.cc topic_aliases.cc wire.cc write_buffer.cc
  HEADERS admission.h admission_report.h admission_window.h auth_flow.h connect_flow.h
          connect_packet.h connection.h delivery.h dispatch.h durable_exchange.h effects.h fanout.h
          front.h group_nodes.h group_storage.h held_leases.h ids.h in_shard.h large_publishes.h
          lifecycle.h long_fanouts.h mail.h mailroom.h message_bytes.h mutant.h offers.h parts.h
          patience.h peer.h pending_acks.h pending_connect.h pending_opens.h pending_retained.h
          places.h probe.h publish_flow.h publish_layouts.h receivers.h registry.h retained.h
          route_wait.h session_on_demand.h session_table.h settings.h shard_link.h shard_port.h
          shard_publisher.h share_ledger.h shared_groups.h shared_subscriptions.h subscribe_flow.h
          subscribe_order.h subscriptions.h takeovers.h timers.h topic_aliases.h weighing.h
          when_done.h wire.h write_buffer.h
  MAY_USE base mqtt session routing access records)
