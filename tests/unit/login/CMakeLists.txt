add_room_test(login
  SOURCES claims_test.cc
  MAY_USE base access)
