#include "broker/shard_server/members/meta_replica.h"

#include <utility>

#include "broker/shard_server/peers/incoming_snapshots.h"
#include "storage/seal.h"

namespace godwit::shard_server {

namespace {

Bytes meta_key(std::uint32_t generation) {
  Bytes key = prefix_of(membership::kMetaGroup, generation);
  key.push_back(std::byte{'m'});
  return key;
}

}  // namespace

Result<void> MetaReplica::load(const raft::SnapshotMeta& applied, std::uint32_t generation) {
  generation_ = generation;
  applied_ = applied;
  saved_ = applied.last.index;
  if (saving_) {
    saving_ = saved_;  // That write belongs to the state which is replaced here.
  }
  bytes_.clear();
  state_.reset();

  const Bytes key = meta_key(generation);
  const auto row = store_.get(storage::Table::kShard, key);
  if (!row) {
    return fail(Error{row.error().text});
  }
  if (!*row) {
    return {};
  }
  const auto value = storage::unseal(key, **row);
  return value ? take(*value) : fail(Error{"its row is damaged: the checksum is wrong"});
}

Result<void> MetaReplica::apply(const raft::Entry& entry,
                                const raft::Configuration& configuration) {
  applied_ = {entry.position(), configuration};
  return entry.kind == raft::EntryKind::kCommand ? take(entry.bytes()) : Result<void>();
}

Result<void> MetaReplica::take(ByteView bytes) {
  state_ = membership::decode_state(bytes, shape_);
  if (!state_) {
    return fail(Error{"its state cannot be read"});
  }
  bytes_.assign(bytes.begin(), bytes.end());
  return {};
}

std::optional<replica::StateWrite> MetaReplica::save() {
  if (saving_ || saved_ == applied_.last.index) {
    return std::nullopt;
  }
  saving_ = applied_.last.index;
  rows_.clear();
  if (state_) {
    const Bytes key = meta_key(generation_);
    Bytes value = bytes_;
    storage::seal(key, value);
    rows_.put(storage::Table::kShard, key, value);
  }
  return replica::StateWrite{membership::kMetaGroup, generation_, applied_, &rows_};
}

void MetaReplica::saved() { saved_ = std::exchange(saving_, std::nullopt).value(); }

}  // namespace godwit::shard_server
