# What every program of the preset `tsan` needs beside libraries that are not built for the
# sanitizer (README.md).
add_library(thread_sanitizer_objects OBJECT c11_threads.cc hand_overs.cc settings.cc)
# These functions stand in for the libraries, so their own accesses are not checked either.
target_compile_options(thread_sanitizer_objects PRIVATE -fno-sanitize=thread -O1)
target_link_libraries(thread_sanitizer_objects PRIVATE gRPC::grpc++)

set(exports "${CMAKE_CURRENT_SOURCE_DIR}/exports.map")
add_library(thread_sanitizer INTERFACE)
add_dependencies(thread_sanitizer thread_sanitizer_objects)
target_link_libraries(thread_sanitizer INTERFACE $<TARGET_OBJECTS:thread_sanitizer_objects>)
# mold and gold export symbols that the libraries name, whatever the script says.
target_link_options(thread_sanitizer INTERFACE -fuse-ld=bfd "LINKER:--version-script=${exports}")
set_target_properties(thread_sanitizer PROPERTIES INTERFACE_LINK_DEPENDS "${exports}")
