// The messages by which a node follows the outline of a shard: its routes and retained
// messages as of a log index (docs/internals/outlines.md).
//
// Changes are concatenated. Each begins with its kind as u8, and numbers are big-endian:
//
//   0 adds a route, 1 removes one   tenant u32, size u32, filter
//   2 retains a message             time u64 in milliseconds, message record
//
// Pure; thread: any.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "broker/records/message_record.h"

namespace godwit::records {

// The writer has begun or ceased to lead a shard. The higher term wins.
struct LeaderNews {
  ShardId shard;
  std::uint64_t term = 0;
  bool leads = true;
};

// Asks a leader for all changes after `index`, from now on. Index 0 asks for the whole outline.
struct OutlineRequest {
  ShardId shard;
  std::uint64_t number = 0;  // 0 asks for no more pieces, because the writer has a replica now.
  std::uint64_t index = 0;
};

struct OutlinePiece {
  ShardId shard;
  std::uint64_t request = 0;  // OutlineRequest::number.
  // A whole outline comes in parts, from 1. Each has its index in `from`, and the last in `to`.
  // With part 0, the piece has the changes of the entries after `from` and up to `to`.
  std::uint64_t part = 0;
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  bool is_awaited = false;  // A SUBACK may wait until the reader's fronts know this piece (P-1).
  std::string changes = {};
  ShardTime time = {};  // The shard's time and its newest epoch when the piece was written.
  Epoch last_epoch = {};
  std::vector<NodeId> witnesses = {};  // The reader may count on these at `to`.
};

struct OutlineChange {
  enum class Kind : std::uint8_t { kAddRoute, kRemoveRoute, kRetain };
  Kind kind = Kind::kAddRoute;
  std::string_view text;  // A filter, or a message record.
  TenantId tenant = {};   // That of a route.
  ShardTime time = {};    // The lifetime of a message counts from then.
};

void append_change(std::string& changes, const OutlineChange& change);
// Returns false at the first change that cannot be read.
bool for_each_change(std::string_view changes,
                     const std::function<void(const OutlineChange&)>& visit);
// Appends the large payloads of the retained messages to `refs`.
void add_refs_of_changes(std::string_view changes, PayloadRefs& refs);

}  // namespace godwit::records
