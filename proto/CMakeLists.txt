# Builds the code that protoc generates from the schemas of stored and sent data. Only rooms that
# turn bytes into values link it, in their .cc files.
set(schemas proto/membership/v1/membership.proto proto/otlp/v1/export.proto
    proto/peer/v1/hello.proto proto/shard/v1/commands.proto
    proto/shard/v1/peer_batch.proto proto/shard/v1/rows.proto)
set(sources "")
set(headers "")
foreach(schema IN LISTS schemas)
  string(REGEX REPLACE "\\.proto$" ".pb" stem "${schema}")
  list(APPEND sources "${PROJECT_BINARY_DIR}/${stem}.cc")
  list(APPEND headers "${PROJECT_BINARY_DIR}/${stem}.h")
endforeach()
list(TRANSFORM schemas PREPEND "${PROJECT_SOURCE_DIR}/" OUTPUT_VARIABLE files)
add_custom_command(
  OUTPUT ${sources} ${headers}
  COMMAND protobuf::protoc "--proto_path=${PROJECT_SOURCE_DIR}" "--cpp_out=${PROJECT_BINARY_DIR}" ${schemas}
  DEPENDS ${files}
  COMMENT "protoc ${schemas}"
  VERBATIM
)
add_library(room_proto STATIC ${sources})
set_target_properties(room_proto PROPERTIES UNITY_BUILD ${GODWIT_UNITY})
# Our compiler warnings do not apply to generated code.
target_compile_options(room_proto PRIVATE -w)
target_include_directories(room_proto SYSTEM PUBLIC "${PROJECT_BINARY_DIR}")
target_link_libraries(room_proto PUBLIC protobuf::libprotobuf-lite)
