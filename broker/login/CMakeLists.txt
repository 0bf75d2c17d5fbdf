add_room(login
  SOURCES checks.cc claims.cc
  HEADERS authenticator.h checks.h claims.h definition.h
  MAY_USE base mqtt access connector
  PUBLIC_PACKAGES nlohmann_json::nlohmann_json)
