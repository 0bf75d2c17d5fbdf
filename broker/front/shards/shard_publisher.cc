#include "broker/front/shards/shard_publisher.h"

#include <utility>

#include "broker/front/shards/message_bytes.h"
#include "broker/records/commands/itinerary.h"

namespace godwit::front {
namespace {

std::string name_of(TenantId tenant, mqtt::TopicName topic) {
  return std::to_string(tenant.value()).append("/").append(topic.text());
}

// Returns the memory that a topic's entry uses while a message is in flight, without the message.
std::size_t listed_bytes(const std::string& name) {
  constexpr std::size_t kNodes = 256;
  return kNodes + 2 * name.size();
}

}  // namespace

std::uint32_t ShardPublisher::answers(const mqtt::Publish& publish, const Source& source) const {
  if (publish.qos == mqtt::Qos::kAtMostOnce) {
    return 0;
  }
  return static_cast<std::uint32_t>(source.shards.size() + source.groups_apart.size()) +
         (source.retained != nullptr ? 1U : 0U);
}

void ShardPublisher::enqueue(ShardId shard, SharedText record, ShardWaiter waiter,
                             const Source& source) {
  link_->enqueue(shard, std::move(record), waiter, source.routed);
  link_->mail().publishes.back().connection = source.connection;
  link_->mail().publishes.back().author = source.author;
  link_->mail().publishes.back().beat = source.beat;
}

void ShardPublisher::send(const mqtt::Publish& publish, const Source& source, ShardWaiter waiter) {
  if (publish.qos == mqtt::Qos::kAtMostOnce) {
    if (source.retained != nullptr) {
      store_newest(*source.retained, source);
    }
    return;
  }
  const SharedText record =
      to_shared_record(publish, source.tenant, source.publisher,
                       {.supersedes = stamps_.before(source.tenant, publish)});
  if (source.retained != nullptr) {
    outdate(source.tenant, publish.topic);
    const bool is_itself = source.retained == &publish;
    store_retained(publish, source,
                   is_itself ? std::string(record)
                             : to_record(*source.retained, source.tenant, source.publisher),
                   waiter);
  }
  for (const ShardId shard : source.shards) {
    SharedText its = record;
    const Bytes groups = records::groups_of(source.groups, shard, link_->shard_count());
    if (!groups.empty()) {
      its = records::with_groups(its, records::GroupList(groups));
    }
    enqueue(shard, std::move(its), waiter, source);
  }
  source.groups_apart.for_each([&](records::GroupId group) {
    const ShardId shard = records::shard_of(group, link_->shard_count());
    enqueue(shard, record, waiter, source);
    link_->mail().publishes.back().group = group;
  });
}

void ShardPublisher::send_ordered(const mqtt::Publish& publish, const Source& source,
                                  const records::Destinations& to, std::uint64_t pending_ack) {
  outdate(source.tenant, publish.topic);
  const SharedText record =
      to_shared_record(publish, source.tenant, source.publisher,
                       {.supersedes = stamps_.before(source.tenant, publish)});
  const ShardWaiter waiter{ShardWaiter::Kind::kPublish, pending_ack};
  if (!to.is_ordered) {  // Nobody subscribes.
    store_retained(publish, source, std::string(record), waiter);
    return;
  }
  ordered_.begin(pending_ack, to, record.size());
  enqueue(*to.retained, records::with_itinerary(record, to),
          until_stored(waiter, source.routed, to.is_versioned), source);
}

bool ShardPublisher::is_storing(TenantId tenant, const mqtt::TopicName& topic) const {
  return storing_.contains(name_of(tenant, topic));
}

void ShardPublisher::outdate(TenantId tenant, const mqtt::TopicName& topic) {
  const auto waiting = storing_.find(name_of(tenant, topic));
  if (waiting != storing_.end()) {
    replace_newest(waiting->second, {});
    pending_retained_->end(std::exchange(waiting->second.next_write, 0));
  }
}

void ShardPublisher::store_retained(const mqtt::Publish& publish, const Source& source,
                                    const std::string& record, ShardWaiter waiter) {
  enqueue(shard_of(source.tenant, publish.topic), records::to_retain(record),
          link_->is_clustered() ? until_stored(waiter, source.routed) : waiter, source);
}

ShardWaiter ShardPublisher::until_stored(ShardWaiter waiter, Instant routed, bool is_versioned) {
  return {
      ShardWaiter::Kind::kRetainedStored,
      pending_retained_->begin({.waiter = waiter, .routed = routed, .is_versioned = is_versioned})};
}

void ShardPublisher::publish_to_nodes(const mqtt::Publish& publish, const Source& source,
                                      const std::vector<NodeId>& nodes) {
  link_->mail().node_publishes.push_back({nodes, to_record(publish, source.tenant, source.publisher,
                                                           {source.author.epoch, source.stamp})});
}

void ShardPublisher::store_newest(const mqtt::Publish& publish, const Source& source) {
  std::string record = records::to_retain(
      to_record(publish, source.tenant, source.publisher,
                {.stamp = source.stamp, .supersedes = stamps_.before(source.tenant, publish)}));
  const std::string name = name_of(source.tenant, publish.topic);
  const auto [at, is_first] = storing_.try_emplace(name);
  Storing& storing = at->second;
  if (!is_first) {
    if (storing.newest.empty()) {
      storing.next_write = begin_write(source);
    }
    replace_newest(storing, std::move(record));
    storing.newest_routed = source.routed;
    storing.newest_author = source.author;
    return;
  }
  storing.number = next_number_++;
  storing.write = begin_write(source);
  storing.shard = link_->shard_of(source.tenant, publish.topic.text());
  by_number_.emplace(storing.number, name);
  storing.bytes = record.size();
  storing_bytes_ += record.size() + listed_bytes(name);
  enqueue(storing.shard, record, {ShardWaiter::Kind::kNewestStored, storing.number}, source);
}

void ShardPublisher::replace_newest(Storing& storing, std::string record) {
  storing_bytes_ += record.size();
  storing_bytes_ -= storing.newest.size();
  storing.newest = std::move(record);
}

std::uint64_t ShardPublisher::begin_write(const Source& source) {
  return link_->is_clustered() ? pending_retained_->begin({.routed = source.routed}) : 0;
}

void ShardPublisher::stored(std::uint64_t number) {
  const auto name = by_number_.find(number);
  if (name == by_number_.end()) {
    return;
  }
  const auto at = storing_.find(name->second);
  Storing& storing = at->second;
  const std::uint64_t stored = std::exchange(storing.write, std::exchange(storing.next_write, 0));
  storing_bytes_ -= std::exchange(storing.bytes, storing.newest.size());
  if (storing.newest.empty()) {
    storing_bytes_ -= listed_bytes(name->second);
    storing_.erase(at);
    by_number_.erase(name);
  } else {
    enqueue(storing.shard, std::exchange(storing.newest, {}),
            {ShardWaiter::Kind::kNewestStored, number},
            {.author = storing.newest_author, .routed = storing.newest_routed});
  }
  if (link_->is_clustered()) {
    pending_retained_->end(stored);
  }
}

void ShardPublisher::hold_back_if_much(Connection& connection, const mqtt::Publish& publish) {
  if (publish.retain && publish.qos == mqtt::Qos::kAtMostOnce &&
      storing_bytes_ >= kStoringBytesMax) {
    connection.waits_for_retained = true;
    held_back_.push_back(connection.id);
  }
}

std::vector<ConnectionId> ShardPublisher::take_resumable() {
  return storing_bytes_ > kStoringBytesMax / 2 ? std::vector<ConnectionId>()
                                               : std::exchange(held_back_, {});
}

}  // namespace godwit::front
