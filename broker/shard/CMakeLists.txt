add_room(shard
  SOURCES shard.cc commands/attachments.cc commands/messages.cc
          commands/retained.cc commands/sessions.cc
          delivery/dead_letters.cc delivery/full_queue.cc delivery/groups.cc delivery/group_members.cc
          delivery/bare_parts.cc delivery/group_delivery.cc delivery/session_delivery.cc delivery/copies.cc delivery/straight_messages.cc
          delivery/itineraries.cc
          history/histories.cc history/history_scan.cc history/topic_terms.cc
          maintenance/change_mode.cc maintenance/directory.cc maintenance/split.cc
          state/bodies.cc state/lanes.cc state/members.cc state/outboxes.cc state/queue.cc
          state/retained/retained_reads.cc state/retained/retained_sweep.cc state/session_rows.cc state/sessions.cc
          state/wills.cc
          store/payload_rows.cc store/payload_uses.cc store/state_reader.cc store/state_writer.cc
  HEADERS effects.h mutant.h shard.h
          delivery/dead_letters.h delivery/full_queue.h
          delivery/straight_messages.h delivery/session_delivery.h maintenance/change_mode.h maintenance/directory.h
          delivery/current_entry.h delivery/copies.h delivery/itineraries.h delivery/groups.h
          history/histories.h history/history_scan.h history/topic_terms.h maintenance/split.h
          state/bodies.h state/durable_session.h state/lanes.h state/members.h state/outboxes.h
          state/queue.h state/retained/retained_reads.h state/retained/retained_sweep.h state/sessions.h state/counts/tenant_sessions.h state/wills.h
          store/payload_rows.h store/payload_uses.h store/state_reader.h store/state_writer.h
          state/counts/held_grants.h delivery/setup.h state/expiries.h state/retained/superseded.h
  MAY_USE base mqtt access session routing records storage
  PACKAGES fmt::fmt)
