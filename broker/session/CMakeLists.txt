add_room(session
  SOURCES facts.cc message_queue.cc packet_id_set.cc send_window.cc subscription_list.cc
          tracing/spans.cc
  HEADERS facts.h limits.h message_queue.h outgoing_message.h packet_id_set.h send_window.h
          session.h session_key.h shares.h subscription_identifiers.h subscription_list.h
          tracing/spans.h tracing/drop_counter.h tracing/traces.h
  MAY_USE base mqtt access)
