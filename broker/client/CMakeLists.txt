add_room(client
  SOURCES client.cc client_begin.cc client_receive.cc connect_packet.cc send_window.cc
          messages/history_message.cc messages/message_json.cc salvage.cc server_offer.cc settings.cc
  HEADERS client.h connect_packet.h events.h incoming.h request_error.h send_window.h
          messages/history_message.h messages/message_json.h salvage.h server_offer.h settings.h
  MAY_USE base mqtt
  PACKAGES nlohmann_json::nlohmann_json)
