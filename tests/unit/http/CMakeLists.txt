add_room_test(http LABELS pure
  SOURCES message_test.cc origins_test.cc)
