add_room_test(base LABELS threaded
  SOURCES base64_test.cc compact_text_test.cc crc32c_test.cc fifo_test.cc growing_blocks_test.cc hex_test.cc log_test.cc mailbox_test.cc metrics_test.cc runner_test.cc siphash_test.cc
          packed_map_test.cc plain_text_test.cc sampler_test.cc shared_map_test.cc
          strong_id_test.cc thin_vector_test.cc time_test.cc timer_wheel_test.cc whole_number_test.cc)
