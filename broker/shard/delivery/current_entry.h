// CurrentEntry is what all parts of a shard know of the entry that is being applied.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/records/message_record.h"
#include "broker/shard/effects.h"

namespace godwit::shard {

struct CurrentEntry {
  std::uint64_t index = 0;
  bool is_level_4 = false;  // See records::Entry.
  Effects* effects = nullptr;
  std::vector<records::Denial> denials;
  bool denials_hide_nothing = false;
  std::string error;  // The first one stays, because the replica cannot go on.

  void tell(Event event) const { effects->events.push_back(std::move(event)); }
  void fail_with(std::string_view text) {
    if (error.empty()) {
      error = "entry " + std::to_string(index) + ": " + std::string(text);
    }
  }
  // Reads the next message. Returns nothing, and the replica fails, if it cannot be read.
  [[nodiscard]] std::optional<records::MessageRecord> take_message(BigEndianReader& from) {
    const auto message = records::take_record(from);
    if (!message) {
      fail_with("a message cannot be read");
      return std::nullopt;
    }
    return *message;
  }
};

}  // namespace godwit::shard
