add_room(gateway
  SOURCES local/local_client.cc local/local_clients.cc
  HEADERS datagram_gateway.h gateway.h gateways.h
          local/context.h local/local_client.h local/local_clients.h local/local_connection.h
  MAY_USE base mqtt front client
  PACKAGES fmt::fmt)
