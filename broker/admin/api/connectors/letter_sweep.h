// A sweep takes the chosen dead letters out of their queue, to retry or to discard them.
//
// A queue loses messages only at its head. So the sweep takes a slice from there, gives the chosen
// letters to their sessions, copies all others to the tail, and removes the slice when both are
// stored. Once it has copied one, it goes through all letters, which keeps their order. A sweep
// that is cut short loses nothing, and may double one slice.
//
// It runs at the leader of the letters' shard, one request at a time. The function blocks.
#pragma once

#include "broker/admin/api/call.h"
#include "broker/admin/api/connectors/letter.h"

namespace godwit::admin {

// This is the cursor between the requests of a sweep.
struct SweepState {
  std::uint64_t at = 0;    // This is the sequence of the next letter to look at.
  std::uint64_t end = 0;   // Letters from here on have come since the start.
  std::uint64_t head = 0;  // The queue begins here, unless another request has moved letters.
  bool has_found = false;  // Until a chosen letter is found, the sweep only reads.
  bool has_copied = false;
  std::uint64_t removed = 0;
  // These letters were chosen, and stay.
  std::uint64_t no_session = 0;
  std::uint64_t no_room = 0;
  std::uint64_t too_large = 0;
  std::uint64_t not_authorized = 0;
  std::uint64_t invalid = 0;
};
GODWIT_FIELDS(SweepState, at, end, head, has_found, has_copied, removed, no_session, no_room,
              too_large, not_authorized, invalid);

struct SweepOrder {
  bool retries = false;
  LetterChoice choice;
  std::uint64_t count = 0;  // At most so many letters are removed.
};

// Works for about a second. The sweep is done when `at` has reached `end`.
[[nodiscard]] Outcome<void> sweep_letters(const Call& call, const SweepOrder& order,
                                          SweepState& state);

}  // namespace godwit::admin
