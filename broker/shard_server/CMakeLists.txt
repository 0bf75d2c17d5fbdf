add_room(shard_server
  SOURCES batch_pieces.cc command_size.cc gossip.cc incoming_snapshots.cc lane.cc leases.cc
          node_routes.cc peer_sessions.cc probe.cc queue_guard.cc reads.cc replica_clients.cc
          replica_leader.cc server_batches.cc server_effects.cc server_gossip.cc server_leaders.cc
          server_leases.cc server_peers.cc server_retained.cc shard_client.cc shard_replica.cc
          shard_server.cc shard_turn.cc
  HEADERS attached_processes.h batch_pieces.h command_size.h delay.h driver_options.h gossip.h
          incoming_snapshots.h lane.h leases.h mutant.h node_routes.h peer_sessions.h peers.h
          probe.h publisher_epochs.h queue_guard.h reads.h refused_publishers.h registered.h
          request.h shard_client.h shard_clock.h shard_replica.h shard_server.h shard_turn.h terms.h
  MAY_USE base mqtt access session routing records storage shard raft replica
  PACKAGES fmt::fmt)
