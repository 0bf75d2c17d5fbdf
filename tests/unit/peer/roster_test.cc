#include "cluster/peer/security/roster.h"

#include <gtest/gtest.h>

namespace godwit::peer {
namespace {

Identity node(std::uint64_t number, std::uint8_t process) {
  Identity identity{.node = NodeId(number),
                    .versions = {2, kMembershipVersion},
                    .address = "node-" + std::to_string(number) + ":7000"};
  identity.process.back() = std::byte{process};
  return identity;
}

Identity without_meta_group(Identity identity) {
  identity.versions.max = kMembershipVersion - 1;
  return identity;
}

Roster::Accepted as_member(std::uint64_t number, std::uint32_t version = kMembershipVersion) {
  return {NodeId(number), version};
}

// Returns how the node at the address of the node `number` is accepted if it is not that node.
Roster::Accepted as_guest(std::uint64_t number) {
  return {guest_at(node(number, 1).address), kMembershipVersion};
}

class RosterTest : public testing::Test {
 protected:
  RosterTest() { roster_.expect(members_); }

  // The disk of the third node is not known.
  Members members_{.self = NodeId(1),
                   .all = {{"node-1:7000", NodeId(1), Id()},
                           {"node-2:7000", NodeId(2), Id()},
                           {"node-3:7000", NodeId(3), std::nullopt}}};
  Roster roster_{node(1, 1)};
};

TEST_F(RosterTest, lets_in_who_is_expected) {
  EXPECT_EQ(roster_.judge(node(2, 1), {}), as_member(2));
}

TEST_F(RosterTest, speaks_the_highest_level_that_both_can) {
  Identity other = node(2, 1);
  other.versions = {1, 2};
  EXPECT_EQ(roster_.judge(other, {}), as_member(2, 2));
  other.versions = {3, 9};
  EXPECT_EQ(roster_.judge(other, {}), as_member(2, 4));
  other.versions = {1, 1};
  EXPECT_EQ(roster_.judge(other, {}), fail(Refusal::kWrongVersion));
  other.versions = {5, 9};
  EXPECT_EQ(roster_.judge(other, {}), fail(Refusal::kWrongVersion));
}

TEST_F(RosterTest, says_the_id_and_the_lowest_level_that_it_was_given_last) {
  members_.self = NodeId(4);
  members_.version_min = kMembershipVersion;
  roster_.expect(members_);
  EXPECT_EQ(roster_.self().node, NodeId(4));
  EXPECT_EQ(roster_.self().versions.min, kMembershipVersion);
  EXPECT_EQ(roster_.judge(without_meta_group(node(2, 1)), {}), fail(Refusal::kWrongVersion));
  members_.version_min = 1;
  roster_.expect(members_);
  EXPECT_EQ(roster_.self().versions, node(1, 1).versions);
}

TEST_F(RosterTest, refuses_another_cluster_and_takes_a_stranger_for_a_guest) {
  Identity other = node(2, 1);
  other.cluster.back() = std::byte{1};
  EXPECT_EQ(roster_.judge(other, {}), fail(Refusal::kWrongCluster));
  EXPECT_EQ(roster_.judge(without_meta_group(node(4, 1)), {}), fail(Refusal::kWrongAddress));
  EXPECT_EQ(roster_.judge(node(4, 1), {}), as_guest(4));
  EXPECT_NE(as_guest(4), as_guest(5));
  EXPECT_EQ(roster_.judge(node(4, 1), std::vector<std::string>{"node-2"}),
            fail(Refusal::kWrongCertificate));
}

TEST_F(RosterTest, asks_for_the_name_in_the_certificate) {
  using Names = std::vector<std::string>;
  EXPECT_EQ(roster_.judge(node(2, 1), Names{"localhost", "node-2"}), as_member(2));
  EXPECT_EQ(roster_.judge(node(2, 1), Names{"Node-2"}), as_member(2));
  EXPECT_EQ(roster_.judge(node(2, 1), Names{"node-3"}), fail(Refusal::kWrongCertificate));
  EXPECT_EQ(roster_.judge(node(2, 1), Names{}), fail(Refusal::kWrongCertificate));
  Identity guest = node(2, 1);
  guest.node = NodeId();
  EXPECT_EQ(roster_.judge(guest, Names{"node-3"}), fail(Refusal::kWrongCertificate));
}

TEST_F(RosterTest, refuses_a_second_process_until_the_first_has_left) {
  roster_.enter(node(2, 1));
  roster_.enter(node(2, 1));
  EXPECT_EQ(roster_.judge(node(2, 1), {}), as_member(2));
  Identity applicant = node(2, 3);
  applicant.node = NodeId();
  EXPECT_EQ(roster_.judge(applicant, {}), fail(Refusal::kNodeTwice));
  EXPECT_EQ(roster_.judge(node(2, 2), {}), fail(Refusal::kNodeTwice));
  roster_.leave(node(2, 1));
  EXPECT_EQ(roster_.judge(node(2, 2), {}), fail(Refusal::kNodeTwice));
  roster_.leave(node(2, 1));
  EXPECT_EQ(roster_.judge(node(2, 2), {}), as_member(2));
}

// P-13: such a node has forgotten what it acknowledged.
TEST_F(RosterTest, takes_a_node_that_has_another_disk_for_no_member) {
  Identity wiped = node(2, 2);
  wiped.disk.back() = std::byte{1};
  EXPECT_EQ(roster_.judge(without_meta_group(wiped), {}), fail(Refusal::kOtherDisk));
  EXPECT_EQ(roster_.judge(wiped, {}), as_guest(2));
}

TEST_F(RosterTest, accepts_any_disk_of_a_member_whose_disk_is_not_known) {
  Identity third = node(3, 1);
  third.disk.back() = std::byte{1};
  EXPECT_EQ(roster_.judge(third, {}), as_member(3));
}

// A known address and a certificate make no member. Otherwise a node could bring in an id that the
// cluster has never given, or the id of another node, and its frames would count.
TEST_F(RosterTest, takes_no_other_id_at_a_known_address_for_a_member) {
  for (const NodeId id : {NodeId(), NodeId(1), NodeId(2), NodeId(4), kFirstGuest}) {
    Identity other = node(3, 1);
    other.node = id;
    EXPECT_EQ(roster_.judge(without_meta_group(other), {}), fail(Refusal::kUnknownNode));
    EXPECT_EQ(roster_.judge(other, {}), as_guest(3));
  }
}

TEST_F(RosterTest, of_an_applicant_has_only_guests) {
  members_.all[1].node = NodeId();
  roster_.expect(members_);
  Identity other = node(2, 1);
  EXPECT_EQ(roster_.judge(other, {}), as_guest(2));
  other.node = NodeId();
  EXPECT_EQ(roster_.judge(other, {}), as_guest(2));
}

TEST_F(RosterTest, refuses_who_has_the_address_of_this_node) {
  EXPECT_EQ(roster_.judge(node(1, 2), {}), fail(Refusal::kNodeTwice));
}

TEST(Refusals, are_found_by_their_names_and_have_advice) {
  for (std::size_t number = 0; number < kRefusals; ++number) {
    const auto refusal = static_cast<Refusal>(number);
    EXPECT_EQ(refusal_named(name_of(refusal)), refusal);
    EXPECT_FALSE(advice_on(refusal).empty());
  }
  EXPECT_EQ(name_of(Refusal::kUnknownNode), "unknown_node");
  EXPECT_EQ(refusal_named(""), std::nullopt);
}

}  // namespace
}  // namespace godwit::peer
