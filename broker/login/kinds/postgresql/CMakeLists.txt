if(NOT GODWIT_POSTGRESQL)
  return()
endif()

add_room(sql_login
  SOURCES database.cc load.cc row.cc
  HEADERS database.h load.h row.h
  MAY_USE base mqtt access crypto outbound pq login
  PACKAGES nlohmann_json::nlohmann_json fmt::fmt)
