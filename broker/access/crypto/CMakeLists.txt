add_room(crypto
  SOURCES imported_password.cc kernel_random.cc password_hasher.cc scram_hasher.cc sha256.cc
  HEADERS drawn_hasher.h imported_password.h kernel_random.h password_hasher.h scram_hasher.h sha256.h
  MAY_USE base access
  PACKAGES PkgConfig::argon2 PkgConfig::crypt OpenSSL::Crypto)
