#include "broker/shard_server/client/lane.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "broker/records/message_record.h"

namespace godwit::shard_server {
namespace {

using records::LaneSequence;
using testing::ElementsAre;

class LaneTest : public testing::Test {
 protected:
  void add(std::uint64_t token, const std::string& record) {
    lane_.add({ThreadIndex(0), ShardId(0), Token(token), record}, now_);
  }
  std::optional<records::PublishBatch> next_batch(std::size_t bytes_max) {
    return lane_.next_batch(bytes_max, now_);
  }
  std::vector<std::uint64_t> taken(std::uint64_t last) {
    Answers answers;
    lane_.taken(LaneSequence(last), answers);
    std::vector<std::uint64_t> tokens;
    for (const Answers::One& one : answers.all) {
      tokens.push_back(std::get<Done>(one.answer).token.value());
    }
    return tokens;
  }

  bool rewind(LaneSequence expected) {
    Answers answers;
    const bool is_lost = lane_.rewind(expected, answers);
    refused_ = answers.all.size();
    return is_lost;
  }

  std::size_t refused_ = 0;
  std::size_t receivers_ = 1;
  Lane lane_{{}, [this](std::string_view /*record*/) { return receivers_; }};
  Instant now_;
};

TEST_F(LaneTest, numbers_messages_in_order) {
  add(7, "a");
  add(8, "b");
  const auto batch = next_batch(100);
  ASSERT_TRUE(batch);
  EXPECT_EQ(batch->first, LaneSequence(1));
  EXPECT_EQ(batch->messages, "ab");
  EXPECT_FALSE(next_batch(100));
  EXPECT_THAT(taken(1), ElementsAre(7));
  add(9, "c");
  EXPECT_EQ(next_batch(100)->first, LaneSequence(3));
  EXPECT_THAT(taken(3), ElementsAre(8, 9));
  EXPECT_EQ(lane_.bytes(), 0);
}

// P-22: the publishers were disconnected and may have resent these messages elsewhere.
TEST_F(LaneTest, fills_the_places_of_what_is_given_up) {
  const auto record = [](std::string_view payload, std::uint64_t publisher) {
    Bytes bytes;
    records::append_record(bytes, {.topic = mqtt::TopicName::from_checked("t"),
                                   .payload = as_bytes(payload),
                                   .publisher = publisher});
    return std::string(as_text(bytes));
  };
  add(7, record("theirs", 1));
  add(8, record("another's", 2));
  ASSERT_TRUE(next_batch(1));
  Answers answers;
  lane_.give_up(
      [](ThreadIndex from, const records::MessageRecord& message) {
        return from == ThreadIndex(0) && message.publisher == 1;
      },
      answers);
  ASSERT_EQ(answers.all.size(), 1U);
  EXPECT_EQ(std::get<Refused>(answers.all[0].answer).token, Token(7));
  lane_.rewind();
  const auto batch = next_batch(1'000);
  BigEndianReader reader(as_bytes(batch->messages));
  EXPECT_EQ(records::take_record(reader).value().qos, mqtt::Qos::kAtMostOnce);
  EXPECT_EQ(as_text(records::take_record(reader).value().payload), "another's");
  EXPECT_THAT(taken(2), ElementsAre(0, 8));
  EXPECT_EQ(lane_.bytes(), 0U);
}

// A late reply reports the gap only once. A shard that was recovered with a loss always reports it.
TEST_F(LaneTest, is_given_up_when_the_shard_lacks_what_it_had_taken) {
  for (std::uint64_t token = 1; token <= 3; ++token) {
    add(token, "a");
  }
  EXPECT_THAT(taken(2), ElementsAre(1, 2));
  EXPECT_FALSE(rewind(LaneSequence(2)));
  EXPECT_EQ(next_batch(100)->first, LaneSequence(3));
  EXPECT_FALSE(rewind(LaneSequence(2)));
  EXPECT_FALSE(lane_.is_lost());
  EXPECT_TRUE(rewind(LaneSequence(2)));
  EXPECT_TRUE(lane_.is_lost());
  EXPECT_EQ(refused_, 1U);
  EXPECT_FALSE(next_batch(100));
  EXPECT_EQ(lane_.bytes(), 0U);
  EXPECT_FALSE(rewind(LaneSequence(2)));
}

TEST_F(LaneTest, cuts_batches_by_their_bytes_but_sends_one) {
  add(1, "aaaa");
  add(2, "bb");
  add(3, "cc");
  EXPECT_EQ(next_batch(3)->messages, "aaaa");
  EXPECT_EQ(next_batch(4)->messages, "bbcc");
}

TEST_F(LaneTest, sends_the_same_again_from_where_it_is_expected) {
  add(1, "a");
  add(2, "b");
  add(3, "c");
  static_cast<void>(next_batch(100));
  EXPECT_FALSE(rewind(LaneSequence(2)));
  const auto batch = next_batch(100);
  EXPECT_EQ(batch->first, LaneSequence(2));
  EXPECT_EQ(batch->messages, "bc");
  lane_.rewind();
  EXPECT_EQ(next_batch(100)->messages, "abc");
}

TEST_F(LaneTest, minds_no_expectation_of_what_is_answered) {
  add(1, "a");
  static_cast<void>(next_batch(100));
  static_cast<void>(taken(1));
  add(2, "b");
  EXPECT_FALSE(rewind(LaneSequence(1)));
  EXPECT_EQ(next_batch(100)->first, LaneSequence(2));
}

// P-14: the wait for a slow disk shortens the lifetime of a message.
TEST_F(LaneTest, takes_from_lifetimes_what_has_passed) {
  Bytes record;
  records::append_record(
      record, {.topic = mqtt::TopicName::from_checked("a"), .lifetime = std::chrono::seconds(10)});
  add(1, std::string(as_text(record)));
  now_ += std::chrono::milliseconds(3'500);
  const auto lifetime = [&] {
    const auto batch = next_batch(100);
    BigEndianReader reader(as_bytes(batch->messages));
    return *records::take_record(reader)->lifetime;
  };
  EXPECT_EQ(lifetime(), std::chrono::seconds(7));
  // A resend does not subtract the same time twice.
  now_ += std::chrono::seconds(1);
  lane_.rewind();
  EXPECT_EQ(lifetime(), std::chrono::seconds(6));
}

TEST_F(LaneTest, puts_fewer_messages_into_a_batch_the_more_sessions_get_them) {
  receivers_ = Lane::kBatchCopiesMax / 10;
  for (std::uint64_t token = 1; token <= 25; ++token) {
    add(token, "m");
  }
  EXPECT_EQ(next_batch(100)->messages.size(), 10U);
  receivers_ = 2 * Lane::kBatchCopiesMax;
  EXPECT_EQ(next_batch(100)->messages.size(), 1U);
}

// P-27. The tokens are also the numbers of the connections.
class LaneCutoffs : public LaneTest {
 protected:
  Publish of_client(std::uint64_t token, std::uint64_t epoch, ShardId home = ShardId(1)) const {
    return {.token = Token(token),
            .record = records::shared_record(message_),
            .author = {home, false, records::Epoch(epoch), records::ConnectionNumber(token)}};
  }
  std::vector<std::string> cut_off() {
    Answers answers;
    lane_.cut_off({records::Cutoff{NodeId(1), ShardId(1), records::Epoch(10)}}, answers);
    std::vector<std::string> said;
    for (const Answers::One& one : answers.all) {
      if (const auto* cut = std::get_if<records::CutOff>(&one.answer)) {
        said.push_back("close " + std::to_string(cut->connection.value()));
      } else if (const auto* refused = std::get_if<Refused>(&one.answer)) {
        said.push_back("refused " + std::to_string(refused->token.value()));
      } else {
        said.push_back("done " + std::to_string(std::get<Done>(one.answer).token.value()));
      }
    }
    return said;
  }

  const records::MessageRecord message_{.topic = mqtt::TopicName::from_checked("t")};
  const std::string whole_{records::shared_record(message_).view()};
};

TEST_F(LaneCutoffs, refuse_what_they_cover_and_resend_the_rest_with_their_sum) {
  lane_.add(of_client(1, 9), now_);
  lane_.add(of_client(2, 10), now_);
  lane_.add(of_client(3, 9, ShardId(2)), now_);
  lane_.add(of_client(4, 0), now_);  // It has no author.
  EXPECT_EQ(next_batch(1000).value().cutoffs_sum, 0U);
  EXPECT_THAT(cut_off(), ElementsAre("close 1", "refused 1"));
  const records::PublishBatch again = next_batch(1000).value();
  const std::string nothing(records::shared_record({.qos = mqtt::Qos::kAtMostOnce}));
  EXPECT_EQ(again.first, LaneSequence(1));
  EXPECT_EQ(again.cutoffs_sum, 10U);
  EXPECT_EQ(again.messages, nothing + whole_ + whole_ + whole_);
  EXPECT_TRUE(cut_off().empty());
  EXPECT_FALSE(lane_.has_unsent());
  EXPECT_THAT(taken(4), ElementsAre(0U, 2U, 3U, 4U));
}

TEST_F(LaneCutoffs, keep_a_publish_with_an_early_puback) {
  Publish early = of_client(1, 9);
  early.is_acknowledged = true;
  lane_.add(std::move(early), now_);
  EXPECT_THAT(cut_off(), ElementsAre("close 1", "done 1"));
  EXPECT_EQ(next_batch(1000).value().messages, whole_);
}

TEST_F(LaneCutoffs, shut_out_later_publishes_of_the_same_connections) {
  cut_off();
  Answers answers;
  EXPECT_TRUE(lane_.shuts_out(of_client(1, 9), answers));
  EXPECT_FALSE(lane_.shuts_out(of_client(2, 10), answers));
}

}  // namespace
}  // namespace godwit::shard_server
