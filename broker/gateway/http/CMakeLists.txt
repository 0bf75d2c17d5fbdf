add_room(door
  SOURCES call.cc caller.cc connection.cc door.cc problem.cc
          clients/choice.cc clients/door_client.cc clients/event_stream.cc clients/publisher.cc
          clients/history_reader.cc clients/queue_reader.cc clients/value_reader.cc
  HEADERS call.h caller.h connection.h context.h door.h events.h limits.h probe.h problem.h
          responder.h
          clients/choice.h clients/door_client.h clients/event_stream.h clients/publisher.h
          clients/history_reader.h clients/queue_reader.h clients/value_reader.h
          page/documents.h
  MAY_USE base mqtt front client http gateway
  PACKAGES fmt::fmt)

if(TARGET room_door)
  add_web_page(door page)
  file(READ page/openapi.yaml DOOR_OPENAPI)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS page/openapi.yaml)
  set(openapi_source "${CMAKE_CURRENT_BINARY_DIR}/openapi.cc")
  configure_file(page/openapi.cc.in "${openapi_source}" @ONLY)
  target_sources(room_door PRIVATE "${openapi_source}")
endif()
