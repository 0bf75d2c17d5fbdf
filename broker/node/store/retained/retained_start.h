// Reads all retained messages of some shards at the start of a node. Most of that time goes to the
// store, so a large store is read on several threads.
#pragma once

#include <chrono>
#include <functional>
#include <vector>

#include "broker/shard/shard.h"

namespace godwit::node {

using TakeRetained = std::function<void(ByteView record, std::chrono::milliseconds age)>;

// Nothing else may use the shards meanwhile. Any of the threads calls `take`, but one at a time.
[[nodiscard]] Result<void, shard::ApplyError> read_retained(
    const std::vector<shard::Shard*>& shards, std::size_t processors, const TakeRetained& take);

}  // namespace godwit::node
