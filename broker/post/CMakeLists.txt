add_room(post
  SOURCES batch_parts.cc post_office.cc probe.cc progress_note.cc snapshot_courier.cc
  HEADERS backlogs.h batch_parts.h news.h post_office.h probe.h progress_note.h snapshot_courier.h
  MAY_USE base records storage raft replica shard_server peer)
