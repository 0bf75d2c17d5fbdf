add_room(transport
  SOURCES batch_parts.cc calls.cc peer_transport.cc probe.cc progress_ledger.cc progress_note.cc
          snapshot_sender.cc
  HEADERS backlogs.h batch_parts.h calls.h peer_event.h peer_transport.h probe.h progress_ledger.h
          progress_note.h snapshot_sender.h
  MAY_USE base records storage raft membership replica shard_server peer)
