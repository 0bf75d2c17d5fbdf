// These tests check when a session is told that its subscription is known everywhere.
#include <gtest/gtest.h>

#include <optional>
#include <vector>

#include "tests/testkit/server_cluster.h"
#include "tests/unit/shard_server/values.h"

namespace godwit::shard_server {
namespace {

constexpr ShardId kOfSession{0};
constexpr ShardId kOfGroup{1};

class SubscriptionsTest : public testing::Test {
 protected:
  void hear(const records::Answer& answer) {
    if (const auto* done = std::get_if<records::Done>(&answer)) {
      done_.push_back(done->token);
    } else if (const auto* told = std::get_if<records::Told>(&answer)) {
      if (const auto* opened = std::get_if<records::Opened>(&told->event)) {
        owned_ = {opened->owner.session, opened->owner.epoch};
      }
    }
  }
  void ask(std::uint64_t token, records::Command command) {
    cluster_.server(0).request(
        {ThreadIndex(0), kOfSession, records::Token(token), std::move(command)});
  }

  std::vector<records::Token> done_;
  std::optional<records::Owned> owned_;
  ServerCluster cluster_{1, {}, [this](const records::Answer& answer) { hear(answer); }};
};

// Unanswered requests are resent to the next leader. A SUBSCRIBE that was resent alone would undo
// the UNSUBSCRIBE after it.
TEST_F(SubscriptionsTest, are_known_in_their_order) {
  cluster_.rounds(kRoundsOfTenSeconds);
  ask(1, records::Open{.client_id = "a",
                       .connection = records::ConnectionNumber(1),
                       .expiry_interval_seconds = 60,
                       .receive_maximum = 1});
  ASSERT_TRUE(cluster_.until([&] { return owned_.has_value(); }));
  // The group's shard does not learn of the new member.
  const auto leader = cluster_.leader(kOfGroup);
  ASSERT_TRUE(leader);
  ASSERT_NE(leader, cluster_.leader(kOfSession));
  cluster_.hang_disk(*leader, true);
  const std::string filter = "$share/g/t";
  ask(2, records::Subscribe{*owned_,
                            {{filter,
                              {.qos = mqtt::Qos::kAtLeastOnce,
                               .group = records::GroupPlace{records::GroupId(7), kOfGroup, {}}}}}});
  ask(3, records::Unsubscribe{*owned_, {filter}});
  cluster_.rounds(50);
  EXPECT_EQ(done_.size(), 1U);
  cluster_.hang_disk(*leader, false);
  ASSERT_TRUE(cluster_.until([&] { return done_.size() == 3; }));
  EXPECT_EQ(done_[1], records::Token(2));
}

}  // namespace
}  // namespace godwit::shard_server
