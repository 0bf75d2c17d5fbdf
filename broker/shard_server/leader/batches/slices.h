#pragma once

// A leader cuts a message for very many sessions of its shard into slices. Each slice is an entry,
// so heartbeats and other shards get their turn in between, and no save has to write all sessions.
//
// Thread: the shard server's. Pure.

#include <vector>

#include "broker/records/commands/command.h"
#include "broker/shard/shard.h"

namespace godwit::shard_server {

// Looks for the first new message of `batch` with more than `sessions_max` receivers. Returns the
// commands that replace the batch: the messages before it, its slices, and the messages after it.
// The result is empty if there is no such message.
[[nodiscard]] std::vector<records::Command> cut_broadcast(const records::PublishBatch& batch,
                                                          shard::Shard& shard,
                                                          std::size_t sessions_max);

// Cuts a batch into parts that each cause about `copies_max` copies. As a lane does, it counts the
// receivers of a part's first message only. The result is empty if the batch may stay whole.
[[nodiscard]] std::vector<records::PublishBatch> cut_by_receivers(
    const records::PublishBatch& batch, shard::Shard& shard, std::size_t copies_max);

}  // namespace godwit::shard_server
