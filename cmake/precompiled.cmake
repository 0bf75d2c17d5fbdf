# With GODWIT_PRECOMPILE, the headers that many objects include are read once.

# <filesystem> would bring std::quoted, which hides private functions of that name in the rooms.
set(GODWIT_HEADERS_system
    algorithm array atomic bit charconv chrono condition_variable deque expected fstream functional
    future list map memory mutex optional queue random ranges set span sstream string string_view
    thread unordered_map unordered_set variant vector fmt/format.h
)
set(GODWIT_HEADERS_front ${GODWIT_HEADERS_system} broker/front/front.h)
set(GODWIT_HEADERS_server ${GODWIT_HEADERS_system} broker/shard_server/server/shard_server.h)
set(GODWIT_HEADERS_gtest ${GODWIT_HEADERS_system} filesystem gmock/gmock.h)
set(GODWIT_HEADERS_kit ${GODWIT_HEADERS_gtest} tests/testkit/broker_cluster.h)

# Sets `out` to the largest of these sets whose libraries the target links directly.
function(_godwit_choose_headers out target)
  get_target_property(links ${target} LINK_LIBRARIES)
  set(links ";${target};${links};")
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # g++ instantiates the templates of our own headers again for each object, so it gains nothing there.
    string(REGEX MATCH ";GTest::g[a-z]+_main;" links "${links}")
  endif()
  if(links MATCHES ";((coap|model)_)?testkit;|;host_testkit;.*;GTest::")
    set(${out} kit PARENT_SCOPE)
  elseif(links MATCHES ";GTest::")
    set(${out} gtest PARENT_SCOPE)
  elseif(links MATCHES ";(room_shard_server|host_testkit);" AND NOT target MATCHES "^room_(cli|config)$")
    set(${out} server PARENT_SCOPE)
  elseif(links MATCHES ";room_(front|config);")
    set(${out} front PARENT_SCOPE)
  else()
    set(${out} system PARENT_SCOPE)
  endif()
endfunction()

# A precompiled header names its build folder, so the compiler cache must neither store it nor
# compare its bytes. That rules out target_precompile_headers. The cache compares OUTPUT.sum
# instead, which has the preprocessed text and is the same in every checkout.
function(_godwit_add_precompiled name header output)
  cmake_parse_arguments(PARSE_ARGV 3 arg "" "" "HEADERS;OPTIONS")
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  get_directory_property(options DIRECTORY "${PROJECT_SOURCE_DIR}" COMPILE_OPTIONS)
  # clang names this file in the depfile, where CMake would look for a relative path in another folder.
  list(TRANSFORM options REPLACE "^(-fsanitize-blacklist=)\\." "\\1${PROJECT_BINARY_DIR}/.")
  get_directory_property(definitions DIRECTORY "${PROJECT_SOURCE_DIR}" COMPILE_DEFINITIONS)
  list(TRANSFORM definitions PREPEND -D)
  list(TRANSFORM arg_HEADERS REPLACE ".+" "#include <\\0>\n")
  string(CONCAT includes ${arg_HEADERS})
  file(CONFIGURE OUTPUT "${header}" CONTENT "${includes}")
  set(compile "${CMAKE_CXX_COMPILER}" ${flags} ${options} ${definitions} ${arg_OPTIONS}
              "-I${PROJECT_SOURCE_DIR}" -std=c++${CMAKE_CXX_STANDARD} -x c++-header "${header}"
  )
  set(instantiate "")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    set(instantiate -fpch-instantiate-templates)
  endif()
  # An upgraded header has the date of its package, so Ninja would take it for old.
  file(GLOB installed_packages /var/lib/dpkg/status)
  add_custom_command(
    OUTPUT "${output}"
    COMMAND ${compile} -E -dD -P -o "${output}.sum"
    COMMAND ${compile} ${instantiate} -MD -MF "${output}.d" -o "${output}"
    DEPENDS ${installed_packages}
    DEPFILE "${output}.d"
    WORKING_DIRECTORY "${PROJECT_BINARY_DIR}"
    COMMENT "Precompiling headers: ${name}"
    VERBATIM COMMAND_EXPAND_LISTS
  )
  add_custom_target(precompiled_${name} DEPENDS "${output}")
endfunction()

function(_godwit_use_precompiled target)
  _godwit_choose_headers(headers ${target})
  get_target_property(optimisation ${target} COMPILE_OPTIONS)
  list(FILTER optimisation INCLUDE REGEX "^-[Og]")
  string(CONCAT name ${headers} ${optimisation})
  set(header "${PROJECT_BINARY_DIR}/precompiled/${name}.h")
  set(definitions -DFMT_SHARED -DGTEST_HAS_PTHREAD=1)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    set(output "${header}.pch")
    target_compile_options(${target} PRIVATE "SHELL:-include-pch \"${output}\"")
  else()
    set(output "${header}.gch")
    target_compile_options(
      ${target} PRIVATE "SHELL:-include \"${header}\"" -fpch-preprocess -Winvalid-pch -Wno-error=invalid-pch
    )
  endif()
  if(NOT TARGET precompiled_${name})
    _godwit_add_precompiled(
      ${name} "${header}" "${output}"
      HEADERS ${GODWIT_HEADERS_${headers}} OPTIONS ${optimisation} ${definitions}
    )
  endif()
  target_compile_definitions(${target} PRIVATE ${definitions})
  add_dependencies(${target} precompiled_${name})
  # The compiler does not list the precompiled headers among the inputs of an object.
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cc$")
  set_property(SOURCE ${sources} APPEND PROPERTY OBJECT_DEPENDS "${output}")
endfunction()

# This happens at the end of the current CMakeLists.txt, when the target has its batches and links.
function(use_precompiled_headers target)
  if(GODWIT_PRECOMPILE)
    cmake_language(EVAL CODE "cmake_language(DEFER CALL _godwit_use_precompiled ${target})")
  endif()
endfunction()
