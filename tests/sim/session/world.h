// One run of the session simulator: clients, a node that dies and starts again, disks that lose
// what was not synced. A seed decides everything.
//
// At the end, the checker's invariants must hold for what the clients saw. Every acknowledged
// message has reached every subscriber, even if it expired in flight (I1). Nothing arrived that was
// not published, and nothing was first sent after it had expired (I2). QoS 2 arrived once,
// acknowledged or not (I3). Each client's messages arrived in order (I4). A topic's retained
// message is the newest acknowledged one or a later one, also after each crash (I5). A will came
// exactly if its connection ended without DISCONNECT, and at QoS 2 once (I6). No client was
// admitted while a former owner could act (I7). No session was lost (I9).
#pragma once

#include <cstdint>

#include "tests/testkit/seeds.h"

namespace godwit::shard_server {

using Outcome = testkit::SeedOutcome;

[[nodiscard]] Outcome run_world(std::uint64_t seed);

}  // namespace godwit::shard_server
