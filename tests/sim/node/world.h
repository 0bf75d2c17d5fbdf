// One run of the node simulator: clients that speak MQTT, and a broker that dies and starts again.
// A seed decides everything.
//
// The invariants are those of the black-box checker. An acknowledged message reaches every client
// that had subscribed (I1), and nothing else arrives (I2). QoS 2 and 0 arrive once, QoS 1 again
// only for a reason (I3). A client's messages arrive in order (I4). A subscriber gets the last
// acknowledged retained message or a newer one, and never an older one after that (I5). A will is
// published exactly if its connection ended without DISCONNECT (I6). A persistent session is
// present when its client returns, and no other is (I9). Every client is served in the end (I12).
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::node_sim {

[[nodiscard]] testkit::SeedOutcome run_world(std::uint64_t seed, bool readable);

}  // namespace godwit::node_sim
