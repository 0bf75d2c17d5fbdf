// A ReceiverLink hands the messages of a subscription to a client, and acknowledges each to the
// broker when the client has accepted it.
//
//   broker ─► waiting ─ credit ─► sent ─ accepted ─► PUBACK
//                ▲                 │ └── rejected ─► rejected_topic ─► PUBACK
//                └─── delayed ◄────┘ released
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>

#include "broker/gateway/amqp/links/keeping.h"
#include "broker/gateway/amqp/links/link.h"
#include "broker/gateway/amqp/links/subscription.h"

namespace godwit::amqp {

class ReceiverLink final : public Link {
 public:
  ReceiverLink(Context& context, Publisher& publisher, Keepers& keepers, pn_link_t* link,
               const LinkRequest& request);
  ~ReceiverLink() override { context_.held_bytes -= reported_bytes_; }

  Verdict delivery_changed(pn_delivery_t* delivery) override;

 private:
  struct Held {
    Message message;
    Member* member = nullptr;  // It is null at QoS 0.
    mqtt::PacketId id = mqtt::kNoPacketId;
    std::uint32_t delivery_count = 0;
    Instant expires = kNever;
    Instant delayed_until = {};
    std::list<Held>::iterator place;
  };

  void serve() override;
  bool wind_up() override;
  void close_uplinks() override;

  // Returns true if a step of `keeping_` is done. A refusal ends the link.
  bool has_passed(const Result<bool, Refusal>& step);
  [[nodiscard]] bool may_join();
  void take(Member& member, const mqtt::Publish& publish);
  void forget(const Member& member);
  void wake_delayed();
  // Drops the denied messages at the front. Returns true if a message is first that may be sent.
  [[nodiscard]] bool clear_first();
  [[nodiscard]] std::optional<bool> verdict_on_first(Clearance& clearance);
  void send_waiting();
  void send_parts();
  void finish(Held& held);
  void release(Held& held);
  void reject(Held& held);
  void fit_durable_member();
  void fit_member();
  void answer_drain();
  void bound_memory();
  [[nodiscard]] std::size_t credit() const;
  [[nodiscard]] bool can_give_back() const {
    return subscription_.is_shared() && !subscription_.is_durable();
  }

  Subscription subscription_;
  std::unique_ptr<Keeping> keeping_;  // It is null unless the link's group has a keeper.
  const bool accepts_by_default_;
  bool is_attached_ = false;
  // Under these rules, whatever the broker has sent to the link is allowed.
  std::uint32_t trusted_rules_ = context_.port.rules_version();
  std::list<Held> waiting_;
  std::list<Held> sent_;
  std::list<Held> delayed_;
  Held* sending_ = nullptr;  // Proton has only the first `given_bytes_` of this message's sections.
  Bytes sections_;
  std::size_t given_bytes_ = 0;
  std::size_t rejecting_ = 0;  // This many of the sent messages are on their way to rejected_topic.
  std::size_t waiting_bytes_ = 0;
  std::size_t held_bytes_ = 0;      // This counts all three lists.
  std::size_t reported_bytes_ = 0;  // This is the link's part of Context::held_bytes.
  std::uint64_t last_tag_ = 0;
  std::uint32_t give_backs_ = 0;  // An accepted message resets it.
  Instant wake_at_ = kNever;      // No delayed message is due before this time.
  Instant give_back_at_ = kNever;
  Instant starved_at_ = kNever;
  Instant drained_at_ = kNever;
};

}  // namespace godwit::amqp
