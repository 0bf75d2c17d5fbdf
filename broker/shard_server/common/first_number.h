// A reply is addressed to a node, so it may reach the next process of that node. Each process thus
// numbers its requests from another start, and no reply to an earlier one fits.
#pragma once

#include <cstdint>

#include "base/encoding/big_endian.h"
#include "broker/records/ids.h"

namespace godwit::shard_server {

// Returns a random number of that many bits, which is the same throughout the process.
[[nodiscard]] inline std::uint64_t first_number(const records::LaneId& process,
                                                unsigned bits = 56) {
  return BigEndianReader(process.bytes).number(8) >> (64U - bits);
}

}  // namespace godwit::shard_server
