if(NOT GODWIT_KAFKA)
  return()
endif()
add_room(kafka
  SOURCES attempt.cc client.cc consumer.cc producer.cc records.cc settings.cc sockets.cc topic_lookup.cc
  HEADERS attempt.h client.h consumer.h producer.h records.h settings.h sockets.h topic_lookup.h
  MAY_USE base os mqtt outbound connector
  PACKAGES fmt::fmt PkgConfig::rdkafka)
