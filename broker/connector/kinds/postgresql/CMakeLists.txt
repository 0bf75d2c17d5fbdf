if(NOT GODWIT_POSTGRESQL)
  return()
endif()

add_room(postgresql
  SOURCES attempt.cc plain_insert.cc positions.cc statement.cc
  HEADERS attempt.h plain_insert.h positions.h statement.h
  MAY_USE base mqtt outbound pq connector
  PACKAGES fmt::fmt)
