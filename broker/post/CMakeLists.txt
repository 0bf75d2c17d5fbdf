add_room(post
  SOURCES letter_parts.cc post_office.cc probe.cc snapshot_courier.cc
          progress_note.cc
  HEADERS letter_parts.h news.h post_office.h probe.h snapshot_courier.h
          progress_note.h
  MAY_USE base records storage raft replica host peer)
