add_room(login
  SOURCES acceptance.cc acl.cc checks.cc claims.cc vetting.cc
  HEADERS acceptance.h acl.h answer_cache.h authenticator.h checks.h claims.h definition.h vetting.h
  MAY_USE base mqtt access outbound
  PUBLIC_PACKAGES nlohmann_json::nlohmann_json)
