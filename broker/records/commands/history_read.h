// A front asks the leader of a part of a history for a slice of it (docs/internals/history.md). No
// log has these values. Pure; thread: any.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.h"
#include "broker/records/ids.h"

namespace godwit::records {

// An ask may be lost, so its front repeats it.
struct HistoryAsk {
  enum class Kind : std::uint8_t {
    kFind,      // Which message is the first from `since` on? A quorum confirms the leader first.
    kBackward,  // The messages before `sequence`, newest first.
    kForward,   // The messages from `sequence` on.
    kBegin,     // The same, or from the first if `sequence` is trimmed.
    kFollow,    // As kForward, but the leader waits a while for a message.
  };

  ThreadIndex from;
  std::uint64_t number = 0;
  ShardId shard;
  std::string client_id;  // That of the part.
  Kind kind = Kind::kFind;
  std::uint64_t sequence = 0;
  ShardTime since = {};
  std::string filter = "#";
};

struct HistorySlice {
  struct Place {
    std::uint64_t sequence = 0;
    ShardTime time;
  };

  std::uint64_t number = 0;
  std::uint8_t parts = 0;  // It is 0 if the session is missing, or no history.
  std::uint64_t life = 0;  // It is 0 until the part's owner has named one.
  ShardTime now = {};
  ShardTime trimmed = {};   // The newest message that the limits have removed had this time.
  ShardTime restored = {};  // Messages before this time may have been lost.
  // The part has the sequences from `first` up to, and without, `end`.
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  std::uint64_t next = 0;  // The next ask in the same direction has this sequence.
  std::vector<Place> places = {};
  std::string messages = {};  // These are the message records of the places.
  std::string record = {};    // The last one is here instead, if its payload is a reference.
};

}  // namespace godwit::records
