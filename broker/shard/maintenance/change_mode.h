// A shard's state has two forms. On a single node, the home of a shared group knows its members; in
// a cluster, the group's shard does. These functions make the entries and changes that bring a
// state from one form to the other. No process may run the shard meanwhile.
//
// The functions are pure.
#pragma once

#include <set>
#include <utility>

#include "broker/shard/shard.h"

namespace godwit::shard {

struct ModeChange {
  bool to_cluster = false;
  records::ShardTime time;
  HashKey placement_key;  // The ids of groups derive from it (P-17).
  std::uint16_t shard_count = 1;
  mqtt::ShareStrategy strategy = mqtt::ShareStrategy::kRoundRobin;
};

using GroupSet = std::set<std::pair<TenantId, records::GroupId>>;

// Returns the last entry of the former mode. It ends all attachments and cutoffs, because node ids
// begin anew, and the epochs of a restored shard may lie below a cutoff.
[[nodiscard]] records::Entry last_entry(const Shard& shard, const ModeChange& change);

// Returns an entry that removes the name of each connector's queue. A state that has lost entries
// uses sequences again, and under the old name a target would skip those messages as known.
[[nodiscard]] records::Entry new_lives_entry(Shard& shard);

// Returns an entry that releases the packet ids of all QoS 2 publishes. A restored state needs it:
// clients have released them since the backup, and a new message with such an id would be dropped.
// The entry includes that of `new_lives_entry`.
[[nodiscard]] records::Entry release_entry(Shard& shard, const ModeChange& change);

// Returns the first entry of the new mode, which subscribes each member of a group again. In a
// cluster that reports the member to its group. The groups that have members are added to `wanted`.
[[nodiscard]] records::Entry first_entry(Shard& shard, const ModeChange& change, GroupSet& wanted);

// Call it after the first entries of all shards. A single node forgets the members, and further
// parts then hand their messages to the first. In a cluster, a group that is not `wanted` ends with
// the next entry.
void adapt_groups(Shard& shard, const ModeChange& change, const GroupSet& wanted);

// Lets the wills and QoS 2 exchanges of a restored shard wait only for its own outboxes. The backup
// of a stopped node may lack a message between two shards, and then its receipt never comes (P-24).
void forget_receipts(Shard& shard);

}  // namespace godwit::shard
