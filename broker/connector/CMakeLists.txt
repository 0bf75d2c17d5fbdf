add_room(connector
  SOURCES checks.cc field.cc kinds/headers.cc
          session/letter.cc session/publisher.cc session/session.cc session/window.cc
  HEADERS checks.h control.h definition.h field.h kinds/headers.h message.h port.h
          session/ledger.h session/mutant.h session/pauses.h
          session/letter.h session/publisher.h session/session.h session/tally.h session/window.h
  MAY_USE base mqtt client outbound
  PACKAGES fmt::fmt)

# checks.cc refuses a kind that the build lacks.
foreach(kind GODWIT_WEBHOOK GODWIT_POSTGRESQL GODWIT_KAFKA GODWIT_RABBITMQ)
  target_compile_definitions(room_connector PRIVATE "${kind}=$<IF:$<BOOL:${${kind}}>,true,false>")
endforeach()
