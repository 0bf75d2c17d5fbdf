add_room_test(net LABELS threaded
  SOURCES authentication_pool_test.cc broker_loop.cc client_connection_test.cc closing_test.cc
          distributor_test.cc door_test.cc door_threads_test.cc handshakes_test.cc http_client_test.cc
          http_server_test.cc io_thread_test.cc
          listener_test.cc loopback.cc placement_test.cc poller_test.cc proxy_header_test.cc rest_test.cc
          service_thread_test.cc several_threads_test.cc stream_io_test.cc stream_test.cc test_transforms.cc
          datagrams_test.cc dtls_test.cc psk_file_test.cc tls_file_test.cc
          tls_test.cc websocket_io_test.cc websocket_test.cc
  MAY_USE base mqtt access crypto front client door testkit layers_testkit
  PACKAGES OpenSSL::SSL OpenSSL::Crypto)
