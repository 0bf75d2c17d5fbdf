add_room(net
  SOURCES authentication_pool.cc probe.cc
          server/http_connection.cc server/http_connection.h server/http_exchanges.cc
          server/http_exchanges.h server/http_server.cc
          accept/acceptor.cc accept/acceptor.h accept/distributor.cc
          accept/listener.cc accept/placement.cc accept/service_thread.cc
          client/client_connection.cc client/client_layers.cc client/client_socket.cc
          client/http_client.cc
          datagrams/datagram_probe.cc datagrams/datagrams.cc datagrams/dtls_connection.cc
          datagrams/dtls_cookies.cc datagrams/dtls_record.cc datagrams/dtls_server.cc
          datagrams/send_queue.cc datagrams/udp_socket.cc
          io/gateway_mover.cc io/revocation.cc io/revocation.h
          io/handshakes.cc io/io_thread.cc io/io_thread_logins.cc io/io_thread_mail.cc
          layers/proxy_header.cc layers/proxy_transform.cc
          layers/server_layers.cc layers/stream.cc
          layers/tls/openssl_pointers.h layers/tls/tls_anchor.cc layers/tls/tls_anchor.h
          layers/tls/pem_file.cc layers/tls/tls_context.cc layers/tls/tls_file.cc layers/tls/tls_identity.cc
          layers/tls/tls_identity.h layers/tls/tls_io.cc layers/tls/tls_io.h layers/tls/tls_pem.cc
          layers/tls/tls_pem.h layers/tls/tls_transform.cc
          layers/tls/psk_file.cc layers/tls/tls_psk.cc layers/tls/tls_psk.h
          layers/websocket/packet_borders.cc layers/websocket/websocket.cc
          layers/websocket/websocket_frame.cc layers/websocket/websocket_handshake.cc
          sockets/local_path.cc sockets/closer.cc sockets/flusher.cc sockets/owned_socket.cc sockets/poller.cc
          sockets/address.cc sockets/reader.cc sockets/rest.cc sockets/socket_table.cc
  HEADERS authentication_pool.h probe.h server/http_server.h
          accept/distributor.h accept/listener.h
          accept/placement.h accept/service_thread.h
          client/client_connection.h client/client_layers.h client/client_socket.h
          client/http_client.h
          datagrams/datagram_probe.h datagrams/datagram_setup.h datagrams/datagrams.h
          datagrams/dtls_connection.h datagrams/dtls_cookies.h datagrams/dtls_record.h
          datagrams/dtls_server.h datagrams/send_queue.h datagrams/udp_socket.h
          io/authentication_service.h io/gateway_mover.h
          io/handshakes.h io/io_mail.h io/io_thread.h io/pace.h
          layers/proxy_header.h layers/proxy_transform.h
          layers/server_layers.h layers/stream.h layers/transform.h
          layers/tls/pem_file.h layers/tls/tls_context.h layers/tls/tls_file.h layers/tls/tls_settings.h
          layers/tls/psk_file.h layers/tls/tls_transform.h
          layers/websocket/packet_borders.h layers/websocket/websocket.h
          layers/websocket/websocket_frame.h layers/websocket/websocket_handshake.h
          sockets/address.h sockets/listen_error.h
          sockets/closer.h sockets/flusher.h sockets/owned_socket.h sockets/poll_timeout.h
          sockets/local_path.h sockets/poller.h sockets/reader.h sockets/rest.h sockets/socket_table.h
  MAY_USE base os mqtt access front client http gateway
  PACKAGES asio::asio CURL::libcurl OpenSSL::SSL OpenSSL::Crypto fmt::fmt)

if(TARGET room_net)
  # Asio 1.22 uses aligned_alloc if a header of the standard library is included before it, and
  # operator new if not. One file could then free what another has allocated the other way, so this
  # makes the same choice for all files.
  target_compile_definitions(room_net PRIVATE ASIO_DISABLE_STD_ALIGNED_ALLOC)
endif()
