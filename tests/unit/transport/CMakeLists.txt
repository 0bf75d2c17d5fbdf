set(sources batch_parts_test.cc calls_test.cc guests_test.cc snapshot_sender_test.cc)
# Debian's gRPC is not built for the thread sanitizer (tests/unit/peer).
if(NOT GODWIT_SANITIZE MATCHES "thread")
  list(APPEND sources peer_transport_test.cc ../peer/leaks.cc)
endif()
add_room_test(transport
  SOURCES ${sources}
  MAY_USE base records storage raft membership replica shard_server peer
  PACKAGES fmt::fmt)
