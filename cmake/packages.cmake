# Third-party libraries, found once. Rooms name the targets in PACKAGES:
#
#   fmt::fmt  Threads::Threads  asio::asio  OpenSSL::SSL  OpenSSL::Crypto
#   PkgConfig::argon2  prometheus-cpp::core  CLI11::CLI11  tomlplusplus::tomlplusplus
#   nlohmann_json::nlohmann_json  protobuf::libprotobuf-lite  benchmark::benchmark
#   RocksDB::rocksdb-shared  PkgConfig::jemalloc  gRPC::grpc++  CURL::libcurl  PkgConfig::seccomp
#   PkgConfig::pq  PkgConfig::rdkafka  PkgConfig::rabbitmq  PkgConfig::crypt  PkgConfig::sqlite
#
# The Debian packages that bring them are listed in deploy/packages.txt.

set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(fmt REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
find_package(CURL 7.85 REQUIRED)
find_package(prometheus-cpp REQUIRED)
find_package(CLI11 REQUIRED)
find_package(tomlplusplus REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(Protobuf 3.21 REQUIRED)
# Debian builds it for the configuration "None" alone, with assertions; any of ours links it.
# Its package accepts only its own major version, so the least version is checked here.
find_package(RocksDB REQUIRED)
if(RocksDB_VERSION VERSION_LESS 7.8)
  message(FATAL_ERROR "Godwit needs RocksDB 7.8 or later, and ${RocksDB_DIR} has ${RocksDB_VERSION}")
endif()
pkg_check_modules(argon2 REQUIRED IMPORTED_TARGET libargon2)
pkg_check_modules(crypt REQUIRED IMPORTED_TARGET libxcrypt>=4.4)
pkg_check_modules(seccomp REQUIRED IMPORTED_TARGET libseccomp>=2.5)
pkg_check_modules(jemalloc REQUIRED IMPORTED_TARGET jemalloc)
pkg_check_modules(sqlite REQUIRED IMPORTED_TARGET sqlite3>=3.38)
if(GODWIT_POSTGRESQL)
  pkg_check_modules(pq REQUIRED IMPORTED_TARGET libpq>=14)
endif()
if(GODWIT_KAFKA)
  pkg_check_modules(rdkafka REQUIRED IMPORTED_TARGET rdkafka>=2.0)
endif()
if(GODWIT_RABBITMQ)
  pkg_check_modules(rabbitmq REQUIRED IMPORTED_TARGET librabbitmq>=0.11)
endif()

# Debian has neither a package file nor an unversioned name for Proton's core library. The name pins
# the ABI, which matters because proton/sasl_plugin.h calls itself internal.
find_path(PROTON_INCLUDE_DIR proton/sasl_plugin.h REQUIRED)
find_library(PROTON_CORE_LIBRARY libqpid-proton-core.so.10 REQUIRED)
add_library(Proton::core INTERFACE IMPORTED)
target_include_directories(Proton::core SYSTEM INTERFACE "${PROTON_INCLUDE_DIR}")
target_link_libraries(Proton::core INTERFACE "${PROTON_CORE_LIBRARY}")

find_path(ASIO_INCLUDE_DIR asio.hpp REQUIRED)
add_library(asio::asio INTERFACE IMPORTED)
target_include_directories(asio::asio SYSTEM INTERFACE "${ASIO_INCLUDE_DIR}")
target_compile_definitions(asio::asio INTERFACE ASIO_STANDALONE ASIO_NO_DEPRECATED)
target_link_libraries(asio::asio INTERFACE Threads::Threads)

# Not find_package(gRPC): that links the full protobuf, which must not meet protobuf-lite in one
# process. Godwit hands gRPC bytes, so gRPC itself needs neither.
find_path(GRPC_INCLUDE_DIR grpcpp/grpcpp.h REQUIRED)
find_library(GRPCPP_LIBRARY grpc++ REQUIRED)
find_library(GRPC_LIBRARY grpc REQUIRED)
find_library(GPR_LIBRARY gpr REQUIRED)
find_library(ABSL_SYNCHRONIZATION_LIBRARY absl_synchronization REQUIRED) # Of gRPC's headers.
add_library(gRPC::grpc++ INTERFACE IMPORTED)
target_include_directories(gRPC::grpc++ SYSTEM INTERFACE "${GRPC_INCLUDE_DIR}")
# Abseil includes <ciso646>, which answers with a #warning.
target_compile_options(gRPC::grpc++ INTERFACE -Wno-cpp)
target_link_libraries(
  gRPC::grpc++
  INTERFACE "${GRPCPP_LIBRARY}" "${GRPC_LIBRARY}" "${GPR_LIBRARY}"
            "${ABSL_SYNCHRONIZATION_LIBRARY}" Threads::Threads
)

if(NOT GODWIT_TESTS)
  return()
endif()
# Without the test packages the broker still builds, so that trying it out needs less.
find_package(GTest QUIET)
if(NOT GTest_FOUND)
  message(STATUS "GoogleTest not found: unit tests are left out")
endif()
# The same for the small benchmarks.
find_package(benchmark QUIET)
if(NOT benchmark_FOUND)
  message(STATUS "Google Benchmark not found: tests/bench/micro is left out")
endif()
