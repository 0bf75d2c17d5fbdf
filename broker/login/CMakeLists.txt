add_room(login
  SOURCES claims.cc
  HEADERS authenticator.h claims.h definition.h
  MAY_USE base mqtt access connector
  PUBLIC_PACKAGES nlohmann_json::nlohmann_json)
