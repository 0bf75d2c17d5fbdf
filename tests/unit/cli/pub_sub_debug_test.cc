#include "broker/cli/pub_sub/output/debug.h"

#include <gtest/gtest.h>

namespace godwit::cli {
namespace {

std::string debug_line_of(std::string_view client_id, std::string_view packet) {
  return debug_line(client_id, mqtt::ProtocolVersion::k3_1_1, mqtt::Sender::kServer,
                    as_bytes(packet));
}

TEST(DebugLine, shows_no_payload_and_no_escape_code) {
  EXPECT_EQ(debug_line_of("a\x1B", std::string_view("\x31\x09\x00\x01tsecret", 11)),
            "Client a\\u001B received PUBLISH (d0, q0, r1, m0, 't', ... (6 bytes))\n");
}

TEST(DebugLine, names_a_malformed_packet) {
  EXPECT_EQ(debug_line_of("", std::string_view("\x40\x00", 2)),
            "Client (null) received PUBACK (malformed)\n");
}

}  // namespace
}  // namespace godwit::cli
