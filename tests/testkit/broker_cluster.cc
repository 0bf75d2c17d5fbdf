#include "tests/testkit/broker_cluster.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "tests/testkit/server_cluster.h"
#include "tests/testkit/shorthand.h"

namespace godwit::testkit {

// This time covers elections, attachments and the first leases.
constexpr Duration kUntilReady = std::chrono::seconds(5);
constexpr Duration kAwaitedMax = std::chrono::seconds(30);

BrokerCluster::BrokerCluster(const WorldOptions& options, const shard_server::ServerLimits& limits,
                             std::uint32_t level)
    : options_(options),
      limits_(limits),
      network_(
          1,
          [this](std::size_t place) {
            return nodes_.at(place) == nullptr ? nullptr : &node(place).shards().server();
          },
          kPlaces) {
  std::vector<NodeId> members;
  for (std::size_t place = 0; place < shard_server::kNodes; ++place) {
    members.push_back(shard_server::node_at(place));
  }
  for (std::size_t place = 0; place < kPlaces; ++place) {
    disks_.at(place).node = shard_server::node_at(place);
    disks_.at(place).members = members;
    if (place < shard_server::kNodes) {
      disks_.at(place).serial = level == membership::kNewestLevel ? 1 : 0;
      start(place);
    }
  }
  pass(kUntilReady);
  if (level > membership::kChangesLevel && level < membership::kNewestLevel) {
    raise_level(level);
  }
}

void BrokerCluster::raise_level(std::uint32_t level) {
  for (const auto& one : nodes_) {
    if (one != nullptr) {
      one->shards().server().members().promise_level(level);
    }
  }
  pass(std::chrono::seconds(2));
}

void BrokerCluster::spread(std::size_t copies) {
  for (const auto& one : nodes_) {
    if (one != nullptr) {
      one->shards().server().members().ask_for_copies(copies);
    }
  }
  const auto agrees = [&](const std::unique_ptr<FrontWorld>& one) {
    if (one == nullptr) {
      return true;
    }
    const auto& state = one->shards().server().members().membership().record().state;
    return !state || state->copies == copies;
  };
  for (const Instant end = now_ + kAwaitedMax; !std::ranges::all_of(nodes_, agrees); pass(kSoon)) {
    ASSERT_LT(now_, end) << "the number of copies does not change";
  }
  await_moves();
}

void BrokerCluster::await_moves() {
  const auto rests = [](const std::unique_ptr<FrontWorld>& one) {
    return one == nullptr || one->shards().server().shards().identity().is_edge ||
           (one->shards().server().is_ready() && rests_spread(one->shards().server()));
  };
  for (const Instant end = now_ + kAwaitedMax; !std::ranges::all_of(nodes_, rests); pass(kSoon)) {
    ASSERT_LT(now_, end) << "the replicas do not come to rest";
  }
}

void BrokerCluster::start(std::size_t place) {
  const WorldProcess process{disks_.at(place), ++lives_.at(place), now_, limits_};
  WorldOptions options = options_;
  options.process = &process;
  nodes_.at(place) = std::make_unique<FrontWorld>(options);
}

void BrokerCluster::start_edge(std::size_t place) {
  disks_.at(place).is_edge = true;
  start(place);
}

void BrokerCluster::await_ready(std::size_t place) {
  for (const Instant end = now_ + kAwaitedMax; !node(place).shards().server().is_ready();
       pass(round_)) {
    ASSERT_LT(now_, end) << "node " << place << " is not ready";
  }
}

void BrokerCluster::stop(std::size_t place) {
  node(place).shards().server().leave();
  node(place).stop();
  for (const Instant end = now_ + kAwaitedMax;
       node(place).connection_count() > 0 || !node(place).shards().kit().may_end(); pass(round_)) {
    ASSERT_LT(now_, end) << "node " << place << " does not end";
  }
  kill(place);
}

void BrokerCluster::kill(std::size_t place) {
  nodes_.at(place).reset();
  disks_.at(place).store.lose_power(0);
  disks_.at(place).markers.lose_power();
  network_.ended(place);
}

void BrokerCluster::stall(std::size_t place, Duration time) {
  stalled_ = place;
  pass(time);
  stalled_.reset();
}

void BrokerCluster::pass(Duration time) {
  for (const Instant end = now_ + time; now_ < end;) {
    for (std::size_t place = 0; place < kPlaces; ++place) {
      if (nodes_.at(place) != nullptr && place != stalled_) {
        node(place).settle();
        shard_server::ToPeers sent = node(place).shards().kit().take_to_peers();
        batches_ += sent.frames.size() + sent.peer_batches.size();
        for (const auto& one : sent.peer_batches) {
          read_queries_ += one.peer_batch.read_queries.size();
        }
        network_.take_from(place, std::move(sent), now_);
      }
    }
    now_ += round_;
    for (const auto& node : nodes_) {
      if (node != nullptr) {
        node->pass_time(round_);
        node->shards().wake();
      }
    }
    network_.deliver(now_);
  }
  EXPECT_EQ(network_.problem(), "");
}

TestClient& BrokerCluster::connect(std::size_t place, std::string_view client_id,
                                   const ConnectSpec& spec) {
  TestClient& client = node(place).open();
  client.send_connect(client_id, spec);
  pass(kSoon);
  EXPECT_EQ(client.expect<mqtt::Connack>().reason_code, mqtt::ReasonCode::kSuccess);
  return client;
}

void BrokerCluster::subscribe(TestClient& client, std::string_view filter, mqtt::Qos qos) {
  Bytes raw;
  send(client, make_subscribe(raw, filter, {.qos = qos}));
  EXPECT_EQ(client.find<mqtt::Suback>().reason_codes[0], std::byte(qos));
}

}  // namespace godwit::testkit
