// These tests check the streams between real nodes while ids and members change.
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "tests/unit/peer/test_node.h"

namespace godwit::peer::test {
namespace {

Settings with_meta_group(std::uint64_t number) {
  Settings settings = settings_of(number);
  settings.self.versions = {};
  return settings;
}

NodeId as_guest(const TestNode& node) { return guest_at(node.address()); }

// The member has the id 1. It knows the node 3 at the address of the applicant, which has no id.
class Guests : public testing::Test {
 protected:
  Guests() {
    member_.connect({{applicant_.address(), NodeId(3), std::nullopt}});
    applicant_.connect({{member_.address(), NodeId(), std::nullopt}});
    member_.wait_for_peer(as_guest(applicant_));
    applicant_.wait_for_peer(as_guest(member_));
  }

  // Returns the id under which `receiver` gets what `sender` sends to `to`. Streams that begin anew
  // may lose a few sends.
  static NodeId arrives_as(TestNode& sender, NodeId to, TestNode& receiver) {
    for (int attempt = 0; attempt < 1'000 && !HasFailure(); ++attempt) {
      sender.wait_for_peer(to);
      if (sender.wait_for_outcome(sender.send(to, StreamKind::kStatus, "x")) ==
          Outcome::kDelivered) {
        return receiver.messages().back().from;
      }
    }
    return {};
  }

  TestNode member_{with_meta_group(1)};
  TestNode applicant_{with_meta_group(0)};
};

TEST_F(Guests, exchange_frames_under_the_id_of_a_guest_and_count_as_no_peer) {
  EXPECT_EQ(arrives_as(applicant_, as_guest(member_), member_), as_guest(applicant_));
  EXPECT_EQ(arrives_as(member_, as_guest(applicant_), applicant_), as_guest(member_));
  EXPECT_EQ(member_.wait_for_outcome(member_.send(NodeId(3), StreamKind::kRaft, "x")),
            Outcome::kNotConnected);
  EXPECT_EQ(member_.metric("godwit_peers_up"), 0);
}

TEST_F(Guests, become_members_on_both_sides_without_a_restart) {
  const std::vector<Members::One> all{member_.member(),
                                      {applicant_.address(), NodeId(4), applicant_.member().disk}};
  member_.connect(all);
  applicant_.connect_as({.self = NodeId(4), .all = all});
  member_.wait_for_peer(NodeId(4));
  applicant_.wait_for_peer(member_.id());
  EXPECT_EQ(arrives_as(applicant_, member_.id(), member_), NodeId(4));
  EXPECT_EQ(arrives_as(member_, NodeId(4), applicant_), member_.id());
  EXPECT_EQ(member_.metric("godwit_peers_up"), 1);
  EXPECT_EQ(member_.processes(NodeId(4)).back(), member_.processes(as_guest(applicant_)).front());
}

TEST_F(Guests, stay_guests_under_a_new_id_until_the_other_node_knows_that_id) {
  applicant_.connect_as({.self = NodeId(4), .all = {member_.member()}});
  EXPECT_EQ(arrives_as(applicant_, member_.id(), member_), as_guest(applicant_));

  member_.connect({{applicant_.address(), NodeId(4), std::nullopt}});
  member_.wait_for_peer(NodeId(4));
  EXPECT_EQ(arrives_as(applicant_, member_.id(), member_), NodeId(4));
}

// P-13: the streams of a node that was replaced must not outlast its membership.
TEST(FormerMember, becomes_a_guest_while_its_streams_are_open) {
  TestNode one(with_meta_group(1));
  TestNode two(with_meta_group(2));
  introduce({&one, &two});
  one.connect({{two.address(), NodeId(4), std::nullopt}});
  one.wait_for_peer(as_guest(two));
  one.wait_for_peer_gone(two.id());
  for (int attempt = 0; attempt < 1'000 && one.messages().empty(); ++attempt) {
    two.wait_for_peer(one.id());
    static_cast<void>(two.wait_for_outcome(two.send(one.id(), StreamKind::kRaft, "x")));
  }
  EXPECT_EQ(one.messages().at(0).from, as_guest(two));
}

// Otherwise a process that merely claims the name of a member could keep that member out.
TEST(Guest, keeps_no_member_out) {
  TestNode one(with_meta_group(1));
  TestNode two(with_meta_group(2));
  Settings settings = with_meta_group(0);
  settings.self.address = two.address();
  TestNode guest(settings);
  one.connect({two.member()});
  guest.connect({one.member()});
  guest.wait_for_peer(one.id());

  introduce({&one, &two});
  EXPECT_EQ(two.wait_for_outcome(two.send(one.id(), StreamKind::kRaft, "x")), Outcome::kDelivered);
  EXPECT_EQ(one.messages().at(0).from, two.id());
}

TEST(Applicant, learns_that_a_node_of_an_earlier_version_is_in_the_way) {
  TestNode applicant(with_meta_group(0));
  TestNode earlier(settings_of(1));
  earlier.connect({{applicant.address(), NodeId(3), std::nullopt}});
  applicant.connect_as({.version_min = kMembershipVersion, .all = {{earlier.address(), {}, {}}}});
  applicant.wait_for_dial_refused(earlier.address(), Refusal::kWrongVersion);
  EXPECT_TRUE(earlier.processes(NodeId(3)).empty());
}

}  // namespace
}  // namespace godwit::peer::test
