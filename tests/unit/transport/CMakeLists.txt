add_room_test(transport LABELS threaded
  SOURCES batch_parts_test.cc calls_test.cc guests_test.cc peer_transport_test.cc
          snapshot_sender_test.cc ../peer/leaks.cc
  MAY_USE base records storage raft membership replica shard_server peer
  PACKAGES fmt::fmt)
