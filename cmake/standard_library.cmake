# Godwit needs the libstdc++ of g++ 16, which may be newer than that of the system.
#
# Sets GODWIT_OWN_LIBSTDCXX to the compiler's shared library if that lies outside the folders of the
# system. Programs of the build then load it from there, and install.cmake installs a copy. Linking it
# statically would put a second one beside the one that gRPC and RocksDB load (ADR 77).

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Left alone, clang takes the library of the system's compiler.
  find_program(GODWIT_GXX NAMES g++-${oldest_GNU} g++ REQUIRED DOC "The g++ whose library clang uses")
  set(gxx "${GODWIT_GXX}")
else()
  set(gxx "${CMAKE_CXX_COMPILER}")
endif()

function(_godwit_ask_gxx out option)
  execute_process(
    COMMAND "${gxx}" ${option}
    OUTPUT_VARIABLE ${out} OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY
  )
  return(PROPAGATE ${out})
endfunction()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  _godwit_ask_gxx(gxx_version -dumpfullversion)
  if(gxx_version VERSION_LESS oldest_GNU)
    message(
      FATAL_ERROR "${gxx} is version ${gxx_version}, and clang needs the library of g++ ${oldest_GNU} "
                  "at least. Name another g++ with -DGODWIT_GXX=PATH."
    )
  endif()
  _godwit_ask_gxx(libgcc -print-libgcc-file-name)
  file(REAL_PATH "${libgcc}" libgcc)
  cmake_path(GET libgcc PARENT_PATH gcc_folder)
  add_compile_options("--gcc-install-dir=${gcc_folder}")
  add_link_options("--gcc-install-dir=${gcc_folder}")
endif()

_godwit_ask_gxx(libstdcxx -print-file-name=libstdc++.so)
file(REAL_PATH "${libstdcxx}" libstdcxx)
set(GODWIT_OWN_LIBSTDCXX "")
if(NOT libstdcxx MATCHES "^(/usr)?/lib(64|/${CMAKE_LIBRARY_ARCHITECTURE})?/[^/]+$")
  set(GODWIT_OWN_LIBSTDCXX "${libstdcxx}")
  # The compiler's folder may have other libraries, which must not hide those of the system.
  set(folder "${PROJECT_BINARY_DIR}/lib/godwit")
  file(MAKE_DIRECTORY "${folder}")
  file(CREATE_LINK "${libstdcxx}" "${folder}/libstdc++.so.6" SYMBOLIC)
  # CMake would pad a run path of its own with an empty entry, which means the current folder.
  add_link_options("LINKER:-rpath,$ORIGIN/../lib/godwit")
endif()
