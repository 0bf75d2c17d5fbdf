#include "broker/node/store/stored_shards.h"

#include <utility>

#include "base/encoding/big_endian.h"
#include "broker/shard_server/common/settings.h"
#include "storage/rocksdb/files/synced_end.h"
#include "storage/seal.h"

namespace godwit::node {
namespace {

using storage::StorageError;
using storage::Table;

constexpr std::uint64_t kFormat = 1;

Bytes count_key() { return {std::byte{'N'}}; }

std::unexpected<StorageError> damaged(std::string text) {
  return fail(StorageError{storage::ErrorKind::kDamaged, std::move(text)});
}

bool has_markers(const storage::MarkerStore& markers) {
  for (std::uint32_t slot = 0; slot < storage::rocks::kSyncedEndSlot; ++slot) {
    const auto bytes = markers.read(slot);
    if (bytes && !bytes->empty()) {
      return true;
    }
  }
  return false;
}

StoredShard read_shard(const storage::Reader& rows, const storage::MarkerStore& markers,
                       ShardId shard) {
  auto found = replica::recover(rows, markers, shard_server::group_of(shard));
  if (!found) {
    return {shard, std::nullopt, found.error().text};
  }
  if (!*found) {
    return {shard, std::nullopt, "its replica is missing"};
  }
  replica::Recovery& recovery = **found;
  std::string missing = replica::loss_of(recovery);
  return {shard, std::move(recovery), std::move(missing)};
}

}  // namespace

void put_shard_count(std::uint16_t count, storage::Batch& batch) {
  const Bytes key = count_key();
  Bytes value;
  put_big_endian(value, kFormat, 1);
  put_big_endian(value, count, 2);
  storage::seal(key, value);
  batch.put(Table::kNode, key, value);
}

Result<std::optional<std::uint16_t>, StorageError> read_shard_count(
    const storage::Reader& rows, const storage::MarkerStore& markers) {
  const Bytes key = count_key();
  const auto row = rows.get(Table::kNode, key);
  if (!row) {
    return fail(row.error());
  }
  if (!*row) {
    const auto first = rows.scan(Table::kNode, {})->next();
    if (!first) {
      return fail(first.error());
    }
    if (*first || has_markers(markers)) {
      return damaged("the row with the number of shards is missing, and there were some");
    }
    return std::nullopt;
  }
  const auto value = storage::unseal(key, **row);
  BigEndianReader reader(value.value_or(ByteView()));
  const std::uint64_t format = reader.number(1);
  const auto count = static_cast<std::uint16_t>(reader.number(2));
  if (format != kFormat || !reader.ok() || reader.left() != 0 || count == 0) {
    return damaged("the row with the number of shards is damaged");
  }
  return count;
}

std::vector<StoredShard> read_shards(const storage::Reader& rows,
                                     const storage::MarkerStore& markers, std::uint16_t count) {
  std::vector<StoredShard> shards;
  shards.reserve(count);
  for (std::uint16_t number = 0; number < count; ++number) {
    shards.push_back(read_shard(rows, markers, ShardId(number)));
  }
  return shards;
}

}  // namespace godwit::node
