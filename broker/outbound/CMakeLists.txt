add_room(outbound
  SOURCES checks.cc url.cc
  HEADERS checks.h credentials.h fault.h url.h
  MAY_USE base
  PACKAGES fmt::fmt)
