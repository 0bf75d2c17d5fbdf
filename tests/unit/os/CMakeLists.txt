add_room_test(os
  SOURCES cgroup_test.cc open_files_test.cc text_decode_test.cc user_file_test.cc)
