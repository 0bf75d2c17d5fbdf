add_room(peer
  SOURCES common.cc incoming_stream.cc link.cc outgoing_stream.cc peer_thread.cc peers.cc probe.cc
          flow/send_queue.cc
          security/certificates.cc security/certified_name.cc security/credentials.cc
          security/roster.cc security/seats.cc
          support/grpc_log.cc support/repeat_filter.cc
          wire/buffers.cc wire/frame.cc wire/hello.cc wire/raft_messages.cc wire/refusal.cc
    # Private, because they show gRPC.
    wire/buffers.h common.h security/certificates.h security/credentials.h support/bell.h support/event.h incoming_stream.h link.h outgoing_stream.h peer_thread.h
  HEADERS peers.h probe.h
          flow/backoff.h flow/receive_window.h flow/send_queue.h
          ports/receiver.h ports/sender.h ports/settings.h
          security/certified_name.h security/roster.h security/seats.h
          support/grpc_log.h support/repeat_filter.h support/shared_random.h
          wire/frame.h wire/hello.h wire/raft_messages.h wire/refusal.h
  MAY_USE base raft replica proto
  PACKAGES gRPC::grpc++ fmt::fmt)
