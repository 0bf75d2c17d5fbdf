// Conversions between Bytes and gRPC's buffers. Private to the room.
#pragma once

#include <grpcpp/support/byte_buffer.h>
#include <vector>

#include "base/bytes.h"

namespace godwit::peer {

// Nothing is copied: gRPC frees the parts when it has sent them.
[[nodiscard]] grpc::ByteBuffer to_buffer(std::vector<Bytes> parts);
[[nodiscard]] grpc::ByteBuffer to_buffer(Bytes bytes);
// Copies `buffer` once, into contiguous bytes, and empties it.
[[nodiscard]] Bytes take_bytes(grpc::ByteBuffer& buffer);

}  // namespace godwit::peer
