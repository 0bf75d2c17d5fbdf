add_room(relay
  SOURCES channel.cc frame.cc peer.cc relay.cc
  HEADERS byte_queue.h channel.h context.h frame.h peer.h probe.h relay.h
  MAY_USE base mqtt front gateway)
