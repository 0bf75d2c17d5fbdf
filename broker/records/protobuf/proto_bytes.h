// Serializes and parses protobuf messages. Private to the room. The functions are templates,
// because generated headers stay in .cc files.
#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "base/check.h"
#include "base/result.h"
#include "broker/records/error.h"

namespace godwit::records {

// Protobuf has no integer of 16 bits.
[[nodiscard]] constexpr bool fits_u16(std::uint64_t value) { return value <= UINT16_MAX; }

template <class Message>
[[nodiscard]] Bytes bytes_of(const Message& message) {
  Bytes bytes(message.ByteSizeLong());
  CHECK(bytes.size() <= INT32_MAX);
  message.SerializeWithCachedSizesToArray(reinterpret_cast<std::uint8_t*>(bytes.data()));
  return bytes;
}

template <class Message>
[[nodiscard]] Result<Message, RecordError> parse(ByteView bytes) {
  Message message;
  if (bytes.size() > INT32_MAX ||
      !message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    return fail(RecordError::kMalformed);
  }
  return message;
}

}  // namespace godwit::records
