add_room(shard_server
  SOURCES shard_turn.cc server/routes/outage_exchange.cc
          backup/backup_check.cc backup/backup_format.cc backup/backup_intake.cc
          backup/backup_rows.cc backup/backup_source.cc backup/backup_cut.cc
          backup/backup_gatherer.cc backup/backup_holder.cc backup/more_shards.cc
          backup/shard_replay.cc
          client/group_way.cc client/lane.cc client/shard_client.cc
          common/command_size.cc common/leases.cc common/probe.cc common/witnesses.cc
          leader/leadership.cc leader/proposals.cc leader/queue_guard.cc leader/registrar.cc
          leader/replies.cc leader/batches/slices.cc common/late_receivers.cc
          members/former_members.cc
          members/member_probe.cc members/meta_replica.cc members/rebalancer.cc
          members/accepted_loss.cc
          members/store_conversion.cc members/stored_member.cc
          members/stored_progress.cc
          payloads/held_input.cc payloads/intake.cc payloads/payload_store.cc payloads/payloads.cc
          payloads/transfers.cc payloads/whole_records.cc
          peers/batch_pieces.cc peers/gossip.cc peers/incoming_snapshots.cc peers/node_routes.cc
          peers/peer_nodes.cc peers/peer_sessions.cc peers/raft_sender.cc peers/reads.cc
          replica/front_feed.cc replica/outline.cc replica/outline_history.cc
          replica/shard_replica.cc
          server/answer_router.cc server/batch_exchange.cc server/lane_exchange.cc
          server/leader_balancer.cc server/leases/lease_exchange.cc server/local_shards.cc
          server/routes/drains.cc server/routes/group_exchange.cc server/routes/group_hints.cc
          server/membership_driver.cc server/leading/performer.cc server/leading/proposer.cc
          server/routes/outline_exchange.cc server/routes/retained_barriers.cc
          server/routes/witness_exchange.cc server/shard_server.cc server/routes/stored_values.cc server/routes/topic_reads.cc
          server/routes/history_reads.cc
          server/storage/route_sources.cc server/storage/shard_storage.cc
          server/apply/applier.cc server/apply/raft_events.cc server/apply/workers.cc
          server/leases/lane_guard.cc
  HEADERS driver_options.h shard_turn.h server/routes/outage_exchange.h
          server/routes/full_shards.h
          backup/backup_check.h backup/backup_format.h backup/backup_intake.h backup/backup_rows.h
          backup/backup_source.h backup/backup_window.h backup/backup_calls.h backup/backup_cut.h
          backup/backup_gatherer.h backup/backup_holder.h backup/more_shards.h backup/shard_replay.h
          client/beat_turns.h client/group_way.h client/lane.h client/refused_connections.h client/namesakes.h client/shard_client.h
          common/busy_shards.h common/command_size.h common/first_number.h common/leases.h common/mutant.h common/probe.h
          common/refused_publishers.h common/request.h common/settings.h common/witnesses.h
          leader/attached_processes.h leader/entry_times.h leader/leader_rules.h leader/leadership.h
          leader/batches/parked_order.h leader/pending_request.h leader/proposals.h leader/queue_guard.h leader/registrar.h
          leader/outline_feeds.h leader/replies.h leader/batches/slices.h leader/terms.h
          common/late_receivers.h
          members/former_members.h
          members/member_probe.h members/meta_replica.h members/rebalancer.h
          members/accepted_loss.h
          members/store_conversion.h members/stored_member.h members/stored_progress.h
          payloads/held_input.h payloads/intake.h payloads/log_uses.h payloads/payload_store.h
          payloads/payloads.h payloads/transfers.h payloads/whole_records.h
          peers/batch_pieces.h peers/delay.h peers/gossip.h peers/incoming_snapshots.h
          peers/node_routes.h peers/peer_nodes.h peers/peer_sessions.h peers/peers.h
          peers/publisher_epochs.h peers/raft_sender.h peers/reads.h
          replica/front_feed.h replica/front_routes.h replica/known_shards.h replica/outline.h
          replica/outline_history.h replica/shard_clock.h replica/shard_replica.h
          server/answer_router.h server/batch_exchange.h server/lane_exchange.h
          server/leader_balancer.h server/leases/lease_exchange.h server/local_shards.h
          server/routes/drains.h server/routes/group_exchange.h server/routes/group_hints.h
          server/membership_driver.h server/leading/gathering.h server/leading/performer.h server/leading/proposer.h
          server/routes/outline_exchange.h server/routes/retained_barriers.h
          server/routes/witness_exchange.h server/storage/route_sources.h
          server/routes/stored_values.h server/routes/topic_reads.h
          server/leases/delayed_count.h server/routes/history_reads.h
          server/shard_server.h server/storage/shard_storage.h
          common/handover.h server/apply/applier.h server/apply/raft_events.h server/apply/workers.h
          server/routes/cutoff_exchange.h server/leases/lane_guard.h
  MAY_USE base mqtt access session routing records storage shard raft membership replica
  PACKAGES fmt::fmt)
