add_room(fetch
  SOURCES fetcher.cc
  HEADERS fetcher.h
  MAY_USE base access outbound transfer login
  PACKAGES CURL::libcurl fmt::fmt)
