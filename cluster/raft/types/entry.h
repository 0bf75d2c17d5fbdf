// The entries of a group's log.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "base/bytes.h"
#include "cluster/raft/types/ids.h"

namespace godwit::raft {

// These numbers are stored on disk and sent on the wire.
enum class EntryKind : std::uint8_t {
  kCommand = 0,        // For the state machine; the core never looks inside.
  kNoOp = 1,           // The first entry of a leader (thesis, section 3.6.2).
  kConfiguration = 2,  // An encoded Configuration; in force from its append on (section 4.1).
};

// Immutable bytes, shared by the log, the messages to all followers and the write to disk. Null is
// the same as empty.
using Payload = std::shared_ptr<const Bytes>;

[[nodiscard]] inline Payload make_payload(ByteView bytes) {
  return std::make_shared<const Bytes>(bytes.begin(), bytes.end());
}

struct Entry {
  Term term;
  LogIndex index;
  EntryKind kind = EntryKind::kCommand;
  Payload payload;

  [[nodiscard]] LogPosition position() const { return {term, index}; }
  [[nodiscard]] ByteView bytes() const { return payload ? ByteView(*payload) : ByteView(); }
  // Returns the size that counts against limits: the payload plus a fixed overhead.
  [[nodiscard]] std::size_t size_bytes() const { return bytes().size() + 32; }
};

}  // namespace godwit::raft
