add_room(fetch
  SOURCES fetcher.cc files.cc
  HEADERS fetcher.h files.h
  MAY_USE base os access crypto connector transfer login
  PACKAGES CURL::libcurl OpenSSL::Crypto fmt::fmt)
