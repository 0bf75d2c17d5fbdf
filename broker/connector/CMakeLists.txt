add_room(connector
  SOURCES checks.cc field.cc kinds/headers.cc kinds/local.cc routes.cc shaper.cc
          session/inquiry.cc session/letter.cc session/outflow.cc session/parts.cc session/publisher.cc
          session/retained_copy.cc session/session.cc session/stored_bookmarks.cc session/window.cc
  HEADERS checks.h control.h definition.h field.h kinds/headers.h kinds/local.h message.h port.h
          routes.h shaper.h
          session/inquiry.h session/ledger.h session/letter.h session/mutant.h session/outflow.h
          session/parts.h session/pauses.h session/publisher.h session/retained_copy.h session/session.h
          session/stored_bookmarks.h session/window.h
  MAY_USE base mqtt client outbound
  PACKAGES fmt::fmt)

# checks.cc refuses a kind that the build lacks.
foreach(kind GODWIT_WEBHOOK GODWIT_POSTGRESQL GODWIT_KAFKA GODWIT_RABBITMQ)
  target_compile_definitions(room_connector PRIVATE "${kind}=$<IF:$<BOOL:${${kind}}>,true,false>")
endforeach()
