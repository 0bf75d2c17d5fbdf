// Five storage nodes and an edge node, of which two can take the majority of shard 0 with them.
#pragma once

#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {

class Outage : public Scenario {
 protected:
  static constexpr std::size_t kEdgePlace = 5;

  void SetUp() override {
    for (const std::size_t place : {3U, 4U}) {
      cluster_.start(place);
      cluster_.await_ready(place);
    }
    cluster_.start_edge(kEdgePlace);
    pass(12);
    for (one_ = 0; one_ < 5; ++one_) {
      for (other_ = 0; other_ < one_; ++other_) {
        if (votes(one_, 0) && votes(other_, 0) && !(votes(one_, 1) && votes(other_, 1)) &&
            (!loses_leader_ || one_ == leader_of(0) || other_ == leader_of(0))) {
          while (votes(third_, 0)) {
            ++third_;
          }
          return;
        }
      }
    }
    FAIL() << "shards 0 and 1 have the same voters";
  }
  [[nodiscard]] bool votes(std::size_t place, std::uint16_t shard) {
    return membership::votes_on(server(0).shards().core(ShardId(shard)).configuration(),
                                shard_server::node_at(place));
  }
  void kill_two() {
    cluster_.kill(one_);
    cluster_.kill(other_);
  }

  bool loses_leader_ = false;  // One of the two has to lead shard 0.
  // These two are a majority of shard 0, and not of shard 1. The third has no vote in shard 0.
  std::size_t one_ = 0;
  std::size_t other_ = 0;
  std::size_t third_ = 0;
};

}  // namespace godwit::testkit
