if(NOT GODWIT_RABBITMQ)
  return()
endif()
add_room(rabbitmq
  SOURCES attempt.cc connection.cc consumer.cc frames.cc mapping.cc publisher.cc wire.cc
  HEADERS attempt.h connection.h consumer.h frames.h mapping.h publisher.h stream_places.h wire.h
  MAY_USE base os mqtt net outbound reader connector
  PACKAGES fmt::fmt PkgConfig::rabbitmq)
