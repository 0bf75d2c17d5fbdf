// DeadLetters accounts for the messages that sessions drop, and turns them into dead letters for
// the sessions that have chosen so. Wills holds a letter until it has reached its subscribers.
//
// The shard owns this object and uses it on the shard's thread.
#pragma once

#include <set>
#include <string_view>

#include "broker/shard/state/outboxes.h"
#include "broker/shard/state/sessions.h"
#include "broker/shard/state/wills.h"

namespace godwit::shard {

// These bound the letters that a shard has under way, together with its outboxes. From the first
// on, drops that can wait do so. From the second on, the others make no letter.
inline constexpr std::size_t kLetterSliceBytes = std::size_t{1} << 20U;
inline constexpr std::size_t kLetterBytesMax = std::size_t{64} << 20U;

class DeadLetters {
 public:
  DeadLetters(records::ShardRow& counters, Sessions& sessions, Bodies& bodies, Wills& wills,
              const Outboxes& outboxes)
      : counters_(counters),
        sessions_(sessions),
        bodies_(bodies),
        wills_(wills),
        outboxes_(outboxes) {}

  // Call it before the body is released. The caller touches the session.
  void note_drop(DurableSession& session, const records::QueuedMessage& message,
                 std::string_view reason, Effects& effects);
  [[nodiscard]] std::optional<records::MessageRecord> read(
      const records::QueuedMessage& message) const;
  // Says whether the message is a letter that a shard has made, which nobody could refuse.
  [[nodiscard]] bool is_of_a_shard(const records::QueuedMessage& message) const;

  [[nodiscard]] bool is_busy() const { return bytes_under_way() >= kLetterSliceBytes; }
  // Stalls the session if the first message of its queue has expired and its letter has to wait.
  [[nodiscard]] bool stalls(DurableSession& session);
  void load(const DurableSession& session);
  // Returns a stalled session that may go on, or null.
  [[nodiscard]] DurableSession* take_stalled();

 private:
  [[nodiscard]] std::size_t bytes_under_way() const {
    return wills_.letter_bytes() == 0 ? 0 : wills_.letter_bytes() + outboxes_.bytes();
  }

  records::ShardRow& counters_;
  Sessions& sessions_;
  Bodies& bodies_;
  Wills& wills_;
  const Outboxes& outboxes_;
  std::set<records::SessionNumber> stalled_;
};

}  // namespace godwit::shard
