add_room(http
  SOURCES body.cc conditions.cc message.cc origins.cc parts.cc writer.cc
  HEADERS body.h conditions.h message.h origins.h parts.h service.h writer.h
  MAY_USE base
  PACKAGES fmt::fmt)
