// A peer batch can be long: a turn may have many large messages for a node, or may have to resend
// everything. Such a peer batch is split, because a stream between nodes holds only a limited
// number of bytes at a time.
//
// Pure.
#pragma once

#include <cstddef>
#include <deque>

#include "broker/records/peers/peer_batch.h"

namespace godwit::shard_server {

// Returns a peer batch's weight: the bytes of its long items, such as messages and filters.
[[nodiscard]] std::size_t weight_of(const records::PeerBatch& peer_batch);

// Splits `peer_batch` and appends the pieces to `pieces`. Read in sequence, they have the same
// content in the same order. No piece weighs more than `bytes_max`, unless a single item in it
// does. The node routes count as one item: they all stay in the first piece.
void cut(records::PeerBatch peer_batch, std::size_t bytes_max,
         std::deque<records::PeerBatch>& pieces);

// Takes the leases out of a draft. They do not wait with the rest of it, because clients depend on
// them. But only a lease that extends an attachment may overtake: a stale Opened may follow the end
// of an attachment, and the reader refuses that Opened only while it has no lease (P-7).
[[nodiscard]] records::PeerBatch take_leases(records::PeerBatch& draft);
// Does the same, but leaves the leases.
[[nodiscard]] records::PeerBatch take_unordered(records::PeerBatch& draft);

}  // namespace godwit::shard_server
