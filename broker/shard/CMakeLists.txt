add_room(shard
  SOURCES shard.cc shard_groups.cc shard_members.cc shard_messages.cc shard_retained.cc
          shard_sessions.cc
          delivery/group_delivery.cc delivery/session_delivery.cc
          maintenance/change_mode.cc maintenance/directory.cc
          state/bodies.cc state/lanes.cc state/members.cc state/outboxes.cc state/queue.cc
          state/retained_reads.cc state/retained_sweep.cc state/session_rows.cc state/sessions.cc
          state/wills.cc
          store/state_reader.cc store/state_writer.cc
  HEADERS effects.h mutant.h shard.h
          delivery/session_delivery.h maintenance/change_mode.h maintenance/directory.h
          state/bodies.h state/durable_session.h state/lanes.h state/members.h state/outboxes.h
          state/queue.h state/retained_reads.h state/retained_sweep.h state/sessions.h state/wills.h
          store/state_reader.h store/state_writer.h
  MAY_USE base mqtt session routing records storage
  PACKAGES fmt::fmt)
