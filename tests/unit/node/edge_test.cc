// These tests check the parts that only an edge node has.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/config/checks/check.h"
#include "broker/node/shards/client_drain.h"
#include "broker/node/status/operations.h"
#include "broker/node/store/memory/edge_store.h"
#include "tests/unit/node/store_kit.h"

namespace godwit::node {
namespace {

class EdgeNode : public testing::Test {
 protected:
  EdgeNode() {
    config_.access.allow_anonymous = true;
    config_.cluster = {.members = "127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002",
                       .self = "127.0.0.1:7010",
                       .id = std::string(32, 'a'),
                       .role = config::NodeRole::kEdge};
  }
  [[nodiscard]] std::string first_mistake() const {
    Problems problems;
    config::check_combinations(config_, config::Origins(), problems);
    return problems.empty() ? "" : problems.front().text;
  }

  config::Config config_;
  testkit::Lines lines_;
};

TEST_F(EdgeNode, has_no_disk_whatever_the_section_storage_says) {
  for (const bool enabled : {true, false}) {
    config_.storage.enabled = enabled;
    EXPECT_EQ(first_mistake(), "");
    EXPECT_FALSE(config_.has_disk());
  }
}

TEST_F(EdgeNode, needs_members_and_is_none_of_them) {
  config_.cluster.self = "127.0.0.1:7001";
  EXPECT_THAT(first_mistake(), testing::StartsWith("cluster.self: is one of cluster.members"));
  config_.cluster.members.clear();
  EXPECT_THAT(first_mistake(), testing::StartsWith("cluster.role: an edge node needs a cluster"));
}

TEST_F(EdgeNode, acknowledges_nothing_from_memory) {
  config_.listeners.tcp.push_back(
      {.bind = "localhost:1884", .durability = config::Durability::kMemory});
  EXPECT_THAT(first_mistake(), testing::HasSubstr("durability: an edge node"));
}

TEST_F(EdgeNode, refuses_publishes_while_the_disks_of_the_cluster_are_full) {
  EdgeStore store(config::plan_of(config_.cluster), 8, 1'000, Log(lines_));
  EXPECT_FALSE(store.space_word());
  store.look(true);
  EXPECT_TRUE(store.space_word());
  EXPECT_THAT(lines_.text(), testing::HasSubstr("cluster_space_low"));
  store.look(false);
  EXPECT_FALSE(store.space_word());
}

TEST_F(EdgeNode, is_not_ready_before_the_stored_access_is_in_force) {
  NodeOperations operations({}, [] { return NodeOperations::Health{.awaits_access = true}; }, {},
                            {});
  operations.set_phase(NodeOperations::Phase::kReady);
  EXPECT_EQ(operations.readiness(), admin::Readiness::kOutlines);
}

TEST(ClientDrain, spreads_many_clients_of_each_front_over_its_whole_time) {
  const Instant begun{std::chrono::hours(1)};
  ClientDrain drain({8'000, 4, 0}, 50, std::chrono::seconds(4), begun);
  EXPECT_THAT(drain.take_due(begun + std::chrono::seconds(1)), testing::ElementsAre(2'000, 1, 0));
  EXPECT_FALSE(drain.is_over());
  EXPECT_THAT(drain.take_due(begun + std::chrono::seconds(9)), testing::ElementsAre(6'000, 3, 0));
  EXPECT_TRUE(drain.is_over());
}

TEST(ClientDrain, is_short_with_few_clients_or_no_time) {
  EXPECT_EQ(ClientDrain({10}, 50, std::chrono::seconds(4), {}).length(),
            std::chrono::milliseconds(200));
  EXPECT_TRUE(ClientDrain({0}, 50, std::chrono::seconds(4), {}).is_over());
  EXPECT_THAT(ClientDrain({10}, 50, {}, {}).take_due({}), testing::ElementsAre(10));
}

}  // namespace
}  // namespace godwit::node
