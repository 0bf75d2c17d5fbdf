add_room_test(tenancy LABELS pure
  SOURCES mount_test.cc tenants_test.cc use_table_test.cc
  MAY_USE base mqtt access)
