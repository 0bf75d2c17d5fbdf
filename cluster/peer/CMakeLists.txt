add_room(peer
  SOURCES
    buffers.cc
    certificates.cc
    certified_name.cc
    common.cc
    credentials.cc
    frame.cc
    grpc_log.cc
    hello.cc
    incoming_stream.cc
    link.cc
    outgoing_stream.cc
    peer_thread.cc
    peers.cc
    probe.cc
    raft_messages.cc
    refusal.cc
    repeat_filter.cc
    roster.cc
    send_queue.cc
    # Private, because they show gRPC.
    buffers.h common.h certificates.h credentials.h event.h incoming_stream.h link.h outgoing_stream.h peer_thread.h
  HEADERS backoff.h certified_name.h frame.h grpc_log.h hello.h peers.h probe.h raft_messages.h
          receive_window.h receiver.h refusal.h repeat_filter.h roster.h send_queue.h sender.h
          settings.h
  MAY_USE base raft replica proto
  PACKAGES gRPC::grpc++ fmt::fmt)
