add_room_test(app
  SOURCES address_test.cc cli_pub_sub_test.cc cli_test.cc cluster_status_test.cc cluster_test.cc
          bench_test.cc cluster_view_test.cc membership_log_test.cc
          config_changes_test.cc config_hostile_test.cc config_listeners_test.cc
          config_sample_test.cc config_show_test.cc config_test.cc environment_test.cc
          generated_test.cc hash_renewal_test.cc import_acl_test.cc import_test.cc log_sink_test.cc
          node_store_test.cc node_time_test.cc old_copy_watch_test.cc
          operations_test.cc passwd_test.cc profile_test.cc pub_sub_debug_test.cc
          pub_sub_format_test.cc pub_sub_lines_test.cc pub_sub_url_test.cc recover_test.cc
          saved_files_test.cc store_kit.h
          default_bind_test.cc sizing_test.cc)

# The threads of a node together.
add_test_suite(threaded_node
  SOURCES ../net/loopback.cc commit_thread_test.cc node_threads_test.cc
  MAY_USE app
  PACKAGES fmt::fmt
  LABELS unit threaded)
