set(sources credit_test.cc frame_test.cc hello_test.cc raft_messages_test.cc roster_test.cc)
list(APPEND sources certified_name_test.cc)
list(APPEND sources repeat_filter_test.cc)
# Debian's gRPC is not built for the thread sanitizer, which would take its locks for none.
if(NOT GODWIT_SANITIZE MATCHES "thread")
  list(APPEND sources guests_test.cc hostile_test.cc leaks.cc peers_test.cc raw_stream.cc relay.cc
       test_node.cc tls_test.cc)
endif()

add_room_test(peer
  SOURCES ${sources}
  MAY_USE base raft replica layers_testkit
  PACKAGES gRPC::grpc++ OpenSSL::SSL OpenSSL::Crypto)
