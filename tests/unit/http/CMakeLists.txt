add_room_test(http LABELS pure parser
  SOURCES message_test.cc origins_test.cc)
