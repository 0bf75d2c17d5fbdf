# The bench's own programs. They use no room: a mistake shared with the broker would not be seen.

add_library(bench_load STATIC)
target_sources(
  bench_load
  PRIVATE
    load/account.cc
    load/connect_rate.cc
    load/devices.cc
    load/durable.cc
    load/durable_receive.cc
    load/durable_report.cc
    load/fleet.cc
    load/histogram.cc
    load/idle.cc
    load/journal.cc
    load/json_line.cc
    load/kept_clients.cc
    load/layer.cc
    load/layer_factory.cc
    load/ledger.cc
    load/open_publishes.cc
    load/options.cc
    load/plan.cc
    load/process_cpu.cc
    load/publisher.cc
    load/pubsub.cc
    load/pubsub_publish.cc
    load/pubsub_report.cc
    load/retained.cc
    load/sequence_check.cc
    load/standard_input.cc
    load/storm.cc
    load/tls_layer.cc
    load/transport.cc
    load/transport_read.cc
    load/websocket_layer.cc
    load/wild_table.cc
    load/wire.cc
)
compile_in_batches(bench_load)
use_precompiled_headers(bench_load)
target_include_directories(bench_load PUBLIC "${PROJECT_SOURCE_DIR}")
target_link_libraries(bench_load PUBLIC OpenSSL::SSL OpenSSL::Crypto)

add_executable(godwit_load load/main.cc)
target_link_libraries(godwit_load PRIVATE bench_load)

add_executable(floor_relay floor/copies.cc floor/main.cc floor/relay.cc floor/store.cc)
target_include_directories(floor_relay PRIVATE "${PROJECT_SOURCE_DIR}")
target_link_libraries(floor_relay PRIVATE RocksDB::rocksdb-shared)
# The floor is all of one piece: without it calls between its few functions are a tenth of the
# instructions of a message, and everything is measured against them.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  set_target_properties(floor_relay PROPERTIES INTERPROCEDURAL_OPTIMIZATION_RELEASE ON)
endif()

add_test_suite(
  bench_test
  SOURCES
    bench_test.cc
    durable_test.cc
    tls_layer_test.cc
    tls_peer.cc
    transport_test.cc
    websocket_layer_test.cc
    wire_test.cc
  MAY_USE bench_load
)

add_subdirectory(micro)
