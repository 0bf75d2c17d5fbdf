#include "cluster/peer/wire/buffers.h"

#include <utility>

namespace godwit::peer {
namespace {

grpc::Slice to_slice(Bytes bytes) {
  auto* owned = new Bytes(std::move(bytes));  // NOLINT: gRPC owns it until it calls back.
  return {owned->data(), owned->size(), [](void* gone) { delete static_cast<Bytes*>(gone); },
          owned};
}

}  // namespace

grpc::ByteBuffer to_buffer(std::vector<Bytes> parts) {
  std::vector<grpc::Slice> slices;
  slices.reserve(parts.size());
  for (Bytes& part : parts) {
    slices.push_back(to_slice(std::move(part)));
  }
  return {slices.data(), slices.size()};
}

grpc::ByteBuffer to_buffer(Bytes bytes) {
  const grpc::Slice slice = to_slice(std::move(bytes));
  return {&slice, 1};
}

Bytes take_bytes(grpc::ByteBuffer& buffer) {
  std::vector<grpc::Slice> slices;
  Bytes bytes;
  if (buffer.Valid() && buffer.Dump(&slices).ok()) {
    bytes.reserve(buffer.Length());
    for (const grpc::Slice& slice : slices) {
      append(bytes, {reinterpret_cast<const std::byte*>(slice.begin()), slice.size()});
    }
  }
  buffer.Clear();
  return bytes;
}

}  // namespace godwit::peer
