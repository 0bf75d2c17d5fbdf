add_room(reader
  SOURCES files.cc secret.cc
  HEADERS files.h secret.h
  MAY_USE base os net outbound)
