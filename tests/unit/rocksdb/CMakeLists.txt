add_room_test(rocksdb LABELS threaded
  SOURCES
    child.cc
    crash_test.cc
    damage.cc
    damage_test.cc
    durability_test.cc
    log_check_test.cc
    marker_file_test.cc
    node_directory_test.cc
    rocks_store_test.cc
    rows.cc
    space_test.cc
    tables_test.cc
    threads_test.cc
    child.h damage.h rows.h temporary_folder.h
  MAY_USE base storage store_testkit
  PACKAGES fmt::fmt RocksDB::rocksdb-shared)

# A process that can be killed, or given a failing disk.
if(TARGET unit_rocksdb)
  add_room_executable(rocksdb_child SOURCES child_main.cc rows.cc MAY_USE base storage rocksdb
    PACKAGES fmt::fmt)
  set_target_properties(rocksdb_child PROPERTIES EXCLUDE_FROM_ALL ON)
  add_dependencies(unit_rocksdb rocksdb_child)
endif()
