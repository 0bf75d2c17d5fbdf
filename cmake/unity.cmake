# Unity builds: several sources of a target are one translation unit, so that the compiler reads
# their headers and instantiates their templates once. docs/building.md has the measurements.

# A batch of this many sources takes the compiler up to a minute and a half, and nearly 2 GiB.
set(GODWIT_BATCH_SOURCES_MAX 80)
# The macros of GoogleTest need about twice the memory.
set(GODWIT_BATCH_TESTS_MAX 36)

# These options follow those of the build type. A build for debugging or sanitizers keeps its own.
set(GODWIT_COLD_OPTIONS "$<$<NOT:$<CONFIG:Debug>>:-Og>")

# tests/model/mutants.py replaces the object of one source, so each such source needs its own.
set(GODWIT_COMPILED_ALONE "")
if(GODWIT_MUTANTS)
  set(mutants "${PROJECT_SOURCE_DIR}/tests/model/mutants.toml")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${mutants}")
  file(STRINGS "${mutants}" GODWIT_COMPILED_ALONE REGEX "^file = ")
  list(TRANSFORM GODWIT_COMPILED_ALONE REPLACE "^file = \"(.*)\"$" "${PROJECT_SOURCE_DIR}/\\1")
endif()

# Sets `out` to the sources of a target that a batch may take. A generated source changes often, a
# source of another folder has private names of its own, and some sources have their own definitions.
function(_godwit_free_sources out target)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cc$")
  list(FILTER sources EXCLUDE REGEX "^(/|\\.\\./)")
  list(SORT sources) # Sources with similar names include the same heavy headers.
  set(free "")
  foreach(source IN LISTS sources)
    get_source_file_property(is_alone "${source}" SKIP_UNITY_BUILD_INCLUSION)
    get_source_file_property(definitions "${source}" COMPILE_DEFINITIONS)
    if(NOT is_alone AND NOT definitions
       AND NOT "${CMAKE_CURRENT_SOURCE_DIR}/${source}" IN_LIST GODWIT_COMPILED_ALONE
    )
      list(APPEND free "${source}")
    endif()
  endforeach()
  set(${out} "${free}" PARENT_SCOPE)
endfunction()

# The batches of CMake's UNITY_BUILD have absolute paths, so the compiler cache would have to
# preprocess each of them again in another checkout.
function(_godwit_write_batch target batch)
  file(RELATIVE_PATH folder "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
  set(includes "")
  foreach(source IN LISTS ARGN)
    string(APPEND includes "#include \"${folder}/${source}\"\n")
  endforeach()
  file(CONFIGURE OUTPUT "${batch}" CONTENT "${includes}" @ONLY)
  get_target_property(sources ${target} SOURCES)
  list(REMOVE_ITEM sources ${ARGN})
  set_property(TARGET ${target} PROPERTY SOURCES ${sources} "${batch}")
endfunction()

function(_godwit_cut_into_batches target)
  _godwit_free_sources(sources ${target})
  list(LENGTH sources count)
  if(count LESS 2)
    return()
  endif()
  set(most ${GODWIT_BATCH_SOURCES_MAX})
  if(sources MATCHES "_test\\.cc")
    set(most ${GODWIT_BATCH_TESTS_MAX})
  endif()
  math(EXPR batches "(${count} + ${most} - 1) / ${most}")
  math(EXPR size "(${count} + ${batches} - 1) / ${batches}")
  foreach(number RANGE 1 ${batches})
    math(EXPR first "(${number} - 1) * ${size}")
    list(SUBLIST sources ${first} ${size} part)
    _godwit_write_batch(${target} "${CMAKE_CURRENT_BINARY_DIR}/batches/${target}_${number}.cc" ${part})
  endforeach()
endfunction()

# Cuts the sources of a target into batches of equal size. That happens at the end of the current
# CMakeLists.txt, after add_batch has taken its sources.
function(compile_in_batches target)
  if(GODWIT_UNITY)
    cmake_language(EVAL CODE "cmake_language(DEFER CALL _godwit_cut_into_batches ${target})")
  endif()
endfunction()

#   add_batch(<room> <name> [COLD] [READS <libraries>] SOURCES <files, and folders with a slash>)
#
# Takes sources of a room out of the batches of equal size, and compiles them as one batch. A source
# stays out if an earlier call has taken it, or if it has definitions of its own by now.
#
# READS names the heavy libraries that the sources include. tools/check_layers.py keeps these out of
# the other sources of the room, so that their templates are compiled as seldom as possible.
# COLD is for code that no message passes through. An optimised build spends less time on it.
function(add_batch room name)
  cmake_parse_arguments(PARSE_ARGV 2 arg "COLD" "" "READS;SOURCES")
  _godwit_reject_unknown("add_batch(${room} ${name})" "${arg_UNPARSED_ARGUMENTS}")
  if(NOT GODWIT_UNITY OR NOT TARGET room_${room})
    return()
  endif()
  _godwit_free_sources(sources room_${room})
  list(JOIN arg_SOURCES "|" beginnings)
  list(FILTER sources INCLUDE REGEX "^(${beginnings})")
  set(batch "${CMAKE_CURRENT_BINARY_DIR}/batches/${name}.cc")
  if(arg_COLD)
    set(batch "${CMAKE_CURRENT_BINARY_DIR}/batches/cold/${name}.cc")
    set_source_files_properties("${batch}" PROPERTIES COMPILE_OPTIONS "${GODWIT_COLD_OPTIONS}")
  endif()
  _godwit_write_batch(room_${room} "${batch}" ${sources})
endfunction()

# Many objects have a copy of the same inline function or template, and the linker keeps the first.
# So a program gets the other objects of all rooms ahead of the libraries, or its data path would
# call the slower copies of cold batches.
function(link_cold_batches_last program)
  if(NOT GODWIT_UNITY OR NOT TARGET ${program})
    return()
  endif()
  get_property(folders DIRECTORY "${PROJECT_SOURCE_DIR}" PROPERTY SUBDIRECTORIES)
  foreach(folder IN LISTS folders)
    get_property(rooms DIRECTORY "${folder}" PROPERTY BUILDSYSTEM_TARGETS)
    list(FILTER rooms INCLUDE REGEX "^room_")
    foreach(room IN LISTS rooms)
      get_target_property(type ${room} TYPE)
      if(type STREQUAL "STATIC_LIBRARY")
        target_sources(
          ${program} PRIVATE "$<FILTER:$<TARGET_OBJECTS:${room}>,EXCLUDE,/batches/cold/>"
        )
      endif()
    endforeach()
  endforeach()
endfunction()
