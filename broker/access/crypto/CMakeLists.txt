add_room(crypto
  SOURCES kernel_random.cc mosquitto_password.cc password_hasher.cc scram_hasher.cc sha256.cc
  HEADERS kernel_random.h mosquitto_password.h password_hasher.h scram_hasher.h sha256.h
  MAY_USE base access
  PACKAGES PkgConfig::argon2 OpenSSL::Crypto)
