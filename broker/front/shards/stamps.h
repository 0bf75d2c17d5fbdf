// Stamps keeps a retained value at QoS 0 from replacing a write that was published after it (P-28).
// Below feature level 4 and on a single node, no message has a stamp.
//
// Thread: the front's. Pure.
#pragma once

#include "broker/front/common/settings.h"
#include "broker/front/common/writes/retained_writes.h"
#include "broker/session/session_key.h"

namespace godwit::front {

class Stamps {
 public:
  explicit Stamps(const FrontSettings& settings) : settings_(settings) {}

  // Returns the stamp of a new RETAIN message at QoS 0.
  [[nodiscard]] records::Stamp next(TenantId tenant, mqtt::TopicName topic) {
    if (!settings_.shards.has_versions) {
      return {};
    }
    const records::Stamp stamp{settings_.shards.writer, ++last_};
    unstored().add(key_of(tenant, topic), stamp);
    return stamp;
  }
  // Returns the stamps that a new publish supersedes. In the lane, it follows this front's anyway.
  [[nodiscard]] Bytes before(TenantId tenant, const mqtt::Publish& publish,
                             bool is_in_lane = true) const {
    if (!publish.retain || !settings_.shards.has_versions) {
      return {};
    }
    return unstored().of(key_of(tenant, publish.topic),
                         is_in_lane ? std::optional(settings_.shards.writer) : std::nullopt);
  }
  // Takes a live message of another node.
  void saw(const records::MessageRecord& live) {
    if (live.stamp.number != 0) {
      unstored().add(key_of(live.tenant, live.topic), live.stamp);
    }
  }
  // Takes a message that its shard has stored.
  void stored(const records::MessageRecord& kept) {
    if (kept.stamp.number != 0) {
      unstored().settle(key_of(kept.tenant, kept.topic), kept.stamp);
    }
    for (const records::Stamp stamp : records::stamps_in(kept.supersedes)) {
      unstored().settle(key_of(kept.tenant, kept.topic), stamp);
    }
  }

 private:
  [[nodiscard]] UnstoredValues& unstored() const { return settings_.retained_writes->unstored; }
  [[nodiscard]] std::uint64_t key_of(TenantId tenant, mqtt::TopicName topic) const {
    return session::hash_of(settings_.hash_key, tenant, topic.text());
  }

  const FrontSettings& settings_;
  std::uint64_t last_ = 0;
};

}  // namespace godwit::front
