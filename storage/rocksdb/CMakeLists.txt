add_room(rocksdb
  SOURCES node_directory.cc cache/cache_keeper.cc
          engine/engine.cc engine/engine_log.cc engine/engine_options.cc engine/engine_watch.cc
          engine/log_check.cc engine/log_recovery.cc engine/reclaimer.cc engine/rocks_open.cc
          engine/rocks_reader.cc
          engine/rocks_store.cc
          files/ballast.cc files/fatal.cc files/identity.cc files/lock_file.cc
          files/marker_file.cc files/space.cc files/synced_end.cc
    # Private, because they show RocksDB.
    engine/engine.h engine/engine_counts.h engine/engine_log.h engine/engine_watch.h
    engine/reclaimer.h engine/rocks_reader.h cache/cache_keeper.h
  HEADERS node_directory.h
          engine/log_check.h engine/log_recovery.h engine/rocks_store.h engine/stats.h
          files/ballast.h files/fatal.h files/identity.h files/lock_file.h
          files/marker_file.h files/space.h files/synced_end.h
  MAY_USE base os storage
  PACKAGES RocksDB::rocksdb-shared fmt::fmt)
