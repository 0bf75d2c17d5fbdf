add_room_test(peer LABELS threaded
  SOURCES certified_name_test.cc credit_test.cc frame_test.cc guests_test.cc hello_test.cc
          hostile_test.cc leaks.cc peers_test.cc raft_messages_test.cc raw_stream.cc relay.cc
          repeat_filter_test.cc roster_test.cc test_node.cc threads_test.cc tls_test.cc
  MAY_USE base raft replica layers_testkit
  PACKAGES gRPC::grpc++ OpenSSL::SSL OpenSSL::Crypto)
