add_room_test(storage LABELS pure
  SOURCES batch_test.cc key_test.cc memory_marker_store_test.cc memory_store_test.cc overlay_test.cc seal_test.cc
  MAY_USE base store_testkit)
