if(GODWIT_RABBITMQ)
  add_room_test(rabbitmq SOURCES frames_test.cc MAY_USE base mqtt connector PACKAGES PkgConfig::rabbitmq)
endif()
