# GODWIT_QUICK_SANITIZERS shortens an unoptimised build with clang's sanitizers, and its tests:
#
# - UBSan leaves out some checks inside the headers of the system (undefined_ignored.txt).
# - With GODWIT_OPTIMISE_CORE, the core and the simulators get -O1. They take more than twice as long
#   to compile, and run about five times as fast. Tests and the rooms at the edge stay unoptimised.

# These libraries are large, and no search spends its time in them.
set(GODWIT_UNOPTIMISED_LIBRARIES room_admin room_cli room_config room_door room_gateway
                                 room_http room_net room_node room_os room_otlp
                                 room_peer room_transport room_rocksdb seeds_testkit layers_testkit
                                 fuzz_replay_main folders_testkit room_coap coap_testkit
                                 room_amqp room_bridge room_chain room_child room_connector
                                 room_fetch room_http_login room_jwt room_kafka room_login
                                 room_postgresql room_rabbitmq room_runner room_sql_login
                                 room_transfer room_webhook room_outbound room_pq room_reader
                                 room_selection
)

if(GODWIT_QUICK_SANITIZERS)
  # The compiler cache needs a relative path, and the older name of -fsanitize-ignorelist.
  file(RELATIVE_PATH ignored "${PROJECT_BINARY_DIR}" "${CMAKE_CURRENT_LIST_DIR}/undefined_ignored.txt")
  add_compile_options(-fsanitize-blacklist=${ignored})
  # mold keeps the first copy of an inline function, which should be the optimised one of a library.
  string(REPLACE "<OBJECTS>" "<LINK_LIBRARIES> <OBJECTS>" CMAKE_CXX_LINK_EXECUTABLE
                 "${CMAKE_CXX_LINK_EXECUTABLE}"
  )
endif()

function(optimise_if_core target)
  if(GODWIT_OPTIMISE_CORE AND NOT target IN_LIST GODWIT_UNOPTIMISED_LIBRARIES)
    target_compile_options(${target} PRIVATE -O1)
  endif()
endfunction()
