add_room(login
  SOURCES acceptance.cc checks.cc claims.cc
  HEADERS acceptance.h authenticator.h checks.h claims.h definition.h
  MAY_USE base mqtt access connector
  PUBLIC_PACKAGES nlohmann_json::nlohmann_json)
