add_room(http_login
  SOURCES answer.cc body.cc load.cc
  HEADERS answer.h body.h load.h
  MAY_USE base mqtt access login fetch
  PACKAGES nlohmann_json::nlohmann_json fmt::fmt)
