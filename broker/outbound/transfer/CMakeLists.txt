add_room(transfer
  SOURCES transfer.cc
  HEADERS transfer.h
  MAY_USE base outbound
  PACKAGES CURL::libcurl fmt::fmt)
