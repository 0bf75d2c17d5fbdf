// Converts fields of protobuf messages to values, and remembers whether any field was out of range.
// Private to the room.
#pragma once

#include <algorithm>
#include <cstring>
#include <limits>
#include <string>

#include "base/bytes.h"
#include "broker/mqtt/types/types.h"
#include "broker/records/ids.h"

namespace godwit::records {

class FieldReader {
 public:
  template <class Number>
  Number narrow(std::uint64_t value) {
    ok_ = ok_ && value <= std::numeric_limits<typename Number::rep>::max();
    return Number(static_cast<typename Number::rep>(value));
  }
  mqtt::PacketId packet_id(std::uint64_t value) {
    ok_ = ok_ && value != 0;
    return narrow<mqtt::PacketId>(value);
  }
  std::uint16_t receive_maximum(std::uint64_t value) { return packet_id(value).value(); }
  mqtt::Qos qos(std::uint32_t value) {
    ok_ = ok_ && value <= 2;
    return static_cast<mqtt::Qos>(value);
  }
  LaneId lane(const std::string& bytes) {
    LaneId lane;
    ok_ = ok_ && bytes.size() == lane.bytes.size();
    std::memcpy(lane.bytes.data(), bytes.data(), std::min(bytes.size(), lane.bytes.size()));
    return lane;
  }

  // Marks the input as invalid unless `holds`: no version of Godwit writes such input.
  void expect(bool holds) { ok_ = ok_ && holds; }
  [[nodiscard]] bool ok() const { return ok_; }

 private:
  bool ok_ = true;
};

[[nodiscard]] inline std::string text_of(const LaneId& lane) {
  return std::string(as_text(lane.bytes));
}

}  // namespace godwit::records
