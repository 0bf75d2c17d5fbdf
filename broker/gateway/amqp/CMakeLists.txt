add_room(amqp
  SOURCES connection.cc translator.cc common/visit_lines.cc
          links/keepers.cc links/keeping.cc links/link.cc links/lookup_link.cc links/publisher.cc
          links/receiver_link.cc links/sender_link.cc links/stored_session.cc
          links/subscription.cc links/uplink.cc
          wire/address.cc wire/engine.cc wire/gate.cc wire/message_read.cc wire/message_write.cc
          wire/sasl.cc wire/value.cc
  HEADERS connection.h translator.h
          common/counters.h common/port.h common/refusal.h common/settings.h
          common/visit_lines.h
          links/clearance.h links/context.h links/keepers.h links/keeping.h links/link.h
          links/lookup_link.h links/publisher.h links/receiver_link.h links/sender_link.h
          links/stored_session.h links/subscription.h links/uplink.h
          wire/address.h wire/engine.h wire/gate.h wire/message.h wire/sasl.h wire/value.h
  MAY_USE base mqtt client
  PACKAGES Proton::core)
