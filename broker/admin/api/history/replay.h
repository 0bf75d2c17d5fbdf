// A replay copies messages of a history to the end of a connector's queue, for some seconds at a
// time. It fills only half of that queue, so that live messages are neither refused nor dropped.
//
// The function blocks.
#pragma once

#include "broker/admin/api/call.h"

namespace godwit::admin {

// The numbers count from the first request of a replay.
struct Replayed {
  std::string message;
  std::uint64_t replayed = 0;
  std::uint64_t left_out = 0;  // The connector does not subscribe to their topics.
  std::optional<std::string> next = {};
};
GODWIT_FIELDS(Replayed, message, replayed, left_out, next);

[[nodiscard]] Outcome<Replayed> replay_history(const Call& call);

}  // namespace godwit::admin
