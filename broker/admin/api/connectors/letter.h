// A DeadLetter is a message of the queue of dead letters, taken apart. The code is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "broker/connector/session/parts.h"
#include "broker/records/message_record.h"

namespace godwit::admin {

// The fields are views of the record. A part that the record lacks is empty.
struct DeadLetter {
  std::string_view reason;
  std::string_view session;
  std::uint64_t time_milliseconds = 0;
  std::string_view error;
  records::MessageRecord whole;
  std::string_view topic;  // This is the original topic.
  Bytes properties;        // These are the original properties.

  // `record` must be valid.
  [[nodiscard]] static DeadLetter read(ByteView record);

  // Returns false if the message has never been in a queue, or has lost a part of its topic.
  [[nodiscard]] bool can_be_retried() const;
  // These return a record for records::Requeue.
  [[nodiscard]] std::string as_original(ByteView payload) const;
  [[nodiscard]] std::string as_letter(ByteView payload) const;
};

struct LetterChoice {
  std::optional<std::string> session;
  std::optional<std::string> reason;

  [[nodiscard]] bool has(const DeadLetter& letter) const {
    const bool is_its_part = letter.session.starts_with(mqtt::kConnectorPrefix) &&
                             session == connector::whole_of(letter.session);
    return (!session || *session == letter.session || is_its_part) &&
           (!reason || *reason == letter.reason);
  }
};

}  // namespace godwit::admin
