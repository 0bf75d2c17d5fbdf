add_room_test(node
  SOURCES cluster_test.cc cluster_view_test.cc cpu_grant_test.cc edge_test.cc
          letter_topics_test.cc log_sink_test.cc membership_log_test.cc
          node_store_test.cc node_time_test.cc old_copy_watch_test.cc operations_test.cc)

# The threads of a node together.
add_test_suite(threaded_node
  SOURCES ../net/loopback.cc commit_thread_test.cc node_threads_test.cc worker_threads_test.cc
  MAY_USE node
  PACKAGES fmt::fmt
  LABELS unit threaded)
