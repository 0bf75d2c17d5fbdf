// The simplest possible reader of RFC 6455, section 5: it takes all bytes at once, one frame after
// the other. The layer has to agree with it.
#pragma once

#include "base/bytes.h"

namespace godwit::fuzz {

struct FrameReading {
  Bytes data;   // Payloads of data frames.
  Bytes pings;  // Payloads of pings, which must be answered.
  unsigned ping_count = 0;
  bool failed = false;
  bool closed = false;
};

// Reads the frames of a client to an MQTT server, which accepts no text frames.
[[nodiscard]] FrameReading read_frames(ByteView wire);

}  // namespace godwit::fuzz
