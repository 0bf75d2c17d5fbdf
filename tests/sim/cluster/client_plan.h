// Draws how a client of the cluster simulator behaves.
#pragma once

#include <fmt/format.h>

#include <cstdint>

#include "tests/sim/chance.h"
#include "tests/sim/node/client.h"

namespace godwit::cluster_sim {

inline node_sim::ClientPlan draw_plan(sim::Chance& chance, std::uint64_t number, bool lacks_places,
                                      bool loses_shards) {
  using mqtt::Qos;
  node_sim::ClientPlan plan{.name = fmt::format("client-{}", number),
                            .is_durable = !chance.one_in(3),
                            .will_may_be_early = true};
  plan.version = chance.one_in(3) ? mqtt::ProtocolVersion::k3_1_1 : mqtt::ProtocolVersion::k5_0;
  plan.subscribes_at = chance.one_in(4) ? Qos::kAtLeastOnce : Qos::kExactlyOnce;
  if (chance.one_in(2)) {
    plan.will = Qos(1 + chance.below(2));
  }
  plan.receive_maximum = static_cast<std::uint16_t>(1 + chance.below(30));
  plan.may_lack_places = loses_shards;  // A shard that is down causes the same refusal.
  plan.mixes_retain = !lacks_places;
  if (lacks_places) {
    // Older versions would be disconnected repeatedly.
    plan.version = mqtt::ProtocolVersion::k5_0;
    plan.may_lack_places = true;
  }
  return plan;
}

}  // namespace godwit::cluster_sim
