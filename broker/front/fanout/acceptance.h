// Acceptance gives the one verdict on a publish that would be stored, whoever sends it. It comes
// before any shard or client has the message (P-6). DUP changes nothing here: a caller that cannot
// refuse a resend asks the session's shard whether it has the message.
//
// Thread: the front's. Pure.
#pragma once

#include <cstddef>
#include <cstdint>

#include "broker/front/common/probe.h"
#include "broker/front/common/settings.h"
#include "broker/front/fanout/forwarding.h"
#include "broker/routing/process_routes.h"

namespace godwit::front {

// The first reason in this order is the verdict, so kQueueFull means that nothing else is wrong.
enum class Verdict : std::uint8_t {
  kAccept,
  kTooLarge,
  kOverBudget,
  kDiskFull,
  kRetainedFull,
  kShardDown,
  kQueueFull,
};

class Acceptance {
 public:
  enum class From : std::uint8_t {
    kClient,
    kConnector,
    kOperator,  // If a shard is down, its caller learns that the outcome is unknown.
    kWill,      // It has no publisher to refuse, so only a full queue on a full disk stops it.
  };
  struct Question {
    From from = From::kClient;
    TenantId tenant;
    const mqtt::Publish& publish;
    std::size_t payload_bytes = publish.payload.size();
    bool has_place = true;                // See retained/retained_quota.h.
    std::optional<ShardId> through = {};  // The shard of the session, for a publish at QoS 2.
  };

  Acceptance(const FrontSettings& settings, const Forwarding& forwarding, const FrontProbe& probe)
      : settings_(settings), forwarding_(forwarding), probe_(probe) {}

  [[nodiscard]] Verdict verdict(const Question& asked, Instant now) const {
    if (asked.from == From::kWill) {
      return is_disk_full(asked, now) && is_queue_full(asked) ? Verdict::kQueueFull
                                                              : Verdict::kAccept;
    }
    if (settings_.shards.is_too_large(asked.payload_bytes, asked.publish.properties.raw().size())) {
      return Verdict::kTooLarge;
    }
    if (settings_.is_over_budget(probe_.memory_bytes()) && !frees_its_original(asked)) {
      return Verdict::kOverBudget;
    }
    if (is_disk_full(asked, now) && !frees_its_original(asked)) {
      return Verdict::kDiskFull;
    }
    if (!asked.has_place) {
      return Verdict::kRetainedFull;
    }
    if (asked.from != From::kOperator && forwarding_.is_blocked(asked.tenant, asked.publish, now)) {
      return Verdict::kShardDown;
    }
    return is_queue_full(asked) ? Verdict::kQueueFull : Verdict::kAccept;
  }

 private:
  [[nodiscard]] bool is_disk_full(const Question& asked, Instant now) const {
    const std::atomic<bool>* is_low = settings_.shards.space_is_low;
    return (is_low != nullptr && is_low->load(std::memory_order_relaxed)) ||
           forwarding_.needs_full_shard(asked.tenant, asked.publish, now, asked.through);
  }
  [[nodiscard]] bool is_queue_full(const Question& asked) const {
    return asked.publish.qos != mqtt::Qos::kAtMostOnce &&
           settings_.shards.routes->is_refused(settings_.self, asked.tenant, asked.publish.topic);
  }
  // The backlog that fills the disk waits behind such a letter of a connector.
  [[nodiscard]] static bool frees_its_original(const Question& asked) {
    const std::string_view topic = asked.publish.topic.text();
    return asked.from == From::kConnector && !asked.publish.retain &&
           (topic.starts_with("$dead/rejected/") || topic.starts_with("$dead/skipped/"));
  }

  const FrontSettings& settings_;
  const Forwarding& forwarding_;
  const FrontProbe& probe_;
};

}  // namespace godwit::front
