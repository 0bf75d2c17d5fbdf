# GODWIT_QUICK_SANITIZERS shortens an unoptimised build with clang's sanitizers, and its tests:
#
# - The headers of the system are precompiled once, instead of being read for each object.
# - UBSan leaves out some checks inside these headers (undefined_ignored.txt).
# - The core and the simulators get -O1. They take more than twice as long to compile, and run
#   about five times as fast. Tests and the rooms at the edge stay unoptimised.

# These libraries are large, and no search spends its time in them.
set(GODWIT_UNOPTIMISED_LIBRARIES room_admin room_cli room_config room_door room_gateway
                                 room_http room_net room_node room_os room_otlp
                                 room_peer room_transport room_rocksdb seeds_testkit layers_testkit
                                 fuzz_replay_main folders_testkit room_coap coap_testkit
                                 room_amqp room_bridge room_chain room_child room_connector
                                 room_fetch room_http_login room_jwt room_kafka room_login
                                 room_postgresql room_rabbitmq room_runner room_sql_login
                                 room_transfer room_webhook
)

# A precompiled header names its build folder, so the compiler cache must neither store it nor
# compare its bytes. That rules out target_precompile_headers. The cache compares KIND.pch.sum
# instead, which has the preprocessed text and is the same in every checkout.
function(_godwit_precompile kind)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "HEADERS;OPTIONS")
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  get_directory_property(options COMPILE_OPTIONS)
  get_directory_property(definitions COMPILE_DEFINITIONS)
  list(TRANSFORM definitions PREPEND -D)
  list(TRANSFORM arg_HEADERS REPLACE ".+" "#include <\\0>\n")
  string(CONCAT includes ${arg_HEADERS})
  file(CONFIGURE OUTPUT ${kind}.h CONTENT "${includes}")
  set(compile "${CMAKE_CXX_COMPILER}" ${flags} ${options} ${definitions} -DFMT_SHARED ${arg_OPTIONS}
              -std=c++${CMAKE_CXX_STANDARD} -x c++-header ${kind}.h
  )
  # An upgraded header has the date of its package. Ninja takes it for old, and clang for changed.
  file(GLOB installed_packages /var/lib/dpkg/status)
  add_custom_command(
    OUTPUT ${kind}.pch
    COMMAND ${compile} -E -dD -P -o ${kind}.pch.sum
    COMMAND ${compile} -fpch-instantiate-templates -MD -MF ${kind}.d -o ${kind}.pch
    DEPENDS ${installed_packages}
    DEPFILE ${kind}.d
    COMMENT "Precompiling the headers of the system: ${kind}"
    VERBATIM
  )
  add_custom_target(precompiled_${kind} DEPENDS ${kind}.pch)
endfunction()

if(GODWIT_QUICK_SANITIZERS)
  # The compiler cache needs a relative path, and the older name of -fsanitize-ignorelist.
  file(RELATIVE_PATH ignored "${PROJECT_BINARY_DIR}" "${CMAKE_CURRENT_LIST_DIR}/undefined_ignored.txt")
  add_compile_options(-fsanitize-blacklist=${ignored})
  # mold keeps the first copy of an inline function, which should be the optimised one of a library.
  string(REPLACE "<OBJECTS>" "<LINK_LIBRARIES> <OBJECTS>" CMAKE_CXX_LINK_EXECUTABLE
                 "${CMAKE_CXX_LINK_EXECUTABLE}"
  )
  # <filesystem> would bring std::quoted, which hides private functions of that name in the rooms.
  set(everywhere
      algorithm array atomic bit charconv chrono condition_variable deque fstream functional map
      memory mutex optional random set span sstream string string_view thread unordered_map variant
      vector fmt/format.h tl/expected.hpp
  )
  _godwit_precompile(optimised HEADERS ${everywhere} OPTIONS -O1)
  _godwit_precompile(plain HEADERS ${everywhere})
  _godwit_precompile(gtest HEADERS ${everywhere} filesystem gmock/gmock.h OPTIONS -DGTEST_HAS_PTHREAD=1)
endif()

# `kind` is `optimised`, `plain`, or `gtest` for a program of GoogleTest.
function(sanitize_quickly target kind)
  if(NOT GODWIT_QUICK_SANITIZERS)
    return()
  endif()
  if(target IN_LIST GODWIT_UNOPTIMISED_LIBRARIES)
    set(kind plain)
  elseif(kind STREQUAL "optimised")
    target_compile_options(${target} PRIVATE -O1)
  endif()
  add_dependencies(${target} precompiled_${kind})
  target_compile_options(${target} PRIVATE "SHELL:-include-pch ${PROJECT_BINARY_DIR}/${kind}.pch")
endfunction()
