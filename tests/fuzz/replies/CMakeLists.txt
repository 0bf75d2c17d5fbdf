if(GODWIT_RABBITMQ AND GODWIT_POSTGRESQL)
  add_fuzz_target(replies LARGE SOURCES fuzz_replies.cc
    MAY_USE base mqtt outbound connector bridge pq rabbitmq PACKAGES PkgConfig::rabbitmq)
endif()
