add_room_test(admin
  SOURCES explanation_test.cc handlers_test.cc history_test.cc json_test.cc metrics_text_test.cc
          plot_test.cc process_metrics_test.cc stored_access_test.cc sys_topics_test.cc thread_times_test.cc
  MAY_USE base)
