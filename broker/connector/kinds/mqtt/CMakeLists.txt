add_room(bridge
  SOURCES attempt.cc connection.cc inbound.cc outbound.cc reasons.cc remote.cc subscriptions.cc via.cc
  HEADERS attempt.h connection.h inbound.h outbound.h reasons.h remote.h subscriptions.h via.h
  MAY_USE base mqtt crypto client net outbound reader connector
  PACKAGES fmt::fmt)
