# Small benchmarks of the hot rooms, and the program whose instructions counts.py counts. Without
# Google Benchmark, which is one of the test packages, they are left out.
if(NOT benchmark_FOUND OR GODWIT_FUZZ)
  return()
endif()

# Each benchmark is compiled alone, so that a new one does not change what is inlined in the others.
set(GODWIT_UNITY OFF)

set(rooms base mqtt routing access front raft replica storage records shard tenancy testkit)
add_room_executable(
  godwit_micro
  SOURCES
    callgrind.cc
    decoder.cc
    encoder.cc
    fan_out.cc
    front_driver.cc
    main.cc
    one_to_one.cc
    packets.cc
    replication.cc
    retained_store.cc
    route_table.cc
    shard.cc
    suite.cc
    timer_wheel.cc
    topic_index.cc
  MAY_USE ${rooms}
  PACKAGES benchmark::benchmark
)
if(NOT TARGET godwit_micro)
  return()
endif()

# The same program for counting.
add_room_executable(
  godwit_micro_counted
  SOURCES plain_memchr.cc $<TARGET_OBJECTS:godwit_micro>
  MAY_USE ${rooms}
  PACKAGES benchmark::benchmark
)

string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
set(flags "${CMAKE_CXX_FLAGS_${type}}")
if(GODWIT_HARDEN)
  string(APPEND flags ", hardened")
endif()
set_source_files_properties(
  main.cc PROPERTIES COMPILE_DEFINITIONS "GODWIT_MICRO_FLAGS=\"${flags}\""
)

# Only what a release is built of is worth measuring; elsewhere it is there for clang-tidy.
if(NOT CMAKE_BUILD_TYPE STREQUAL "Release")
  set_target_properties(godwit_micro godwit_micro_counted PROPERTIES EXCLUDE_FROM_ALL ON)
endif()

add_room_executable(
  godwit_peer_streams
  SOURCES peer_streams.cc
  MAY_USE base raft peer
  PACKAGES fmt::fmt
)
set_target_properties(godwit_peer_streams PROPERTIES EXCLUDE_FROM_ALL ON)
