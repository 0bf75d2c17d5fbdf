add_room(selection
  SOURCES functions.cc message_table.cc selection.cc
  HEADERS functions.h message_table.h selection.h
  MAY_USE base os mqtt outbound connector
  PACKAGES fmt::fmt PkgConfig::sqlite)
