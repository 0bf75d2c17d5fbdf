# With GODWIT_PRECOMPILE, clang reads the standard library, fmt and GoogleMock once for the whole
# build instead of once for each object.
#
# A precompiled header names its build folder, so the compiler cache must neither store it nor
# compare its bytes. That rules out target_precompile_headers. The cache compares NAME.pch.sum
# instead, which has the preprocessed text and is the same in every checkout.

# `of_packages` has the definitions that the packages of these headers give to their users.
function(_godwit_precompile name of_packages)
  string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
  separate_arguments(flags UNIX_COMMAND "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${type}}")
  get_directory_property(options COMPILE_OPTIONS)
  get_directory_property(definitions COMPILE_DEFINITIONS)
  list(TRANSFORM definitions PREPEND -D)
  list(TRANSFORM ARGN REPLACE ".+" "#include <\\0>\n")
  string(CONCAT includes ${ARGN})
  file(CONFIGURE OUTPUT ${name}.h CONTENT "${includes}")
  set(compile "${CMAKE_CXX_COMPILER}" ${flags} ${options} ${definitions} ${of_packages}
              -std=c++${CMAKE_CXX_STANDARD} -x c++-header ${name}.h
  )
  add_custom_command(
    OUTPUT ${name}.pch
    COMMAND ${compile} -E -dD -P -o ${name}.pch.sum
    COMMAND ${compile} -fpch-instantiate-templates -MD -MF ${name}.d -o ${name}.pch
    DEPFILE ${name}.d
    COMMENT "Precompiling the headers of ${name}"
    VERBATIM
  )
  add_custom_target(precompiled_${name} DEPENDS ${name}.pch)
endfunction()

if(GODWIT_PRECOMPILE)
  set(everywhere
      algorithm array atomic bit charconv chrono condition_variable deque fstream
      functional map memory mutex optional random set span sstream string string_view thread
      unordered_map variant vector fmt/format.h tl/expected.hpp
  )
  _godwit_precompile(rooms -DFMT_SHARED ${everywhere})
  _godwit_precompile(tests "-DFMT_SHARED;-DGTEST_HAS_PTHREAD=1" ${everywhere} filesystem gmock/gmock.h)
endif()

# `name` is `tests` for a program of GoogleTest, and `rooms` for everything else.
function(use_precompiled_headers target name)
  if(GODWIT_PRECOMPILE)
    add_dependencies(${target} precompiled_${name})
    target_compile_options(${target} PRIVATE "SHELL:-include-pch ${PROJECT_BINARY_DIR}/${name}.pch")
  endif()
endfunction()
