// Tests that the clients' messages are recognised, and no others.
#include "tests/checker/message.h"

#include <gtest/gtest.h>

namespace godwit::checker {
namespace {

TEST(Message, names_topics_both_ways) {
  const Topic topic{TopicKind::kShared, 17};
  EXPECT_EQ(text_of(topic), "check/shared/17");
  EXPECT_EQ(topic_of("check/shared/17"), topic);
  EXPECT_EQ(text_of({TopicKind::kLive, kEveryNumber}), "check/live/+");
  for (const char* other : {"", "check/", "check/live", "check/live/", "check/live/1x",
                            "check/live/1/2", "check/lively/1", "check/none/1", "home/live/1"}) {
    EXPECT_EQ(topic_of(other), std::nullopt) << other;
  }
}

TEST(Message, sees_every_bit_that_is_wrong) {
  const Stamp stamp{
      .run = 5, .sequence = 3, .value = 2, .publisher = 1, .topic = {TopicKind::kLive, 4}};
  bench::Buffer payload(payload_bytes(stamp));
  write_payload(payload.data(), stamp);
  EXPECT_FALSE(read_payload(payload, "check/live/4", 5).damage.has_value());
  EXPECT_EQ(read_payload(payload, "check/live/5", 5).damage, Damage::kTopic);
  EXPECT_EQ(read_payload(payload, "check/live/4", 6).damage, Damage::kNoStamp);
  for (std::size_t bit = 0; bit < payload.size() * 8; ++bit) {
    bench::Buffer changed = payload;
    changed[bit / 8] ^= static_cast<std::uint8_t>(1U << (bit % 8));
    EXPECT_EQ(read_payload(changed, "check/live/4", 5).damage, Damage::kChecksum) << bit;
  }
  EXPECT_EQ(read_payload(bench::Bytes(payload).first(20), "check/live/4", 5).damage,
            Damage::kNoStamp);
}

}  // namespace
}  // namespace godwit::checker
