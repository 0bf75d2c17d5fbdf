add_room(crypto
  SOURCES kernel_random.cc password_hasher.cc scram_hasher.cc sha256.cc
          mosquitto_password.cc
  HEADERS kernel_random.h password_hasher.h scram_hasher.h sha256.h
          mosquitto_password.h
  MAY_USE base access
  PACKAGES PkgConfig::argon2 OpenSSL::Crypto)
