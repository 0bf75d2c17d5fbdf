# The compiler must not see the new `operator new` and its callers at once.
set_source_files_properties(allocation_count.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
add_room_test(routing LABELS pure
  SOURCES allocation_count.cc match_memo_test.cc fingerprint_table_test.cc retained_oracle_test.cc retained_store_test.cc route_table_test.cc
          group_spread_test.cc process_routes_test.cc shared_group_test.cc topic_index_numbers_test.cc topic_index_random_test.cc topic_index_test.cc
  MAY_USE base mqtt)
