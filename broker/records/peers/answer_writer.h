// Writes the shards' answers of a peer batch as protobuf.
#pragma once

#include "broker/records/peers/peer_batch.h"

namespace godwit::shard::v1 {
class PeerBatch;
}  // namespace godwit::shard::v1

namespace godwit::records {

// Moves from `peer_batch.answers`. With `shares_messages`, deliveries of one message carry it once.
void write_shard_answers(shard::v1::PeerBatch& to, PeerBatch& peer_batch, bool shares_messages);

}  // namespace godwit::records
