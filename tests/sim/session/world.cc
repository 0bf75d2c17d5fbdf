#include "tests/sim/session/world.h"

#include <random>
#include <set>
#include <string>

#include <fmt/format.h>

#include <memory>
#include <utility>

#include "tests/sim/session/clients.h"
#include "tests/sim/session/judge.h"

namespace godwit::shard_server {
namespace {

constexpr int kLives = 6;
constexpr int kStepsPerLife = 400;
constexpr int kDrainRoundsMax = 2000;

class World final : public Clock {
 public:
  explicit World(std::uint64_t seed) : random_(seed) {
    for (std::uint16_t number = 0; number < 4; ++number) {
      clients_.emplace_back(Surroundings{*this, routes_}, ThreadIndex(number),
                            fmt::format("client-{}", number),
                            ShardId(static_cast<std::uint16_t>(below(kShards))));
    }
    limits_ = shard_server::limits_of_seed(seed);
    disk_.level = shard_server::level_of_seed(seed);
    limits_.unwritten_time_max = std::chrono::milliseconds(one_in(3) ? 1 : 1 + below(200));
    limits_.entries_in_flight_max = 1 + below(4);
    limits_.entry_bytes_max = 1 + below(2000);
    // Slow acknowledgements make queues long enough for several pages.
    acknowledges_one_in_ = 1 + below(4);
    start();
  }

  Outcome run() {
    subscribe_all();
    for (int life = 0; life < kLives && outcome_.violation.empty(); ++life) {
      for (int step = 0; step < kStepsPerLife && outcome_.violation.empty(); ++step) {
        this->step();
        ++outcome_.steps;
      }
      crash();
    }
    drain();
    for (Client& client : clients_) {
      for (const std::string& payload : far_node_.said(client.home())) {
        said_.insert(payload);
        client.promise(payload);
      }
    }
    violate(judge_messages(clients_, said_));
    violate(judge_retained(clients_, node_->server()));
    for (const Client& client : clients_) {
      outcome_.acknowledged += client.acknowledged().size();
    }
    return outcome_;
  }

  [[nodiscard]] Instant now() const override { return node_ ? node_->now() : now_; }

 private:
  std::size_t below(std::size_t count) { return random_() % count; }
  bool one_in(std::size_t count) { return below(count) == 0; }
  // Records the first violation; an empty text means none.
  void violate(const std::string& what) {
    if (outcome_.violation.empty()) {
      outcome_.violation = what;
    }
  }

  // --- lives -----------------------------------------------------------------------------------

  void start() {
    now_ += std::chrono::hours(1);
    if (one_in(3)) {
      disk_.unreadable_row = below(200);
    }
    begin_life();
    if (node_->problem().contains(kUnreadable)) {
      begin_life();  // The disk can read again.
    }
    if (!node_->problem().empty()) {
      violate("the start of life " + std::to_string(life_) + ": " + node_->problem());
      return;
    }
    routes_.begin(node_->server());
    node_->settle();
    far_node_.attach(node_->server());
    hand_out();
    violate(judge_retained(clients_, node_->server()));
  }
  void begin_life() {
    node_.reset();
    node_ = std::make_unique<NodeKit>(disk_, ++life_, now_, limits_,
                                      static_cast<std::uint16_t>(clients_.size()));
    disk_.unreadable_row.reset();
  }

  // Ends the process by a power loss, or by a kill that keeps all writes.
  void crash() {
    const std::size_t unsynced = disk_.store.unsynced();
    disk_.store.lose_power(one_in(2) ? unsynced : below(unsynced + 1));
    if (one_in(2)) {
      disk_.markers.lose_power();
    }
    for (Client& client : clients_) {
      client.lose_connection();
    }
    start();
  }

  // --- steps -----------------------------------------------------------------------------------

  // Subscribes all clients before anything is published.
  void subscribe_all() {
    for (Client& client : clients_) {
      client.connect(node_->server(), false);
    }
    settle();
    for (Client& client : clients_) {
      client.subscribe(node_->server());
    }
    settle();
    for (const Client& client : clients_) {
      if (!client.subscribed()) {
        violate(client.name() + " cannot subscribe");
      }
    }
  }

  void step() {
    Client& client = clients_[below(clients_.size())];
    switch (below(16)) {
      case 0:
        return come_or_go(client);
      case 1:
      case 2:
      case 3:
        for (std::size_t left = one_in(100) ? 100 : 1; left > 0; --left) {
          publish(client);
        }
        return;
      case 4:
      case 5:
      case 6:
        if (one_in(acknowledges_one_in_)) {
          client.acknowledge(node_->server());
        }
        return;
      case 7:
      case 8:
        return node_->cycle();
      case 9:
        return node_->pass(std::chrono::milliseconds(below(50)));
      case 10:
        client.confirm_end(node_->server());
        return;
      case 11: {
        const ShardId shard(static_cast<std::uint16_t>(below(kShards)));
        return far_node_.say(node_->server(), shard,
                             fmt::format("F{}:{}", shard.value(), ++numbers_), random_());
      }
      default:
        node_->turn();
        hand_out();
    }
  }

  void come_or_go(Client& client) {
    ShardServer& server = node_->server();
    if (client.connecting()) {
      return;
    }
    if (!client.connected()) {
      return client.connect(server, one_in(2));
    }
    switch (below(4)) {
      case 0:
        return client.disconnect(server, true);
      case 1:
        // The old connection is still open when the next one arrives.
        return client.connect(server, one_in(2));
      default:
        return client.disconnect(server, false);
    }
  }

  // "a:7" is the seventh message, of client 0 at QoS 1; "A:7" at QoS 2; "R0:7" was retained before.
  void publish(Client& client) {
    if (!client.connected()) {
      return;
    }
    ShardServer& server = node_->server();
    const mqtt::Qos qos = one_in(3) ? mqtt::Qos::kExactlyOnce : mqtt::Qos::kAtLeastOnce;
    const char letter = qos == mqtt::Qos::kAtLeastOnce ? 'a' : 'A';
    std::string payload =
        fmt::format("{}:{}", static_cast<char>(letter + client.thread().value()), ++numbers_);
    switch (below(8)) {
      case 0:
        payload = one_in(3) ? "" : payload;
        client.keep(server, payload, qos);
        break;
      case 1:
        payload = fmt::format("R{}:{}", client.thread().value(), numbers_);
        client.take_retained(server, payload);
        break;
      case 2: {
        const Instant deadline = now() + std::chrono::minutes(below(3) * 40);
        deadlines_[payload] = deadline;
        client.publish(server, payload, qos, deadline);
        break;
      }
      default:
        client.publish(server, payload, qos);
    }
    said_.insert(payload);
  }

  // --- turns -----------------------------------------------------------------------------------

  void hand_out() {
    // Routes go first, as a node that starts gives its fronts all routes before any replayed will.
    const std::vector<Answers::One> answers = node_->answers();
    for (const Answers::One& one : answers) {
      // Routes are announced to all threads; only those for thread 0 are used.
      if (const auto* route = std::get_if<RouteTold>(&one.answer);
          route != nullptr && one.to == ThreadIndex(0)) {
        routes_.hear(*route);
      }
    }
    for (const Answers::One& one : answers) {
      if (const auto* delivered = std::get_if<Delivered>(&one.answer)) {
        check_lifetime(*delivered);
      }
      clients_.at(one.to.value()).hear(one.answer, node_->server());
    }
    violate(node_->server().shards().failure());
  }
  // Checks MQTT-3.3.2-5 with a minute of tolerance. A message in flight may be resent at any time.
  void check_lifetime(const Delivered& delivered) {
    const auto found = deadlines_.find(payload_of(delivered.record));
    if (!delivered.delivery.dup && found != deadlines_.end() &&
        now() > found->second + std::chrono::minutes(1)) {
      violate(found->first + " was sent when it had expired");
    }
  }
  void settle_once() {
    node_->turn();
    hand_out();
    node_->cycle();
    node_->pass(std::chrono::milliseconds(1));
  }
  void settle() {
    for (int round = 0; round < 6; ++round) {
      settle_once();
    }
  }

  // Connects all clients and runs until all pending exchanges have finished.
  void drain() {
    far_node_.send_all(node_->server());
    int quiet = 0;
    for (int round = 0; round < kDrainRoundsMax && outcome_.violation.empty(); ++round) {
      bool busy = false;
      for (Client& client : clients_) {
        if (!client.connected() && !client.connecting()) {
          client.connect(node_->server(), false);
        }
        while (client.acknowledge(node_->server()) || client.confirm_end(node_->server())) {
          busy = true;
        }
        busy = busy || !client.connected() || !client.idle();
      }
      settle_once();
      quiet = busy ? 0 : quiet + 1;
      if (quiet > 30) {
        return;
      }
    }
    violate("it never ends");
  }

  std::mt19937_64 random_;
  Disk disk_;
  ServerLimits limits_;
  Routes routes_;
  FarNode far_node_;
  std::unique_ptr<NodeKit> node_;
  std::vector<Client> clients_;
  std::set<std::string> said_;
  std::map<std::string, Instant> deadlines_;  // For the payloads that expire.
  std::uint64_t numbers_ = 0;
  std::size_t acknowledges_one_in_ = 1;
  std::uint8_t life_ = 0;
  Instant now_;
  Outcome outcome_;
};

}  // namespace

Outcome run_world(std::uint64_t seed) { return World(seed).run(); }

}  // namespace godwit::shard_server
