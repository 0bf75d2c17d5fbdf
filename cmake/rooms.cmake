# Rooms, their tests and their fuzz targets.
#
#   add_room(<room>
#     SOURCES <.cc files>  HEADERS <.h files>
#     MAY_USE <rooms>                 linked PUBLIC
#     PACKAGES <targets>              third party, PRIVATE
#     PUBLIC_PACKAGES <targets>)      third party that shows in the room's headers (rare)
#   add_room_executable(<name> [SEARCHES] SOURCES … MAY_USE <rooms> PACKAGES <targets>)
#   add_room_test(<room> [LABELS …] SOURCES … MAY_USE <rooms> PACKAGES <targets>)
#   add_test_suite(<name> [LABELS …] SOURCES … MAY_USE <rooms> PACKAGES <targets>)
#   add_testkit(<name> SOURCES … HEADERS … MAY_USE <rooms> PACKAGES <targets>)
#   add_simulator(<name> SOURCES … MAY_USE <rooms> PACKAGES <targets> [TEST <test> SEEDS <count>])
#   add_fuzz_target(<name> [LARGE] SOURCES … MAY_USE <rooms>)
#
# A room is the static library room_<room>. What it may use is checked three times: its `#include`s
# against the table in tools/check_layers.py, its symbols by link_<room> (the whole room in an empty
# program with nothing but its declared dependencies; all of them: target link_tests), its headers
# by tools/check_headers.py (each must compile alone).
#
# Tests with the label `pure` use no real clock, so ./dev test may let them wait for a processor.
# Those with `threaded` also run under the thread sanitizer. The gate runs those with `parser` under
# ASan, and links all others with the rooms of the release.

include("${CMAKE_CURRENT_LIST_DIR}/precompiled.cmake")
include("${CMAKE_CURRENT_LIST_DIR}/quick_sanitizers.cmake")
include("${CMAKE_CURRENT_LIST_DIR}/unity.cmake")

# A parent project may have targets of these names, and does not build Godwit's tests.
if(PROJECT_IS_TOP_LEVEL)
  add_custom_target(link_tests)
  add_custom_target(unit_tests)
  add_custom_target(threaded_tests)
  add_custom_target(parser_tests)
  add_custom_target(fuzz_targets)
  add_custom_target(simulators)
endif()

# Sets `out` to the targets of the named rooms and testkits. A missing one ends up in `out_missing`.
function(_godwit_resolve out out_missing)
  set(targets "")
  set(missing "")
  foreach(name IN LISTS ARGN)
    if(TARGET room_${name})
      list(APPEND targets room_${name})
    elseif(TARGET ${name})
      list(APPEND targets ${name})
    else()
      list(APPEND missing ${name})
    endif()
  endforeach()
  set(${out} "${targets}" PARENT_SCOPE)
  set(${out_missing} "${missing}" PARENT_SCOPE)
endfunction()

# Somebody who builds one room of a half-built tree can go on; `./dev test` asks for all of it.
function(_godwit_skip what missing)
  list(JOIN missing ", " names)
  if(DEFINED ENV{GODWIT_COMPLETE})
    set(level FATAL_ERROR)
  else()
    set(level WARNING)
  endif()
  message(${level} "${what} is left out: it uses ${names}, which does not exist")
endfunction()

function(_godwit_reject_unknown call unparsed)
  if(unparsed)
    message(FATAL_ERROR "${call}: unknown arguments: ${unparsed}")
  endif()
endfunction()

# One library: static, or INTERFACE while there are only headers.
function(_godwit_add_library target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;HEADERS;PUBLIC_LINKS;PRIVATE_LINKS")
  if(arg_SOURCES)
    add_library(${target} STATIC ${arg_SOURCES})
    set(visibility PUBLIC)
    target_link_libraries(${target} PRIVATE ${arg_PRIVATE_LINKS})
    compile_in_batches(${target})
    optimise_if_core(${target})
    use_precompiled_headers(${target})
  else()
    add_library(${target} INTERFACE)
    set(visibility INTERFACE)
    target_link_libraries(${target} INTERFACE ${arg_PRIVATE_LINKS})
  endif()
  target_include_directories(${target} ${visibility} "${PROJECT_SOURCE_DIR}")
  target_link_libraries(${target} ${visibility} ${arg_PUBLIC_LINKS})
  if(arg_HEADERS)
    target_sources(
      ${target}
      ${visibility}
      FILE_SET HEADERS
      BASE_DIRS "${PROJECT_SOURCE_DIR}"
      FILES ${arg_HEADERS}
    )
  endif()
endfunction()

function(add_room room)
  cmake_parse_arguments(
    PARSE_ARGV 1 arg "" "" "SOURCES;HEADERS;MAY_USE;PACKAGES;PUBLIC_PACKAGES"
  )
  _godwit_reject_unknown("add_room(${room})" "${arg_UNPARSED_ARGUMENTS}")
  _godwit_resolve(rooms missing ${arg_MAY_USE})
  if(missing)
    _godwit_skip("room ${room}" "${missing}")
    return()
  endif()
  _godwit_add_library(
    room_${room}
    SOURCES ${arg_SOURCES}
    HEADERS ${arg_HEADERS}
    PUBLIC_LINKS ${rooms} ${arg_PUBLIC_PACKAGES}
    PRIVATE_LINKS ${arg_PACKAGES}
  )
  if(arg_SOURCES AND PROJECT_IS_TOP_LEVEL)
    set(main "${CMAKE_CURRENT_BINARY_DIR}/link_${room}.cc")
    file(CONFIGURE OUTPUT "${main}" CONTENT "int main() {}\n" @ONLY)
    add_executable(link_${room} EXCLUDE_FROM_ALL "${main}")
    target_link_libraries(link_${room} PRIVATE "$<LINK_LIBRARY:WHOLE_ARCHIVE,room_${room}>")
    add_dependencies(link_tests link_${room})
  endif()
endfunction()

function(add_room_executable name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "SEARCHES" "" "SOURCES;MAY_USE;PACKAGES")
  _godwit_reject_unknown("add_room_executable(${name})" "${arg_UNPARSED_ARGUMENTS}")
  _godwit_resolve(rooms missing ${arg_MAY_USE})
  if(missing)
    _godwit_skip("program ${name}" "${missing}")
    return()
  endif()
  add_executable(${name} ${arg_SOURCES})
  compile_in_batches(${name})
  if(arg_SEARCHES)
    optimise_if_core(${name})
  endif()
  use_precompiled_headers(${name})
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${rooms} ${arg_PACKAGES})
endfunction()

function(add_testkit name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;HEADERS;MAY_USE;PACKAGES")
  _godwit_reject_unknown("add_testkit(${name})" "${arg_UNPARSED_ARGUMENTS}")
  _godwit_resolve(rooms missing ${arg_MAY_USE})
  if(missing)
    _godwit_skip("testkit ${name}" "${missing}")
    return()
  endif()
  _godwit_add_library(
    ${name}
    SOURCES ${arg_SOURCES}
    HEADERS ${arg_HEADERS}
    PUBLIC_LINKS ${rooms} ${arg_PACKAGES}
  )
endfunction()

# A program that searches seeds. With TEST, the unit tests play a few.
function(add_simulator name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "TEST;SEEDS" "")
  add_room_executable(${name} SEARCHES ${arg_UNPARSED_ARGUMENTS} PACKAGES fmt::fmt Threads::Threads)
  if(NOT TARGET ${name})
    return()
  endif()
  add_dependencies(simulators ${name})
  if(NOT GODWIT_SANITIZE)
    target_link_libraries(${name} PRIVATE PkgConfig::jemalloc)
  endif()
  if(arg_TEST)
    add_test(NAME ${arg_TEST} COMMAND ${name} --count ${arg_SEEDS})
    set_tests_properties(${arg_TEST} PROPERTIES LABELS "suite;pure")
    add_dependencies(unit_tests ${name})
  endif()
endfunction()

# Optimising a short test takes far longer than running it.
function(leave_unoptimised target)
  if(TARGET ${target} AND NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
    target_compile_options(${target} PRIVATE -O0 -g0)
  endif()
endfunction()

# The further arguments are the test's labels.
function(_godwit_build_for_gate name)
  if(parser IN_LIST ARGN)
    add_dependencies(parser_tests ${name})
  endif()
  if(NOT parser IN_LIST ARGN OR CMAKE_BUILD_TYPE STREQUAL "Debug")
    add_dependencies(unit_tests ${name})
  endif()
endfunction()

# One GoogleTest program and one CTest test: starting a sanitized program once is cheap, once per
# test is not. The names are printed by the program; the label `gtest` lets ./dev count them.
function(_godwit_add_gtest name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "SOURCES;MAY_USE;PACKAGES;LABELS")
  _godwit_reject_unknown("test ${name}" "${arg_UNPARSED_ARGUMENTS}")
  if(GODWIT_FUZZ)
    return()
  endif()
  _godwit_resolve(rooms missing ${arg_MAY_USE})
  if(missing)
    _godwit_skip("test ${name}" "${missing}")
    return()
  endif()
  add_executable(${name} EXCLUDE_FROM_ALL ${arg_SOURCES})
  compile_in_batches(${name})
  leave_unoptimised(${name})
  use_precompiled_headers(${name})
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(${name} PRIVATE ${rooms} ${arg_PACKAGES} folders_testkit GTest::gmock_main)
  _godwit_build_for_gate(${name} ${arg_LABELS})
  if(threaded IN_LIST arg_LABELS)
    add_dependencies(threaded_tests ${name})
  endif()
  add_test(NAME ${name} COMMAND ${name} WORKING_DIRECTORY "${PROJECT_SOURCE_DIR}")
  set_tests_properties(${name} PROPERTIES LABELS "gtest;${arg_LABELS}")
endfunction()

# The tests of one room, tests/unit/<room>/: the program unit_<room>.
function(add_room_test room)
  # Keywords and their values are passed on; the room itself comes last, as one more of MAY_USE.
  _godwit_add_gtest(unit_${room} LABELS unit ${ARGN} MAY_USE ${room})
endfunction()

# Tests of more than one room, such as tests/conformance: the program <name>.
function(add_test_suite name)
  _godwit_add_gtest(${name} LABELS suite ${ARGN})
endfunction()

# A libFuzzer program in the preset `fuzz`; elsewhere the same harness with a main that replays the
# corpus tests/data/fuzz/<name>/ as a test. It has the label `parser` unless it is LARGE, which means
# that it needs the shards or gRPC.
function(add_fuzz_target name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "LARGE" "" "SOURCES;MAY_USE;PACKAGES")
  _godwit_reject_unknown("add_fuzz_target(${name})" "${arg_UNPARSED_ARGUMENTS}")
  _godwit_resolve(rooms missing ${arg_MAY_USE})
  if(missing)
    _godwit_skip("fuzz target ${name}" "${missing}")
    return()
  endif()
  add_executable(fuzz_${name} EXCLUDE_FROM_ALL ${arg_SOURCES})
  leave_unoptimised(fuzz_${name})
  use_precompiled_headers(fuzz_${name})
  target_include_directories(fuzz_${name} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_link_libraries(fuzz_${name} PRIVATE ${rooms} ${arg_PACKAGES})
  add_dependencies(fuzz_targets fuzz_${name})
  if(GODWIT_FUZZ)
    target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  else()
    target_link_libraries(fuzz_${name} PRIVATE fuzz_replay_main)
    add_test(NAME fuzz_${name} COMMAND fuzz_${name} "${PROJECT_SOURCE_DIR}/tests/data/fuzz/${name}")
    set(labels fuzz pure)
    if(NOT arg_LARGE)
      list(APPEND labels parser)
    endif()
    set_tests_properties(fuzz_${name} PROPERTIES LABELS "${labels}")
    _godwit_build_for_gate(fuzz_${name} ${labels})
  endif()
endfunction()

# Gives a room the function `assembled_page`, which returns the web page of a folder.
function(add_web_page room folder)
  include(${folder}/parts.cmake)
  set(parts parts.cmake page.html ${PAGE_STYLES} ${PAGE_SCRIPTS})
  list(TRANSFORM parts PREPEND ${folder}/)
  set(script "${PROJECT_SOURCE_DIR}/cmake/assemble_page.cmake")
  set(source "${CMAKE_CURRENT_BINARY_DIR}/assembled_page.cc")
  add_custom_command(
    OUTPUT "${source}"
    COMMAND "${CMAKE_COMMAND}" "-DFOLDER=${CMAKE_CURRENT_SOURCE_DIR}/${folder}" -DROOM=${room}
            "-DOUTPUT=${source}" -P "${script}"
    DEPENDS "${script}" ${parts}
    COMMENT "Assembling the web page of ${room}"
    VERBATIM
  )
  target_sources(room_${room} PRIVATE "${source}")
endfunction()
