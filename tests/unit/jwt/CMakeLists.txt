add_room_test(jwt
  SOURCES judge_test.cc key_set_test.cc verifier_test.cc
  MAY_USE base access login)
