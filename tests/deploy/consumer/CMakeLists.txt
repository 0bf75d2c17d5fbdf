# This project takes Godwit in each of the ways of docs/operations/cmake.md.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)
enable_testing()

# The test publishes with the program that it is given. Godwit has a target of the same name.
file(CONFIGURE OUTPUT client.cc CONTENT [[
#include <stdlib.h>
#include <unistd.h>
int main(int, char** words) {
  return execl(words[1], "godwit", "pub", "-L", getenv("MQTT_URL"), "-t", "a", "-q1", "-n", nullptr);
}
]])
add_executable(unit_tests "${CMAKE_BINARY_DIR}/client.cc")

if(WAY STREQUAL "ExternalProject")
  include(ExternalProject)
  set(prefix "${CMAKE_BINARY_DIR}/godwit")
  ExternalProject_Add(
    godwit GIT_REPOSITORY "${URL}" GIT_TAG "${TAG}" CMAKE_ARGS "-DCMAKE_INSTALL_PREFIX=${prefix}"
  )
  add_test(NAME connects COMMAND "${prefix}/share/godwit/with-broker" "${prefix}/bin/godwit" --
                                 $<TARGET_FILE:unit_tests> "${prefix}/bin/godwit"
  )
  return()
endif()

if(WAY STREQUAL "FetchContent")
  include(FetchContent)
  FetchContent_Declare(godwit GIT_REPOSITORY "${URL}" GIT_TAG "${TAG}")
  FetchContent_MakeAvailable(godwit)
else()
  find_package(godwit 0.2 REQUIRED)
endif()
godwit_add_test(
  NAME connects COMMAND unit_tests $<TARGET_FILE:godwit::godwit> BROKER_ARGS --io-threads 2
)

foreach(name BUILD_TYPE CXX_STANDARD INSTALL_BINDIR PROJECT_VERSION RUNTIME_OUTPUT_DIRECTORY)
  if(CMAKE_${name})
    message(FATAL_ERROR "Godwit has set CMAKE_${name} of its parent")
  endif()
endforeach()
