add_room(net
  SOURCES acceptor.cc acceptor.h address.cc authentication_pool.cc client_connection.cc
          client_layers.cc client_socket.cc closer.cc distributor.cc flusher.cc handshakes.cc
          http_message.cc http_server.cc io_thread.cc io_thread_logins.cc io_thread_mail.cc
          listener.cc
          openssl_pointers.h owned_socket.cc packet_borders.cc placement.cc poller.cc probe.cc
          proxy_header.cc proxy_transform.cc reader.cc rest.cc server_layers.cc service_thread.cc
          socket_table.cc stream.cc tls_anchor.cc tls_anchor.h tls_context.cc tls_file.cc
          tls_identity.cc tls_identity.h tls_io.cc tls_io.h tls_pem.cc tls_pem.h tls_transform.cc
          websocket.cc websocket_frame.cc websocket_handshake.cc
  HEADERS address.h authentication_pool.h authentication_service.h client_connection.h
          client_layers.h client_socket.h closer.h distributor.h flusher.h handshakes.h
          http_message.h http_server.h io_mail.h io_thread.h listen_error.h listener.h
          owned_socket.h pace.h packet_borders.h placement.h poll_timeout.h poller.h probe.h proxy_header.h
          proxy_transform.h reader.h rest.h server_layers.h service_thread.h socket_table.h stream.h
          tls_context.h tls_file.h tls_settings.h tls_transform.h transform.h websocket.h
          websocket_frame.h websocket_handshake.h
  MAY_USE base mqtt access front client
  PACKAGES asio::asio OpenSSL::SSL OpenSSL::Crypto fmt::fmt)

if(TARGET room_net)
  # Asio 1.22 takes aligned_alloc if a header of the standard library happened to come before it, and
  # operator new if not: one allocates, the other frees. One choice for all files.
  target_compile_definitions(room_net PRIVATE ASIO_DISABLE_STD_ALIGNED_ALLOC)
  # clang 14 cannot instrument coroutines: "Cannot represent a difference across sections". No fuzzer
  # gets to these files.
  if(GODWIT_FUZZ)
    set_source_files_properties(http_server.cc listener.cc service_thread.cc
                                PROPERTIES COMPILE_OPTIONS -fno-sanitize=all)
  endif()
endif()
