// In these scenarios, a queue makes dead letters before their topics are reserved.
#include "tests/sim/scenarios/scenario.h"

namespace godwit::testkit {
namespace {

class WaitingLetters : public Scenario {
 protected:
  using Flow = records::LetterFlow;

  WaitingLetters()
      : Scenario(
            {},
            {.queue_rules = {{{.client_id = "tiny"}, {.messages_max = 1, .dead_letters = true}}}}) {
    for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
      server(place).proposer().set_letter_flow(Flow::kWait);
    }
    TestClient& tiny = cluster_.connect(other_, "tiny", persistent_v5());
    cluster_.subscribe(tiny, "t", mqtt::Qos::kAtLeastOnce);
    cluster_.send(tiny, mqtt::Disconnect{});
    for (const char* payload : {"1", "2", "3"}) {
      publish(publisher_, "t", payload);
      EXPECT_TRUE(is_accepted(publisher_));
    }
  }

  std::size_t letters_after(std::size_t place, Flow flow) {
    server(place).proposer().set_letter_flow(flow);
    pass(1);
    return reader_.take_publishes().size();
  }

  std::uint16_t shard_ = static_cast<std::uint16_t>(session::hash_of({3, 4}, TenantId(), "tiny") %
                                                    shard_server::kShards);
  std::size_t leader_ = leader_of(shard_);
  std::size_t other_ = (leader_ + 1) % shard_server::kNodes;
  std::size_t third_ = (leader_ + 2) % shard_server::kNodes;
  TestClient& reader_ = subscriber(other_, shard_, "$dead/#");
  TestClient& publisher_ = client(other_, shard_);
};

TEST_F(WaitingLetters, come_once_when_their_leader_publishes) {
  EXPECT_EQ(letters_after(other_, Flow::kPublish), 0U);
  EXPECT_EQ(letters_after(leader_, Flow::kPublish), 2U);
  EXPECT_EQ(letters_after(leader_, Flow::kWait), 0U);
  EXPECT_EQ(letters_after(leader_, Flow::kPublish), 0U);
}

TEST_F(WaitingLetters, outlive_their_leader) {
  cluster_.kill(leader_);
  pass(15);
  EXPECT_FALSE(reader_.has_packets());
  server(third_).proposer().set_letter_flow(Flow::kPublish);
  EXPECT_EQ(letters_after(other_, Flow::kPublish), 2U);
}

TEST_F(WaitingLetters, reach_nobody_if_clients_hold_the_topics) {
  EXPECT_EQ(letters_after(leader_, Flow::kDrop), 0U);
  EXPECT_EQ(server(leader_).shards().replica(ShardId(shard_)).shard().wills().letter_bytes(), 0U);
  EXPECT_EQ(letters_after(leader_, Flow::kPublish), 0U);
}

TEST_F(WaitingLetters, do_not_hold_up_the_will_of_a_client) {
  const std::string id = name_in(shard_);
  cluster_.subscribe(reader_, "w", mqtt::Qos::kAtLeastOnce);
  cluster_.connect(other_, id, {.will = WillSpec{.topic = "w"}});
  cluster_.connect(third_, id, {});
  pass(1);
  EXPECT_EQ(reader_.take_publishes().size(), 1U);
}

}  // namespace
}  // namespace godwit::testkit
