add_room(chain
  SOURCES chain.cc kinds.cc queue_desk.cc record.cc sign_on.cc
  HEADERS chain.h kinds.h queue_desk.h record.h sign_on.h
  MAY_USE base os access crypto front net reader membership login jwt http_login)

if(GODWIT_POSTGRESQL)
  target_link_libraries(room_chain PRIVATE room_sql_login)
  target_compile_definitions(room_chain PRIVATE GODWIT_HAS_SQL_LOGIN)
endif()
