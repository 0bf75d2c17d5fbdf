#include "tests/sim/storm/crowd.h"

#include <utility>

#include "tests/testkit/shorthand.h"

namespace godwit::storm_sim {
namespace {

constexpr Duration kRetryWithin = std::chrono::seconds(1);

bool has_own_session(Habit habit) {
  return habit == Habit::kFetches || habit == Habit::kNeverReads;
}

}  // namespace

Crowd::Crowd(SlowCluster& cluster, CrowdPlan plan, std::uint64_t seed)
    : cluster_(&cluster), plan_(std::move(plan)), chance_(seed) {
  for (const Habit habit : plan_.habits) {
    const std::size_t number = clients_.size();
    clients_.push_back({.habit = habit,
                        .id = habit == Habit::kSharesId ? "same" : std::to_string(number),
                        .place = number % shard_server::kNodes});
  }
}

Duration Crowd::up_to(Duration most) {
  return Duration(chance_() % static_cast<std::uint64_t>(most.count() + 1));
}

void Crowd::begin_to_subscribe() {
  for (Client& client : clients_) {
    if (has_own_session(client.habit)) {
      client.due = cluster_->now();
      ++unfinished_;
    }
  }
}

void Crowd::begin_storm() {
  is_storm_ = true;
  for (Client& client : clients_) {
    client.due = cluster_->now() + up_to(plan_.spread);
    unfinished_ += client.habit == Habit::kFetches ? 1 : 0;
  }
}

void Crowd::tick() {
  const Instant now = cluster_->now();
  for (Client& client : clients_) {
    if (client.connection == nullptr) {
      if (now >= client.due) {
        connect(client);
      }
    } else if (now >= client.due) {
      client.connection->cut();
      try_again(client);
    } else if ((client.connection->has_packets() || client.connection->closed) &&
               !cluster_->is_busy(client.place)) {
      read(client);
    }
  }
}

void Crowd::connect(Client& client) {
  testkit::FrontWorld* node = cluster_->node(client.place);
  if (node == nullptr) {
    try_again(client);
    return;
  }
  testkit::ConnectSpec spec = testkit::persistent_v5();
  spec.receive_maximum = plan_.receive_maximum;
  client.connection = &node->open();
  client.connection->push_connect(client.id, spec);
  client.due = kNever;
  if (is_storm_ && client.habit == Habit::kNeverReads) {
    client.connection->stop_reading();
  } else if (client.habit == Habit::kHangsUp) {
    client.due = cluster_->now() + 2 * SlowCluster::kTick;
  } else if (is_storm_) {
    client.due = add_saturating(cluster_->now(), plan_.patience);
  }
}

void Crowd::try_again(Client& client) {
  client.connection = nullptr;
  client.is_in = false;
  client.place = (client.place + 1) % shard_server::kNodes;
  client.due = cluster_->now() + up_to(kRetryWithin);
}

void Crowd::lose_node(std::size_t place) {
  for (Client& client : clients_) {
    if (client.connection != nullptr && client.place == place) {
      client.has_lost_node = true;
      try_again(client);
    }
  }
}

void Crowd::read(Client& client) {
  testkit::TestClient& connection = *client.connection;
  for (const testkit::ReceivedPacket& received : std::exchange(connection.packets, {})) {
    if (const auto* connack = std::get_if<mqtt::Connack>(&received.packet)) {
      take(client, *connack);
    } else if (const auto* publish = std::get_if<mqtt::Publish>(&received.packet)) {
      take(client, *publish);
    } else if (std::holds_alternative<mqtt::Suback>(received.packet)) {
      connection.push(mqtt::Disconnect{});
      finish(client);
      return;
    }
  }
  static_cast<void>(connection.take_bytes());
  if (connection.closed && client.habit == Habit::kSharesId) {
    client.connection = nullptr;
    client.due = kNever;
  } else if (connection.closed) {
    ++(client.is_in ? counts_.cut_off : counts_.refused);
    try_again(client);
  }
}

void Crowd::take(Client& client, const mqtt::Connack& connack) {
  if (connack.reason_code != mqtt::ReasonCode::kSuccess || client.habit == Habit::kHangsUp) {
    return;
  }
  client.is_in = true;
  client.due = kNever;
  if (!is_storm_) {
    Bytes raw;
    client.connection->push(
        testkit::make_subscribe(raw, kStormTopic, {.qos = mqtt::Qos::kAtLeastOnce}));
  } else if (has_own_session(client.habit) && !connack.session_present) {
    ++counts_.sessions_lost;
  }
}

// A payload is its message's number, and messages come in order.
void Crowd::take(Client& client, const mqtt::Publish& publish) {
  client.connection->push(testkit::make_ack(mqtt::PacketType::kPuback, publish.packet_id));
  if (testkit::text_of(publish) != std::to_string(client.received)) {
    counts_.repeats += client.has_lost_node ? 0 : 1;
  } else if (++client.received == plan_.messages && client.habit == Habit::kFetches) {
    --unfinished_;
  }
}

void Crowd::finish(Client& client) {
  client.connection = nullptr;
  client.is_in = false;
  --unfinished_;
}

}  // namespace godwit::storm_sim
