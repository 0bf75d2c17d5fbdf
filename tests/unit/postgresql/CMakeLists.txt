if(GODWIT_POSTGRESQL)
  add_room_test(postgresql LABELS pure SOURCES plain_insert_test.cc)
endif()
