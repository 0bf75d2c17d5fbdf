# Language, warnings, tools and the kinds of build. Presets choose through GODWIT_SANITIZE,
# GODWIT_HARDEN, GODWIT_FUZZ, GODWIT_MUTANTS and CMAKE_BUILD_TYPE; nothing else sets compiler flags.
# The defaults suit somebody who only wants the program. No setting reaches a parent project.

set(GODWIT_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, for example address,undefined")
option(GODWIT_HARDEN "Hardening flags for binaries that face a network" ON)
option(GODWIT_FUZZ "Build the fuzz targets as libFuzzer binaries (needs clang)" OFF)
option(GODWIT_MUTANTS "Planted bugs that can be switched on (base/mutant.h); never for use" OFF)
option(GODWIT_QUICK_SANITIZERS "See cmake/quick_sanitizers.cmake; needs clang and Ninja" OFF)
option(GODWIT_OPTIMISE_CORE "See cmake/quick_sanitizers.cmake" OFF)
option(GODWIT_PRECOMPILE "Precompile common headers (cmake/precompiled.cmake); needs Ninja" OFF)
option(GODWIT_UNITY "Compile sources in batches: quick from scratch, slower after a change" ON)
option(GODWIT_WERROR "Treat warnings as errors" OFF)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # Godwit has no modules; the scan would read each source twice.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/bin")

if(NOT CMAKE_BUILD_TYPE AND PROJECT_IS_TOP_LEVEL)
  set(CMAKE_BUILD_TYPE Release)
  set(CMAKE_CXX_FLAGS_RELEASE "-O2 -g1 -DNDEBUG")
elseif(NOT CMAKE_BUILD_TYPE)
  add_compile_options(-O2 -g1 -DNDEBUG) # The build type belongs to the parent project.
endif()

set(oldest_GNU 16)
set(oldest_Clang 22)
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${oldest_${CMAKE_CXX_COMPILER_ID}}")
  message(
    FATAL_ERROR
      "${CMAKE_CXX_COMPILER} is version ${CMAKE_CXX_COMPILER_VERSION}, and Godwit needs g++ "
      "${oldest_GNU} or clang ${oldest_Clang} at least. Remove the build folder and name another "
      "compiler with -DCMAKE_CXX_COMPILER=PATH."
  )
endif()

include("${CMAKE_CURRENT_LIST_DIR}/standard_library.cmake")

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(variables "")
  if(GODWIT_PRECOMPILE)
    list(APPEND variables CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1)
  endif()
  # Compilers allocate many small objects, and clang above all is faster with this allocator.
  find_library(JEMALLOC_FOR_COMPILERS libjemalloc.so.2)
  if(GODWIT_TESTS AND JEMALLOC_FOR_COMPILERS AND NOT CMAKE_CROSSCOMPILING)
    list(APPEND variables "LD_PRELOAD=${JEMALLOC_FOR_COMPILERS}" MALLOC_CONF=thp:always)
  endif()
  # Paths below this folder are told relative to the build, so that another checkout finds what this
  # one has compiled. The compiler is asked for its version, because it may be a wrapper script.
  set(CMAKE_CXX_COMPILER_LAUNCHER
      env "CCACHE_BASEDIR=${PROJECT_SOURCE_DIR}" CCACHE_NOHASHDIR=1
      "CCACHE_COMPILERCHECK=%compiler% --version" CCACHE_IGNOREOPTIONS=--param=ggc-* ${variables}
      "${CCACHE_PROGRAM}"
  )
endif()

find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM)
  add_link_options(-fuse-ld=mold)
endif()

add_compile_options(-Wall -Wextra -Wconversion -Wshadow -Wpedantic)
# A designated initializer names what it sets; the rest has its default, and that is the point.
add_compile_options(-Wno-missing-field-initializers)
# A newer compiler knows further warnings, which must not keep its user from building.
if(GODWIT_WERROR AND CMAKE_CXX_COMPILER_VERSION MATCHES "^${oldest_${CMAKE_CXX_COMPILER_ID}}\\.")
  add_compile_options(-Werror)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  add_compile_options(-Wthread-safety)
  # Asio 1.22 does not recognise the coroutines of clang by itself.
  add_compile_definitions(ASIO_HAS_CO_AWAIT=1 ASIO_HAS_STD_COROUTINE=1)
endif()

# Static libraries linked into position-independent executables only: -fPIE, which keeps the
# inlining that -fPIC forbids.
add_compile_options(-fPIE)
add_link_options(-pie)
# Debian's g++ passes these options by itself, and conda-forge's does not. A debugger finds the
# symbols of a stripped program by its build id.
add_link_options(LINKER:--as-needed,--build-id)

# __FILE__ in assertions and logs names the path inside the tree, on every machine alike.
add_compile_options("-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=")

if(GODWIT_UNITY AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # A class of one source that has something of its anonymous namespace looks like one of a header.
  add_compile_options(-Wno-subobject-linkage)
  # g++ spends a fifth of its time for a batch on collecting its own garbage. On a large machine,
  # that garbage may fill a quarter of each job's memory. The objects are the same.
  cmake_host_system_information(RESULT mebibytes QUERY TOTAL_PHYSICAL_MEMORY)
  cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
  math(EXPR mebibytes_a_core "${mebibytes} / ${cores}")
  if(GODWIT_TESTS AND mebibytes_a_core GREATER 6000)
    math(EXPR kibibytes "${mebibytes_a_core} / 1024 * 1024 * 1024 / 4")
    add_compile_options(--param=ggc-min-heapsize=${kibibytes})
  endif()
endif()

if(GODWIT_SANITIZE)
  add_compile_options(
    -fsanitize=${GODWIT_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer
  )
  add_link_options(-fsanitize=${GODWIT_SANITIZE})
  if(GODWIT_SANITIZE MATCHES "thread" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    add_compile_options(-Wno-tsan) # Fences are not understood by the sanitizer; they may stay.
  endif()
endif()

if(GODWIT_FUZZ)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "GODWIT_FUZZ needs clang; use the preset `fuzz`")
  endif()
  add_compile_options(-fsanitize=fuzzer-no-link)
endif()

if(GODWIT_MUTANTS)
  add_compile_definitions(GODWIT_MUTANTS)
endif()

if(CMAKE_BUILD_TYPE STREQUAL "Debug")
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
endif()

if(GODWIT_HARDEN)
  add_compile_options(-fstack-protector-strong -fstack-clash-protection)
  add_compile_options(-U_FORTIFY_SOURCE $<$<NOT:$<CONFIG:Debug>>:-D_FORTIFY_SOURCE=2>)
  if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
    add_compile_options(-fcf-protection)
  endif()
  add_link_options(-Wl,-z,relro -Wl,-z,now -Wl,-z,noexecstack)
endif()
