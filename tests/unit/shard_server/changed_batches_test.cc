// These tests corrupt the bytes of peer batches. A node performs or ignores the parts that it can
// read, and no replica stops. A leader that lies about a lane can halt that lane, but only until
// the next start of its process.
#include <gtest/gtest.h>

#include <random>
#include <set>

#include "tests/testkit/server_cluster.h"

namespace godwit::shard_server {
namespace {

constexpr ThreadIndex kThread{0};
constexpr std::uint32_t kClients = 4;

// These clients connect to every node and send any request in any order.
class Clients {
 public:
  Clients(ServerCluster& cluster, std::uint64_t seed) : cluster_(cluster), random_(seed) {}

  void hear(const records::Answer& answer) {
    if (const auto* done = std::get_if<Done>(&answer)) {
      done_.insert(done->token.value());
    } else if (const auto* told = std::get_if<Told>(&answer)) {
      if (const auto* opened = std::get_if<records::Opened>(&told->event)) {
        owned_ = {opened->owner.session, opened->owner.epoch};
      }
    }
  }

  void speak() {
    const ShardId shard(static_cast<std::uint16_t>(random_() % kShards));
    ShardServer& server = cluster_.server(random_() % kNodes);
    const mqtt::PacketId id(static_cast<std::uint16_t>(1 + random_() % 3));
    switch (random_() % 8) {
      case 0:
        return ask(server, shard, open());
      case 1:
        return ask(server, shard,
                   records::Subscribe{owned_, {{"t", {.qos = mqtt::Qos::kExactlyOnce}}}});
      case 2:
        return ask(server, shard, records::Unsubscribe{owned_, {"t"}});
      case 3:
        return ask(server, shard, records::Acks{owned_, {{records::AckKind::kPuback, id}}});
      case 4:
        return ask(
            server, shard,
            records::Qos2Receive{
                owned_, id, make_record("t", "x", mqtt::Qos::kExactlyOnce), {.shards = {shard}}});
      case 5:
        return ask(server, shard, records::Qos2Release{owned_, id});
      default:
        mail_publish(server, {kThread, shard, Token(++tokens_),
                              make_record("t", "x", mqtt::Qos::kAtLeastOnce)});
    }
  }
  // Returns true if every shard answers a request from every node.
  bool are_served() {
    std::set<std::uint64_t> asked;
    for (std::size_t node = 0; node < kNodes; ++node) {
      for (std::uint16_t shard = 0; shard < kShards; ++shard) {
        asked.insert(tokens_ + 1);
        mail_publish(cluster_.server(node), {kThread, ShardId(shard), Token(++tokens_),
                                             make_record("t", "last", mqtt::Qos::kAtLeastOnce)});
      }
    }
    return cluster_.until(
        [&] { return std::includes(done_.begin(), done_.end(), asked.begin(), asked.end()); });
  }

 private:
  records::Open open() {
    const std::uint32_t client = random_() % kClients;
    return {.client_id = "client-" + std::to_string(client),
            .client_hash = client,
            .connection = connection_number(kThread, ++connections_),
            .expiry_interval_seconds = 1'000,
            .receive_maximum = 3,
            .queue_messages_max = 50,
            .queue_bytes_max = 100'000};
  }
  void ask(ShardServer& server, ShardId shard, records::Command command) {
    server.request({kThread, shard, Token(++tokens_), std::move(command)});
  }

  ServerCluster& cluster_;
  std::mt19937_64 random_;
  std::uint64_t tokens_ = 0;
  std::uint64_t connections_ = 0;
  records::Owned owned_;
  std::set<std::uint64_t> done_;
};

TEST(ChangedPeerBatches, stop_nobody) {
  constexpr std::uint64_t kSeeds = 60;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    Clients* clients = nullptr;
    ServerCluster cluster(seed, {}, [&](const records::Answer& answer) { clients->hear(answer); });
    Clients all(cluster, seed);
    clients = &all;
    ASSERT_TRUE(cluster.until([&] { return cluster.agree(); }));
    cluster.set_faults({.peer_batches_changed = 25});
    for (int round = 0; round < 300; ++round) {
      all.speak();
      all.speak();
      cluster.round();
    }
    cluster.set_faults({});
    for (std::size_t node = 0; node < kNodes; ++node) {
      cluster.crash(node, 0);
      cluster.start(node);
      ASSERT_TRUE(cluster.until([&] { return cluster.agree(); }))
          << "seed " << seed << ": " << cluster.problem();
    }
    EXPECT_TRUE(all.are_served()) << "seed " << seed << ": " << cluster.problem();
    EXPECT_EQ(cluster.problem(), "") << "seed " << seed;
  }
}

}  // namespace
}  // namespace godwit::shard_server
