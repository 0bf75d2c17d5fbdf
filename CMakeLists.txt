cmake_minimum_required(VERSION 4.4)
# project() would make this version that of a parent project that has none.
set(parent_version "${CMAKE_PROJECT_VERSION}")
# Between two releases this is the number of the next one (docs/operations/releases.md).
project(godwit VERSION 0.4.0 DESCRIPTION "A clustered MQTT broker" LANGUAGES CXX)
if(NOT PROJECT_IS_TOP_LEVEL AND parent_version STREQUAL "")
  foreach(part "" _MAJOR _MINOR _PATCH _TWEAK)
    unset(CMAKE_PROJECT_VERSION${part} CACHE)
  endforeach()
endif()

if(PROJECT_SOURCE_DIR STREQUAL PROJECT_BINARY_DIR)
  message(FATAL_ERROR "Build outside the source tree: cmake --preset debug, or ./dev build")
endif()

option(GODWIT_TESTS "Configure Godwit's own tests, simulators and benchmarks" OFF)
option(GODWIT_INSTALL "Let `cmake --install` install Godwit" ${PROJECT_IS_TOP_LEVEL})
option(GODWIT_WEBHOOK "Build the webhook connector" ON)
option(GODWIT_POSTGRESQL "Build the PostgreSQL connector, with libpq" ON)
option(GODWIT_KAFKA "Build the Kafka connector, with librdkafka" ON)
option(GODWIT_RABBITMQ "Build the RabbitMQ connector, with librabbitmq" ON)

include(cmake/compiler.cmake)
include(cmake/packages.cmake)
include(cmake/rooms.cmake)
if(GODWIT_SANITIZE MATCHES "thread")
  add_subdirectory(tests/thread_sanitizer)
  link_libraries(thread_sanitizer)
endif()

# The rooms in build order (docs/ARCHITECTURE.md). A room whose folder has no CMakeLists.txt yet is
# left out. Which room may use which is decided in tools/check_layers.py and nowhere else.
foreach(
  folder
  base
  base/os
  broker/mqtt
  storage
  broker/access
  broker/tenancy
  broker/session
  broker/routing
  broker/access/crypto
  proto
  broker/records
  broker/shard
  broker/front
  broker/client
  broker/http
  broker/gateway
  broker/gateway/http
  broker/gateway/amqp
  broker/gateway/coap
  broker/gateway/relay
  broker/gateway/relay/child
  broker/net
  broker/outbound
  broker/outbound/reader
  broker/outbound/transfer
  broker/outbound/pq
  broker/connector
  broker/connector/selection
  broker/connector/kinds/mqtt
  broker/connector/kinds/webhook
  broker/connector/kinds/postgresql
  broker/connector/kinds/kafka
  broker/connector/kinds/rabbitmq
  broker/connector/runner
  broker/login
  broker/login/kinds/fetch
  broker/login/kinds/jwt
  broker/login/kinds/http
  broker/login/kinds/postgresql
  broker/session/tracing/otlp
  cluster/raft
  cluster/membership
  broker/login/chain
  broker/admin
  cluster/replica
  broker/shard_server
  cluster/peer
  broker/shard_server/transport
  storage/rocksdb
  broker/config
  broker/node
  broker/cli
)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()

add_executable(godwit::godwit ALIAS godwit)
include(cmake/godwit_add_test.cmake)
if(GODWIT_INSTALL)
  include(cmake/install.cmake)
endif()
if(GODWIT_TESTS AND PROJECT_IS_TOP_LEVEL)
  enable_testing()
  add_subdirectory(tests)
endif()
