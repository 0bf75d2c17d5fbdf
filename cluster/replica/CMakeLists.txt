add_room(replica
  SOURCES driver.cc group.cc message_codec.cc
          disk/commit_cycle.cc disk/commit_queue.cc disk/end_marker.cc disk/recovery.cc disk/rows.cc
          snapshots/snapshot_chunk.cc snapshots/snapshot_intake.cc snapshots/snapshot_source.cc
  HEADERS driver.h group.h message_codec.h mutant.h
          disk/commit_cycle.h disk/commit_queue.h disk/end_marker.h disk/log_size.h disk/recovery.h
          disk/rows.h
          ports/log_store.h ports/state_machine.h ports/transport.h
          snapshots/snapshot_chunk.h snapshots/snapshot_intake.h snapshots/snapshot_queue.h
          snapshots/snapshot_source.h
  MAY_USE base raft storage
  PACKAGES fmt::fmt)
