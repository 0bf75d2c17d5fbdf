// In these scenarios, the session of an Idempotency-Key publishes to a shard at another node.
#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

class HttpKeys : public Scenario {
 protected:
  HttpKeys() {
    const std::string id = "$http//key." + std::string(32, '0');
    from_ = leader_of(static_cast<std::uint16_t>(session::hash_of({3, 4}, TenantId(), id) %
                                                 shard_server::kShards));
    std::uint16_t shard = 0;
    while (leader_of(shard) == from_) {
      ++shard;
    }
    const std::size_t to = leader_of(shard);
    const std::size_t third = shard_server::kNodes - from_ - to;
    reader_ = &subscriber(third, shard, "t");
    key_ = &cluster_.connect(third, id, persistent_v5());
    cluster_.hold(from_, to);
    cluster_.send(*key_, make_publish("t", "x", mqtt::Qos::kExactlyOnce, 1));
    EXPECT_FALSE(reader_->has_packets());
    EXPECT_FALSE(key_->has_packets());
  }

  void expect_one_answer_and_one_message() {
    EXPECT_TRUE(is_accepted(*key_));
    EXPECT_FALSE(key_->has_packets());
    EXPECT_EQ(received(*reader_).size(), 1U);
  }

  std::size_t from_ = 0;
  TestClient* reader_ = nullptr;
  TestClient* key_ = nullptr;
};

TEST_F(HttpKeys, are_answered_when_the_message_is_in_its_queues) {
  cluster_.mend();
  pass(1);
  expect_one_answer_and_one_message();
}

TEST_F(HttpKeys, are_answered_by_the_next_leader) {
  cluster_.kill(from_);
  pass(10);
  expect_one_answer_and_one_message();
}

}  // namespace
}  // namespace godwit::testkit
