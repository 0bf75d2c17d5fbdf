add_room(jwt
  SOURCES judge.cc jwk.cc key.cc key_set.cc load.cc purpose.cc token.cc verifier.cc
  HEADERS judge.h jwk.h key.h key_set.h load.h owned.h purpose.h token.h verifier.h
  MAY_USE base os access login fetch
  PUBLIC_PACKAGES OpenSSL::Crypto)

add_batch(jwt jwt READS nlohmann
  SOURCES judge.cc jwk.cc key.cc key_set.cc load.cc purpose.cc token.cc verifier.cc)
