#include "broker/node/status/operations.h"

#include <gtest/gtest.h>

#include "base/os/version.h"

namespace godwit::node {
namespace {

using admin::Readiness;

class NodeOperationsTest : public testing::Test {
 protected:
  Readiness readiness_with(const NodeOperations::Health& health) {
    health_ = health;
    operations_.set_phase(NodeOperations::Phase::kReady);
    return operations_.readiness();
  }

  NodeOperations::Health health_;
  NodeOperations operations_{
      {}, [this] { return health_; }, [] { return admin::ClusterFacts(); }, {}};
};

TEST_F(NodeOperationsTest, is_ready_between_start_and_stop_and_says_why_not) {
  EXPECT_EQ(operations_.readiness(), Readiness::kStarting);
  operations_.set_phase(NodeOperations::Phase::kReady);
  EXPECT_EQ(operations_.readiness(), Readiness::kReady);
  operations_.set_phase(NodeOperations::Phase::kStopping);
  EXPECT_EQ(operations_.readiness(), Readiness::kStopping);
}

TEST_F(NodeOperationsTest, is_not_ready_while_the_node_waits_for_others) {
  EXPECT_EQ(readiness_with({.shards = Readiness::kOtherNodes}), Readiness::kOtherNodes);
  EXPECT_EQ(readiness_with({.shards = Readiness::kLeaders}), Readiness::kLeaders);
  EXPECT_EQ(readiness_with({}), Readiness::kReady);
}

TEST_F(NodeOperationsTest, is_not_ready_with_a_full_disk_as_long_as_others_have_room) {
  EXPECT_EQ(readiness_with({.lacks_space = true, .others_have_space = true}),
            Readiness::kDiskSpace);
  EXPECT_EQ(readiness_with({.lacks_space = true}), Readiness::kReady);
  EXPECT_EQ(readiness_with({.others_have_space = true}), Readiness::kReady);
}

TEST_F(NodeOperationsTest, names_an_old_copy_as_the_reason_until_the_node_has_caught_up) {
  EXPECT_EQ(readiness_with({.shards = Readiness::kLeaders, .is_old_copy = true}),
            Readiness::kOldCopy);
  EXPECT_EQ(readiness_with({.is_old_copy = true}), Readiness::kReady);
}

TEST_F(NodeOperationsTest, names_the_copying_of_replicas_even_if_the_store_was_an_old_copy) {
  EXPECT_EQ(readiness_with({.shards = Readiness::kCopying}), Readiness::kCopying);
  EXPECT_EQ(readiness_with({.shards = Readiness::kCopying, .is_old_copy = true}),
            Readiness::kCopying);
}

TEST_F(NodeOperationsTest, names_the_build) {
  EXPECT_EQ(operations_.version().version, os::kVersion);
  EXPECT_FALSE(operations_.version().revision.empty());
  EXPECT_FALSE(operations_.version().build.empty());
}

}  // namespace
}  // namespace godwit::node
