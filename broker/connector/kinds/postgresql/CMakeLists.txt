if(NOT GODWIT_POSTGRESQL)
  return()
endif()

add_room(postgresql
  SOURCES attempt.cc connection.cc lookup.cc plain_insert.cc positions.cc server_error.cc settings.cc
          statement.cc
  HEADERS attempt.h connection.h lookup.h plain_insert.h positions.h server_error.h settings.h
          statement.h
  MAY_USE base mqtt connector
  PACKAGES PkgConfig::pq Threads::Threads fmt::fmt)
