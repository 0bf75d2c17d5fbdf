// One run of the session simulator: clients, a node that dies and starts again, disks that lose
// what was not synced. A seed decides everything.
//
// What must hold at the end (the checker's invariants, over what clients saw): everything that was
// acknowledged to a publisher has come to every subscriber, also what was in flight when it expired
// (I1); nothing came that nobody said, and nothing was sent first when it had expired (I2); QoS 2
// came once, whether it was acknowledged or not (I3); what one client said came in its order (I4);
// a topic's retained message is the newest that was acknowledged or one that was said later, also
// after each crash (I5); a will came exactly if its connection ended otherwise than by DISCONNECT,
// and at QoS 2 once (I6); nobody was let in while a former owner could act (I7); no session was
// lost (I9).
#pragma once

#include <random>
#include <set>
#include <string>

#include "tests/session_sim/clients.h"
#include "tests/testkit/seeds.h"

namespace godwit::shard_server {

using Outcome = testkit::SeedOutcome;

[[nodiscard]] Outcome run_world(std::uint64_t seed);

}  // namespace godwit::shard_server
