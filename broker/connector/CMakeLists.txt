add_room(connector
  SOURCES field.cc url.cc
  HEADERS control.h definition.h field.h message.h port.h url.h
  MAY_USE base mqtt client
  PACKAGES fmt::fmt)
