#include "broker/shard_server/transport/calls.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster/peer/wire/hello.h"

namespace godwit::transport {
namespace {

using testing::ElementsAre;

constexpr NodeId kAsker(1);
constexpr NodeId kOther(2);

// The other node answers when a test tells it to.
class CallsTest : public testing::Test {
 protected:
  CallsTest() {
    asker_.up(kOther, peer::kAdministrationVersion);
    other_.set_handler([this](const std::string& /*question*/, Calls::Reply reply) {
      open_.push_back(std::move(reply));
    });
  }
  void ask() {
    asker_.call(kOther, "?", [this](const std::optional<std::string>& answer) {
      answers_.push_back(answer.value_or("none"));
    });
  }

  NodeId sender_ = kOther;
  Calls asker_{[this](NodeId /*to*/, ByteView body) { return other_.receive(kAsker, body); }, 0};
  Calls other_{[this](NodeId /*to*/, ByteView body) { return asker_.receive(sender_, body); }, 0};
  std::vector<Calls::Reply> open_;
  std::vector<std::string> answers_;
};

TEST_F(CallsTest, a_call_ends_once_and_only_by_the_node_that_was_asked) {
  ask();
  sender_ = NodeId(3);
  open_[0]("foreign");
  sender_ = kOther;
  open_[0]("first");
  open_[0]("second");
  EXPECT_THAT(answers_, ElementsAre("first"));
}

TEST_F(CallsTest, a_lost_stream_an_earlier_version_and_a_long_answer_give_nothing) {
  ask();
  open_[0](std::string(Calls::kTextBytesMax + 1, 'x'));
  ask();
  asker_.down(kOther);
  ask();
  asker_.up(kOther, peer::kAdministrationVersion - 1);
  ask();
  EXPECT_THAT(answers_, ElementsAre("none", "none", "none", "none"));
  EXPECT_EQ(open_.size(), 2);
}

TEST_F(CallsTest, one_call_too_many_ends_the_oldest) {
  for (std::size_t count = 0; count <= Calls::kOpenMax; ++count) {
    ask();
  }
  open_[0]("late");
  open_[1]("in time");
  EXPECT_THAT(answers_, ElementsAre("none", "in time"));
}

TEST_F(CallsTest, a_short_frame_or_an_unknown_kind_is_malformed) {
  EXPECT_FALSE(asker_.receive(kOther, Bytes(8, std::byte{1})));
  EXPECT_FALSE(asker_.receive(kOther, Bytes(9, std::byte{4})));
}

}  // namespace
}  // namespace godwit::transport
