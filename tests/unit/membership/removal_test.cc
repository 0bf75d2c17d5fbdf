#include "cluster/membership/removal.h"

#include <gtest/gtest.h>

#include <set>

#include "cluster/membership/plan.h"
#include "tests/unit/membership/values.h"

namespace godwit::membership {
namespace {

using Reason = RemovalRefusal::Reason;

class Removals : public testing::Test {
 protected:
  void know(const State& state) {
    state_ = state;
    peers_ = members(state);
  }
  [[nodiscard]] Decision decide() const { return plan(state_, peers_, kShape); }
  [[nodiscard]] std::optional<RemovalRefusal> refusal(std::uint64_t node,
                                                      bool to_one = false) const {
    return judge({NodeId(node), to_one}, state_, peers_);
  }

  State state_ = plan(with_added(kFourth), members(with_added(kFourth)), kShape).next.value();
  Peers peers_ = members(state_);
};

TEST_F(Removals, move_the_votes_and_drop_the_node_when_it_has_stopped_and_all_is_settled) {
  peers_[kFirst].report.removal = {NodeId(2)};
  know(decide().next.value());
  EXPECT_FALSE(may_stop_for_good(state_, peers_, state_.nodes[1]));
  know(decide().next.value());
  EXPECT_TRUE(may_stop_for_good(state_, peers_, state_.nodes[1]));
  EXPECT_FALSE(decide().next) << "the node still has clients";

  peers_[kThird].report.unsettled = peers_[kFourth].report.unsettled = {raft::GroupId(1)};
  EXPECT_FALSE(may_stop_for_good(state_, peers_, state_.nodes[1]));
  peers_[kSecond] = {};
  EXPECT_FALSE(decide().next);
  peers_[kThird].report.unsettled.clear();
  const State last = decide().next.value();
  EXPECT_EQ(last.find(kSecond), nullptr);
  EXPECT_EQ(decode_state(encode(last), kShape), last);
}

TEST_F(Removals, wait_for_a_node_that_has_yet_to_learn_of_its_admission) {
  know(with_added(kFourth));
  state_.nodes[3].is_retiring = true;
  peers_[kFourth] = applicant(14);
  EXPECT_FALSE(decide().next) << "the next state would admit it again";

  peers_[kFourth] = {};
  EXPECT_EQ(decide().next.value().find(kFourth), nullptr);
}

TEST_F(Removals, say_which_node_they_wait_for) {
  state_.nodes[1].is_retiring = true;
  peers_[kFourth] = {};
  while (const auto next = decide().next) {
    know(*next);
    peers_[kFourth] = {};
  }
  EXPECT_EQ(decide().wait, (Wait{Obstacle::kSilent, kFourth}));
}

TEST_F(Removals, are_refused_while_a_node_that_is_needed_cannot_take_votes) {
  peers_[kThird].report.lacks_space = true;
  EXPECT_EQ(refusal(2), (RemovalRefusal{Reason::kLacksSpace, kThird}));
  peers_[kThird].report.replicas[0] = Condition::kLearns;
  EXPECT_EQ(refusal(2), (RemovalRefusal{Reason::kIncomplete, kThird}));
  peers_[kThird] = {};
  EXPECT_EQ(refusal(2), (RemovalRefusal{Reason::kDown, kThird}));
  EXPECT_EQ(refusal(3), std::nullopt);
}

TEST_F(Removals, happen_one_at_a_time) {
  state_.nodes[1].is_retiring = true;
  EXPECT_EQ(refusal(3, true), (RemovalRefusal{Reason::kBusy, kSecond}));
  EXPECT_EQ(refusal(2), std::nullopt);
  EXPECT_EQ(refusal(9).value().reason, Reason::kNoMember);
}

TEST_F(Removals, leave_three_nodes_unless_told_otherwise_and_always_a_seed) {
  know(founded());
  EXPECT_EQ(refusal(3), (RemovalRefusal{Reason::kTooFew, kThird}));
  EXPECT_EQ(refusal(3, true), std::nullopt);
  know(first_state({1, disk(1)}, Place(1), kShape));
  EXPECT_EQ(refusal(1, true).value().reason, Reason::kLastNode);
  know(with_added(kFourth, state_));
  EXPECT_EQ(refusal(1, true).value().reason, Reason::kLastSeed);
}

TEST(RemovalRefusals, have_distinct_names_and_advice_that_begins_with_the_address) {
  std::set<std::string_view> names;
  for (std::size_t number = 0; number < RemovalRefusal::kReasons; ++number) {
    const RemovalRefusal refusal{static_cast<Reason>(number), kSecond};
    EXPECT_TRUE(names.insert(name_of(refusal.reason)).second);
    EXPECT_TRUE(describe(refusal).starts_with("b:1 "));
  }
}

}  // namespace
}  // namespace godwit::membership
