// Turns addresses into topics and filters, and reads what an `attach` asks for.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "broker/gateway/amqp/common/refusal.h"
#include "broker/gateway/amqp/wire/value.h"
#include "broker/mqtt/types/limits.h"

namespace godwit::amqp {

// Drops `topic://`, or the scheme and host of a URL. The result is not checked.
[[nodiscard]] std::string without_scheme(std::string_view address);
[[nodiscard]] Result<std::string, Refusal> topic_of(std::string_view address,
                                                    const mqtt::CodecLimits& limits);

struct LinkRequest {
  // This is a receiver's filter or a sender's topic. It is empty if each message names its own.
  std::string address;
  bool is_durable = false;
  bool accepts_by_default = false;
};

// The frame must have passed the gate.
[[nodiscard]] Result<LinkRequest, Refusal> read_attach(const Value& attach,
                                                       const mqtt::CodecLimits& limits);

// MQTT cannot list the subscriptions of a session, yet a durable link has to drop that of its
// former address. So its Subscription Identifier says where the wildcards are, and any message
// gives the filter away. The bits are a 1, one for each level that says `+`, and one for `#`.
// The result is 0 if the filter has too many levels for that.
[[nodiscard]] std::uint32_t wildcards_of(std::string_view filter);
[[nodiscard]] std::string filter_from(std::uint32_t wildcards, std::string_view topic);

}  // namespace godwit::amqp
