// A cut names the last entry of each shard that a backup has. It is consistent if every message
// between two shards is in the sender's outbox or at the receiver, and the sender knows it (P-3).
//
// The types are values, and the functions are pure.
#pragma once

#include <optional>
#include <vector>

#include "base/bytes.h"
#include "broker/records/ids.h"
#include "cluster/raft/types/ids.h"

namespace godwit::shard_server {

// These sequences describe the lanes between a shard and one other shard.
struct LaneEnds {
  records::LaneSequence done;   // The outbox has dropped the messages up to this one.
  records::LaneSequence sent;   // This is the last message that entered the outbox.
  records::LaneSequence taken;  // This is the last message that came from the other shard.
  bool is_taking = false;       // Some sessions have the message after that one.
  friend bool operator==(const LaneEnds&, const LaneEnds&) = default;
};

[[nodiscard]] inline bool is_sender_ahead(const LaneEnds& sender, const LaneEnds& receiver) {
  return sender.done > receiver.taken;
}
[[nodiscard]] inline bool is_receiver_ahead(const LaneEnds& sender, const LaneEnds& receiver) {
  return records::after(receiver.taken, receiver.is_taking ? 1 : 0) > sender.sent;
}

// A LaneHistory has the lanes of a shard after the entry `last`, and what the latest entries have
// changed in them.
struct LaneHistory {
  struct Step {
    raft::LogIndex entry;
    ShardId other;
    LaneEnds before;
  };
  raft::LogIndex last;
  std::vector<LaneEnds> lanes;   // The other shard is the index.
  std::vector<Step> steps = {};  // The oldest comes first.
};
// The histories of all shards have at most so many steps together, which take 96 MiB.
inline constexpr std::size_t kLaneStepsMax = std::size_t{1} << 21U;

[[nodiscard]] Bytes encode_history(const LaneHistory& history);
[[nodiscard]] std::optional<LaneHistory> decode_history(ByteView bytes, std::uint16_t shard_count);

// Returns the newest consistent cut, or nothing if the histories do not reach back to one.
[[nodiscard]] std::optional<std::vector<raft::LogIndex>> newest_cut(std::vector<LaneHistory> all);

}  // namespace godwit::shard_server
