add_room(shard_server
  SOURCES shard_client.cc shard_turn.cc
          common/command_size.cc common/probe.cc
          peers/batch_pieces.cc peers/gossip.cc peers/incoming_snapshots.cc peers/node_routes.cc
          peers/peer_sessions.cc peers/reads.cc
          replica/lane.cc replica/leases.cc replica/queue_guard.cc replica/replica_clients.cc
          replica/replica_leader.cc replica/shard_replica.cc
          server/server_batches.cc server/server_effects.cc server/server_gossip.cc
          server/server_leaders.cc server/server_leases.cc server/server_peers.cc
          server/server_retained.cc server/shard_server.cc
  HEADERS driver_options.h shard_client.h shard_turn.h
          common/command_size.h common/mutant.h common/probe.h common/request.h
          peers/batch_pieces.h peers/delay.h peers/gossip.h peers/incoming_snapshots.h
          peers/node_routes.h peers/peer_sessions.h peers/peers.h peers/publisher_epochs.h
          peers/reads.h
          replica/attached_processes.h replica/lane.h replica/leases.h replica/queue_guard.h
          replica/refused_publishers.h replica/registered.h replica/shard_clock.h
          replica/shard_replica.h replica/terms.h
          server/shard_server.h
  MAY_USE base mqtt access session routing records storage shard raft replica
  PACKAGES fmt::fmt)
