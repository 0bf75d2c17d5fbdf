add_room_test(coap LABELS pure
  SOURCES codec_test.cc kept_logins_test.cc observe_test.cc requests_test.cc
  MAY_USE coap_testkit)
