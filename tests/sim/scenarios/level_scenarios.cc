// No edge node is ever a member of a cluster whose feature level it does not know.

#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

class OutdatedEdge : public testing::Test {
 protected:
  static constexpr std::size_t kPlace = 3;
  static constexpr std::uint32_t kItsLevel = level_of(membership::Feature::kEdgeNodes);

  OutdatedEdge() { cluster_.disk(kPlace).known_level = kItsLevel; }
  [[nodiscard]] const membership::State& state() {
    return cluster_.node(0).shards().server().members().membership().record().state.value();
  }
  void join() {
    cluster_.start_edge(kPlace);
    cluster_.await_ready(kPlace);
  }

  BrokerCluster cluster_{{}, {}, kItsLevel};
};

TEST_F(OutdatedEdge, hinders_the_rise_until_it_is_upgraded) {
  join();
  cluster_.raise_level();
  EXPECT_EQ(state().level(), kItsLevel);
  EXPECT_EQ(cluster_.disk(0).level, kItsLevel);
  cluster_.stop(kPlace);
  cluster_.disk(kPlace).known_level = membership::kNewestLevel;
  join();
  cluster_.raise_level();
  EXPECT_EQ(cluster_.node(kPlace).shards().server().shards().identity().level,
            membership::kNewestLevel);
}

TEST_F(OutdatedEdge, hinders_the_rise_while_it_is_cut_off_and_still_a_member) {
  join();
  cluster_.cut_off(kPlace, true);
  cluster_.pass(std::chrono::milliseconds(500));
  cluster_.raise_level();
  EXPECT_EQ(cluster_.disk(0).level, kItsLevel);
}

TEST_F(OutdatedEdge, is_not_admitted_after_the_rise) {
  cluster_.raise_level();
  cluster_.start_edge(kPlace);
  cluster_.pass(std::chrono::seconds(3));
  EXPECT_EQ(state().last_edge, NodeId());
}

}  // namespace
}  // namespace godwit::testkit
