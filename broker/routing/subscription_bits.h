// An index stores these four bytes per subscription. They hold all that delivery needs.
#pragma once

#include <cstdint>

#include "base/check.h"
#include "broker/mqtt/codec/packet.h"

namespace godwit::routing {

struct SubscriptionBits {
  // Maximum number of subscriptions of one subscriber.
  static constexpr std::uint32_t kPlacesMax = 1U << 24U;

  std::uint32_t qos : 2 = 0;
  std::uint32_t no_local : 1 = 0;
  std::uint32_t retain_as_published : 1 = 0;
  // The policy allows every topic that this filter matches, so delivery needs no check.
  std::uint32_t all_topics_allowed : 1 = 0;
  // The subscription has a Subscription Identifier (28 bits), which the owner of the index stores.
  std::uint32_t has_identifier : 1 = 0;
  // A persistent session has not yet received all retained messages. broker/shard sets this bit.
  std::uint32_t retained_pending : 1 = 0;
  // Its QoS does not count yet for topics that another filter matches. broker/front sets this bit.
  std::uint32_t is_unconfirmed : 1 = 0;
  // Position of the subscription in the subscriber's list, which the owner of the index maintains.
  std::uint32_t place : 24 = 0;

  void set_place(std::uint32_t wanted) {
    CHECK(wanted < kPlacesMax);
    place = wanted & (kPlacesMax - 1);
  }
  [[nodiscard]] mqtt::Qos granted_qos() const { return static_cast<mqtt::Qos>(qos); }
};
static_assert(sizeof(SubscriptionBits) == 4);

}  // namespace godwit::routing
