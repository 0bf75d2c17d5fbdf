add_room_test(replica LABELS pure
  SOURCES commit_cycle_test.cc driver_test.cc durable_node.cc end_marker_test.cc install_test.cc
          message_codec_test.cc recovery_test.cc renewal_test.cc rows_test.cc snapshot_queue_test.cc
          snapshot_test.cc
  MAY_USE base raft storage
  PACKAGES fmt::fmt)
