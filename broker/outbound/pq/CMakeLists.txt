if(NOT GODWIT_POSTGRESQL)
  return()
endif()

add_room(pq
  SOURCES connection.cc server_error.cc settings.cc
  HEADERS connection.h server_error.h settings.h
  MAY_USE base os net outbound reader
  PACKAGES PkgConfig::pq fmt::fmt)
