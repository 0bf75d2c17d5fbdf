// Turns addresses into topics and filters, and reads what an `attach` asks for.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "broker/gateway/amqp/common/refusal.h"
#include "broker/gateway/amqp/wire/value.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::amqp {

// Drops `topic://`, or the scheme and host of a URL. The result is not checked.
[[nodiscard]] std::string without_scheme(std::string_view address);
[[nodiscard]] Result<std::string, Refusal> topic_of(std::string_view address,
                                                    const mqtt::CodecLimits& limits);

// This is a group whose messages wait while no receiver is attached (links/keepers.h).
struct KeptGroup {
  std::string name;  // It ends the keeper's client id, and is empty if nothing is kept.
  std::string filter;

  friend bool operator<(const KeptGroup& one, const KeptGroup& other) {
    return std::tie(one.name, one.filter) < std::tie(other.name, other.filter);
  }
};

// Returns the queue that a sender means by this topic, and takes the group's prefix off the topic.
[[nodiscard]] Result<KeptGroup, Refusal> queue_of(std::string& topic, bool asks_for_queue,
                                                  const mqtt::CodecLimits& limits);

enum class LinkKind : std::uint8_t {
  kPlain,
  kQueue,
  kSharedGlobal,       // This is a shared durable subscription of all containers.
  kSharedInContainer,  // This is one of the link's container.
  kLookup,             // The link has no source, and names a durable subscription.
};

struct LinkRequest {
  // This is a receiver's filter or a sender's topic. It is empty if each message names its own.
  std::string address;
  bool is_durable = false;  // The link has a session of its own.
  bool accepts_by_default = false;
  bool takes_released = true;
  LinkKind kind = LinkKind::kPlain;
  KeptGroup kept = {};
  // Up to 0.3.0, such a link had a session of its own with this filter. One that is still stored
  // takes the place of `kept`.
  std::string former_address = {};
};

// The frame must have passed the gate.
[[nodiscard]] Result<LinkRequest, Refusal> read_attach(const Value& attach,
                                                       std::string_view container,
                                                       const mqtt::CodecLimits& limits);

// MQTT cannot list the subscriptions of a session, yet a durable link has to drop that of its
// former address. So its Subscription Identifier says where the wildcards are, and any message
// gives the filter away. The bits are a 1, one for each level that says `+`, and one for `#`.
// The result is 0 if the filter has too many levels for that.
[[nodiscard]] std::uint32_t wildcards_of(std::string_view filter);
// Returns the same, but 0 for a group. A filter with 0 has a session of its own, so a link with
// another address never takes, and drops, the messages of a group.
[[nodiscard]] std::uint32_t identifier_of(std::string_view filter);
[[nodiscard]] std::string filter_from(std::uint32_t wildcards, std::string_view topic);

}  // namespace godwit::amqp
