// Collects the requests that this front sends to the node's shards during a turn, and records who
// waits for each reply.
//
// Thread: the front's. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "broker/front/common/settings.h"
#include "broker/front/state/in_shard.h"
#include "broker/records/shard_mail.h"
#include "broker/session/session_key.h"

namespace godwit::front {

// Identifies who waits for a reply. The upper bits of the request's token hold the kind.
struct ShardWaiter {
  enum class Kind : std::uint8_t {
    kNobody,
    kPublish,       // A pending acknowledgement (shards/pending_acks.h).
    kOpen,          // A connection that opens its session, by connection number.
    kSubscribe,     // A SUBSCRIBE or UNSUBSCRIBE to commit (packets/subscribe/subscribe_replies.h).
    kRetained,      // A session that receives retained messages, by Retained::number_of.
    kNewestStored,  // A retained message published at QoS 0 (shards/shard_publisher.h).
    kRetainedStored,  // A retained message that PendingRetained tracks (shards/pending_retained.h).
    kRead,            // A read of retained messages (retained/retained.h).
    kFarewell,        // A connection whose client has sent DISCONNECT, by connection number.
    kSession,         // A connection that ends if the request is refused, by connection number.
    kGroup,           // The home of a shared group, by connection number (see GroupStorage).
    kClaim,           // A claimed message of a shared group (fanout/shared/shared_groups.h).
    kRoutes,  // A SUBSCRIBE that waits for other nodes (packets/subscribe/subscribe_replies.h).
    kFenced,  // A connection that was fenced after its DISCONNECT (see Takeovers).
    kRetainedQuota,  // Publishes that wait for a place to be retained (retained/retained_quota.h).
    kCatchUp,        // The administration (ShardLink::catch_up).
    kPayload,        // A connection whose large payload goes ahead, by connection number.
    kArrival,        // Messages that a shard passes on (shards/ordered_publishes.h).
    kRenewal,        // A connection that has renewed its login, by connection number.
    kEarly,          // A publish that has its PUBACK already, by its number in PendingAcks.
    kDrain,          // A committed SUBSCRIBE that waits for the messages on the direct way.
    kDeferred,       // A connection with a deferred request, by connection number.
    kAfterDrain,     // The oldest function that ShardLink::after_drain has got.
    kQueuedQos0,     // A publish at QoS 0 for queues, by key and bytes (fanout/qos0_queues.h).
    kReceive,        // A QoS 2 publish or release for its session's shard, by connection number.
    kAck,            // The acknowledgement of a delivery, by connection number.
  };
  Kind kind = Kind::kNobody;
  std::uint64_t number = 0;  // At most 56 bits.
};

[[nodiscard]] constexpr records::Token token_of(ShardWaiter waiter) {
  return records::Token(static_cast<std::uint64_t>(waiter.kind) << 56U | waiter.number);
}
[[nodiscard]] constexpr ShardWaiter waiter_of(records::Token token) {
  constexpr std::uint64_t kNumber = (std::uint64_t{1} << 56U) - 1;
  return {static_cast<ShardWaiter::Kind>(token.value() >> 56U), token.value() & kNumber};
}

// Returns the hash that identifies a client in message records, for No Local. It is never 0.
[[nodiscard]] std::uint64_t client_hash(const session::SessionKey& key,
                                        const FrontSettings& settings);

class ShardLink {
 public:
  explicit ShardLink(const FrontSettings& settings) : settings_(&settings) {}

  [[nodiscard]] std::uint16_t shard_count() const { return settings_->shards.count; }
  // Returns true if the shards belong to a cluster of several nodes.
  [[nodiscard]] bool is_clustered() const { return settings_->shards.is_clustered; }
  // Returns true if the memory budget has room for one more subscription of a session in a shard.
  [[nodiscard]] bool has_room() const {
    const Metric* bytes = settings_->shards.session_bytes;
    return bytes == nullptr ||
           static_cast<std::size_t>(bytes->read()) < settings_->memory_budget_bytes;
  }
  // Returns the shard of a client id's session or of a topic's retained message. The result is
  // equal on all nodes and after every restart.
  [[nodiscard]] ShardId shard_of(TenantId tenant, std::string_view name) const;
  // Returns the same shard for a client id whose client_hash is known.
  [[nodiscard]] ShardId shard_of(std::uint64_t hash) const {
    return ShardId(static_cast<std::uint16_t>(hash % settings_->shards.count));
  }

  // Queues a request. The request expires if it has not been sent to a leader by `until`.
  void request(ShardId shard, records::Command command, ShardWaiter waiter = {},
               Instant until = kNever);
  // Queues a client's acknowledgement. Consecutive acknowledgements of a session share one request.
  void acknowledge(const InShard& session, records::Ack ack, ShardWaiter waiter);
  void enqueue(ShardId shard, SharedText record, ShardWaiter waiter, Instant received = kNever);
  // Reports that a registered client has disconnected (P-12).
  void leave(ShardId shard, records::ConnectionNumber connection) {
    mail_.clients_left.push_back({shard, connection});
  }
  // Tells other nodes that a local client has subscribed to the filter, or has unsubscribed. Does
  // nothing on a single node.
  void tell_nodes(TenantId tenant, std::string_view filter, mqtt::Qos granted, bool add);
  // Asks for a reply when the other nodes know all routes passed to `tell_nodes` so far.
  void await_nodes(ShardWaiter waiter) {
    mail_.node_barriers.push_back({settings_->self, token_of(waiter)});
  }
  // Sends the session's deferred request, if it has one. Call it before a request that must follow.
  void send_deferred(InShard& session);
  // Waits until all that any node has routed so far has arrived (P-26).
  void await_drain(ShardWaiter waiter) {
    mail_.node_barriers.push_back({settings_->self, token_of(waiter), true});
  }

  void after_drain(std::function<void()> next) {
    after_drains_.push_back(std::move(next));
    await_drain({ShardWaiter::Kind::kAfterDrain});
  }
  // Calls `next` after the first drain at which no input is held. Writers that take turns on a
  // topic may hold it for ever, so the number of drains is bounded.
  void after_held_input(std::function<bool()> is_held, std::function<void()> next,
                        int drains = 64) {
    after_drain([this, is_held = std::move(is_held), next = std::move(next), drains] {
      drains > 1 && is_held() ? after_held_input(is_held, next, drains - 1) : next();
    });
  }
  // Drains end in order.
  void drained() {
    const std::function<void()> next = std::move(after_drains_.front());
    after_drains_.pop_front();
    next();
  }
  // Asks for a reply when all fronts of this node know the messages that were retained before this
  // call. `of` limits the request to one shard.
  void await_retained(std::optional<ShardId> of, ShardWaiter waiter,
                      std::optional<ShardId> reader = {}) {
    mail_.retained_barriers.push_back({settings_->self, token_of(waiter), of, false, reader,
                                       waiter.kind != ShardWaiter::Kind::kRead});
  }

  // Returns a ticket that is reached when the replicas of this node have all that was acknowledged
  // before this call, and every front has been told. Only one barrier is on its way at a time, so
  // nothing piles up while there is no majority.
  [[nodiscard]] std::uint64_t catch_up();
  void caught_up(std::vector<ShardId> missed = {});
  // Returns the shards that the latest barrier has left out, because they are down.
  [[nodiscard]] const std::vector<ShardId>& missed() const { return missed_; }
  [[nodiscard]] bool has_reached(std::uint64_t ticket) const { return ticket <= reached_; }

  // Returns the mail of this turn, which the caller takes away.
  [[nodiscard]] records::ShardMail& mail() { return mail_; }

 private:
  void await_all();

  const FrontSettings* settings_;
  records::ShardMail mail_;
  std::deque<std::function<void()>> after_drains_;
  std::uint64_t reached_ = 0;
  std::vector<ShardId> missed_;
  std::uint64_t last_ticket_ = 0;  // A barrier is on its way while this is above `reached_`.
};

}  // namespace godwit::front
