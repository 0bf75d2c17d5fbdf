#include "cluster/peer/security/roster.h"

#include <gtest/gtest.h>

namespace godwit::peer {
namespace {

Identity node(std::uint64_t number, std::uint8_t process) {
  Identity identity{.node = NodeId(number),
                    .features = {2, 3},
                    .address = "node-" + std::to_string(number) + ":7000"};
  identity.process.back() = std::byte{process};
  return identity;
}

class RosterTest : public testing::Test {
 protected:
  RosterTest() { roster_.expect({"node-2:7000", "node-3:7000"}); }

  Roster roster_{node(1, 1)};
};

TEST_F(RosterTest, lets_in_who_is_expected) { EXPECT_EQ(roster_.judge(node(2, 1), {}), 3U); }

TEST_F(RosterTest, speaks_the_highest_level_that_both_can) {
  Identity other = node(2, 1);
  other.features = {1, 2};
  EXPECT_EQ(roster_.judge(other, {}), 2U);
  other.features = {3, 9};
  EXPECT_EQ(roster_.judge(other, {}), 3U);
  other.features = {1, 1};
  EXPECT_EQ(roster_.judge(other, {}), fail(Refusal::kWrongVersion));
  other.features = {4, 9};
  EXPECT_EQ(roster_.judge(other, {}), fail(Refusal::kWrongVersion));
}

TEST_F(RosterTest, refuses_another_cluster_and_strangers) {
  Identity other = node(2, 1);
  other.cluster.back() = std::byte{1};
  EXPECT_EQ(roster_.judge(other, {}), fail(Refusal::kWrongCluster));
  EXPECT_EQ(roster_.judge(node(4, 1), {}), fail(Refusal::kWrongAddress));
}

TEST_F(RosterTest, asks_for_the_name_in_the_certificate) {
  using Names = std::vector<std::string>;
  EXPECT_EQ(roster_.judge(node(2, 1), Names{"localhost", "node-2"}), 3U);
  EXPECT_EQ(roster_.judge(node(2, 1), Names{"Node-2"}), 3U);
  EXPECT_EQ(roster_.judge(node(2, 1), Names{"node-3"}), fail(Refusal::kWrongCertificate));
  EXPECT_EQ(roster_.judge(node(2, 1), Names{}), fail(Refusal::kWrongCertificate));
}

TEST_F(RosterTest, refuses_a_second_process_until_the_first_has_left) {
  roster_.enter(node(2, 1));
  roster_.enter(node(2, 1));
  EXPECT_EQ(roster_.judge(node(2, 1), {}), 3U);
  Identity copy = node(2, 2);
  copy.address = "node-3:7000";
  EXPECT_EQ(roster_.judge(copy, {}), fail(Refusal::kNodeTwice));
  roster_.leave(node(2, 1));
  EXPECT_EQ(roster_.judge(copy, {}), fail(Refusal::kNodeTwice));
  roster_.leave(node(2, 1));
  EXPECT_EQ(roster_.judge(copy, {}), 3U);
}

// P-13: such a node has forgotten what it acknowledged.
TEST_F(RosterTest, refuses_a_node_that_has_another_disk) {
  Identity wiped = node(2, 2);
  wiped.disk.back() = std::byte{1};
  roster_.enter(node(2, 1));
  roster_.leave(node(2, 1));
  EXPECT_EQ(roster_.judge(wiped, {}), fail(Refusal::kOtherDisk));
  Roster earlier(node(1, 1), {{NodeId(2), {}}});
  earlier.expect({"node-2:7000"});
  EXPECT_EQ(earlier.judge(wiped, {}), fail(Refusal::kOtherDisk));
  EXPECT_EQ(earlier.judge(node(2, 1), {}), 3U);
}

TEST_F(RosterTest, refuses_who_says_that_he_is_this_node) {
  Identity copy = node(1, 2);
  copy.address = "node-3:7000";
  EXPECT_EQ(roster_.judge(copy, {}), fail(Refusal::kNodeTwice));
}

}  // namespace
}  // namespace godwit::peer
