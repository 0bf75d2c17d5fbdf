// These private functions find where a topic breaks the rules, so decoders can report an offset.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "broker/mqtt/text/topic.h"

namespace godwit::mqtt {

struct TopicFault {
  TopicError error;
  std::size_t offset;  // Offset of the first offending byte in the text.
};

// Accepts most topic names by checking eight bytes at a time. It may return false for a valid name,
// which then takes the slow check below. It never returns true for an invalid name.
[[nodiscard]] bool is_plain_topic_name(std::string_view text, const CodecLimits& limits);

[[nodiscard]] std::optional<TopicFault> find_topic_name_fault(std::string_view text,
                                                              const CodecLimits& limits);
[[nodiscard]] std::optional<TopicFault> find_topic_filter_fault(std::string_view text,
                                                                const CodecLimits& limits);

}  // namespace godwit::mqtt
