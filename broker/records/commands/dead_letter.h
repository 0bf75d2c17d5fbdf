// A dead letter is a dropped message under another topic (docs/internals/full-queues.md).
//
// Pure; thread: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/mqtt/text/connector_names.h"
#include "broker/records/commands/delay.h"
#include "broker/records/message_record.h"

namespace godwit::records {

// Returns the record of the letter, or nothing if its topic would be too long for MQTT.
[[nodiscard]] std::optional<std::string> dead_letter_of(const MessageRecord& message,
                                                        std::string_view reason,
                                                        std::string_view client_id, ShardTime time);

// Says whether dead_letter_of has made the message. An operator's message has no publisher either.
[[nodiscard]] bool is_made_as_letter(const MessageRecord& message);

// Says what a leader does with the letters of its shards (docs/adr/0055-reserved-names.md).
enum class LetterFlow : std::uint8_t {
  kPublish,  // The nodes guard the topics below $dead/.
  kWait,     // That is not known yet.
  kDrop,     // Clients hold these topics, so a letter is counted as lost.
};

// A shard publishes a letter as a will of the connectors' user that belongs to no session.
template <class Will>
[[nodiscard]] bool is_dead_letter(const Will& will) {
  return will.session == SessionNumber() && will.user_name == mqtt::kConnectorUser &&
         will.delayed == Delayed::kNo;
}

}  // namespace godwit::records
