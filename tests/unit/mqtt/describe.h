// These functions describe a packet as one line with every field. Tests compare the line with the
// expected text, and fuzzers compare it with the result of a round trip through the encoder.
//
//   PUBLISH qos=1 dup=0 retain=0 topic='a/b' id=7 payload='x' alias=3 properties={Content Type='t'}
//
// The topic alias and message expiry of a PUBLISH are separate fields, not among the properties.
#pragma once

#include <string>

#include "broker/mqtt/codec/packet.h"

namespace godwit::mqtt::test {

[[nodiscard]] std::string describe(const Packet& packet);

}  // namespace godwit::mqtt::test
