add_room_test(admin
  SOURCES control_test.cc handlers_test.cc metrics_text_test.cc process_metrics_test.cc
  MAY_USE base)
