// A PublishSource describes the origin of a publish that is being distributed.
#pragma once

#include <cstdint>

#include "broker/front/fanout/long_fanouts.h"
#include "broker/front/shards/shard_link.h"
#include "broker/mqtt/frame.h"
#include "broker/records/group_list.h"

namespace godwit::front {

struct PublishSource {
  TenantId tenant;
  // The publishing session, for No Local; null if the broker or another front is the source.
  const SessionSlot* publisher = nullptr;
  // The lower half of the publisher's client_hash if the publisher is not in this front; 0 means
  // there is no publisher.
  std::uint32_t publisher_hash = 0;
  // The packet as it arrived, if it can be forwarded unchanged.
  const mqtt::Frame* frame = nullptr;
  mqtt::ProtocolVersion frame_version = mqtt::ProtocolVersion::k5_0;
  Instant received{};
  // The time of publication of a message from another node, which may have been delayed there;
  // kNever means that the message is new.
  Instant published = kNever;
  // The ticket identifies who waits for the end of the fan-out.
  FanoutTicket ticket = {};
  // If true, shards and other nodes already have the message (P-3), or do not need it.
  bool is_in_shards = false;
  // The shared groups that get the message in their shards. Null means that the message enters the
  // broker here, and this front names the groups that it knows to be stored in shards.
  const records::GroupList* named = nullptr;
  bool is_for_groups = true;  // If false, shared groups do not get the message.
  // If false, the message is delivered but not retained (retained/retained_quota.h). Wills always
  // have a place.
  bool has_place = true;
  // The message has expired on its way from a shard. Each of its receivers only counts a drop.
  bool has_expired = false;

  [[nodiscard]] records::Author author() const {
    const InShard* its = publisher == nullptr ? nullptr : publisher->in_shard.get();
    return its == nullptr ? records::Author()
                          : records::Author{its->shard, publisher->is_registered(), its->by.epoch,
                                            its->connection};
  }
  // Returns the publisher's client_hash, or 0 if the publisher is not in this front.
  [[nodiscard]] std::uint64_t full_hash(const FrontSettings& settings) const {
    return publisher == nullptr ? 0 : client_hash(publisher->session.key, settings);
  }
  // Returns the publisher's hash for shared subscriptions; may be 0 if their strategy needs none.
  [[nodiscard]] std::uint32_t share_hash(const FrontSettings& settings) const {
    if (publisher == nullptr) {
      return publisher_hash;
    }
    const bool is_used = settings.share_strategy == routing::ShareStrategy::kHashClient;
    return is_used ? static_cast<std::uint32_t>(full_hash(settings)) : 0;
  }
};

}  // namespace godwit::front
