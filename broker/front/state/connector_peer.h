// A connector is a client inside the node. This file has the ways in which its packets differ from
// those of other clients (broker/mqtt/text/connector_terms.h).
#pragma once

#include "broker/front/state/pending_connect.h"
#include "broker/mqtt/codec/packet.h"
#include "broker/records/message_record.h"
#include "broker/records/shard_mail.h"

namespace godwit::front {

// A message from a target that is too large for clients must still fit into a dead letter.
inline constexpr std::uint32_t kConnectorExtraBytes = 15U << 20U;

// See mqtt::kViaProperty.
[[nodiscard]] bool asks_public_name(const mqtt::Connect& packet);
[[nodiscard]] std::string public_name(const HashKey& placement_key);

// Grants what a connector asks for in its CONNECT, whatever the limits for clients are.
void take_connector_terms(const mqtt::Connect& packet, PendingConnect& pending);
// Returns the properties followed by the message's place in its queue. They are kept in `buffer`.
[[nodiscard]] mqtt::PropertiesView with_place(mqtt::PropertiesView properties,
                                              const records::Delivered& delivered,
                                              const records::MessageRecord& record, Bytes& buffer);

}  // namespace godwit::front
