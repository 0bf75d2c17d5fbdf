add_room_test(cli
  SOURCES bench_test.cc cli_pub_sub_test.cc cli_test.cc cluster_status_test.cc generated_test.cc
          import_acl_test.cc import_test.cc passwd_test.cc pub_sub_debug_test.cc
          pub_sub_format_test.cc pub_sub_lines_test.cc pub_sub_url_test.cc recover_test.cc)
