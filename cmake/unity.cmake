# Unity builds: several sources of a target are one translation unit, so that the compiler reads
# their headers and instantiates their templates once. docs/building.md has the measurements.

# A batch of this many sources takes the compiler up to a minute and about 1.5 GiB.
set(GODWIT_BATCH_SOURCES_MAX 26)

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

# Cuts the sources of a target into batches of equal size. They are sorted, because sources with
# similar names include the same heavy headers. A generated source changes often and a source of
# another folder has private names of its own, so both stay alone.
function(compile_in_batches target)
  if(NOT GODWIT_UNITY)
    return()
  endif()
  get_target_property(sources ${target} SOURCES)
  list(SORT sources)
  set(count 0)
  foreach(source IN LISTS sources)
    get_source_file_property(is_in_named_batch "${source}" HEADER_FILE_ONLY)
    if(source MATCHES "^(/|\\.\\./)" OR "${CMAKE_CURRENT_SOURCE_DIR}/${source}" IN_LIST
                                        GODWIT_COMPILED_ALONE
    )
      set_source_files_properties("${source}" PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
    elseif(source MATCHES "\\.cc$" AND NOT is_in_named_batch)
      math(EXPR count "${count} + 1")
    endif()
  endforeach()
  if(count LESS 2)
    return()
  endif()
  math(EXPR batches "(${count} + ${GODWIT_BATCH_SOURCES_MAX} - 1) / ${GODWIT_BATCH_SOURCES_MAX}")
  math(EXPR size "(${count} + ${batches} - 1) / ${batches}")
  set_target_properties(
    ${target} PROPERTIES SOURCES "${sources}" UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE ${size}
  )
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
  get_target_property(sources room_${room} SOURCES)
  list(JOIN arg_SOURCES "|" beginnings)
  list(FILTER sources INCLUDE REGEX "^(${beginnings})")
  file(RELATIVE_PATH folder "${PROJECT_SOURCE_DIR}" "${CMAKE_CURRENT_SOURCE_DIR}")
  set(includes "")
  foreach(source IN LISTS sources)
    get_source_file_property(is_taken "${source}" SKIP_UNITY_BUILD_INCLUSION)
    get_source_file_property(definitions "${source}" COMPILE_DEFINITIONS)
    if(NOT is_taken AND NOT definitions)
      string(APPEND includes "#include \"${folder}/${source}\"\n")
      set_source_files_properties(
        "${source}" PROPERTIES HEADER_FILE_ONLY ON SKIP_UNITY_BUILD_INCLUSION ON
      )
    endif()
  endforeach()

  set(batch "${CMAKE_CURRENT_BINARY_DIR}/batches/${name}.cc")
  if(arg_COLD)
    set(batch "${CMAKE_CURRENT_BINARY_DIR}/batches/cold/${name}.cc")
    set_source_files_properties("${batch}" PROPERTIES COMPILE_OPTIONS "${GODWIT_COLD_OPTIONS}")
  endif()
  file(CONFIGURE OUTPUT "${batch}" CONTENT "${includes}" @ONLY)
  target_sources(room_${room} PRIVATE "${batch}")
  compile_in_batches(room_${room})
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
