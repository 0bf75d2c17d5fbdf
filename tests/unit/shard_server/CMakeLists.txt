add_room_test(shard_server LABELS pure
  SOURCES attached_processes_test.cc backup_test.cc batch_pieces_test.cc changed_batches_test.cc
          cluster_of_one_test.cc delay_test.cc gossip_test.cc lane_test.cc leaders_test.cc
          leases_test.cc namesakes_test.cc node_routes_test.cc peer_sessions_test.cc
          publisher_epochs_test.cc reads_test.cc rebalancer_test.cc replacement_test.cc
          shard_client_test.cc shard_clock_test.cc shard_server_test.cc shard_turn_test.cc
          snapshot_test.cc stored_member_test.cc subscriptions_test.cc
          edge_members_test.cc spread_backup_test.cc verdicts_test.cc witnesses_test.cc
  MAY_USE host_testkit)
