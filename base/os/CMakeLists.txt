set(revision_file "${CMAKE_CURRENT_BINARY_DIR}/revision.cc")
add_custom_target(os_revision BYPRODUCTS "${revision_file}"
  COMMAND "${CMAKE_COMMAND}" "-DTOP=${PROJECT_SOURCE_DIR}" "-DOUT=${revision_file}"
          -P "${CMAKE_CURRENT_SOURCE_DIR}/revision.cmake")

add_room(os
  SOURCES cgroup.cc clocks.cc early_signals.cc file.cc open_files.cc processors.cc text_decode.cc
          user_file.cc version.cc
  HEADERS cgroup.h clocks.h early_signals.h exit_code.h file.h open_files.h processors.h
          text_decode.h user_file.h version.h
  MAY_USE base
  PACKAGES fmt::fmt)

if(TARGET room_os)
  target_sources(room_os PRIVATE "${revision_file}")
  add_dependencies(room_os os_revision)
  string(TOLOWER "${CMAKE_BUILD_TYPE}" build)
  if(NOT build)
    set(build release) # A parent project without a build type gets an optimised program.
  endif()
  if(GODWIT_SANITIZE)
    string(APPEND build "-${GODWIT_SANITIZE}")
  endif()
  set_source_files_properties(
    version.cc PROPERTIES COMPILE_DEFINITIONS
                          "GODWIT_VERSION=\"${PROJECT_VERSION}\";GODWIT_BUILD=\"${build}\""
  )
endif()
