#include "broker/front/fanout/qos0_queues.h"

#include "broker/front/shards/message_bytes.h"

namespace godwit::front {
namespace {

// The number of a waiter has the message's bytes in its low bits, and above them its key or 0.
constexpr unsigned kBytesBits = 29;
constexpr std::uint64_t kKeys = (std::uint64_t{1} << 27U) - 1;

std::uint64_t key_of(ConnectionId client, std::string_view topic) {
  return (std::hash<std::string_view>()(topic) + client.index.value()) % kKeys + 1;
}

}  // namespace

bool Qos0Queues::holds(ConnectionId client, std::string_view topic) {
  const auto found = retained_.empty() ? retained_.end() : retained_.find(key_of(client, topic));
  if (found == retained_.end()) {
    return false;
  }
  found->second.held.push_back(client);
  return true;
}

std::vector<ConnectionId> Qos0Queues::answered(std::uint64_t number) {
  uncommitted_bytes_ -= number % (std::uint64_t{1} << kBytesBits);
  const auto found = retained_.find(number >> kBytesBits);
  if (found == retained_.end() || --found->second.count > 0) {
    return {};
  }
  return std::move(retained_.extract(found).mapped().held);
}

bool Qos0Queues::may_store(const mqtt::Publish& publish) const {
  const ShardSettings& shards = needs_.settings.shards;
  return uncommitted_bytes_ < kUncommittedBytesMax / needs_.settings.thread_count &&
         !shards.is_too_large(publish.payload.size(), publish.properties.raw().size()) &&
         !needs_.settings.is_over_budget(needs_.probe.memory_bytes()) &&
         (shards.space_is_low == nullptr || !shards.space_is_low->load(std::memory_order_relaxed));
}

void Qos0Queues::send(const mqtt::Publish& publish, const PublishSource& source) {
  constexpr std::size_t kListedBytes = 128;  // A lane needs about this much beside the record.
  found_.clear();
  needs_.settings.shards.routes->lookup(needs_.settings.self,
                                        routing::qos0_queues_of(source.tenant, publish.retain),
                                        publish.topic, found_);
  SharedText record;
  for (const routing::Destination& one : found_) {
    if (!may_store(publish) || needs_.leases.is_down(one.shard(), source.received) ||
        needs_.leases.is_full(one.shard())) {
      needs_.probe.message_dropped(DropReason::kQos0NotQueued);
      continue;
    }
    if (record.size() == 0) {
      record = records::for_queues(
          to_shared_record(publish, source.tenant, source.full_hash(needs_.settings)));
    }
    const std::size_t bytes = record.size() + kListedBytes;
    uncommitted_bytes_ += bytes;
    const Connection* client = source.publisher != nullptr ? source.publisher->connection : nullptr;
    const std::uint64_t key =
        publish.retain && client != nullptr ? key_of(client->id, publish.topic.text()) : 0;
    if (key != 0) {
      ++retained_[key].count;
    }
    needs_.shards.enqueue(one.shard(), record,
                          {ShardWaiter::Kind::kQueuedQos0, key << kBytesBits | bytes},
                          {.author = source.author(),
                           .routed = source.received,
                           .beat = needs_.beat.admit_unawaited(source.received)});
  }
}

}  // namespace godwit::front
