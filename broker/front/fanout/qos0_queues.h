// Qos0Queues sends a publish at QoS 0 to the shards whose queues take it. Nobody waits for them, so
// what cannot be sent now is dropped and counted (docs/internals/qos0-queues.md).
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "broker/front/common/probe.h"
#include "broker/front/fanout/publish_source.h"
#include "broker/front/shards/beat.h"
#include "broker/front/shards/held_leases.h"
#include "broker/front/shards/shard_publisher.h"

namespace godwit::front {

class Qos0Queues {
 public:
  // The fronts of a node have so many bytes on their way to shards together.
  static constexpr std::size_t kUncommittedBytesMax = std::size_t{32} << 20U;

  struct Needs {
    const FrontSettings& settings;
    const HeldLeases& leases;
    ShardPublisher& shards;
    Beat& beat;
    FrontProbe& probe;
  };
  explicit Qos0Queues(const Needs& needs) : needs_(needs) {}

  void offer(const mqtt::Publish& publish, const PublishSource& source) {
    if (publish.qos == mqtt::Qos::kAtMostOnce && needs_.settings.shards.routes->has_qos0_queues()) {
      send(publish, source);
    }
  }
  // A RETAIN message at QoS 1 or 2 takes another way, and could overtake its client's earlier
  // value. Returns true if it has to wait for one. `answered` then names the connection.
  [[nodiscard]] bool holds(ConnectionId client, std::string_view topic);
  // Takes the number of a waiter of the kind kQueuedQos0, and returns the connections that may go
  // on.
  [[nodiscard]] std::vector<ConnectionId> answered(std::uint64_t number);

 private:
  struct Unanswered {
    std::uint32_t count = 0;
    std::vector<ConnectionId> held;
  };

  [[gnu::noinline]] void send(const mqtt::Publish& publish, const PublishSource& source);
  [[nodiscard]] bool may_store(const mqtt::Publish& publish) const;

  Needs needs_;
  std::size_t uncommitted_bytes_ = 0;
  std::unordered_map<std::uint64_t, Unanswered> retained_;  // By a hash of client and topic.
  std::vector<routing::Destination> found_;                 // It is reused for each publish.
};

}  // namespace godwit::front
