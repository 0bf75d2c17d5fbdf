add_room(http
  SOURCES body.cc message.cc parts.cc
  HEADERS body.h message.h parts.h service.h
  MAY_USE base
  PACKAGES fmt::fmt)
