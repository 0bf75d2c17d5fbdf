add_room(shard
  SOURCES bodies.cc group_delivery.cc lanes.cc members.cc outboxes.cc queue.cc retained_reads.cc
          retained_sweep.cc session_delivery.cc session_rows.cc sessions.cc shard.cc shard_groups.cc
          shard_members.cc shard_messages.cc shard_retained.cc shard_sessions.cc state_reader.cc
          state_writer.cc wills.cc
  HEADERS bodies.h durable_session.h effects.h lanes.h members.h mutant.h outboxes.h queue.h
          retained_reads.h retained_sweep.h session_delivery.h sessions.h shard.h state_reader.h
          state_writer.h wills.h
  MAY_USE base mqtt session routing records storage
  PACKAGES fmt::fmt)
