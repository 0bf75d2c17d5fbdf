add_room_test(connector LABELS pure
  SOURCES inquiry_test.cc session_test.cc url_test.cc
  MAY_USE base mqtt client outbound)
